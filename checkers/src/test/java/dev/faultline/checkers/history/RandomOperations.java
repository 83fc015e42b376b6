package dev.faultline.checkers.history;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A small concurrent history of one kind of object, and its verdict by exhaustive search. It uses
 * no code of the checkers.
 */
final class RandomOperations {
  enum Subject {
    REGISTER("cas-register", "read read write write cas delete"),
    /** Writes and deletes return the previous value. */
    MAP("map", "read write write delete"),
    /** Deletes return whether the key existed. Some stores always say that it did not. */
    EXISTED("map=existed", "read write write delete"),
    IDS("unique-ids", "generate"),
    STRING("append-kv", "read read write append"),
    COUNTER("counter", "read add"),
    SET("set", "add remove contains"),
    QUEUE("queue", "enqueue dequeue"),
    STACK("stack", "push pop"),
    LOCK("mutex", "acquire release"),
    /** A write may carry a condition that no model has. */
    GUARDED("cas-register", "read write write"),
    TRANSACTIONS("multi-register", "txn");

    final String model;
    final String functions;

    Subject(String model, String functions) {
      this.model = model;
      this.functions = functions;
    }
  }

  enum Outcome {
    OK,
    FAILED,
    UNKNOWN
  }

  /** The values 0 mean "none". A result is a value, a boolean, or for strings their digits. */
  record Operation(
      String f,
      int key,
      int argument,
      int expected,
      Object result,
      Outcome outcome,
      int call,
      int end) {}

  final Subject subject;
  final List<Operation> operations = new ArrayList<>();

  RandomOperations(RandomGenerator random) {
    subject = Subject.values()[random.nextInt(Subject.values().length)];
    String[] functions = subject.functions.split(" ", -1);
    List<List<Integer>> state = List.of(new ArrayList<>(), new ArrayList<>());
    boolean deniesDeletes = subject == Subject.EXISTED && random.nextInt(3) == 0;
    for (int i = 1; i <= 8; i++) {
      int key = random.nextInt(5) / 4;
      List<Integer> object = state.get(key);
      if (random.nextInt(6) == 0 && !object.isEmpty()) {
        object.removeLast();
      }
      String f =
          subject == Subject.LOCK
              ? functions[object.size()]
              : functions[random.nextInt(functions.length)];
      int argument = subject == Subject.SET ? random.nextInt(2, 4) : i + 1;
      int expected =
          random.nextBoolean() && !object.isEmpty()
              ? Math.max(2, object.getLast())
              : random.nextInt(2, 9);
      Outcome outcome =
          random.nextInt(5) > 0
              ? Outcome.OK
              : random.nextBoolean() ? Outcome.FAILED : Outcome.UNKNOWN;
      boolean acts = outcome == Outcome.OK || random.nextInt(3) == 0;
      Object result = apply(f, argument, expected, acts ? object : new ArrayList<>(object));
      result = deniesDeletes && f.equals("delete") ? false : result;
      int moment = 100 * (i + 2);
      operations.add(
          new Operation(
              f,
              key,
              argument,
              expected,
              result,
              outcome,
              moment - 20 * random.nextInt(5) - i,
              moment + 20 * random.nextInt(5) + i));
    }
  }

  /** A register is the list of its values so far. */
  private Object apply(String f, int argument, int expected, List<Integer> object) {
    int last = object.isEmpty() ? 0 : object.getLast();
    switch (f) {
      case "read" -> {
        return subject == Subject.STRING
            ? object.stream().reduce(0, (digits, next) -> 10 * digits + next)
            : subject == Subject.COUNTER ? object.stream().reduce(0, Integer::sum) : last;
      }
      case "cas" -> {
        return last == expected && object.add(argument);
      }
      case "contains" -> {
        return object.contains(argument);
      }
      case "dequeue" -> {
        return object.isEmpty() ? 0 : object.removeFirst();
      }
      case "pop" -> {
        return object.isEmpty() ? 0 : object.removeLast();
      }
      case "acquire" -> {
        return object.isEmpty() && object.add(1);
      }
      case "release" -> {
        return object.removeAll(List.of(1));
      }
      case "remove" -> object.removeAll(List.of(argument));
      case "delete" -> {
        object.add(0);
        if (subject == Subject.EXISTED) {
          return last != 0;
        }
      }
      case "generate" -> {
        object.add(last + 1);
        return last + 1;
      }
      default -> {
        if (subject == Subject.STRING && f.equals("write")) {
          object.clear();
        }
        if (subject != Subject.GUARDED || last == 0 || last == expected) {
          object.add(argument);
        }
      }
    }
    return subject == Subject.MAP || subject == Subject.TRANSACTIONS ? last : 0;
  }

  /**
   * Returns the verdict. A layout that cannot tell a failure from a timeout does not {@code
   * showFailures}.
   */
  boolean isLinearizable(boolean showFailures) {
    if (subject == Subject.IDS) {
      List<List<Object>> ids =
          operations.stream()
              .filter(each -> each.outcome == Outcome.OK)
              .map(each -> List.of(each.key, each.result))
              .toList();
      return ids.stream().distinct().count() == ids.size();
    }
    return IntStream.range(0, 2)
        .allMatch(key ->
            canOrder(
                List.of(),
                operations.stream()
                    .filter(each ->
                        each.key == key && !(showFailures && each.outcome == Outcome.FAILED))
                    .toList()));
  }

  private boolean canOrder(List<Integer> object, List<Operation> rest) {
    int deadline =
        rest.stream()
            .filter(each -> each.outcome == Outcome.OK)
            .mapToInt(Operation::end)
            .min()
            .orElse(-1);
    return deadline < 0
        || rest.stream()
            .filter(next -> next.call < deadline)
            .anyMatch(next -> {
              List<Integer> after = new ArrayList<>(object);
              boolean matches =
                  apply(next.f, next.argument, next.expected, after).equals(next.result);
              return (matches || next.outcome != Outcome.OK)
                  && canOrder(after, rest.stream().filter(other -> !other.equals(next)).toList());
            });
  }
}
