package dev.faultline.workloads.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.client.StoredOperation.Effect;
import dev.faultline.workloads.objects.QueueOperation.Drain;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each object does what its model says, and shows when a store lets one write over another. */
class StoredObjectTest {

  private static final String NAME = "x";
  private static final OperationError CHANGED =
      new OperationError(OperationError.COMPARE_FAILED, "", true);

  static Stream<StoredObject> objects() {
    return StoredObjects.ALL.stream();
  }

  @ParameterizedTest
  @MethodSource("objects")
  void agreesWithItsModel(StoredObject object) {
    assertThat(judge(object, true).verdict()).isEqualTo(Verdict.valid());
  }

  @ParameterizedTest
  @MethodSource("objects")
  void showsThatAWriteWasLost(StoredObject object) {
    assertThat(judge(object, false).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aQueueIsEmptyOnceItWasDrained() {
    Drain drain = new Drain("q");
    Effect drained = drain.on(Map.of("q", "3,4"));
    assertThat(drained)
        .isEqualTo(new Effect.Changed(Map.of("q", ""), Json.array(Json.of(3), Json.of(4))));
    assertThat(drain.on(((Effect.Changed) drained).texts()))
        .isEqualTo(new Effect.Seen(Json.array()));
  }

  /** A read that failed would tell no checker that a store has spoilt what it holds. */
  @ParameterizedTest
  @ValueSource(strings = {"set", "counter"})
  void aReadReturnsNonNumericContents(String word) {
    StoredObject object =
        StoredObjects.ALL.stream()
            .filter(one -> one.workloadName().equals(word))
            .findFirst()
            .orElseThrow();
    Effect read = object.finalReads().apply(NAME).getFirst().on(Map.of(NAME, "\0\0"));
    Json text = Json.of("\0\0");
    assertThat(read).isEqualTo(new Effect.Seen(word.equals("set") ? Json.array(text) : text));
  }

  /**
   * Lets two clients work on one object at the same time, round after round.
   *
   * @param guarded whether the store refuses what rests on an old state
   */
  private static CheckResult judge(StoredObject object, boolean guarded) {
    SplittableRandom random = new SplittableRandom(7);
    Map<String, String> store = new HashMap<>();
    HistoryBuilder history = new HistoryBuilder();
    for (int round = 0; round < 100; round++) {
      StoredOperation slow = object.operations().create(NAME, 2L * round + 1, random);
      StoredOperation quick = object.operations().create(NAME, 2L * round + 2, random);
      Event slowly = invoke(history, 0, slow);
      Event quickly = invoke(history, 1, quick);
      Map<String, String> old = held(store, slow);
      history.append(end(quickly, quick.on(held(store, quick)), store));
      boolean changed = !old.equals(held(store, slow));
      Effect late = slow.on(old);
      boolean refused = guarded && changed && late instanceof Effect.Changed;
      history.append(refused ? slowly.fail(CHANGED) : end(slowly, late, store));
    }
    Option.Values defaults =
        new Option.Values() {
          @Override
          public <T> T of(Option<T> option) {
            return option.reader().apply(option.standard());
          }
        };
    return object.workload(defaults).checker().check(history.build(), Budget.standard());
  }

  private static Event invoke(HistoryBuilder history, int process, StoredOperation operation) {
    Event invoked = Event.invoke(process, operation.f(), operation.key(), operation.value());
    history.append(invoked);
    return invoked;
  }

  private static Map<String, String> held(Map<String, String> store, StoredOperation operation) {
    Map<String, String> held = new HashMap<>(store);
    held.keySet().retainAll(List.copyOf(operation.storedIn()));
    return held;
  }

  private static Event end(Event invoked, Effect effect, Map<String, String> store) {
    return switch (effect) {
      case Effect.Seen(Json value) -> invoked.ok(value);
      case Effect.Changed(Map<String, String> texts, Json value) -> {
        store.putAll(texts);
        yield invoked.ok(value);
      }
      case Effect.Refused(OperationError error) -> invoked.fail(error);
    };
  }
}
