package dev.faultline.checkers.transactions;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A small random history with deletes, scans, repeated values, aborts and timeouts. A value of 0 is
 * a missing row.
 */
final class RandomRows {
  enum Kind {
    READ,
    WRITE,
    RANGE,
    EQUAL,
    REMAINDER
  }

  /**
   * A micro-operation on the keys from {@code key} to {@code end}. A read stores its result by key
   * in {@code seen}.
   */
  record Step(Kind kind, int key, int end, int value, Map<Integer, Long> seen) {
    /** Returns what this read shows of a key that holds {@code held}. */
    long shows(long held) {
      return (kind == Kind.EQUAL && held != value)
              || (kind == Kind.REMAINDER && held % 2 != value % 2)
          ? 0
          : held;
    }

    boolean isExplained(int row, long held) {
      return shows(held) == seen.getOrDefault(row, 0L);
    }

    boolean omits(int row) {
      return kind != Kind.READ && isExplained(row, 0);
    }
  }

  static final class Txn {
    final List<Step> steps = new ArrayList<>();
    int process;
    int invoked;
    int completed;
    double effective;
    String outcome = "ok";

    boolean isOk() {
      return outcome.equals("ok");
    }

    boolean writes(int key) {
      return steps.stream().anyMatch(step -> step.kind == Kind.WRITE && step.key == key);
    }
  }

  final List<Txn> txns = new ArrayList<>();
  final long[] initial;

  /** Whether the keys are lists, which are stored as one decimal digit per element. */
  final boolean lists;

  private final Random random;
  private final boolean repeats;
  private int nextValue = 3;

  RandomRows(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    lists = random.nextInt(10) == 0;
    repeats = lists || random.nextBoolean();
    initial = new long[2 + random.nextInt(2)];
    if (!lists && random.nextInt(3) == 0) {
      Arrays.setAll(initial, key -> random.nextInt(3));
    }
    schedule(3 + random.nextInt(lists ? 2 : 5));
    execute();
  }

  private void schedule(int count) {
    int[] processes = IntStream.range(0, 1 + random.nextInt(count)).toArray();
    Map<Integer, Txn> running = new HashMap<>();
    for (int clock = 0; clock < 2 * count; ) {
      int client = random.nextInt(processes.length);
      Txn txn = running.remove(client);
      if (txn != null) {
        boolean timedOut = txn.outcome.equals("info");
        txn.completed = clock++;
        txn.effective =
            txn.invoked + random.nextDouble() * (txn.completed - txn.invoked + (timedOut ? 6 : 0));
        processes[client] += timedOut ? count : 0;
      } else if (txns.size() < count) {
        txn = new Txn();
        txn.process = processes[client];
        txn.invoked = clock++;
        txn.outcome = random.nextInt(4) > 0 ? "ok" : random.nextInt(3) > 0 ? "info" : "fail";
        Stream.generate(this::step)
            .limit(lists ? 3 : 1L + random.nextInt(3) + random.nextInt(3))
            .forEach(txn.steps::add);
        txns.add(txn);
        running.put(client, txn);
      }
    }
  }

  private Step step() {
    int key = random.nextInt(initial.length);
    if (random.nextBoolean()) {
      int value =
          !lists && random.nextInt(3) == 0 ? 0 : repeats ? 1 + random.nextInt(3) : nextValue++;
      return new Step(Kind.WRITE, key, key + 1, value, Map.of());
    }
    return switch (lists ? 0 : random.nextInt(6)) {
      case 0, 1 -> new Step(Kind.READ, key, key + 1, 0, new TreeMap<>());
      case 2, 3 -> new Step(Kind.RANGE, random.nextInt(key + 1), key + 1, 0, new TreeMap<>());
      default ->
          new Step(
              random.nextBoolean() ? Kind.EQUAL : Kind.REMAINDER,
              0,
              initial.length,
              1 + random.nextInt(4),
              new TreeMap<>());
    };
  }

  /** Fills in the reads, from a store that sometimes shows an old, partial or dirty state. */
  private void execute() {
    List<Txn> serial = new ArrayList<>(txns);
    serial.sort(Comparator.comparingDouble(txn -> txn.effective));
    if (random.nextInt(4) == 0) {
      Collections.shuffle(serial, random);
    }
    boolean changesView = random.nextBoolean();
    List<Txn> done = new ArrayList<>();
    for (Txn txn : serial) {
      long[] view = view(done);
      for (int i = 0; i < txn.steps.size(); i++) {
        Step step = txn.steps.get(i);
        for (int key = step.key; step.kind != Kind.WRITE && key < step.end; key++) {
          view =
              changesView && random.nextInt(3) == 0
                  ? view(random.nextInt(6) == 0 ? serial : done)
                  : view;
          step.seen.put(
              key,
              !lists && random.nextInt(200) == 0
                  ? 0
                  : step.shows(apply(view, txn.steps.subList(0, i))[key]));
        }
      }
      if (txn.isOk() || random.nextInt(txn.outcome.equals("info") ? 2 : 8) == 0) {
        done.add(txn);
      }
    }
  }

  private long[] view(List<Txn> done) {
    int hidden = random.nextInt(done.size() + 1);
    int end = Math.max(0, done.size() - (random.nextBoolean() ? 0 : random.nextInt(3)));
    return apply(
        initial,
        IntStream.range(0, end)
            .filter(i -> i != hidden)
            .boxed()
            .flatMap(i -> done.get(i).steps.stream())
            .toList());
  }

  long[] apply(long[] state, List<Step> steps) {
    long[] after = state.clone();
    for (Step step : steps) {
      if (step.kind == Kind.WRITE) {
        after[step.key] = (lists ? 10 * after[step.key] : 0) + step.value;
      }
    }
    return after;
  }

  /**
   * Returns the history as EDN or NDJSON. It starts with the initial state, if {@code declares}.
   */
  String text(boolean edn, boolean declares) {
    String form =
        edn
            ? "{:process %d, :type :%s, :f :%s, :value %s}\n"
            : "{\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s}\n";
    SortedMap<Integer, String> events = new TreeMap<>();
    if (declares) {
      Map<Integer, Long> rows =
          IntStream.range(0, initial.length)
              .boxed()
              .collect(Collectors.toMap(key -> key, key -> initial[key]));
      events.put(-2, form.formatted(0, "invoke", "init", rows(rows)));
      events.put(-1, form.formatted(0, "ok", "init", rows(rows)));
    }
    for (Txn txn : txns) {
      events.put(
          txn.invoked,
          form.formatted(
              txn.process,
              "invoke",
              "txn",
              txn.steps.stream().map(step -> text(step, false)).toList()));
      events.put(
          txn.completed,
          form.formatted(
              txn.process,
              txn.outcome,
              "txn",
              txn.steps.stream().map(step -> text(step, txn.isOk())).toList()));
    }
    String text = String.join("", events.values());
    return edn
        ? text.replace("null", "nil").replaceAll("'(\\d)':", "$1 ").replaceAll("'(.+?)'", ":$1")
        : text.replace('\'', '"');
  }

  private String text(Step step, boolean hasResult) {
    String rows = hasResult ? rows(step.seen) : "null";
    long seen = hasResult ? step.seen.getOrDefault(step.key, 0L) : 0;
    return switch (step.kind) {
      case READ ->
          "['r',"
              + step.key
              + ","
              + (seen == 0
                  ? "null"
                  : lists
                      ? Long.toString(seen)
                          .chars()
                          .mapToObj(Character::toString)
                          .toList()
                          .toString()
                      : Long.toString(seen))
              + "]";
      case WRITE ->
          step.value == 0
              ? List.of("['delete',0]", "['w',1,null]", "['delete',2,null]").get(step.key)
              : "['" + (lists ? "append" : "w") + "'," + step.key + "," + step.value + "]";
      case RANGE -> "['scan',[" + step.key + "," + step.end + "]," + rows + "]";
      case EQUAL -> "['rp',['='," + step.value + "]," + rows + "]";
      case REMAINDER -> "['rp',['mod',2," + step.value % 2 + "]," + rows + "]";
    };
  }

  private static String rows(Map<Integer, Long> rows) {
    return rows.entrySet().stream()
        .filter(row -> row.getValue() != 0)
        .map(row -> "'" + row.getKey() + "':" + row.getValue())
        .collect(Collectors.joining(",", "{", "}"));
  }
}
