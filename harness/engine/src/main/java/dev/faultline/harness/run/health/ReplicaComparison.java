package dev.faultline.harness.run.health;

import com.google.common.base.Ascii;
import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.replicas.ReplicaReport;
import dev.faultline.checkers.replicas.ReplicaReport.Conflict;
import dev.faultline.checkers.replicas.ReplicaReport.Difference;
import dev.faultline.checkers.replicas.ReplicaReport.Divergence;
import dev.faultline.checkers.replicas.ReplicaReport.Sample;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Reads each node's copy of the data at the end of a run, and finds where two copies diverge. The
 * verdict is left to {@link dev.faultline.checkers.replicas.ReplicaChecker}. Confined to the
 * scheduler's thread.
 */
public final class ReplicaComparison {

  private static final Duration ROUND_INTERVAL = Duration.ofMillis(500);

  /** Enough for lagging nodes to catch up, and for the last leases of a workload to expire. */
  private static final int MAX_ROUNDS = 12;

  private static final int MAX_EXAMPLES = 3;
  private static final int MAX_VALUE_LENGTH = 160;
  private static final int DIGEST_LENGTH = 16;

  /**
   * The result of one read.
   *
   * @param position the point in the replica's history at which it had these contents
   * @param isRevision whether {@code position} is a revision number
   */
  private record ReplicaState(
      String position, boolean isRevision, SortedMap<String, String> contents) {

    static ReplicaState of(Json contents, Json.Obj meta) {
      SortedMap<String, String> texts = new TreeMap<>();
      if (contents instanceof Json.Obj(Map<String, Json> members)) {
        members.keySet().forEach(key -> texts.put(key, Members.text(contents, key)));
      }
      return meta.members().get(ReadReplica.REVISION) instanceof Json.Int(long revision)
          ? new ReplicaState(Long.toString(revision), true, texts)
          : new ReplicaState(Members.text(meta, ReadReplica.POSITION), false, texts);
    }

    Sample toDigestSample(String node) {
      Hasher hash = Hashing.sha256().newHasher();
      contents.forEach((key, text) ->
          hash.putInt(key.length())
              .putUnencodedChars(key)
              .putInt(text.length())
              .putUnencodedChars(text));
      return new Sample(
          node, position, hash.hash().toString().substring(0, DIGEST_LENGTH), contents.size());
    }
  }

  private final Scheduler scheduler;
  private final ClientFactory clients;
  private final Duration timeout;
  private final BooleanSupplier isStopped;

  /** The nodes that have answered every round so far. */
  private final List<String> nodes;

  private final List<List<Sample>> rounds = new ArrayList<>();
  private final Map<String, ReplicaState> latestStateByNode = new LinkedHashMap<>();
  private boolean hasRevisions;
  private Optional<String> firstReadFailure = Optional.empty();

  /**
   * Prepares a comparison.
   *
   * @param timeout how long to wait for one read
   * @param isStopped whether the run has been stopped, after which no further read is made
   */
  public ReplicaComparison(
      Scheduler scheduler,
      ClientFactory clients,
      List<String> nodes,
      Duration timeout,
      BooleanSupplier isStopped) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.nodes = new ArrayList<>(nodes);
    this.timeout = timeout;
    this.isStopped = isStopped;
  }

  /** Reads the nodes until they agree, a conflict is certain, or the rounds are used up. */
  public CompletionStage<ReplicaReport> compare() {
    return readRound()
        .thenCompose(round -> {
          rounds.add(round);
          return concludeOrStartNextRound(
              new ReplicaReport(hasRevisions, rounds, Optional.empty(), firstReadFailure));
        });
  }

  /** Reads each node once, and completes with the samples of those that answered. */
  public CompletionStage<List<Sample>> readRound() {
    List<Sample> round = new ArrayList<>();
    CompletionStage<?> reads = CompletableFuture.completedFuture(null);
    for (String node : List.copyOf(nodes)) {
      reads =
          reads
              .thenCompose(_ -> read(node, ReadReplica.NEWEST))
              .thenAccept(copy -> {
                if (copy.isEmpty()) {
                  nodes.remove(node);
                } else {
                  hasRevisions = copy.get().isRevision();
                  latestStateByNode.put(node, copy.get());
                  round.add(copy.get().toDigestSample(node));
                }
              });
    }
    return reads.thenApply(_ -> round);
  }

  private CompletionStage<ReplicaReport> concludeOrStartNextRound(ReplicaReport report) {
    Optional<Conflict> conflict = report.conflict();
    if (conflict.isPresent()) {
      return locateDivergence(conflict.get())
          .thenApply(found ->
              new ReplicaReport(hasRevisions, rounds, Optional.of(found), firstReadFailure));
    }
    if (report.largestAgreeingGroup() == nodes.size() || rounds.size() == MAX_ROUNDS) {
      return CompletableFuture.completedFuture(report);
    }
    return scheduler.delay(ROUND_INTERVAL).thenCompose(_ -> compare());
  }

  private CompletionStage<Divergence> locateDivergence(Conflict conflict) {
    ReplicaState outlier = Objects.requireNonNull(latestStateByNode.get(conflict.outlier().node()));
    ReplicaState reference =
        Objects.requireNonNull(latestStateByNode.get(conflict.reference().node()));
    Divergence newest = diffContents(0, outlier, reference);
    if (!hasRevisions) {
      return CompletableFuture.completedFuture(newest);
    }
    long common =
        Math.min(Long.parseLong(outlier.position()), Long.parseLong(reference.position()));
    return bisect(conflict, 0, false, common + 1, newest);
  }

  /**
   * Searches the stores' histories for a revision at which they differ, but not at the one before.
   *
   * @param low a revision at which they are equal, or which cannot be read because it is compacted
   * @param isEqualAtLow which of the two it is
   * @param high a revision at which they differ, as {@code found} describes
   */
  private CompletionStage<Divergence> bisect(
      Conflict conflict, long low, boolean isEqualAtLow, long high, Divergence found) {
    if (low + 1 >= high) {
      return CompletableFuture.completedFuture(
          new Divergence(found.revision(), isEqualAtLow, found.keys(), found.examples()));
    }
    long middle = (low + high) / 2;
    return read(conflict.outlier().node(), middle)
        .thenCompose(outlier ->
            read(conflict.reference().node(), middle)
                .thenCompose(reference -> {
                  if (outlier.isEmpty() || reference.isEmpty()) {
                    return bisect(conflict, middle, false, high, found);
                  }
                  Divergence atMiddle = diffContents(middle, outlier.get(), reference.get());
                  return atMiddle.keys() == 0
                      ? bisect(conflict, middle, true, high, found)
                      : bisect(conflict, low, isEqualAtLow, middle, atMiddle);
                }));
  }

  private static Divergence diffContents(
      long revision, ReplicaState outlier, ReplicaState reference) {
    List<String> keys =
        new TreeSet<>(Sets.union(outlier.contents().keySet(), reference.contents().keySet()))
            .stream()
                .filter(key ->
                    !Objects.equals(outlier.contents().get(key), reference.contents().get(key)))
                .toList();
    return new Divergence(
        revision,
        false,
        keys.size(),
        keys.stream()
            .limit(MAX_EXAMPLES)
            .map(key ->
                new Difference(key, displayValue(outlier, key), displayValue(reference, key)))
            .toList());
  }

  private static String displayValue(ReplicaState replica, String key) {
    return Ascii.truncate(replica.contents().getOrDefault(key, "absent"), MAX_VALUE_LENGTH, "…");
  }

  /** Reads {@code node} through a new client. The result is empty if that fails for any reason. */
  private CompletionStage<Optional<ReplicaState>> read(String node, long revision) {
    if (isStopped.getAsBoolean()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return TimedCall.withTimeout(
            scheduler,
            timeout,
            "reading a replica",
            () -> Probe.invoke(clients, node, new ReadReplica(revision)))
        .handle((outcome, error) -> {
          if (outcome instanceof Outcome.Ok(Json contents, Json.Obj meta) && meta != null) {
            return Optional.of(ReplicaState.of(contents, meta));
          }
          if (firstReadFailure.isEmpty() && revision == ReadReplica.NEWEST) {
            String reason =
                error != null
                    ? StageFailure.message(error)
                    : outcome instanceof Outcome.Ok
                        ? "it reported no position"
                        : Probe.reply(node, outcome).message();
            firstReadFailure =
                Optional.of(
                    node + " could not be read: " + Ascii.truncate(reason, MAX_VALUE_LENGTH, "…"));
          }
          return Optional.empty();
        });
  }
}
