package dev.faultline.harness.differential;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assigns the responses of one watch stream to the steps that caused them, and undoes the batching
 * of events. Not thread-safe.
 */
final class WatchLog {

  private static final long NO_WATCH = -1;

  /**
   * Replaces the revision in the header of events, if it is neither before them nor in the future.
   */
  static final long BATCH_REVISION = Long.MIN_VALUE + 1;

  private final Map<Integer, List<Message>> responsesByStep = new LinkedHashMap<>();
  private final Deque<Integer> unconfirmedCreations = new ArrayDeque<>();
  private final Map<Long, Integer> creationsById = new LinkedHashMap<>();
  private final Map<Long, Integer> cancellationsById = new LinkedHashMap<>();
  private final Map<Integer, Message> createRequests = new LinkedHashMap<>();
  private int lastStep;
  private int lastProgressStep = -1;
  private int count;
  private Optional<Answer.Status> error = Optional.empty();

  void sent(int step, Message request) {
    lastStep = step;
    responsesByStep.put(step, new ArrayList<>());
    if (Messages.has(request, "create_request")) {
      unconfirmedCreations.add(step);
      createRequests.put(step, Messages.child(request, "create_request"));
    } else if (Messages.has(request, "cancel_request")) {
      cancellationsById.put(
          Messages.number(Messages.child(request, "cancel_request"), "watch_id"), step);
    } else {
      lastProgressStep = step;
    }
  }

  void received(Message response) {
    long id = Messages.number(response, "watch_id");
    int step = creationsById.getOrDefault(id, lastStep);
    if (Messages.has(response, "created") && !unconfirmedCreations.isEmpty()) {
      step = unconfirmedCreations.remove();
      creationsById.put(id, step);
      cancellationsById.remove(id);
    } else if (Messages.has(response, "canceled")) {
      step = cancellationsById.getOrDefault(id, step);
    } else if (id == NO_WATCH && lastProgressStep >= 0) {
      step = lastProgressStep;
    } else if (!Messages.has(response, "events")
        && asksFor(step, "progress_notify")
        && !unconfirmedCreations.contains(step)) {
      return; // Periodic notifications depend on a timer.
    }
    count += Math.max(1, Messages.children(response, "events").size());
    List<Message> responses = requireNonNull(responsesByStep.get(step));
    if (!responses.isEmpty()
        && asksFor(step, "fragment")
        && isOptionalFragment(responses.getLast())) {
      responses.add(withEventsOf(responses.removeLast(), response));
    } else {
      responses.add(response);
    }
  }

  /**
   * A server may divide any response if the watch allows that, but must divide one with large
   * values.
   */
  private static boolean isOptionalFragment(Message response) {
    return Messages.has(response, "fragment")
        && !Normalizer.LARGE_VALUE.matcher(Messages.format(response)).find();
  }

  private boolean asksFor(int step, String option) {
    Message request = createRequests.get(step);
    return request != null && Messages.has(request, option);
  }

  void ended(Answer.Status status) {
    error = Optional.of(status);
  }

  boolean hasEnded() {
    return error.isPresent();
  }

  boolean hasResponseTo(int step) {
    return !responsesByStep.getOrDefault(step, List.of()).isEmpty();
  }

  /** Returns the number of events and other responses so far. */
  int count() {
    return count;
  }

  /**
   * Stores the answer to each step in {@code answers}. The stream's error belongs to its last
   * request.
   */
  void copyTo(List<Answer> answers, long storeRevision) {
    responsesByStep.forEach((step, responses) ->
        answers.set(
            step,
            joinRevisions(
                responses.stream()
                    .flatMap(response -> splitByRevision(response, storeRevision).stream())
                    .toList(),
                error.filter(_ -> step == lastStep))));
  }

  /**
   * etcd guarantees that the events of a revision arrive together. If they did not, the answer says
   * so once, and its events can still be compared one by one.
   */
  private static Answer joinRevisions(List<Message> responses, Optional<Answer.Status> error) {
    List<Message> joined = new ArrayList<>();
    for (Message response : responses) {
      if (!joined.isEmpty() && continuesRevision(joined.getLast(), response)) {
        joined.add(withEventsOf(joined.removeLast(), response));
      } else {
        joined.add(response);
      }
    }
    return new Answer(joined, error, joined.size() < responses.size());
  }

  private static boolean continuesRevision(Message previous, Message response) {
    List<Message> before = Messages.children(previous, "events");
    List<Message> after = Messages.children(response, "events");
    return !before.isEmpty()
        && !after.isEmpty()
        && !Messages.has(previous, "fragment")
        && revisionOf(before.getLast()) == revisionOf(after.getFirst())
        && !before.contains(after.getFirst());
  }

  /** Returns {@code response} with the events of {@code previous} before its own. */
  private static Message withEventsOf(Message previous, Message response) {
    List<Message> events = new ArrayList<>(Messages.children(previous, "events"));
    events.addAll(Messages.children(response, "events"));
    return Messages.with(response, "events", events);
  }

  private static long revisionOf(Message event) {
    return Messages.number(Messages.child(event, "kv"), "mod_revision");
  }

  private static List<Message> splitByRevision(Message response, long storeRevision) {
    List<List<Message>> groups = new ArrayList<>();
    long revision = 0;
    for (Message event : Messages.children(response, "events")) {
      long previous = revision;
      revision = revisionOf(event);
      if (groups.isEmpty() || revision != previous) {
        groups.add(new ArrayList<>());
      }
      groups.getLast().add(event);
    }
    // The header has the revision at which the batch was sent.
    long sentAt = Messages.headerRevision(response);
    boolean isPlausible = revision <= sentAt && sentAt <= storeRevision;
    return groups.isEmpty()
        ? List.of(response)
        : groups.stream()
            .map(events ->
                Messages.with(
                    isPlausible
                        ? Messages.with(
                            response,
                            "header",
                            Messages.with(
                                Messages.child(response, "header"), "revision", BATCH_REVISION))
                        : response,
                    "events",
                    events))
            .toList();
  }
}
