package dev.faultline.harness.explain;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.explain.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the damaged operation of a replay, and follows it through the nodes. */
final class PathFinder {
  /** A small number also occurs by chance, so only its first few mentions are followed. */
  private static final int MAX_MENTIONS = 6;

  private final MessageLog log;
  private final List<Message> messages;
  private final RequestTracker tracker;
  private final List<FaultedCall> faultedCalls;
  private final UsualWrites usualWrites;
  private final ListMultimap<Integer, Message> requestsByOperation =
      MultimapBuilder.treeKeys().arrayListValues().build();

  private PathFinder(Violation violation, MessageLog log) {
    long endNanos = violation.nanos();
    this.log = log;
    this.messages = log.messages().stream().filter(each -> each.sentNanos() <= endNanos).toList();
    this.tracker = new RequestTracker(log.messages().stream().map(log::item).toList());
    this.faultedCalls = FaultedCall.allIn(violation, log);
    History history = violation.history();
    List<Message> successful = new ArrayList<>();
    for (Message each : log.messages()) {
      Integer operation = each.operation();
      if (operation != null && tracker.originOf(each).equals(Optional.of(each))) {
        requestsByOperation.put(operation, each);
        int invocation = history.indexOf(operation);
        int completion = invocation < 0 ? -1 : history.counterpart(invocation);
        if (completion >= 0 && history.type(completion) == EventType.OK) {
          successful.add(each);
        }
      }
    }
    this.usualWrites = new UsualWrites(tracker, successful);
  }

  /**
   * Returns the path of the most suspicious {@linkplain DamagedOperation#candidates candidate}, if
   * any.
   */
  static Optional<OperationPath> find(Violation violation, MessageLog log) {
    List<DamagedOperation> candidates = DamagedOperation.candidates(violation);
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    PathFinder finder = new PathFinder(violation, log);
    return candidates.stream()
        .min(
            Comparator.<DamagedOperation, Boolean>comparing(
                    each -> finder.differences(each).isEmpty())
                .thenComparing(each -> !finder.wasHit(each)))
        .map(finder::follow);
  }

  private List<String> differences(DamagedOperation operation) {
    return requestsByOperation.get(operation.position()).stream()
        .flatMap(request -> usualWrites.describeDifference(request).stream())
        .toList();
  }

  private boolean wasHit(DamagedOperation operation) {
    return faultedCalls.stream()
        .anyMatch(call -> tracker.belongsTo(call.message(), operation.position()));
  }

  private OperationPath follow(DamagedOperation operation) {
    List<Message> own =
        messages.stream().filter(each -> tracker.belongsTo(each, operation.position())).toList();
    List<Message> background = backgroundMentions(operation);
    NavigableSet<Message> path = new TreeSet<>(Comparator.comparingInt(Message::id));
    path.addAll(own);
    path.addAll(background);
    background.stream()
        .filter(each -> log.item(each).isPaired())
        .map(tracker::requestOf)
        .forEach(path::add);
    List<String> observations = new ArrayList<>(differences(operation));
    overtakenWrite(own)
        .ifPresent(delayed -> {
          path.add(delayed);
          observations.add(
              "%s had sent '%s' earlier, but that reached %s only after a write of this operation."
                  .formatted(delayed.from(), UsualWrites.shape(delayed), delayed.to()));
        });
    if (!background.isEmpty() && background.getLast().arrivedNanos() == null) {
      Message last = background.getLast();
      observations.add(
          "Its value last appears in a message from %s that never reached %s."
              .formatted(last.from(), last.to()));
    }
    List<FaultedCall> hits =
        faultedCalls.stream()
            .filter(call -> path.contains(tracker.requestOf(call.message())))
            .toList();
    hits.forEach(call -> path.add(call.message()));
    List<Message> decisive =
        Stream.concat(
                hits.stream().map(call -> tracker.requestOf(call.message())),
                path.reversed().stream()
                    .filter(each ->
                        each.connectsNodes()
                            && log.item(each).isRequest()
                            && (UsualWrites.isWrite(each) || background.contains(each))))
            .distinct()
            .toList();
    return new OperationPath(operation, List.copyOf(path), hits, decisive, observations);
  }

  /**
   * Returns the messages that no request caused, but that mention the operation, as those of a
   * queue do.
   */
  private List<Message> backgroundMentions(DamagedOperation operation) {
    Predicate<String> mention = operation.mention();
    return messages.stream()
        .filter(each -> each.connectsNodes() && each.sentNanos() >= operation.startNanos())
        .filter(each -> tracker.originOf(each).isEmpty() && mention.test(each.text()))
        .limit(MAX_MENTIONS)
        .toList();
  }

  /**
   * Returns a delayed write of another operation that may have undone one of {@code own}. One of
   * the same shape is preferred, and then one that is not a script, which may not write at all.
   */
  private Optional<Message> overtakenWrite(List<Message> own) {
    List<String> shapes = own.stream().map(UsualWrites::shape).toList();
    return faultedCalls.stream()
        .map(FaultedCall::message)
        .filter(delayed ->
            !own.contains(delayed) && own.stream().anyMatch(each -> overtakes(each, delayed)))
        .min(
            Comparator.<Message, Boolean>comparing(
                    each -> !shapes.contains(UsualWrites.shape(each)))
                .thenComparing(each -> each.type().startsWith("EVAL")));
  }

  private static boolean overtakes(Message write, Message delayed) {
    return UsualWrites.isWrite(write)
        && UsualWrites.isWrite(delayed)
        && write.to().equals(delayed.to())
        && delayed.id() < write.id()
        && write.arrivedNanos() != null
        && delayed.arrivedNanos() != null
        && write.arrivedNanos() < delayed.arrivedNanos();
  }
}
