package dev.faultline.checkers.replicas;

import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Records;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state of each node after a run. The nodes are read one after another, in rounds, until they
 * agree or the differences are certain.
 *
 * @param hasRevisions whether the reads are linearizable and positions are store-wide revisions
 * @param rounds the nodes that answered in each round
 * @param divergence what differs between the {@link #conflict}'s nodes, if there is a conflict
 * @param failure the first node that could not be read, and why; empty if all could
 */
public record ReplicaReport(
    boolean hasRevisions,
    List<List<Sample>> rounds,
    Optional<Divergence> divergence,
    Optional<String> failure) {

  /** The function name of the nemesis event that holds a report. */
  public static final String FUNCTION = "replicas";

  /**
   * A difference counts only if it is the same in this many consecutive rounds. A node's position
   * and contents need not be read atomically, so a single round may catch it in mid-change.
   */
  public static final int STABLE_ROUNDS = 3;

  /**
   * One read of one node.
   *
   * @param digest a hash of its contents
   */
  public record Sample(String node, String position, String digest, long keys) {

    boolean agreesWith(Sample other) {
      return position.equals(other.position) && digest.equals(other.digest);
    }
  }

  /**
   * Two nodes that cannot both be right.
   *
   * @param outlier the node with which fewer of the others agree
   */
  public record Conflict(Sample outlier, Sample reference) {}

  /**
   * Where the nodes of a conflict differ.
   *
   * @param revision the first revision found at which they differ; 0 if unknown, in which case the
   *     differences are those of the newest state
   * @param isFirst whether they are known to be equal at the revision before
   * @param keys the number of keys that differ
   * @param examples the first few of these
   */
  public record Divergence(long revision, boolean isFirst, long keys, List<Difference> examples) {}

  /** The values of a key on the outlier and the reference of a conflict. */
  public record Difference(String key, String deviant, String reference) {}

  public ReplicaReport {
    rounds = List.copyOf(rounds);
  }

  /** Returns the samples of the last round. */
  public List<Sample> latest() {
    return rounds.isEmpty() ? List.of() : rounds.getLast();
  }

  /** Returns the size of the largest group of nodes that agreed in the last round. */
  public long largestAgreeingGroup() {
    return latest().stream().mapToLong(this::countAgreeingWith).max().orElse(0);
  }

  private long countAgreeingWith(Sample sample) {
    return latest().stream().filter(sample::agreesWith).count();
  }

  /** Returns two nodes whose disagreement cannot be explained by lag, if there are any. */
  public Optional<Conflict> conflict() {
    if (rounds.size() < STABLE_ROUNDS) {
      return Optional.empty();
    }
    List<Sample> stable = new ArrayList<>(latest());
    rounds.subList(rounds.size() - STABLE_ROUNDS, rounds.size()).forEach(stable::retainAll);
    stable.sort(Comparator.comparingLong(this::countAgreeingWith).reversed());
    for (Sample reference : stable) {
      for (Sample other : stable) {
        if (!other.agreesWith(reference)
            && (hasRevisions || other.position.equals(reference.position))) {
          return Optional.of(new Conflict(other, reference));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the role that was passed to {@link #json(String)}. */
  static String roleOf(Json stored) {
    return text(stored, "role");
  }

  /**
   * Returns the form in which a history stores the report.
   *
   * @param role the role of the nodes; empty for those that get the workload's clients
   */
  public Json json(String role) {
    Json.Obj stored = Records.toJson(this);
    return role.isEmpty() ? stored : stored.with("role", Json.of(role));
  }

  /** Parses the result of {@link #json(String)}. */
  public static ReplicaReport of(Json stored) {
    return Records.read(stored, ReplicaReport.class);
  }
}
