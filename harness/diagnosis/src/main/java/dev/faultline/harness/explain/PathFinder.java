package dev.faultline.harness.explain;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.explain.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the damaged operation of a replay, and follows it through the nodes. */
final class PathFinder {
  /** A job can be polled or retried without end, so only its first mentions are followed. */
  private static final int MAX_MENTIONS = 12;

  /** A crash can lose a message that was sent up to this long before it. */
  private static final long MAX_TRANSIT_NANOS = 1_000_000_000;

  // The weights of the signs that an operation broke a rule which names none.
  private static final int MATCHES_AMOUNT = 4;
  private static final int WAS_HIT = 3;
  private static final int HAS_UNUSUAL_WRITES = 3;
  private static final int WAS_OPEN = 2;

  private final MessageLog log;
  private final Optional<TimedFault> cause;
  private final Optional<String> amount;
  private final List<Message> messages;
  private final RequestTracker tracker;
  private final List<FaultedCall> faultedCalls;
  private final UsualWrites usualWrites;
  private final ListMultimap<Integer, Message> requestsByOperation =
      MultimapBuilder.treeKeys().arrayListValues().build();

  private PathFinder(Violation violation, MessageLog log, Optional<DecisiveFault> decisive) {
    this.cause = decisive.map(DecisiveFault::fault);
    this.amount =
        decisive.map(DecisiveFault::damage).or(() -> Damage.of(violation)).flatMap(Damage::amount);
    long endNanos = violation.nanos();
    this.log = log;
    this.messages = log.messages().stream().filter(each -> each.sentNanos() <= endNanos).toList();
    this.tracker = new RequestTracker(log.messages().stream().map(log::item).toList());
    this.faultedCalls =
        FaultedCall.allIn(violation, log).stream()
            .filter(call -> cause.isEmpty() || cause.get().is(call.fault()))
            .toList();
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
  static Optional<OperationPath> find(
      Violation violation, MessageLog log, Optional<DecisiveFault> decisive) {
    List<DamagedOperation> candidates = DamagedOperation.candidates(violation);
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    PathFinder finder = new PathFinder(violation, log, decisive);
    return candidates.stream()
        .max(
            Comparator.comparingInt(finder::suspicion)
                .thenComparingLong(each -> -finder.nanosFromCause(each)))
        .map(finder::follow);
  }

  private int suspicion(DamagedOperation operation) {
    if (cause.isPresent() && operation.startNanos() > cause.get().endNanos()) {
      return -1;
    }
    boolean wasOpen =
        cause
            .filter(fault ->
                operation.startNanos() <= fault.nanos()
                    && fault.nanos() <= operation.endNanos()
                    && tracker.hasReached(
                        requestsByOperation.get(operation.position()), fault.nodes()))
            .isPresent();
    // Whatever went wrong with an operation that ended before the cause did no damage.
    boolean isUnusual =
        (cause.isEmpty() || cause.get().nanos() <= operation.endNanos())
            && !differences(operation).isEmpty();
    return (amount.filter(operation::hasArgument).isPresent() ? MATCHES_AMOUNT : 0)
        + (wasHit(operation) ? WAS_HIT : 0)
        + (isUnusual ? HAS_UNUSUAL_WRITES : 0)
        + (wasOpen ? WAS_OPEN : 0);
  }

  private long nanosFromCause(DamagedOperation operation) {
    return cause.map(fault -> Math.abs(fault.nanos() - operation.startNanos())).orElse(0L);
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
    Identifiers identifiers = identifiers(operation, own);
    List<Message> background = backgroundMentions(operation, identifiers);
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
    Optional<FaultWindow> receiverCrash = Optional.empty();
    if (!background.isEmpty() && background.getLast().arrivedNanos() == null) {
      Message last = background.getLast();
      receiverCrash = receiverCrash(operation.violation(), last);
      observations.add(
          "Its value last appears in a message from %s that never reached %s."
              .formatted(last.from(), last.to()));
    }
    List<FaultedCall> hits =
        faultedCalls.stream()
            .filter(call -> cause.isPresent() || path.contains(tracker.requestOf(call.message())))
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
    return new OperationPath(
        operation, identifiers, List.copyOf(path), hits, receiverCrash, decisive, observations);
  }

  /** Returns the crash of a lost message's receiver, unless a call fault dropped the message. */
  private Optional<FaultWindow> receiverCrash(Violation violation, Message lost) {
    if (faultedCalls.stream().map(FaultedCall::message).anyMatch(lost::equals)) {
      return Optional.empty();
    }
    return FindingMatcher.faultsBefore(violation)
        .filter(fault -> fault.keepsTargetsDown() && fault.targets().contains(lost.to()))
        .filter(fault -> fault.startNanos() <= lost.sentNanos() + MAX_TRANSIT_NANOS)
        .filter(fault -> !fault.isStopped() || lost.sentNanos() <= fault.stopNanos())
        .findFirst();
  }

  /**
   * Adds the ids that the application generated for an operation, such as that of a job. They occur
   * in its {@code own} messages, and neither earlier nor in the calls of other operations. Mere
   * numbers could be timestamps.
   */
  private Identifiers identifiers(DamagedOperation operation, List<Message> own) {
    Set<String> values =
        own.stream()
            .flatMap(each -> Identifiers.in(log.searchableText(each)).values().stream())
            .filter(value -> !value.matches("\\d+"))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    for (Message each : messages) {
      if (each.sentNanos() < operation.startNanos()
          || (log.item(each).isRequest()
              && tracker.originOf(each).isPresent()
              && !own.contains(each))) {
        values.removeIf(log.searchableText(each)::contains);
      }
    }
    values.addAll(operation.identifiers().values());
    return new Identifiers(List.copyOf(values));
  }

  /**
   * Returns the messages that no request caused, but that mention the operation, as those of a
   * queue do.
   */
  private List<Message> backgroundMentions(DamagedOperation operation, Identifiers identifiers) {
    return messages.stream()
        .filter(each -> each.connectsNodes() && each.sentNanos() >= operation.startNanos())
        .filter(each ->
            tracker.originOf(each).isEmpty() && identifiers.occurIn(log.searchableText(each)))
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
