package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * Makes long histories of single objects that are linearizable by construction: each operation
 * takes effect at a random moment of its interval. Every value is put, added or written once.
 */
public final class LongHistories {

  /** How many keys etcd's store has, and that every so many changes are deletions. */
  private static final int KEYS = 10;

  private static final int DELETES = 10;

  private static final int MAX_ADDED = 5;

  private final Model<?> model;
  private final Random random;
  private final double lost;
  private int values;

  private static final class Pending {
    final int invocation;
    Call call;
    boolean applied;

    Pending(int invocation, Call call) {
      this.invocation = invocation;
      this.call = call;
    }
  }

  private LongHistories(Model<?> model, double lost, Random random) {
    this.model = model;
    this.lost = lost;
    this.random = random;
  }

  /** Returns the operations of one history, by invocation; now and then an answer is lost. */
  public static List<TimedOperation> of(Model<?> model, int count, int processes, Random random) {
    return of(model, count, processes, 0.01, random);
  }

  /** Returns the same with another share of answers that are {@code lost}. */
  public static List<TimedOperation> of(
      Model<?> model, int count, int processes, double lost, Random random) {
    return new LongHistories(model, lost, random).next(model, count, processes);
  }

  private <S> List<TimedOperation> next(Model<S> same, int count, int processes) {
    List<TimedOperation> operations = new ArrayList<>();
    List<Pending> pending = new ArrayList<>();
    S state = same.initial();
    int event = 0;
    while (operations.size() < count) {
      if (pending.size() < processes && random.nextBoolean()) {
        pending.add(new Pending(event++, asked(pending, processes)));
        continue;
      }
      if (pending.isEmpty()) {
        continue;
      }
      Pending chosen = pending.get(random.nextInt(pending.size()));
      if (!chosen.applied) {
        chosen.call = answered(chosen.call, state);
        S next = same.step(state, chosen.call);
        if (next != null) {
          state = next;
          chosen.applied = true;
        }
      } else {
        pending.remove(chosen);
        boolean isLost = random.nextInt(100) < 100 * lost && !same.isReadOnly(chosen.call);
        operations.add(
            isLost
                ? new TimedOperation(
                    chosen.invocation,
                    Operations.NEVER,
                    TimedOperation.asIndeterminate(chosen.call))
                : new TimedOperation(chosen.invocation, event++, chosen.call));
      }
    }
    for (Pending left : pending) {
      if (!same.isReadOnly(left.call)) {
        operations.add(
            new TimedOperation(
                left.invocation, Operations.NEVER, TimedOperation.asIndeterminate(left.call)));
      }
    }
    operations.sort(Comparator.comparingInt(TimedOperation::invocation));
    return operations;
  }

  private Call asked(List<Pending> pending, int processes) {
    boolean changes = random.nextInt(2) == 0;
    return switch (model.name()) {
      case "queue" -> changes ? call("enqueue", values++) : call("dequeue");
      case "stack" -> changes ? call("push", values++) : call("pop");
      case "set" ->
          switch (random.nextInt(20)) {
            case 0 -> call("read");
            case 1, 2, 3 -> call("contains", random.nextInt(values + 1));
            default -> call("add", values++);
          };
      case "append-kv" ->
          changes
              ? call(random.nextInt(20) == 0 ? "put" : "append", Json.of("<" + values++ + ">"))
              : call("get");
      case "etcd-kv" -> {
        Json key = Json.of("k" + random.nextInt(KEYS));
        yield changes
            ? call("txn", part(random.nextInt(DELETES) == 0 ? "delete" : "put", key, values++))
            : call("txn", part("get", key, 0));
      }
      case "mutex" -> {
        long acquisitions = pending.stream().filter(p -> p.call.f().equals("acquire")).count();
        yield call(acquisitions < processes / 2 ? "acquire" : "release");
      }
      case "counter" -> changes ? call("add", 1 + random.nextInt(MAX_ADDED)) : call("read");
      default -> changes ? call("write", values++) : call("read");
    };
  }

  /** Returns {@code asked} with the answer that it gets in {@code state}. */
  private static Call answered(Call asked, Object state) {
    Json result =
        switch (asked.f()) {
          case "dequeue" -> end((List<?>) state, true);
          case "pop" -> end((List<?>) state, false);
          case "get" -> Json.of((String) state);
          case "txn" -> txn(asked, (EtcdKv.Store) state);
          case "contains" -> Json.of(((Collection<?>) state).contains(asked.argument()));
          case "read" ->
              switch (state) {
                case Collection<?> elements ->
                    new Json.Array(elements.stream().map(Json.class::cast).toList());
                case Long count -> Json.of(count);
                default -> (Json) state;
              };
          default -> Json.NULL;
        };
    return new Call(asked.f(), asked.argument(), result, Call.Answer.OK);
  }

  private static Json part(String word, Json key, int value) {
    return Json.array(
        Json.array(Json.of(word), key, word.equals("put") ? Json.of(value) : Json.NULL));
  }

  /** Returns how etcd answers to a transaction of one part. */
  private static Json txn(Call asked, EtcdKv.Store store) {
    EtcdKv.Store after =
        Objects.requireNonNull(new EtcdKv().step(store, TimedOperation.asIndeterminate(asked)));
    EtcdKv.Step part = EtcdKv.parseSteps(asked).getFirst();
    EtcdKv.Entry entry = store.entries().get(part.key());
    Json seen =
        entry == null || !part.function().equals("get")
            ? part.value()
            : Json.array(entry.value(), Json.of(entry.version()), Json.of(entry.modRevision()));
    return Json.array(
        Json.of(after.revision()),
        Json.array(Json.array(Json.of(part.function()), part.key(), seen)));
  }

  private static Json end(List<?> row, boolean first) {
    return row.isEmpty()
        ? Json.NULL
        : (Json) Objects.requireNonNull(first ? row.getFirst() : row.getLast());
  }

  private static Call call(String f) {
    return new Call(f, Json.NULL, Json.NULL, Call.Answer.OK);
  }

  private static Call call(String f, int argument) {
    return call(f, Json.of(argument));
  }

  private static Call call(String f, Json argument) {
    return new Call(f, argument, Json.NULL, Call.Answer.OK);
  }
}
