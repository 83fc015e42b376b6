package dev.faultline.checkers.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Generates the histories of shops that either work or are broken by construction. */
class ServiceRuleTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TICK = SECOND / 50;

  /** What happens in the eight seconds from the tenth on, unless it says otherwise. */
  enum Story {
    OUTAGE("order kept failing"),
    OUTAGE_BEFORE_A_PAUSE("order kept failing"),
    OUTAGE_OF_ONE_NODE("order through n2 kept failing"),
    ONE_ITEM_ALWAYS_FAILS("order with item=3 kept failing"),
    ONE_COMBINATION_ALWAYS_FAILS("order with item=3 with size=2 kept failing"),
    ONE_ITEM_FAILS_ON_ONE_NODE("order with item=3 through n2 kept failing"),
    ONE_COMBINATION_FAILS_ON_ONE_NODE("order with item=3 with size=2 through n2 kept failing"),
    EACH_NODE_LACKS_A_SHARD(null),
    SHARDS_MOVE(null),
    ONE_ITEM_FAILS_AFTER_THE_RECOVERY("order with item=3 kept failing"),
    OUTAGE_WITH_LOAD_SHEDDING("kept failing"),
    LASTING_RELAPSE_SOON_AFTER_A_FAULT("order kept failing"),
    ELECTION(null),
    OUTAGE_DURING_A_FAULT(null),
    SLOW_RECOVERY(null),
    SLOW_RECOVERY_OF_ONE_ITEM(null),
    RELAPSE_SOON_AFTER_A_FAULT(null),
    OUTAGE_ON_A_BUSY_MACHINE(null),
    SUSPENDED_MACHINE(null),
    NEW_LEADER(null),
    LOAD_SHEDDING(null),
    SOLD_OUT(null);

    final @Nullable String report;

    Story(@Nullable String report) {
      this.report = report;
    }

    boolean fails(double second, int node, int item, int size, SplittableRandom random) {
      boolean isInPeriod = second >= 10 && second < 18;
      return switch (this) {
        case OUTAGE,
            OUTAGE_BEFORE_A_PAUSE,
            OUTAGE_DURING_A_FAULT,
            OUTAGE_ON_A_BUSY_MACHINE,
            SOLD_OUT ->
            isInPeriod;
        case OUTAGE_OF_ONE_NODE -> isInPeriod && node == 2;
        case ONE_ITEM_ALWAYS_FAILS -> item == 3;
        case ONE_COMBINATION_ALWAYS_FAILS -> item == 3 && size == 2;
        case ONE_ITEM_FAILS_ON_ONE_NODE -> second > 5 && second < 22 && item == 3 && node == 2;
        case ONE_COMBINATION_FAILS_ON_ONE_NODE -> second > 3 && item == 3 && size == 2 && node == 2;
        case EACH_NODE_LACKS_A_SHARD -> item % 3 + 1 == node;
        case SHARDS_MOVE -> (item + (second < 10 ? 0 : 1)) % 3 + 1 != node;
        case OUTAGE_WITH_LOAD_SHEDDING -> isInPeriod || random.nextInt(4) > 0;
        case ELECTION, SUSPENDED_MACHINE -> second >= 10 && second < 13;
        case SLOW_RECOVERY -> second >= 8 && second < 25;
        case SLOW_RECOVERY_OF_ONE_ITEM -> second >= 8 && second < (item == 3 ? 25 : 10);
        case ONE_ITEM_FAILS_AFTER_THE_RECOVERY -> item == 3 && second >= 15;
        case RELAPSE_SOON_AFTER_A_FAULT -> isInPeriod;
        case LASTING_RELAPSE_SOON_AFTER_A_FAULT -> second >= 10 && second < 22;
        case NEW_LEADER -> node != (second < 10 ? 1 : 2);
        case LOAD_SHEDDING -> random.nextInt(10) > 0;
      };
    }

    /** Returns the second in which the fault that starts in the eighth stops; 0 without a fault. */
    int faultEnd() {
      return switch (this) {
        case OUTAGE_DURING_A_FAULT -> 18;
        case SLOW_RECOVERY,
            SLOW_RECOVERY_OF_ONE_ITEM,
            ONE_ITEM_FAILS_AFTER_THE_RECOVERY,
            RELAPSE_SOON_AFTER_A_FAULT,
            LASTING_RELAPSE_SOON_AFTER_A_FAULT ->
            9;
        default -> 0;
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyUnexcusedIntervalsAreReported(Story story) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 10); seed++) {
      List<Property> found = ServiceRule.judge(historyOf(story, seed).build());

      if (story.report == null) {
        assertThat(found).as("seed %d", seed).isEmpty();
      } else {
        assertThat(found).as("seed %d", seed).hasSize(1);
        assertThat(found.getFirst().name()).isEqualTo("order succeeds without faults");
        assertThat(found.getFirst().detail()).contains(story.report, "http-500");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 10", "true, 50", "false, 10", "false, 50", "false, 90"})
  void rareValuesThatFailAgainAreToldFromChance(boolean dependsOnAmount, int failingPercent) {
    for (long seed = 0; seed < 10; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      HistoryBuilder history = new HistoryBuilder();
      for (long now = 0; now < 50 * SECOND; now += TICK) {
        int amount = random.nextInt(1_000);
        Json value = new Json.Obj(Map.of("amount", Json.of(amount)));
        Event pay = new Event(now, 0, EventType.INVOKE, "pay", null, value, "n1", null, null);
        boolean fails = (dependsOnAmount ? amount : random.nextInt(1_000)) < 10 * failingPercent;
        history.append(pay);
        history.append(fails ? pay.fail(new OperationError("http-500", "", true)) : pay.ok(value));
      }
      FollowUp followUp = new FollowUp(20 * SECOND, 30 * SECOND, 1, 8, List.of());
      history.append(nemesis(50 * SECOND, ServiceEvents.FOLLOW_UP, followUp.endingAt(50 * SECOND)));

      assertThat(ServiceRule.judge(history.build()))
          .as("seed %d", seed)
          .filteredOn(found -> found.detail().contains("pay with amount="))
          .hasSize(dependsOnAmount ? 1 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "k1, 7, write with value=7 through n1 kept failing",
    "k2, 6, write of k2 through n1 kept failing",
    "k1, 6, write through n1 kept failing"
  })
  void aFailedRepetitionNamesWhatAllFailuresShare(
      String earlierKey, int earlierValue, String report) {
    HistoryBuilder history = new HistoryBuilder();
    OperationError error = new OperationError("http-500", "", false);
    Event earlier =
        new Event(
            0, 0, EventType.INVOKE, "write", earlierKey, Json.of(earlierValue), "n1", null, null);
    history.append(earlier);
    history.append(earlier.fail(error).at(1));
    long end = 22 * SECOND;
    for (long now = 2 * SECOND; now <= end; now += SECOND) {
      Attempt retry = Attempt.retry("write", "k2", Json.of(7), "n1", now - 1, error, now);
      history.append(nemesis(end, ServiceEvents.RETRY, ServiceEvents.retry(retry, end)));
    }
    FollowUp followUp = new FollowUp(SECOND, 20 * SECOND, 1, 8, List.of());
    history.append(nemesis(end, ServiceEvents.FOLLOW_UP, followUp.endingAt(end)));

    assertThat(ServiceRule.judge(history.build()))
        .singleElement()
        .satisfies(found -> assertThat(found.name()).isEqualTo("write succeeds without faults"))
        .satisfies(found -> assertThat(found.detail()).contains(report));
  }

  /** A follow-up asks n3, which refuses, and the nodes {@code servers}, which serve in turn. */
  @ParameterizedTest
  @CsvSource({"n1, '', false", "n1 n2, '', false", "n1 n2 n1, '', true", "n1 n2 n1, n3, false"})
  void aNodeMustServeWhatTwoOthersServeTogether(
      String servers, String witness, boolean isReported) {
    HistoryBuilder history = new HistoryBuilder();
    history.append(
        nemesis(0, Fact.FUNCTION, new DivisionOfWork(List.of(), List.of(witness)).json()));
    OperationError error = new OperationError("http-503", "", true);
    long end = 22 * SECOND;
    List<String> serving = List.of(servers.split(" "));
    for (int i = 0; i <= 20; i++) {
      long now = (2 + i) * SECOND;
      boolean serves = i > 0 && i <= serving.size();
      String node = serves ? serving.get(i - 1) : "n3";
      Attempt retry =
          Attempt.retry("read", "k", Json.NULL, node, now - 1, serves ? null : error, now);
      history.append(nemesis(end, ServiceEvents.RETRY, ServiceEvents.retry(retry, end)));
    }
    FollowUp followUp = new FollowUp(SECOND, 20 * SECOND, 1, 8, List.of());
    history.append(nemesis(end, ServiceEvents.FOLLOW_UP, followUp.endingAt(end)));

    assertThat(ServiceRule.judge(history.build())).hasSize(isReported ? 1 : 0);
  }

  /** The first successes make the node seem reliable. Retries then fail as often as the others. */
  @ParameterizedTest
  @CsvSource({"2, false", "10, true"})
  void aKindIsReportedOnlyIfMostOfItsRetriesFail(int oneSuccessIn, boolean isReported) {
    HistoryBuilder history = new HistoryBuilder();
    OperationError error = new OperationError("http-429", "", true);
    for (int i = 0; i < 100; i++) {
      if (i == 20) {
        history.append(
            nemesis(i * TICK, "phase", new Json.Obj(Map.of("phase", Json.of(Phase.RECOVERED)))));
      }
      Event call =
          new Event(i * TICK, 0, EventType.INVOKE, "write", "k1", Json.of(i), "n1", null, null);
      history.append(call);
      history.append(i < 20 || i % oneSuccessIn == 0 ? call.ok(Json.of(i)) : call.fail(error));
    }
    long end = 50 * SECOND;
    for (int i = 1; i < 200; i++) {
      long now = 30 * SECOND + i * SECOND / 10;
      Attempt retry =
          Attempt.retry(
              "write", "k1", Json.of(7), "n1", now - 1, i % oneSuccessIn == 0 ? null : error, now);
      history.append(nemesis(end, ServiceEvents.RETRY, ServiceEvents.retry(retry, end)));
    }
    FollowUp followUp = new FollowUp(30 * SECOND, 20 * SECOND, 1, 8, List.of());
    history.append(nemesis(end, ServiceEvents.FOLLOW_UP, followUp.endingAt(end)));

    assertThat(ServiceRule.judge(history.build())).hasSize(isReported ? 1 : 0);
  }

  private static HistoryBuilder historyOf(Story story, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    HistoryBuilder history = new HistoryBuilder();
    Json fault = new Json.Obj(Map.of("id", Json.of("f1")));
    OperationError error =
        story == Story.SOLD_OUT
            ? new OperationError("http-409", "", true)
            : new OperationError("http-500", "", true);
    if (story == Story.EACH_NODE_LACKS_A_SHARD || story == Story.SHARDS_MOVE) {
      history.append(
          nemesis(0, Fact.FUNCTION, new DivisionOfWork(List.of("item"), List.of()).json()));
    }
    for (long tick = 0; tick < 30 * SECOND; tick += TICK) {
      long now = story == Story.SUSPENDED_MACHINE && tick > 11 * SECOND ? tick + 20 * SECOND : tick;
      if (story.faultEnd() > 0 && (tick == 8 * SECOND || tick == story.faultEnd() * SECOND)) {
        history.append(nemesis(now, tick == 8 * SECOND ? "start" : "stop", fault));
      }
      int node = random.nextInt(1, 4);
      int item = random.nextInt(story == Story.ONE_COMBINATION_FAILS_ON_ONE_NODE ? 5 : 10);
      int size = random.nextInt(3);
      Json value =
          new Json.Obj(Map.of("id", Json.of(tick)))
              .with("item", Json.of(item))
              .with("size", Json.of(size));
      Event order =
          new Event(now, 0, EventType.INVOKE, "order", null, value, "n" + node, null, null);
      boolean fails = story.fails((double) tick / SECOND, node, item, size, random);
      history.append(order);
      history.append((fails ? order.fail(error) : order.ok(value)).at(now + 1));
    }
    Outages observed = new Outages();
    switch (story) {
      case OUTAGE_ON_A_BUSY_MACHINE -> observed.disturbed(9 * SECOND, 12 * SECOND);
      case SUSPENDED_MACHINE -> observed.disturbed(11 * SECOND, 31 * SECOND);
      case OUTAGE_BEFORE_A_PAUSE -> observed.disturbed(17 * SECOND, 19 * SECOND);
      case OUTAGE -> observed.disturbed(SECOND, 2 * SECOND);
      default -> {}
    }
    history.append(
        nemesis(60 * SECOND, ServiceEvents.DISTURBANCES, observed.disturbancesAt(60 * SECOND)));
    return history;
  }

  private static Event nemesis(long nanos, String f, Json value) {
    return new Event(nanos, Event.NEMESIS, EventType.INFO, f, null, value, null, null, null);
  }
}
