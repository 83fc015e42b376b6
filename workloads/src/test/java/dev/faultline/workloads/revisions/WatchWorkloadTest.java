package dev.faultline.workloads.revisions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.WatchSegment;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdClient;
import dev.faultline.workloads.etcd.StoreInMemory;
import dev.faultline.workloads.generator.GeneratorSimulation;
import dev.faultline.workloads.generator.GeneratorSimulation.Answer;
import dev.faultline.workloads.generator.GeneratorSimulation.Performed;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.revisions.RevisionOperation.Change;
import dev.faultline.workloads.revisions.RevisionOperation.TimedWatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WatchWorkloadTest {

  private static final int THREADS = 8;
  private static final long MILLI = 1_000_000;

  private long revision = 1;

  private static Json.Obj meta(long revision) {
    return new Json.Obj(Map.of(RevisionOperation.REVISION, Json.of(revision)));
  }

  /** Gives each write a revision, and tells watchers one event after the other. */
  private Answer answer(Invocation invocation) {
    Outcome outcome =
        switch (invocation.operation()) {
          case Change change -> new Outcome.Ok(change.value(), meta(++revision));
          case PaddedChange change -> new Outcome.Ok(change.value(), meta(++revision));
          case PollWatches poll -> new Outcome.Ok(oneEventEach(poll), null);
          case TimedWatch watch ->
              new Outcome.Ok(
                  Json.array(Json.array(Json.of(watch.startRevision()), new Json.Obj(Map.of()))),
                  null);
          case Operation read when read.f().equals("read") ->
              new Outcome.Ok(new Json.Obj(Map.of()), meta(revision));
          default -> new Outcome.Ok(invocation.operation().value(), null);
        };
    return new Answer(MILLI, outcome);
  }

  private Json oneEventEach(PollWatches poll) {
    return new Json.Array(
        poll.watches().stream()
            .filter(watch -> poll.reading() && watch.startRevision() <= revision)
            .map(watch -> {
              Json events =
                  Json.array(Json.array(Json.of(watch.startRevision()), new Json.Obj(Map.of())));
              return new WatchSegment(watch.id(), "w", watch.startRevision(), 1, 0, 0, events, 0)
                  .json();
            })
            .toList());
  }

  private List<Performed> perform() {
    return perform("brief", "standard");
  }

  private List<Performed> perform(String styles, String traffic) {
    return new GeneratorSimulation(THREADS, new SplittableRandom(1), this::answer)
        .run(
            WatchWorkload.of(
                    3,
                    true,
                    WatchStyle.OPTION.reader().apply(styles),
                    WatchTraffic.OPTION.reader().apply(traffic))
                .mainPhase(List.of("n1", "n2"), THREADS)
                .stagger(1_000)
                .limit(8_000));
  }

  @Test
  void watchersReadFirstAndMostlyGoOnWhereTheyWere() {
    Map<Integer, Long> next = new HashMap<>();
    int resumed = 0;
    int watches = 0;
    for (Performed each : perform()) {
      int thread = each.invocation().thread();
      if (each.operation().f().equals("read")) {
        assertThat(next).doesNotContainKey(thread);
        next.put(thread, RevisionOperation.revision(each.outcome()) + 1);
      } else if (each.operation() instanceof TimedWatch watch) {
        assertThat(next).containsKey(thread);
        watches++;
        resumed += Long.valueOf(watch.startRevision()).equals(next.get(thread)) ? 1 : 0;
        next.merge(
            thread, TimedWatch.nextRevision(each.outcome(), watch.startRevision()), Math::max);
      }
    }
    assertThat(watches).isGreaterThan(1_000);
    assertThat(resumed).isBetween(watches / 2, watches * 9 / 10);
  }

  @Test
  void writersSetNoValueTwiceAndDeleteOnlyWhatTheySaw() {
    Map<String, Long> set = new HashMap<>();
    Set<Long> values = new HashSet<>();
    int deletions = 0;
    int compactions = 0;
    for (Performed each : perform()) {
      if (each.operation() instanceof Change change) {
        assertThat(change.value()).isNotEqualTo(new Json.Obj(Map.of()));
        change.puts().values().stream()
            .distinct()
            .forEach(one -> assertThat(values.add(one)).isTrue());
        deletions += change.deletions().size();
        change
            .deletions()
            .forEach((key, seen) -> assertThat(seen).isLessThanOrEqualTo(set.get(key)));
        change
            .puts()
            .keySet()
            .forEach(key -> set.put(key, RevisionOperation.revision(each.outcome())));
      } else if (each.operation().value() instanceof Json.Int(long compacted)) {
        assertThat(compacted).isLessThan(revision - WatchWorkloadTemplate.RETAINED_REVISIONS + 1);
        compactions++;
      }
    }
    assertThat(deletions).isGreaterThan(100);
    assertThat(compactions).isPositive();
  }

  @Test
  void theFinalPhaseReadsAndWatchesTheLastRevisionsOnEveryNode() {
    revision = 4_000;
    List<Performed> performed =
        new GeneratorSimulation(THREADS, new SplittableRandom(1), this::answer)
            .run(
                WatchWorkload.of(3, true, Set.of(), Set.of())
                    .finalPhase(List.of("n1", "n2"), List.of()));
    assertThat(performed)
        .extracting(each -> each.operation().f())
        .containsExactlyInAnyOrder("read", "read", "watch", "watch");
    assertThat(performed)
        .extracting(Performed::operation)
        .filteredOn(TimedWatch.class::isInstance)
        .allMatch(watch ->
            ((TimedWatch) watch).startRevision()
                == 4_000 - WatchWorkloadTemplate.RETAINED_REVISIONS);
  }

  private static <T> List<T> operations(List<Performed> performed, Class<T> type) {
    return performed.stream()
        .map(Performed::operation)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  @Test
  void aLongLivedWatchKeepsItsIdAndResumesAfterItsLastEvent() {
    List<Performed> ofFirstThread =
        perform("long-lived", "no-compaction").stream()
            .filter(each -> each.invocation().thread() == 0)
            .toList();
    List<PollWatches> polls = operations(ofFirstThread, PollWatches.class);
    assertThat(polls).hasSizeGreaterThan(100).allMatch(PollWatches::reading);
    assertThat(polls.stream().flatMap(poll -> poll.watches().stream()).map(PollWatches.Watch::id))
        .containsOnly(1L);
    assertThat(polls.getLast().watches().getFirst().startRevision())
        .isGreaterThan(polls.getFirst().watches().getFirst().startRevision() + polls.size() / 2);
  }

  @Test
  void watchesStartAtCompactionsAndInTheFutureAndSometimesStall() {
    List<Performed> performed = perform("slow,shared,past,future", "deletes,frequent-compaction");
    List<PollWatches> polls = operations(performed, PollWatches.class);
    List<Long> starts =
        polls.stream()
            .flatMap(poll -> poll.watches().stream())
            .map(PollWatches.Watch::startRevision)
            .distinct()
            .toList();
    assertThat(operations(performed, RevisionOperation.Compact.class))
        .filteredOn(compaction -> starts.contains(compaction.revision()))
        .hasSizeGreaterThan(5);
    assertThat(starts).anyMatch(start -> start > revision);
    assertThat(polls)
        .allMatch(PollWatches::sharedStream)
        .extracting(PollWatches::reading)
        .contains(true, false);
  }

  @Test
  void freshKeysAreCreatedOnceAndMostAreDeleted() {
    List<Performed> performed = perform("brief", "fresh-keys,varied-sizes,no-compaction");
    List<PaddedChange> changes = operations(performed, PaddedChange.class);
    List<String> created =
        changes.stream().flatMap(each -> each.change().puts().keySet().stream()).toList();
    assertThat(created).doesNotHaveDuplicates();
    assertThat(changes.stream().flatMap(each -> each.change().deletions().keySet().stream()))
        .doesNotHaveDuplicates()
        .hasSizeGreaterThan(created.size() - 20);
    assertThat(changes)
        .extracting(PaddedChange::paddingBytes)
        .contains(0)
        .anyMatch(bytes -> bytes > 10_000);
    assertThat(operations(performed, RevisionOperation.Compact.class)).isEmpty();
  }

  @Test
  void invalidListsAreRejected() {
    assertThatThrownBy(() -> perform("slow,fast", "standard"))
        .hasMessage(
            "'fast' is not valid; use brief, or a comma-separated list of long-lived, slow, shared, past, future");
    assertThatThrownBy(() -> perform("brief", "no-compaction,frequent-compaction"))
        .hasMessageContaining("remove one of them");
  }

  @Test
  void oneClientIsNotEnough() {
    assertThatThrownBy(
            () -> WatchWorkload.of(3, true, Set.of(), Set.of()).mainPhase(List.of("n1"), 1))
        .hasMessageContaining("use --concurrency 2 or more");
  }

  @Test
  void anAlreadyCompactedRevisionCountsAsSuccess() {
    Outcome done = new Outcome.Ok(Json.of(5), null);
    assertThat(compacted(null)).isEqualTo(done);
    assertThat(compacted(new CallFailure("OUT_OF_RANGE", "has been compacted", true)))
        .isEqualTo(done);
    assertThat(compacted(new CallFailure("UNAVAILABLE", "leader changed", true)))
        .isInstanceOf(Outcome.Info.class);
  }

  private static Outcome compacted(@Nullable CallFailure failure) {
    StoreInMemory store = new StoreInMemory();
    store.failure = failure;
    return new EtcdClient(store)
        .invoke(new RevisionOperation.Compact(5))
        .toCompletableFuture()
        .join();
  }
}
