package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.faults.Disruptions;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a register's linearizability violation as a named anomaly, such as a stale read or a
 * lost update.
 *
 * <p>Throughout this class, {@code blocked} is the operation that cannot be linearized and {@code
 * observed} is the value that it observed.
 */
final class RegisterAnomalies {

  /** The maximum size of a counterexample to classify. Larger ones match no named anomaly. */
  private static final int MAX_COUNTEREXAMPLE_SIZE = 100;

  private final Model<?> model;
  private final List<TimedOperation> nonFailedOperations;
  private final ModelViolation violation;
  private final OperationFormatter formatter;
  private final TimedOperation blocked;
  private final Json observed;
  private final boolean observedInitialValue;

  private RegisterAnomalies(Model<?> model, ModelViolation violation) {
    this.model = model;
    this.violation = violation;
    nonFailedOperations = violation.nonFailed();
    formatter = violation.formatter();
    blocked = violation.blocked();
    observed = Objects.requireNonNullElse(requiredValue(blocked), Json.NULL);
    observedInitialValue = observed.equals(model.initial());
  }

  /**
   * Returns an explanation for the most specific anomaly that matches {@code violation}, if any.
   */
  public static Optional<Explanation> find(Model<?> model, ModelViolation violation) {
    return violation.counterexample().size() > MAX_COUNTEREXAMPLE_SIZE
        ? Optional.empty()
        : new RegisterAnomalies(model, violation).find();
  }

  private Optional<Explanation> find() {
    if (requiredValue(blocked) == null) {
      return lostUpdate();
    }
    if (!observedInitialValue && possibleSourcesOfObserved().findAny().isEmpty()) {
      return abortedRead()
          .or(this::explainFutureRead)
          .or(() ->
              Explanation.of(
                  ObjectAnomaly.GARBAGE_READ,
                  formatter.describe(blocked) + ", but no client wrote that value"));
    }
    return lostUpdate().or(() -> overwriter().map(this::missedWrite)).or(this::nonMonotonicRead);
  }

  /**
   * Detects a lost update: two operations replaced a value that the register held only once.
   * Neither has to be the blocked operation, which is often a read of a value that one of them
   * wrote.
   */
  private Optional<Explanation> lostUpdate() {
    // The kept operations lack results that arrived after the blocked one completed, so look them
    // up in the full list.
    Set<Integer> counterexample =
        violation.counterexample().stream()
            .map(TimedOperation::invocation)
            .collect(Collectors.toSet());
    Map<Json, List<TimedOperation>> changes = new LinkedHashMap<>();
    for (TimedOperation operation : nonFailedOperations) {
      Json found = requiredValue(operation);
      if (counterexample.contains(operation.invocation())
          && found != null
          && operation.call().answer() == Call.Answer.OK
          && writtenValue(operation) != null
          && !found.equals(writtenValue(operation))) {
        changes.computeIfAbsent(found, _ -> new ArrayList<>()).add(operation);
      }
    }
    return changes.entrySet().stream()
        .filter(change -> change.getValue().size() > 1)
        .flatMap(change ->
            lostUpdate(change.getKey(), change.getValue().get(0), change.getValue().get(1))
                .stream())
        .findFirst();
  }

  /**
   * Explains that both operations replaced {@code value}, or returns empty if the register may have
   * held it twice.
   */
  private Optional<Explanation> lostUpdate(
      Json value, TimedOperation first, TimedOperation second) {
    int lastCompletion = Math.max(first.completion(), second.completion());
    List<TimedOperation> writers =
        writers(value).filter(o -> o.invocation() < lastCompletion).limit(2).toList();
    if (writers.size() + (value.equals(model.initial()) ? 1 : 0) > 1) {
      return Optional.empty();
    }
    String sentence =
        "%s and %s; both succeeded, but %s was %s only once"
            .formatted(
                formatter.describe(first),
                formatter.describe(second),
                formatter.registerName(first),
                OperationFormatter.formatContent(value));
    TimedOperation later = first.completion() > second.completion() ? first : second;
    return Optional.of(new Explanation(ObjectAnomaly.LOST_UPDATE, sentence, writers, later));
  }

  /** Detects an aborted read: the value was written only by an operation that definitely failed. */
  private Optional<Explanation> abortedRead() {
    return violation.failed().stream()
        .filter(o -> observed.equals(writtenValue(o)) && o.invocation() < blocked.completion())
        .max(Comparator.comparingInt(TimedOperation::invocation))
        .map(failed ->
            new Explanation(
                ObjectAnomaly.ABORTED_READ,
                "%s, but %s's write of that value %s"
                    .formatted(
                        formatter.describe(blocked),
                        formatter.client(failed.invocation()),
                        formatter.describeFailure(failed)),
                List.of(failed)));
  }

  private Optional<Explanation> explainFutureRead() {
    return writers()
        .min(Comparator.comparingInt(TimedOperation::invocation))
        .map(writer ->
            new Explanation(
                ObjectAnomaly.FUTURE_READ,
                "%s, %s before the first write of that value began"
                    .formatted(
                        formatter.describe(blocked),
                        formatter.timeBetween(blocked.completion(), writer.invocation())),
                List.of(writer)));
  }

  /**
   * Names a read that missed the acknowledged {@code write}. It is a stale read unless the history
   * shows that the register itself went back, and not merely one replica.
   */
  private Explanation missedWrite(TimedOperation write) {
    int rewritten =
        writers()
            .filter(o -> !o.precedes(write))
            .mapToInt(TimedOperation::invocation)
            .min()
            .orElse(Integer.MAX_VALUE);
    List<TimedOperation> misses =
        successfulReadersOf(observed)
            .filter(o -> write.precedes(o) && o.completion() < rewritten)
            .toList();
    boolean wasRead = successfulReadersOf(requireWrittenValue(write)).findAny().isPresent();
    boolean othersMissed =
        misses.stream().anyMatch(o -> !clientName(o).equals(clientName(blocked)));
    Optional<TimedOperation> nextObservation =
        observationAfterRevival(write).filter(misses::contains);
    // Earlier releases considered neither nodes nor restarts.
    ObjectAnomaly legacyKind =
        !wasRead && othersMissed && !alternates(write)
            ? ObjectAnomaly.LOST_WRITE
            : nextObservation.isPresent() ? ObjectAnomaly.REVIVED_VALUE : ObjectAnomaly.STALE_READ;

    Set<String> nodes = nodesOf(nonFailedOperations);
    Set<String> staleNodes = nodesOf(misses);
    // If the history names no nodes, each client may have a separate replica.
    boolean allMissed =
        nodes.isEmpty() ? othersMissed : misses.size() > 1 && staleNodes.equals(nodes);
    long restarted = countNodesRestartedSince(write, nodes);
    boolean allRestarted = restarted > 0 && restarted == nodes.size();
    String sentence = describeBlockedAfterAck(write);
    if ((allRestarted || (allMissed && (nextObservation.isEmpty() || restarted > 0)))
        && isNeverObservedAgain(write)) {
      sentence +=
          ", and no client ever read "
              + OperationFormatter.abbreviatedJson(requireWrittenValue(write))
              + (wasRead ? " again" : "");
      return new Explanation(ObjectAnomaly.LOST_WRITE, sentence, lastWriter(), null, legacyKind);
    }
    if (nextObservation.isPresent() && staleNodes.size() >= Math.min(2, nodes.size())) {
      List<TimedOperation> writer = lastWriter();
      sentence +=
          ", and later operations saw the old value too; "
              + (writer.isEmpty()
                  ? "all earlier writes seem to be lost"
                  : restarted > 0
                      ? "a node had restarted in between"
                      : formatter.describeWrite(writer.getFirst())
                          + " seems to have been applied twice");
      List<TimedOperation> additional =
          Stream.concat(writer.stream(), nextObservation.stream()).toList();
      return new Explanation(ObjectAnomaly.REVIVED_VALUE, sentence, additional, null, legacyKind);
    }
    return new Explanation(ObjectAnomaly.STALE_READ, sentence, lastWriter(), null, legacyKind);
  }

  /** Returns whether nothing that the blocked operation missed was observed from then on. */
  private boolean isNeverObservedAgain(TimedOperation write) {
    Set<Json> missed =
        nonFailedOperations.stream()
            .filter(o ->
                writtenValue(o) != null
                    && o.invocation() >= write.invocation()
                    && o.precedes(blocked))
            .map(this::requireWrittenValue)
            .collect(Collectors.toSet());
    return !alternates(blocked)
        && nonFailedOperations.stream()
            .filter(o -> !o.precedes(blocked) && o.call().answer() == Call.Answer.OK)
            .noneMatch(o -> observesOtherValue(o) && missed.contains(requiredValue(o)));
  }

  /** Returns the nodes to which the successful {@code operations} were sent. */
  private Set<String> nodesOf(List<TimedOperation> operations) {
    return operations.stream()
        .filter(o -> o.call().answer() == Call.Answer.OK)
        .flatMap(o -> Stream.ofNullable(formatter.history().node(o.invocation())))
        .collect(Collectors.toSet());
  }

  private long countNodesRestartedSince(TimedOperation write, Set<String> nodes) {
    Disruptions faults = Disruptions.of(formatter.history());
    return nodes.stream()
        .filter(node -> faults.mayHaveRestarted(node, write.completion(), blocked.completion()))
        .count();
  }

  /**
   * Returns the next observation of {@code observed}, if that value came back and stayed after
   * {@code write} had been observed.
   */
  private Optional<TimedOperation> observationAfterRevival(TimedOperation write) {
    if (countSourcesOfObserved() > 1
        || successfulReadersOf(requireWrittenValue(write)).noneMatch(o -> o.precedes(blocked))
        || successfulReadersOf(requireWrittenValue(write)).anyMatch(blocked::precedes)
        || alternates(blocked)) {
      return Optional.empty();
    }
    return successfulReadersOf(observed)
        .filter(blocked::precedes)
        .min(Comparator.comparingInt(TimedOperation::invocation));
  }

  /**
   * Returns whether, after {@code since}, another value was observed and then {@code observed}
   * again. That suggests that one node still has the old value, not that the register reverted to
   * it.
   */
  private boolean alternates(TimedOperation since) {
    int other =
        nonFailedOperations.stream()
            .filter(o -> since.precedes(o) && o.call().answer() == Call.Answer.OK)
            .filter(this::observesOtherValue)
            .mapToInt(TimedOperation::completion)
            .min()
            .orElse(Integer.MAX_VALUE);
    return successfulReadersOf(observed).anyMatch(o -> o.invocation() > other);
  }

  /**
   * Detects a non-monotonic read: a newer value was read before {@code observed}, which was written
   * only once.
   */
  private Optional<Explanation> nonMonotonicRead() {
    if (countSourcesOfObserved() > 1) {
      return Optional.empty();
    }
    return violation.counterexample().stream()
        .filter(o -> o.precedes(blocked) && observesOtherValue(o) && isOlderThan(o))
        .max(Comparator.comparingInt(TimedOperation::completion))
        .map(other ->
            new Explanation(
                ObjectAnomaly.NONMONOTONIC_READ,
                describeBlockedAfter(other, formatter.describe(other)) + ", which is a newer value",
                lastWriter()));
  }

  private String describeBlockedAfterAck(TimedOperation write) {
    return describeBlockedAfter(write, formatter.describeWrite(write) + " was acknowledged");
  }

  private String describeBlockedAfter(TimedOperation earlier, String earlierDescription) {
    String time = formatter.timeBetween(earlier.completion(), blocked.invocation());
    return formatter.describe(blocked) + ", " + time + " after " + earlierDescription;
  }

  private String clientName(TimedOperation operation) {
    return formatter.client(operation.invocation());
  }

  /**
   * Returns the latest acknowledged write of another value that follows the writes of {@code
   * observed} and precedes the blocked operation.
   */
  private Optional<TimedOperation> overwriter() {
    // If the value was written only once, its first observation proves that the write had taken
    // effect, even if that write is indeterminate.
    int firstSeen =
        countSourcesOfObserved() > 1
            ? Integer.MAX_VALUE
            : successfulReadersOf(observed)
                .mapToInt(TimedOperation::completion)
                .min()
                .orElse(Integer.MAX_VALUE);
    return violation.counterexample().stream()
        .filter(o -> writtenValue(o) != null && !observed.equals(writtenValue(o)))
        .filter(o -> o.precedes(blocked))
        .filter(o ->
            firstSeen < o.invocation()
                || possibleSourcesOfObserved().allMatch(writer -> writer.precedes(o)))
        .max(Comparator.comparingInt(TimedOperation::completion));
  }

  private boolean observesOtherValue(TimedOperation operation) {
    Json found = requiredValue(operation);
    return found != null && !found.equals(observed) && !observed.equals(writtenValue(operation));
  }

  /**
   * Returns whether the register certainly held {@code observed} before {@code other} observed a
   * different value.
   */
  private boolean isOlderThan(TimedOperation other) {
    return observedInitialValue
        || possibleSourcesOfObserved().allMatch(writer -> writer.precedes(other))
        || successfulReadersOf(observed).anyMatch(o -> o.precedes(other));
  }

  private long countSourcesOfObserved() {
    return possibleSourcesOfObserved().count() + (observedInitialValue ? 1 : 0);
  }

  /**
   * Returns the last write of {@code observed}, to show where the value came from, or an empty list
   * if it is only the initial value.
   */
  private List<TimedOperation> lastWriter() {
    return possibleSourcesOfObserved()
        .max(Comparator.comparingInt(TimedOperation::invocation))
        .stream()
        .toList();
  }

  private Stream<TimedOperation> possibleSourcesOfObserved() {
    return writers().filter(o -> o.invocation() < blocked.completion());
  }

  /**
   * Returns the operations, other than the blocked one, that may have written the observed value.
   */
  private Stream<TimedOperation> writers() {
    return writers(observed).filter(o -> o.invocation() != blocked.invocation());
  }

  private Stream<TimedOperation> writers(Json value) {
    // A compare-and-set from a value to itself does not count as a write.
    return nonFailedOperations.stream()
        .filter(o -> value.equals(writtenValue(o)) && !value.equals(requiredValue(o)));
  }

  private @Nullable Json requiredValue(TimedOperation operation) {
    return operation.access(model).needs();
  }

  private @Nullable Json writtenValue(TimedOperation operation) {
    return operation.access(model).leaves();
  }

  private Stream<TimedOperation> successfulReadersOf(Json value) {
    return nonFailedOperations.stream()
        .filter(o -> value.equals(requiredValue(o)) && o.call().answer() == Call.Answer.OK);
  }

  private Json requireWrittenValue(TimedOperation write) {
    return Objects.requireNonNull(writtenValue(write));
  }
}
