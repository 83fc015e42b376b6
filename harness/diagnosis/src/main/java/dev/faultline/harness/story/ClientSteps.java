package dev.faultline.harness.story;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.revisions.WatchSegment;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.simulation.story.RecordedOperations;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.results.OperationText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Produces the client steps of a story (an annotated trace): the operations of the finding. */
record ClientSteps(
    History history,
    StorySubject subject,
    ListAbbreviator listAbbreviator,
    boolean hasClientProgram) {

  /** The number of ranges of consecutive revisions shown on each side of a watch's anomaly. */
  private static final int CONTEXT_RANGES = 3;

  static List<StoryStep> of(StorySubject subject, boolean hasClientProgram) {
    History history = subject.history();
    List<Json> responses =
        subject.invocations().stream()
            .filter(invocation -> RecordedOperations.hasKnownOutcome(history, invocation))
            .map(invocation -> history.value(history.counterpart(invocation)))
            .toList();
    ClientSteps steps =
        new ClientSteps(history, subject, new ListAbbreviator(responses), hasClientProgram);
    return subject.invocations().stream().map(steps::step).toList();
  }

  /**
   * Returns the step for an operation. A response is placed at its completion time, since that is
   * when the client could rely on it.
   */
  private StoryStep step(int invocation) {
    if (!RecordedOperations.hasKnownOutcome(history, invocation)) {
      return new StoryStep(
          history.timeNanos(invocation),
          Importance.ESSENTIAL,
          "%s sent %s to %s; the outcome is unknown"
              .formatted(
                  clientName(invocation), describeRequest(invocation), responder(invocation)));
    }
    int completion = history.counterpart(invocation);
    return new StoryStep(
        history.timeNanos(completion),
        Importance.ESSENTIAL,
        "%s (%s, sent at %s)"
            .formatted(
                describeResponse(invocation, completion),
                clientName(invocation),
                Times.instant(history.timeNanos(invocation))));
  }

  private String responder(int invocation) {
    return hasClientProgram && !OperationText.isRerouted(history, invocation)
        ? "the client program"
        : OperationText.route(history, invocation);
  }

  private String clientName(int invocation) {
    return history.clientName(history.process(invocation));
  }

  private String describeRequest(int invocation) {
    String key = String.valueOf(history.key(invocation));
    Json argument = history.value(invocation);
    if (argument instanceof Json.Array(List<Json> pair)
        && pair.size() == 2
        && history.f(invocation).equals("cas")) {
      return "compare-and-set %s from %s to %s"
          .formatted(
              key,
              RecordedOperations.text(pair.getFirst()),
              RecordedOperations.text(pair.getLast()));
    }
    return switch (history.f(invocation)) {
      case "read" -> history.key(invocation) == null ? "a read" : "a read of " + key;
      case RulesChecker.EXPECT -> "a check of the rule " + key;
      case "write" -> "write " + withKey(invocation, RecordedOperations.text(argument));
      case "txn" -> "transaction " + RecordedOperations.text(argument);
      case RevisionChecker.POLL_WATCHES -> "a poll of the open watches";
      case "watch" -> "a watch from revision " + RecordedOperations.text(argument);
      default ->
          history.f(invocation)
              + (Json.NULL.equals(argument)
                  ? " " + key
                  : " "
                      + RecordedOperations.text(argument)
                      + (history.key(invocation) == null ? "" : " for " + key));
    };
  }

  private String withKey(int invocation, String value) {
    return history.key(invocation) == null ? value : history.key(invocation) + "=" + value;
  }

  private String describeResponse(int invocation, int completion) {
    String node = responder(invocation);
    String request = describeRequest(invocation);
    if (history.type(completion) == EventType.FAIL) {
      OperationError error = history.error(completion);
      return request + " failed on " + node + (error == null ? "" : ": " + error.code());
    }
    Json result = history.value(completion);
    String answered = node + " answered " + request + " with ";
    String queueKey = RecordedOperations.queueKey(history, invocation);
    return switch (history.f(invocation)) {
      case "read" ->
          node + " answered a read with " + withKey(invocation, listAbbreviator.text(result));
      case "txn" -> node + " acknowledged transaction " + listAbbreviator.text(result);
      case RulesChecker.EXPECT ->
          answered + RulesChecker.describe(history, completion) + ruleSuffix(completion);
      case RevisionChecker.POLL_WATCHES -> answered + describePoll(result);
      case "watch" -> answered + describeRevisions(result);
      default ->
          node
              + " acknowledged "
              + request
              + (queueKey == null
                  ? ""
                  : " with key " + queueKey + leaseSuffix(RecordedOperations.lease(queueKey)));
    };
  }

  private String ruleSuffix(int completion) {
    Integer violation = subject.finding().impossibleEvent();
    if (violation == null) {
      return "";
    }
    return violation == completion
        ? "; the first check that failed"
        : "; the last check that passed";
  }

  private static String leaseSuffix(String lease) {
    return lease.isEmpty() ? "" : " of " + lease;
  }

  /** Describes what each long-lived watch delivered, and how far it had come before. */
  private String describePoll(Json segments) {
    List<String> watches = new ArrayList<>();
    for (Json stored : Members.elements(segments)) {
      WatchSegment segment = WatchSegment.of(stored);
      watches.add(
          "watch %d, expecting revision %d: %s"
              .formatted(
                  segment.id(), segment.firstRevision(), describeRevisions(segment.events())));
    }
    return watches.isEmpty() ? "no changes" : String.join("; ", watches);
  }

  /**
   * Describes the revisions that a watch delivered, as ranges in delivery order, so that a gap or a
   * regression stands out.
   */
  private String describeRevisions(Json reported) {
    List<long[]> ranges = new ArrayList<>();
    String end = "";
    for (Json part : reported instanceof Json.Array(List<Json> parts) ? parts : List.<Json>of()) {
      if (!(part instanceof Json.Array(List<Json> fields)
          && fields.getFirst() instanceof Json.Int(long revision))) {
        continue;
      }
      if (fields.get(1) instanceof Json.Obj(var changes) && changes.isEmpty()) {
        end = "no further changes up to " + revision;
      } else if (!ranges.isEmpty() && revision == ranges.getLast()[1] + 1) {
        ranges.getLast()[1] = revision;
      } else {
        ranges.add(new long[] {revision, revision});
      }
    }
    int anomalyIndex = firstAnomalousRange(ranges);
    int from = Math.max(0, anomalyIndex - CONTEXT_RANGES);
    int to = Math.min(ranges.size(), anomalyIndex + CONTEXT_RANGES);
    List<String> shown = new ArrayList<>();
    for (long[] range : ranges.subList(from, to)) {
      shown.add(range[0] == range[1] ? "" + range[0] : range[0] + " to " + range[1]);
    }
    String changes =
        (from > 0 ? "…, " : "") + String.join(", ", shown) + (to < ranges.size() ? ", …" : "");
    return (ranges.isEmpty() ? "no changes" : "changes at revisions " + changes)
        + (end.isEmpty() ? "" : ", and " + end);
  }

  /**
   * Returns the index of the first range that goes backwards, or else of the first one after the
   * lowest revision that the finding names.
   */
  private int firstAnomalousRange(List<long[]> ranges) {
    for (int i = 1; i < ranges.size(); i++) {
      if (ranges.get(i)[0] <= ranges.get(i - 1)[1]) {
        return i;
      }
    }
    long minRevision =
        subject.finding().about().revisions().stream()
            .mapToLong(Long::longValue)
            .min()
            .orElse(Long.MAX_VALUE);
    int range = 0;
    while (range < ranges.size() && ranges.get(range)[0] <= minRevision) {
      range++;
    }
    return range;
  }

  /**
   * Abbreviates long lists that clients read to the part where they differ. Lists with the same
   * first element are treated as one list read at different times.
   */
  static final class ListAbbreviator {

    /** Lists up to this length are shown in full. */
    private static final int MAX_FULL_LENGTH = 8;

    private static final int COMMON_ELEMENTS_SHOWN = 2;
    private static final int DIFFERING_ELEMENTS_SHOWN = 4;

    private final List<List<Json>> observedLists = new ArrayList<>();

    ListAbbreviator(List<Json> values) {
      values.forEach(this::collectLists);
    }

    private void collectLists(Json value) {
      if (value instanceof Json.Array(List<Json> elements)) {
        if (isFlatList(elements)) {
          observedLists.add(elements);
        } else {
          elements.forEach(this::collectLists);
        }
      }
    }

    private static boolean isFlatList(List<Json> elements) {
      return elements.size() > 1
          && elements.stream().noneMatch(element -> element instanceof Json.Array);
    }

    /** Formats {@code value}, replacing the omitted parts of its lists with their length. */
    String text(Json value) {
      return RecordedOperations.text(withLongListsAbbreviated(value))
          .replaceAll("\"(… [^\"]*)\"", "$1");
    }

    private Json withLongListsAbbreviated(Json value) {
      if (!(value instanceof Json.Array(List<Json> elements))) {
        return value;
      }
      if (!isFlatList(elements)) {
        return new Json.Array(elements.stream().map(this::withLongListsAbbreviated).toList());
      }
      return elements.size() <= MAX_FULL_LENGTH
          ? value
          : new Json.Array(excerptAroundFirstDifference(elements));
    }

    private List<Json> excerptAroundFirstDifference(List<Json> list) {
      int commonPrefixLength =
          observedLists.stream()
              .filter(other -> other.getFirst().equals(list.getFirst()) && !other.equals(list))
              .mapToInt(other -> commonPrefixLength(list, other))
              .min()
              .orElse(list.size());
      int from = Math.max(0, Math.min(commonPrefixLength, list.size()) - COMMON_ELEMENTS_SHOWN);
      int to = Math.min(list.size(), commonPrefixLength + DIFFERING_ELEMENTS_SHOWN);
      List<Json> part = new ArrayList<>(list.subList(from, to));
      if (from > 0) {
        part.addFirst(Json.of("… " + from + " more"));
      }
      if (to < list.size()) {
        part.add(Json.of("… " + (list.size() - to) + " more"));
      }
      return part;
    }

    private static int commonPrefixLength(List<Json> one, List<Json> other) {
      int shorter = Math.min(one.size(), other.size());
      return IntStream.range(0, shorter)
          .filter(i -> !one.get(i).equals(other.get(i)))
          .findFirst()
          .orElse(shorter);
    }
  }
}
