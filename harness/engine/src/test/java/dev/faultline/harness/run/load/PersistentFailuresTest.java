package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.service.FollowUp;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Generates the answers of lock services that either work or are broken by construction. */
class PersistentFailuresTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Outcome OK = new Outcome.Ok(Json.NULL, null);
  private static final Outcome TAKEN =
      new Outcome.Fail(new OperationError(LockOperation.LOCK_HELD, "held", true));
  private static final Outcome ERROR =
      new Outcome.Fail(new OperationError("internal", "failed", true));

  enum Behavior {
    CONTENDED(false),
    CONTENDED_WITH_RARE_ERRORS(false),
    ONLY_ONE_NODE_IS_USED(false),
    ALWAYS_TAKEN(true),
    ONE_NODE_FAILS(true),
    MOST_ATTEMPTS_FAIL(true);

    final boolean isBroken;

    Behavior(boolean isBroken) {
      this.isBroken = isBroken;
    }

    Outcome answer(String node, int percentile) {
      return switch (this) {
        case CONTENDED -> percentile < 80 ? TAKEN : OK;
        case CONTENDED_WITH_RARE_ERRORS ->
            percentile < 3 ? ERROR : CONTENDED.answer(node, percentile);
        case ONLY_ONE_NODE_IS_USED -> percentile < 30 ? ERROR : OK;
        case ALWAYS_TAKEN -> TAKEN;
        case ONE_NODE_FAILS -> node.equals("n2") ? ERROR : OK;
        case MOST_ATTEMPTS_FAIL -> percentile < 85 ? ERROR : OK;
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void onlyBrokenServicesAreReported(Behavior behavior) {
    long wrong =
        LongStream.range(0, 100)
            .filter(seed -> isReported(behavior, new SplittableRandom(seed)) != behavior.isBroken)
            .count();

    assertThat(wrong).as("wrong answers of 100").isZero();
  }

  private static boolean isReported(Behavior behavior, SplittableRandom random) {
    ServiceView view = new ServiceView(Long.MAX_VALUE);
    long start = 100;
    for (int time = 0; time < start; time++) {
      acquire(view, NODES.get(time % NODES.size()), OK, time);
    }
    view.add(nemesis(start, "start", "id", "f1"));
    view.add(nemesis(start, "stop", "id", "f1"));
    view.add(nemesis(start, "phase", "phase", "recovered"));
    view.setFollowUp(new FollowUp(start, 300, 1, 8, List.of()));
    long end = start + random.nextInt(300, 1000);
    for (long time = start; time < end; time++) {
      String node =
          behavior == Behavior.ONLY_ONE_NODE_IS_USED
              ? "n1"
              : NODES.get(random.nextInt(NODES.size()));
      acquire(view, node, behavior.answer(node, random.nextInt(100)), time);
    }
    return ServiceRule.judgeFollowUp(view).isPresent();
  }

  private static Event nemesis(long nanos, String f, String member, String text) {
    Json value = new Json.Obj(Map.of(member, Json.of(text)));
    return new Event(nanos, Event.NEMESIS, EventType.INFO, f, null, value, null, null, null);
  }

  private static void acquire(ServiceView view, String node, Outcome outcome, long nanos) {
    Event request =
        new Event(nanos, 0, EventType.INVOKE, "acquire", "lock", Json.NULL, node, null, null);
    view.add(request);
    view.add(
        ClientLoad.errorOf(outcome).map(request::fail).orElse(request.ok(Json.NULL)).at(nanos + 1));
  }
}
