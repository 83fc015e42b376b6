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
final class InvocationSynthesizer {

  /** Functions that are called without an argument. */
  private static final List<String> NO_ARGUMENT_FUNCTIONS =
      List.of("read", "dequeue", "drain", "pop", "generate", "acquire", "release");

  /** The names of micro-operations that read. */
  private static final List<String> READS = List.of("r", "get");

  private static final List<String> WRITES = List.of("w", "append", "put");

  private InvocationSynthesizer() {}

  /**
   * Returns whether {@code events} has client events but no invocations, and the invocations can be
   * reconstructed.
   */
  static boolean isApplicable(List<LocatedEvent> events) {
    boolean anyClient = false;
    for (LocatedEvent located : events) {
      Event event = located.event();
      if (event.type() == EventType.INVOKE || !hasOnlyReadsAndWrites(event.value())) {
        return false;
      }
      anyClient |= !event.isNemesis();
    }
    return anyClient;
  }

  /** Adds an invocation for each completion, as early as its process's order allows. */
  static List<LocatedEvent> inProcessOrder(List<LocatedEvent> events) {
    Map<Integer, Deque<LocatedEvent>> invocationsByProcess = new LinkedHashMap<>();
    for (LocatedEvent located : events) {
      if (!located.event().isNemesis()) {
        invocationsByProcess
            .computeIfAbsent(located.event().process(), _ -> new ArrayDeque<>())
            .add(synthesizeInvocation(located));
      }
    }
    List<LocatedEvent> all = new ArrayList<>();
    invocationsByProcess.values().forEach(queue -> all.add(queue.remove()));
    for (LocatedEvent located : events) {
      all.add(located.withoutTime());
      Deque<LocatedEvent> queue =
          invocationsByProcess.getOrDefault(located.event().process(), new ArrayDeque<>());
      if (!queue.isEmpty()) {
        all.add(queue.remove());
      }
    }
    return all;
  }

  /** Adds an invocation for each completion, all before the first completion. */
  static List<LocatedEvent> allConcurrent(List<LocatedEvent> events) {
    ProcessNames processes = new ProcessNames();
    events.forEach(located -> processes.reserve(located.event().process()));
    Map<Integer, Integer> seen = new LinkedHashMap<>();
    List<LocatedEvent> separated = new ArrayList<>();
    for (LocatedEvent located : events) {
      boolean isFirst = seen.merge(located.event().process(), 1, Integer::sum) == 1;
      separated.add(
          isFirst || located.event().isNemesis()
              ? located
              : located.withProcess(processes.getOrAssignNumber(separated.size() + " more")));
    }
    return inProcessOrder(separated);
  }

  private static LocatedEvent synthesizeInvocation(LocatedEvent completion) {
    Event event = completion.event();
    boolean hasNoArgument = NO_ARGUMENT_FUNCTIONS.contains(Synonyms.canonical(event.f()));
    Event invocation =
        new Event(
            0,
            event.process(),
            EventType.INVOKE,
            event.f(),
            event.key(),
            hasNoArgument ? Json.NULL : argument(event.value()),
            event.node(),
            null,
            null);
    return new LocatedEvent(invocation, completion.line(), completion.column());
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
                  return READS.contains(functionOf(step))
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
  private static boolean hasOnlyReadsAndWrites(Json value) {
    return !isTransaction(value)
        || Members.elements(value).stream()
            .allMatch(step ->
                Members.elements(step).size() == 3
                    && (READS.contains(functionOf(step)) || WRITES.contains(functionOf(step))));
  }

  private static boolean isTransaction(Json value) {
    List<Json> steps = Members.elements(value);
    return !steps.isEmpty() && steps.stream().allMatch(step -> !functionOf(step).isEmpty());
  }

  private static String functionOf(Json step) {
    List<Json> parts = Members.elements(step);
    return !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String name)
        ? EventSyntax.microOperation(name)
        : "";
  }
}
