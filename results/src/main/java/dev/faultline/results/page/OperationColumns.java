package dev.faultline.results.page;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.results.OperationText;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the operations of a history as columns of small integers, which {@code operations.js}
 * decodes.
 *
 * <p>Each operation is a row, in invocation order. The columns are written one after another:
 *
 * <ol>
 *   <li>the position in the history, delta-encoded;
 *   <li>the start time in microseconds, delta-encoded;
 *   <li>the duration in microseconds plus one, or 0 if the operation never completed;
 *   <li>the outcome: 0 for ok, 1 for a failed comparison, 2 for fail, and 3 for unknown;
 *   <li>four columns with the indexes of the function, key, node and error in {@link StringTables};
 *   <li>the process;
 *   <li>the lane in the timeline.
 * </ol>
 *
 * <p>Integers are zigzag-encoded varints: seven bits per byte, least significant first, with the
 * sign in the lowest bit. The operations' values follow as text, one per line.
 */
final class OperationColumns implements PageFile.Columns {

  private static final int MAX_VALUE_LENGTH = 400;
  private static final int REDUCED_VALUE_LENGTH = 60;

  /**
   * Histories with more operations than this truncate values at {@link #REDUCED_VALUE_LENGTH}, so
   * that transactions do not bloat the page.
   */
  private static final int LARGE_HISTORY_THRESHOLD = 100_000;

  /**
   * The string tables that the columns index into.
   *
   * @param count the number of operations
   */
  record StringTables(
      int count,
      List<String> functions,
      List<String> keys,
      List<String> nodes,
      List<String> errors) {}

  private final History history;
  private final int[] invocationIndexByRow;
  private final Dictionary functions = new Dictionary();
  private final Dictionary keys = new Dictionary();
  private final Dictionary nodes = new Dictionary();
  private final Dictionary errors = new Dictionary();

  /** Assigns indexes to strings in order of first use. Index 0 means none. */
  private static final class Dictionary {

    private final Map<String, Integer> indexes = new LinkedHashMap<>(Map.of("", 0));

    int indexOf(@Nullable String value) {
      return value == null ? 0 : indexes.computeIfAbsent(value, _ -> indexes.size());
    }

    List<String> values() {
      return new ArrayList<>(indexes.keySet());
    }
  }

  OperationColumns(History history) {
    this.history = history;
    this.invocationIndexByRow =
        IntStream.range(0, history.size())
            .filter(i -> history.process(i) != Event.NEMESIS && history.type(i) == EventType.INVOKE)
            .toArray();
    for (int i : invocationIndexByRow) {
      functions.indexOf(history.f(i));
      keys.indexOf(history.key(i));
      nodes.indexOf(OperationText.finalNode(history, i));
      errors.indexOf(errorCode(i));
    }
  }

  StringTables stringTables() {
    return new StringTables(
        invocationIndexByRow.length,
        functions.values(),
        keys.values(),
        nodes.values(),
        errors.values());
  }

  /** Returns the row of the operation that was invoked at {@code index} of the history. */
  int row(int index) {
    return Arrays.binarySearch(invocationIndexByRow, index);
  }

  /** Returns the index in the history at which the operation in {@code row} was invoked. */
  int invocation(int row) {
    return invocationIndexByRow[row];
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    writeDeltas(out, history::place);
    writeDeltas(out, i -> history.timeNanos(i) / 1_000);
    List<IntToLongFunction> columns =
        List.of(
            this::encodedDuration,
            this::encodedOutcome,
            i -> functions.indexOf(history.f(i)),
            i -> keys.indexOf(history.key(i)),
            i -> nodes.indexOf(OperationText.finalNode(history, i)),
            i -> errors.indexOf(errorCode(i)),
            history::process);
    for (IntToLongFunction column : columns) {
      for (int i : invocationIndexByRow) {
        writeVarint(out, column.applyAsLong(i));
      }
    }
    for (int lane : lanes()) {
      writeVarint(out, lane);
    }
    OperationText text =
        new OperationText(
            history,
            invocationIndexByRow.length > LARGE_HISTORY_THRESHOLD
                ? REDUCED_VALUE_LENGTH
                : MAX_VALUE_LENGTH);
    for (int i : invocationIndexByRow) {
      out.write(
          SecretMask.OUTPUT
              .mask(text.value(i))
              .replace('\n', ' ')
              .getBytes(StandardCharsets.UTF_8));
      out.write('\n');
    }
  }

  private long encodedDuration(int invocation) {
    int end = history.counterpart(invocation);
    return end < 0 ? 0 : 1 + (history.timeNanos(end) - history.timeNanos(invocation)) / 1_000;
  }

  private int encodedOutcome(int invocation) {
    int end = history.counterpart(invocation);
    return switch (end < 0 ? EventType.INFO : history.type(end)) {
      case OK -> 0;
      case FAIL -> OperationError.COMPARE_FAILED.equals(errorCode(invocation)) ? 1 : 2;
      case INFO, INVOKE -> 3;
    };
  }

  private @Nullable String errorCode(int invocation) {
    int end = history.counterpart(invocation);
    OperationError error = end < 0 ? null : history.error(end);
    return error == null ? null : error.code();
  }

  private void writeDeltas(OutputStream out, IntToLongFunction valueAtInvocation)
      throws IOException {
    long last = 0;
    for (int i : invocationIndexByRow) {
      long next = valueAtInvocation.applyAsLong(i);
      writeVarint(out, next - last);
      last = next;
    }
  }

  private static void writeVarint(OutputStream out, long signed) throws IOException {
    long remaining = (signed << 1) ^ (signed >> 63);
    while ((remaining & ~0x7FL) != 0) {
      out.write((int) ((remaining & 0x7F) | 0x80));
      remaining >>>= 7;
    }
    out.write((int) remaining);
  }

  /**
   * Returns the timeline lane of each operation, from 0. After an indeterminate outcome, a process
   * is retired and its client continues as a new process. The lane is reused, so that the timeline
   * still shows one client.
   */
  private int[] lanes() {
    Map<Integer, Integer> lanes = new HashMap<>();
    Queue<Integer> free = new ArrayDeque<>();
    int[] assigned = new int[invocationIndexByRow.length];
    int laneCount = 0;
    int next = 0;
    for (int i = 0; i < history.size() && next < invocationIndexByRow.length; i++) {
      if (i == invocationIndexByRow[next]) {
        Integer lane = lanes.get(history.process(i));
        if (lane == null) {
          lane = free.isEmpty() ? laneCount++ : free.remove();
          lanes.put(history.process(i), lane);
        }
        assigned[next++] = lane;
      } else if (history.process(i) >= 0 && history.type(i) == EventType.INFO) {
        Integer freedLane = lanes.remove(history.process(i));
        if (freedLane != null) {
          free.add(freedLane);
        }
      }
    }
    return assigned;
  }
}
