package dev.faultline.workloads.requests;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.IntStream;

/**
 * Finds the wrong fields of an impossible response. The expected response depends on the order of
 * concurrent requests, so this searches for the order in which the fewest fields are wrong.
 */
final class WrongFields {

  private static final int MAX_POSITIONS = 2_000;
  private static final int MAX_FIELDS_SHOWN = 2;

  /** A state of the model, and the invocations that have not been applied to it. */
  private record Position(Store store, List<Integer> pending) {}

  private WrongFields() {}

  /**
   * Returns {@code finding} with the wrong fields in its claim, or unchanged if none is to blame.
   */
  static Finding addTo(Finding finding, History history) {
    Integer impossible = finding.impossibleEvent();
    List<String> fields =
        impossible == null ? List.of() : search(history, history.indexOf(impossible));
    if (fields.isEmpty()) {
      return finding;
    }
    String shown = String.join("; ", fields.subList(0, Math.min(fields.size(), MAX_FIELDS_SHOWN)));
    return new Finding(
        finding.severity(),
        finding.kind(),
        finding.claim().replaceFirst(": ", Matcher.quoteReplacement(": " + shown + ": ")),
        finding.key(),
        finding.about(),
        finding.events(),
        finding.lines(),
        impossible);
  }

  private static List<String> search(History history, int completion) {
    int impossible = history.counterpart(completion);
    StoreModel model = new StoreModel();
    List<Integer> invocations =
        IntStream.range(0, completion)
            .filter(i ->
                history.type(i) == EventType.INVOKE
                    && Objects.equals(history.key(i), history.key(impossible)))
            .filter(i -> !endedAs(history, i, EventType.FAIL) && !model.isBlind(call(history, i)))
            .boxed()
            .toList();
    Deque<Position> open = new ArrayDeque<>();
    model.initial().forEach(store -> open.add(new Position(store, invocations)));
    Set<Position> seen = new LinkedHashSet<>();
    List<String> best = List.of();
    long fewestSkipped = Long.MAX_VALUE;
    while (!open.isEmpty() && seen.size() < MAX_POSITIONS) {
      Position position = open.pop();
      if (!seen.add(position)) {
        continue;
      }
      List<Integer> answered =
          position.pending().stream().filter(i -> endedAs(history, i, EventType.OK)).toList();
      int deadline = answered.stream().mapToInt(history::counterpart).min().orElse(completion);
      for (int next : position.pending().stream().filter(i -> i < deadline).toList()) {
        if (next != impossible) {
          List<Integer> rest = position.pending().stream().filter(i -> i != next).toList();
          model
              .step(position.store(), call(history, next))
              .forEach(store -> open.push(new Position(store, rest)));
          continue;
        }
        // Prefer an order that agrees with the revisions of the responses.
        long skipped =
            answered.stream()
                .map(i -> revision(history, i))
                .filter(revision -> revision > 0 && revision <= revision(history, impossible))
                .count();
        List<String> fields = StoreModel.wrongFields(position.store(), call(history, next));
        if (skipped < fewestSkipped || (skipped == fewestSkipped && fields.size() < best.size())) {
          fewestSkipped = skipped;
          best = fields;
        }
      }
    }
    return open.isEmpty() ? best : List.of();
  }

  private static long revision(History history, int invocation) {
    return Members.number(history.value(history.counterpart(invocation)), StoreModel.REVISION);
  }

  private static boolean endedAs(History history, int invocation, EventType type) {
    return history.counterpart(invocation) >= 0
        && history.type(history.counterpart(invocation)) == type;
  }

  private static Call call(History history, int invocation) {
    boolean isAnswered = endedAs(history, invocation, EventType.OK);
    return new Call(
        history.f(invocation),
        history.value(invocation),
        isAnswered ? history.value(history.counterpart(invocation)) : Json.NULL,
        isAnswered ? Call.Answer.OK : Call.Answer.UNKNOWN);
  }
}
