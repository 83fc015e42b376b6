package dev.faultline.checkers.replicas;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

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

  /** The values of a key on the two nodes of a conflict. */
  public record Difference(String key, String outlier, String reference) {}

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
    Json.Obj stored =
        new Json.Obj(Map.of("hasRevisions", Json.of(hasRevisions)))
            .with("rounds", array(rounds, round -> array(round, ReplicaReport::json)));
    if (!role.isEmpty()) {
      stored = stored.with("role", Json.of(role));
    }
    if (failure.isPresent()) {
      stored = stored.with("failure", Json.of(failure.get()));
    }
    return divergence.isPresent() ? stored.with("divergence", json(divergence.get())) : stored;
  }

  private static Json json(Sample sample) {
    return new Json.Obj(Map.of("node", Json.of(sample.node)))
        .with("position", Json.of(sample.position))
        .with("digest", Json.of(sample.digest))
        .with("keys", Json.of(sample.keys));
  }

  private static Json json(Divergence divergence) {
    return new Json.Obj(Map.of("revision", Json.of(divergence.revision)))
        .with("isFirst", Json.of(divergence.isFirst))
        .with("keys", Json.of(divergence.keys))
        .with(
            "examples",
            array(
                divergence.examples,
                each ->
                    new Json.Obj(Map.of("key", Json.of(each.key)))
                        .with("deviant", Json.of(each.outlier))
                        .with("reference", Json.of(each.reference))));
  }

  private static <T> Json array(List<T> values, Function<T, Json> json) {
    return new Json.Array(values.stream().map(json).toList());
  }

  /** Parses the result of {@link #json(String)}. */
  public static ReplicaReport of(Json stored) {
    return new ReplicaReport(
        Json.of(true).equals(member(stored, "hasRevisions")),
        elements(stored, "rounds").stream()
            .map(round -> elements(round).stream().map(ReplicaReport::sample).toList())
            .toList(),
        member(stored, "divergence") instanceof Json.Obj found
            ? Optional.of(divergence(found))
            : Optional.empty(),
        member(stored, "failure") instanceof Json.Text(String text)
            ? Optional.of(text)
            : Optional.empty());
  }

  private static Sample sample(Json stored) {
    return new Sample(
        text(stored, "node"),
        text(stored, "position"),
        text(stored, "digest"),
        number(stored, "keys"));
  }

  private static Divergence divergence(Json stored) {
    return new Divergence(
        number(stored, "revision"),
        Json.of(true).equals(member(stored, "isFirst")),
        number(stored, "keys"),
        elements(stored, "examples").stream()
            .map(each ->
                new Difference(text(each, "key"), text(each, "deviant"), text(each, "reference")))
            .toList());
  }

  private static long number(Json stored, String name) {
    return member(stored, name) instanceof Json.Int(long number) ? number : 0;
  }
}
