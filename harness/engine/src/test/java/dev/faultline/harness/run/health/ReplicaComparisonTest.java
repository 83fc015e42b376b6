package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.checkers.replicas.ReplicaReport;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaComparisonTest {

  private static final Outcome COMPACTED =
      new Outcome.Fail(new OperationError("out-of-range", "", true));

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<Json> reports = new ArrayList<>();
  private int reads;

  /** Compares three nodes, which answer as {@code nodes} says; null is no answer at all. */
  private CheckResult check(BiFunction<String, Long, @Nullable Outcome> nodes) {
    return checkRole("", nodes);
  }

  /** Adds the comparison of {@code role} to the history, and checks all comparisons so far. */
  private CheckResult checkRole(String role, BiFunction<String, Long, @Nullable Outcome> nodes) {
    CompletableFuture<ReplicaReport> report =
        new ReplicaComparison(
                scheduler,
                clients(nodes),
                List.of("n1", "n2", "n3"),
                Duration.ofSeconds(5),
                () -> false)
            .compare()
            .toCompletableFuture();
    scheduler.runUntilIdle();
    HistoryBuilder history = new HistoryBuilder();
    reports.add(report.join().json(role));
    reports.forEach(each -> history.append(NemesisEvents.event(0, ReplicaReport.FUNCTION, each)));
    return new ReplicaChecker().check(history.build(), Budget.standard());
  }

  private ClientFactory clients(BiFunction<String, Long, @Nullable Outcome> nodes) {
    return new ClientFactory() {
      @Override
      public Set<Class<? extends Operation>> supports() {
        return Set.of(ReadReplica.class);
      }

      @Override
      public CompletionStage<Client> open(String node) {
        return CompletableFuture.completedFuture(
            new Client() {
              @Override
              public CompletionStage<Outcome> invoke(Operation operation) {
                reads++;
                Outcome outcome = nodes.apply(node, ((ReadReplica) operation).revision());
                return outcome == null
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(outcome);
              }

              @Override
              public CompletionStage<Void> close() {
                return CompletableFuture.completedFuture(null);
              }
            });
      }

      @Override
      public void close() {}
    };
  }

  /** A store of 40 writes, each to a new key, that has not applied the write {@code skipped}. */
  private static Outcome store(long skipped, long revision) {
    List<Long> log = LongStream.rangeClosed(1, 40).filter(i -> i != skipped).boxed().toList();
    Map<String, String> contents = new TreeMap<>();
    log.stream()
        .limit(revision == ReadReplica.NEWEST ? log.size() : revision)
        .forEach(write -> contents.put("k" + write, "v"));
    return ReadReplica.atRevision(log.size(), contents);
  }

  @Test
  void equalReplicasAreReadOnce() {
    assertThat(check((node, revision) -> store(0, revision)).summary())
        .isEqualTo("3 nodes have the same 40 keys at revision 40");
    assertThat(reads).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 17, 20, 39})
  void aSkippedWriteIsLocated(long skipped) {
    CheckResult result = check((node, at) -> store(node.equals("n1") ? skipped : 0, at));
    assertThat(result.summary())
        .startsWith(
            "Replicas have different revisions: n1 ended at revision 39, and n2 at 40; they first differ at revision "
                + skipped
                + ", in k");
  }

  @Test
  void aDivergenceBeforeTheCompactionIsNotCalledTheFirst() {
    CheckResult result =
        check((node, at) -> at > 0 && at < 30 ? COMPACTED : store(node.equals("n3") ? 5 : 0, at));
    assertThat(result.summary()).endsWith("at revision 30, the oldest that could be read");
  }

  @Test
  void differentContentsAtOnePositionAreAViolation() {
    CheckResult result =
        check((node, at) ->
            ReadReplica.atPosition("0x7", Map.of("a", "1", "b", node.equals("n2") ? "3" : "2")));
    assertThat(result.summary())
        .isEqualTo(
            "Replicas have different contents: n2 and n1 both ended at position 0x7; they differ in b");
    assertThat(result.findings().getFirst().lines()).contains("b on n2: 3", "b on n1: 2");
  }

  @Test
  void aLaggingNodeIsNoViolation() {
    CheckResult result =
        check((node, at) ->
            node.equals("n3")
                ? ReadReplica.atPosition("6", Map.of("a", "old"))
                : ReadReplica.atPosition("7", Map.of("a", "new")));
    assertThat(result.verdict().word()).isEqualTo("VALID");
    assertThat(result.summary()).startsWith("2 of 3 nodes have the same data");
  }

  @Test
  void aNodeWhosePositionIsAheadOfItsContentsForAMomentIsNoViolation() {
    CheckResult result =
        check((node, at) ->
            ReadReplica.atPosition(
                "7", Map.of("a", node.equals("n3") && reads <= 6 ? "old" : "new")));
    assertThat(result.summary()).isEqualTo("3 nodes have the same 1 key at position 7");
  }

  @Test
  void aStoreThatKeepsChangingIsNoViolation() {
    CheckResult result =
        check((node, at) -> ReadReplica.atRevision(reads, Map.of("a", "" + reads)));
    assertThat(result.verdict().word()).isEqualTo("VALID");
  }

  @Test
  void aSilentNodeIsLeftOut() {
    assertThat(check((node, at) -> node.equals("n2") ? null : store(0, at)).summary())
        .startsWith("2 nodes have the same 40 keys at revision 40; n2 could not be read: ");
  }

  @Test
  void theSummarySaysWhyNothingWasCompared() {
    Outcome misspelled = new Outcome.Fail(new OperationError("42S02", "no table kvv", true));
    assertThat(check((node, at) -> misspelled).summary())
        .startsWith("not compared")
        .endsWith("; n1 could not be read: no table kvv");
  }

  @Test
  void eachRoleIsJudgedSeparately() {
    check((node, at) -> ReadReplica.atPosition("7", Map.of("a", "app")));
    assertThat(checkRole("cache", (node, at) -> ReadReplica.atPosition("7", Map.of())).summary())
        .isEqualTo(
            "3 nodes have the same 1 key at position 7; cache: 3 nodes have the same 0 keys at position 7");

    checkRole("db", (node, at) -> ReadReplica.atPosition("7", Map.of("a", node)));
    assertThat(checkRole("queue", (node, at) -> ReadReplica.atPosition("7", Map.of())).summary())
        .startsWith("Replicas have different contents");
  }
}
