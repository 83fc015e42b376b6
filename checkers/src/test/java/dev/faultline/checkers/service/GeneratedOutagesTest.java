package dev.faultline.checkers.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Generates the histories of a node whose verdict is known by construction. The system property
 * {@code outages.seeds} sets their number.
 */
class GeneratedOutagesTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int FAULT_START = 5_000;
  private static final int FAULT_END = 8_000;
  private static final int TIMEOUT = 1_000;

  enum Story {
    /** Outages of two to four seconds recur without a fault. */
    FLAPPING(true, false),
    /** The node recovers, drops all requests for 11 to 25 seconds, and then serves again. */
    SILENCE_SOON_AFTER_A_FAULT(true, true),
    /** The node queues the requests during the fault, and takes a long time to catch up. */
    BACKLOG(false, true),
    /** Outages of up to 1.5 seconds, three of them in all. */
    FEW_ELECTIONS(false, false),
    /** Outages of less than a second recur. */
    FREQUENT_HICCUPS(false, false),
    /** All answers become too slow for most clients. */
    SLOWDOWN(false, false),
    LOAD_SHEDDING(false, false);

    final boolean isReported;
    final boolean hasFault;

    Story(boolean isReported, boolean hasFault) {
      this.isReported = isReported;
      this.hasFault = hasFault;
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyOutagesAreReported(Story story) {
    assertThat(LongStream.range(0, Long.getLong("outages.seeds", 8)).boxed())
        .filteredOn(seed -> ServiceRule.judge(historyOf(story, seed)).isEmpty() == story.isReported)
        .as("seeds with a wrong verdict")
        .isEmpty();
  }

  /** A few clients, which each wait for their answer, meet a node that holds all requests. */
  @ParameterizedTest
  @CsvSource({
    "7, 60, 1, true",
    "6, 10, 1, true",
    "4, 10, 1, true",
    "20, 60, 5, true",
    "4, 60, 1, false",
    "1.5, 5, 1, false",
    "2.2, 5, 1, true",
    "7, 60, 8, false",
    "6, 60, 1, true",
    "15, 60, 10, true"
  })
  void freezesAreReportedByTheirLength(
      double seconds, int period, int timeout, boolean isReported) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>();
      for (int client = 0; client < 4; client++) {
        long limit = (client == 0 ? Math.max(8L, timeout) : timeout) * TIMEOUT;
        for (long now = 0; now < 45_000; now += random.nextInt(1, 80)) {
          long frozen =
              now < 5_000 ? 0 : (long) (seconds * 1_000) - (now - 5_000) % (period * 1_000L);
          String f = List.of("read", "write", "cas").get(random.nextInt(3));
          Event call = invocation(now, client, f, null, Json.NULL, "n1");
          now += Math.clamp(frozen, 1, limit);
          Event end =
              frozen > limit
                  ? call.fail(new OperationError("timeout", "", true))
                  : call.ok(Json.NULL);
          events.addAll(List.of(call, end.at(now * MILLISECOND)));
        }
      }

      assertThat(ServiceRule.judge(sorted(events))).as("seed %d", seed).hasSize(isReported ? 1 : 0);
    }
  }

  /** Only one node at a time serves a key, but all of them serve a query. */
  @ParameterizedTest
  @CsvSource({"2000, 0, true", "500, 0, false", "0, 12000, true", "0, 0, false"})
  void refusalsByOtherNodesDoNotHideAnOutage(
      int electionMillis, int lostKeyMillis, boolean isReported) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>();
      for (int now = 0; now < 30_000; now += 5) {
        int node = random.nextInt(3);
        int key = random.nextInt(6);
        String f = List.of("read", "write", "cas", "query").get(random.nextInt(4));
        int owner = (electionMillis > 0 ? now / 5_000 : key) % 3;
        boolean isOut =
            (now > 5_000 && now % 5_000 < electionMillis)
                || (key == 3 && now > 9_000 && now < 9_000 + lostKeyMillis);
        boolean isQuery = f.equals("query");
        Event call = invocation(now, 0, f, isQuery ? null : "k" + key, Json.NULL, "n" + node);
        Event end =
            isQuery || (node == owner && !isOut)
                ? call.ok(Json.NULL)
                : call.fail(new OperationError("http-503", "", true));
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }
      if (electionMillis == 0) {
        events.addFirst(shardedBy("key"));
      }
      assertThat(ServiceRule.judge(sorted(events))).as("seed %d", seed).hasSize(isReported ? 1 : 0);
    }
  }

  /**
   * The leader changes every three seconds, after an election of {@code electionMillis}. Writes are
   * rare. From second 8 to 17, every leader may fail them.
   */
  @ParameterizedTest
  @CsvSource({"600, 7, false", "800, 7, false", "500, 15, false", "800, 15, false", "100, 7, true"})
  void aFormerLeaderIsNotBlamedForRefusing(int electionMillis, int oneWriteIn, boolean hasBug) {
    List<String> wrong = new ArrayList<>();
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>();
      for (int now = 0; now < 60_000; now += 10) {
        int node = random.nextInt(3);
        String f =
            random.nextInt(oneWriteIn) == 0 ? "write" : random.nextBoolean() ? "read" : "cas";
        Event call = invocation(now, 0, f, "k" + random.nextInt(4), Json.NULL, "n" + node);
        boolean leads = node == now / 3_000 % 3 && now % 3_000 >= electionMillis;
        boolean fails = hasBug && f.equals("write") && now > 8_000 && now < 17_000;
        Event end =
            leads && !fails
                ? call.ok(Json.NULL)
                : call.fail(new OperationError("http-503", leads ? "bug" : "not leader", true));
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }

      String detail = detailOf(events);
      if (hasBug
          ? !detail.matches(".*, write kept failing.*\\(bug\\)(?!.*sharded).*")
          : !detail.isEmpty()) {
        wrong.add("seed " + seed + ": " + detail);
      }
    }
    assertThat(wrong).isEmpty();
  }

  /**
   * The lead passes from n0 to n1 at second 10, and n0 then refuses a rare query. That is an outage
   * only if n1 had served it as a follower. With {@code lagMillis}, both nodes report the change
   * late, after a fault.
   */
  @ParameterizedTest
  @CsvSource({"true, 0", "false, 0", "false, 900"})
  void reportedRolesShowWhetherAFollowerMustServe(boolean followersServe, int lagMillis) {
    List<Event> events = new ArrayList<>();
    Json fault = new Json.Obj(Map.of("id", Json.of("f1")));
    if (lagMillis > 0) {
      events.addAll(List.of(nemesis(9_000, "start", fault), nemesis(11_001, "stop", fault)));
    }
    for (int now = 0; now < 40_000; now += 250) {
      for (int node = 0; node < 2; node++) {
        String role = node == (now < 10_000 + lagMillis ? 0 : 1) ? "leader" : "follower";
        Json sample = new Json.Obj(Map.of("node", Json.of("n" + node), "role", Json.of(role)));
        events.add(nemesis(now, StateSample.FUNCTION, sample));
      }
      // Before the change, the nodes take too few turns to show that both serve.
      int node = now < 10_000 ? now / 5_000 : now / 250 % 2;
      boolean serves = now < 10_000 ? node == 0 || followersServe : node == 1;
      Event call = invocation(now + 100, 0, "read", "k" + now, Json.NULL, "n" + node);
      Event end = serves ? call.ok(Json.NULL) : call.fail(new OperationError("http-503", "", true));
      events.addAll(List.of(call, end.at((now + 101) * MILLISECOND)));
    }

    assertThat(detailOf(events)).matches(followersServe ? ".*read through n0 kept failing.*" : "");
  }

  /** Two nodes serve, and n2 refuses reads, writes or both until {@code untilSecond}. */
  @ParameterizedTest
  @CsvSource({
    "read|write, 99, '', true",
    "write, 99, '', true",
    "write, 99, n1, true",
    "read|write, 99, n2, false",
    "read|write, 12, '', false"
  })
  void aNodeThatNeverServesMustBeDeclared(
      String kinds, int untilSecond, String witness, boolean isReported) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Json declared = new DivisionOfWork(List.of(), List.of(witness)).json();
      List<Event> events = new ArrayList<>(List.of(nemesis(0, Fact.FUNCTION, declared)));
      for (int now = 0; now < 20_000; now += 20) {
        int node = random.nextInt(3);
        String f = random.nextBoolean() ? "read" : "write";
        Event call = invocation(now, 0, f, "k" + random.nextInt(4), Json.NULL, "n" + node);
        boolean fails = node == 2 && f.matches(kinds) && now < untilSecond * 1_000;
        Event end =
            fails ? call.fail(new OperationError("http-500", "", true)) : call.ok(Json.NULL);
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }

      assertThat(detailOf(events))
          .as("seed %d", seed)
          .matches(isReported ? ".* through n2 never succeeded.*" : "");
    }
  }

  /** Frequent queries must not make the refusals of a rare operation look unusual. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRareOperationMayBeShardedOrShed(boolean isSharded) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>();
      for (int now = 0; now < 60_000; now += 4) {
        int node = random.nextInt(3);
        int key = random.nextInt(12);
        boolean isQuery = random.nextInt(15) > 0;
        Event call =
            invocation(
                now,
                0,
                isQuery ? "query" : "write",
                isQuery ? null : "k" + key,
                Json.NULL,
                "n" + node);
        boolean isRefused = !isQuery && (isSharded ? key % 3 == node : random.nextInt(10) < 7);
        Event end =
            isRefused ? call.fail(new OperationError("http-503", "", true)) : call.ok(Json.NULL);
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }
      if (isSharded) {
        events.addFirst(shardedBy("key"));
      }
      assertThat(ServiceRule.judge(sorted(events))).as("seed %d", seed).isEmpty();
    }
  }

  /**
   * Each key is on {@code copies} of three nodes, and the others refuse it. Shards may move every
   * few seconds. One node may also refuse a single key from the start. The key is either that of
   * the operation, or one of its arguments.
   */
  @ParameterizedTest
  @CsvSource({
    "3, false, true",
    "3, false, false",
    "2, false, false",
    "2, true, false",
    "1, true, false"
  })
  void aNodeMayRefuseAKeyOnlyIfShardsAreDeclared(int copies, boolean moves, boolean hasBadKey) {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int keys = random.nextInt(2, 12);
      boolean isPinned = keys > 3 && random.nextBoolean(); // No client sends one key to one node.
      int period = moves ? random.nextInt(6_000, 15_000) : Integer.MAX_VALUE;
      List<Event> events = new ArrayList<>();
      for (int now = 0; now < 30_000; now += 5) {
        int node = random.nextInt(3);
        int key = random.nextInt(keys);
        if (isPinned && key == 0 && node == 0) {
          continue;
        }
        Json arguments =
            new Json.Obj(Map.of("account", Json.of(key)))
                .with("amount", Json.of(random.nextInt(5)));
        Event call =
            seed % 2 == 0
                ? invocation(now, 0, "write", "k" + key, Json.of(now), "n" + node)
                : invocation(now, 0, "deposit", null, arguments, "n" + node);
        boolean isRefused =
            (key + now / period + node) % 3 >= copies || (hasBadKey && key == 1 && node == 2);
        Event end =
            isRefused ? call.fail(new OperationError("http-503", "", true)) : call.ok(Json.NULL);
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }
      if (copies < 3) {
        events.addFirst(shardedBy(seed % 2 == 0 ? "key" : "account"));
      }

      assertThat(ServiceRule.judge(sorted(events)))
          .as("seed %d", seed)
          .hasSize(hasBadKey ? 1 : 0)
          .allSatisfy(each -> assertThat(each.detail()).contains("declare 'sharded-by'"));
    }
  }

  /**
   * Four keys are in use at a time, each for {@code keyMillis} and on one of five nodes, so some
   * nodes have nothing to serve. The node n2 may refuse everything for fifteen seconds.
   */
  @ParameterizedTest
  @CsvSource({
    "9000, false, 0",
    "9000, true, 0",
    "9000, false, 0.6",
    "500, false, 0",
    "500, true, 0",
    "500, false, 0.6",
    "2000, false, 0.85"
  })
  void aShardMayHaveNoKeyInUse(int keyMillis, boolean hasOutage, double shedding) {
    List<String> wrong = new ArrayList<>();
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int[] owners = random.ints(300, 0, 5).toArray();
      owners[4] = 2; // With long-lived keys, the one that is in use from second 9 to second 18
      List<Event> events = new ArrayList<>(List.of(shardedBy("key")));
      for (int now = 0; now < 30_000; now += 4) {
        int node = random.nextInt(5);
        int group = random.nextInt(4);
        int key = group + 4 * ((now + keyMillis / 4 * group) / keyMillis);
        String f = random.nextBoolean() ? "read" : "write";
        Event call = invocation(now, 0, f, "k" + key, Json.NULL, "n" + node);
        boolean isOut = hasOutage && node == 2 && now > 11_000 && now < 26_000;
        Event end =
            isOut || node != owners[key] || random.nextDouble() < shedding
                ? call.fail(new OperationError(isOut ? "http-500" : "http-421", "", true))
                : call.ok(Json.NULL);
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }

      String detail = detailOf(events);
      if (hasOutage ? !detail.contains("n2 with http-500") : !detail.isEmpty()) {
        wrong.add("seed " + seed + ": " + detail);
      }
    }
    assertThat(wrong).isEmpty();
  }

  /**
   * Each of three nodes serves one key in three, and refuses the others. n2 gets 10 requests per
   * second, which is a tenth or a half of all, and may refuse them for 7.5 seconds. Shards may
   * instead move, or the nodes shed load.
   */
  @ParameterizedTest
  @CsvSource({
    "10, true, false, 0",
    "10, false, false, 0",
    "10, false, true, 0",
    "10, false, false, 0.6",
    "50, true, false, 0",
    "50, false, true, 0",
    "50, false, false, 0.6"
  })
  void refusalsOfOtherShardsAreNotTheUsualFailuresOfANode(
      int interval, boolean hasOutage, boolean moves, double shedding) {
    List<String> wrong = new ArrayList<>();
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>(List.of(shardedBy("key")));
      for (int now = 0; now < 20_000; now += interval) {
        int node = now % 100 == 0 ? 2 : random.nextInt(2);
        int key = random.nextInt(6);
        String f = List.of("read", "write", "cas").get(random.nextInt(3));
        Event call = invocation(now, 0, f, "k" + key, Json.NULL, "n" + node);
        boolean isRefused =
            (key + (moves ? now / 7_000 : 0)) % 3 != node
                || (hasOutage && node == 2 && now > 8_000 && now < 15_500)
                || random.nextDouble() < shedding;
        Event end =
            isRefused ? call.fail(new OperationError("http-503", "", true)) : call.ok(Json.NULL);
        events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
      }

      String detail = detailOf(events);
      if (hasOutage ? !detail.contains("on n2") : !detail.isEmpty()) {
        wrong.add("seed " + seed + ": " + detail);
      }
    }
    assertThat(wrong).isEmpty();
  }

  /** No single node has enough failures to rule out chance, but all together have. */
  @Test
  void anOutageOfAllNodesIsToldFromLoadShedding() {
    for (long seed = 0; seed < Long.getLong("outages.seeds", 8); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Event> events = new ArrayList<>();
      for (int client = 0; client < 6; client++) {
        for (long now = 0; now < 30_000; now += random.nextInt(1, 80)) {
          String node = "n" + client % 3;
          Event call = invocation(now, client, "read", null, Json.NULL, node);
          boolean isOut = now > 10_000 && now < 18_000;
          now += isOut ? TIMEOUT : 1;
          OperationError error = new OperationError(isOut ? "timeout" : "http-503", "", true);
          Event end = isOut || random.nextBoolean() ? call.fail(error) : call.ok(Json.NULL);
          events.addAll(List.of(call, end.at(now * MILLISECOND)));
        }
      }
      assertThat(ServiceRule.judge(sorted(events))).as("seed %d", seed).hasSize(1);
    }
  }

  /** The kind fails from {@code fromMillis} to second 40, and every tenth second is a fault. */
  @ParameterizedTest
  @CsvSource({"cas, 9500", "write|cas, 16500"})
  void regularFaultsDoNotHideAnOutage(String kinds, int fromMillis) {
    List<Event> events = new ArrayList<>();
    for (int now = 0; now < 45_000; now += 20) {
      if (now % 10_000 == 9_000 || now % 10_000 == 0) {
        Json fault = new Json.Obj(Map.of("id", Json.of("f1")));
        events.add(nemesis(now, now % 10_000 == 0 ? "stop" : "start", fault));
      }
      String f = List.of("read", "write", "cas").get(now / 20 % 3);
      Event call = invocation(now, 0, f, null, Json.NULL, "n1");
      boolean fails = f.matches(kinds) && now > fromMillis && now < 40_000;
      Event end = fails ? call.fail(new OperationError("http-500", "", true)) : call.ok(Json.NULL);
      events.addAll(List.of(call, end.at((now + 1) * MILLISECOND)));
    }

    assertThat(ServiceRule.judge(sorted(events))).hasSize(1);
  }

  private static History historyOf(Story story, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    double severity = random.nextDouble();
    int upMillis = random.nextInt(2_000, 8_000);
    int interval = random.nextInt(20, 60);
    String refusal = seed % 2 == 0 ? "http-503" : "http-429";
    List<Event> events = new ArrayList<>();
    if (story.hasFault) {
      Json fault = new Json.Obj(Map.of("id", Json.of("f1")));
      events.add(nemesis(FAULT_START, "start", fault));
      events.add(nemesis(FAULT_END, "stop", fault));
    }
    for (int now = 0, process = 0; now < 45_000; now += interval, process++) {
      int cycle = now % (upMillis + (int) (2_000 + 2_000 * severity));
      boolean isRefused =
          switch (story) {
            case FLAPPING -> cycle > upMillis;
            case FEW_ELECTIONS -> now % 15_000 > 15_000 - 1_500 * severity;
            case FREQUENT_HICCUPS -> now % 3_000 > 3_000 - 900 * severity;
            case LOAD_SHEDDING -> random.nextDouble() < 0.95 * severity;
            case SILENCE_SOON_AFTER_A_FAULT, BACKLOG, SLOWDOWN -> false;
          };
      int sinceFault = now - FAULT_END;
      double latency = 5;
      if (story == Story.BACKLOG && now > FAULT_START) {
        latency = Math.max(5, 3_000 + 9_000 * severity - 0.3 * sinceFault);
      } else if (story == Story.SLOWDOWN && now > FAULT_START) {
        latency = 1_100 + 3_000 * severity;
      } else if (story == Story.SILENCE_SOON_AFTER_A_FAULT) {
        boolean isSilent = sinceFault > upMillis / 2 && sinceFault < 15_000 + 10_000 * severity;
        latency = isSilent ? Double.MAX_VALUE : latency;
      }
      int timeout = random.nextInt(4) == 0 ? 8 * TIMEOUT : TIMEOUT;
      Event read = invocation(now, process, "read", null, Json.NULL, "n1");
      String code = isRefused ? refusal : latency > timeout ? "timeout" : "";
      long end = now + (long) Math.min(latency, timeout);
      events.add(read);
      events.add(
          (code.isEmpty() ? read.ok(Json.NULL) : read.fail(new OperationError(code, "", true)))
              .at(end * MILLISECOND));
    }
    return sorted(events);
  }

  private static Event invocation(
      long millis, int process, String f, @Nullable String key, Json value, String node) {
    return new Event(
        millis * MILLISECOND, process, EventType.INVOKE, f, key, value, node, null, null);
  }

  private static String detailOf(List<Event> events) {
    return ServiceRule.judge(sorted(events)).stream().map(Property::detail).findFirst().orElse("");
  }

  private static History sorted(List<Event> events) {
    HistoryBuilder history = new HistoryBuilder();
    events.stream().sorted(Comparator.comparingLong(Event::timeNanos)).forEach(history::append);
    history.append(nemesis(200_000, ServiceEvents.DISTURBANCES, new Json.Array(List.of())));
    return history.build();
  }

  private static Event shardedBy(String name) {
    return nemesis(0, Fact.FUNCTION, new DivisionOfWork(List.of(name), List.of()).json());
  }

  private static Event nemesis(long millis, String f, Json value) {
    return new Event(
        millis * MILLISECOND, Event.NEMESIS, EventType.INFO, f, null, value, null, null, null);
  }
}
