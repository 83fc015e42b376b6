package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Synthesizes invocations for histories that record only completions, such as Elle's examples.
 *
 * <p>The start times are unknown. If the operations completed in file order, each started no
 * earlier than the previous completion of its process. Alternatively, all of them may have been
 * concurrent. A verdict is reported only if it holds under both interpretations.
 */
final class LoneCompletions {

  /** Functions that are called without an argument. */
  private static final List<String> ASKING =
      List.of("read", "dequeue", "drain", "pop", "generate", "acquire", "release");

  /** The names of micro-operations that read. */
  private static final List<String> READS = List.of("r", "read", "get");

  private static final List<String> WRITES = List.of("w", "append", "write", "put");

  private LoneCompletions() {}

  /**
   * Returns whether {@code events} has client events but no invocations, and the invocations can be
   * reconstructed.
   */
  static boolean are(List<PlacedEvent> events) {
    boolean anyClient = false;
    for (PlacedEvent placed : events) {
      Event event = placed.event();
      if (event.type() == EventType.INVOKE || !hasPlainSteps(event.value())) {
        return false;
      }
      anyClient |= !event.isNemesis();
    }
    return anyClient;
  }

  /** Adds an invocation for each completion, as early as its process's order allows. */
  static List<PlacedEvent> inTurn(List<PlacedEvent> events) {
    Map<Integer, Deque<PlacedEvent>> ahead = new LinkedHashMap<>();
    for (PlacedEvent placed : events) {
      if (!placed.event().isNemesis()) {
        ahead
            .computeIfAbsent(placed.event().process(), unused -> new ArrayDeque<>())
            .add(invocation(placed));
      }
    }
    List<PlacedEvent> all = new ArrayList<>();
    ahead.values().forEach(own -> all.add(own.remove()));
    for (PlacedEvent placed : events) {
      all.add(placed.withoutTime());
      Deque<PlacedEvent> own = ahead.getOrDefault(placed.event().process(), new ArrayDeque<>());
      if (!own.isEmpty()) {
        all.add(own.remove());
      }
    }
    return all;
  }

  /** Adds an invocation for each completion, all before the first completion. */
  static List<PlacedEvent> atOnce(List<PlacedEvent> events) {
    ProcessNames processes = new ProcessNames();
    events.forEach(placed -> processes.take(placed.event().process()));
    Map<Integer, Integer> seen = new LinkedHashMap<>();
    List<PlacedEvent> apart = new ArrayList<>();
    for (PlacedEvent placed : events) {
      boolean isFirst = seen.merge(placed.event().process(), 1, Integer::sum) == 1;
      apart.add(
          isFirst || placed.event().isNemesis()
              ? placed
              : placed.withProcess(processes.number(apart.size() + " more")));
    }
    return inTurn(apart);
  }

  private static PlacedEvent invocation(PlacedEvent completion) {
    Event event = completion.event();
    boolean asks = ASKING.contains(Synonyms.usual(event.f()));
    Event invocation =
        new Event(
            0,
            event.process(),
            EventType.INVOKE,
            event.f(),
            event.key(),
            asks ? Json.NULL : argument(event.value()),
            event.node(),
            null,
            null);
    return new PlacedEvent(invocation, completion.line(), completion.column());
  }

  /**
   * Reconstructs an operation's argument from its result. In a transaction, the values that were
   * read become null.
   */
  private static Json argument(Json value) {
    return isTransaction(value)
        ? new Json.Array(
            Members.elements(value).stream()
                .map(step -> {
                  List<Json> parts = Members.elements(step);
                  return READS.contains(word(step))
                      ? Json.array(parts.get(0), parts.get(1), Json.NULL)
                      : step;
                })
                .toList())
        : value;
  }

  /**
   * Returns false for a transaction with a step that is neither a read nor a write, because its
   * argument cannot be derived from its result.
   */
  private static boolean hasPlainSteps(Json value) {
    return !isTransaction(value)
        || Members.elements(value).stream()
            .allMatch(step ->
                Members.elements(step).size() == 3
                    && (READS.contains(word(step)) || WRITES.contains(word(step))));
  }

  private static boolean isTransaction(Json value) {
    List<Json> steps = Members.elements(value);
    return !steps.isEmpty() && steps.stream().allMatch(step -> !word(step).isEmpty());
  }

  private static String word(Json step) {
    List<Json> parts = Members.elements(step);
    return !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String word)
        ? EventWords.microOperation(word)
        : "";
  }
}
