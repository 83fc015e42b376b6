package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operation;
import dev.faultline.checkers.linearizability.operations.Violation;
import dev.faultline.checkers.linearizability.operations.Violation.Explanation;
import dev.faultline.checkers.linearizability.operations.Wording;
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
 * seen} is the value that it observed.
 */
public final class RegisterAnomalies {

  /** The maximum size of a counterexample to classify. Larger ones match no named anomaly. */
  private static final int MAX_KEPT = 100;

  private final Model<?> model;
  private final List<Operation> all;
  private final Violation violation;
  private final Wording wording;
  private final Operation blocked;
  private final Json seen;
  private final boolean wasInitial;

  private RegisterAnomalies(Model<?> model, Violation violation) {
    this.model = model;
    this.violation = violation;
    all = violation.possible();
    wording = violation.wording();
    blocked = violation.blocked();
    seen = Objects.requireNonNullElse(needs(blocked), Json.NULL);
    wasInitial = seen.equals(model.initial());
  }

  /**
   * Returns an explanation for the most specific anomaly that matches {@code violation}, if any.
   */
  public static Optional<Explanation> find(Model<?> model, Violation violation) {
    return violation.kept().size() > MAX_KEPT
        ? Optional.empty()
        : new RegisterAnomalies(model, violation).find();
  }

  private Optional<Explanation> find() {
    if (needs(blocked) == null) {
      return forked();
    }
    if (!wasInitial && writersBefore().findAny().isEmpty()) {
      return failedWrite()
          .or(this::fromTheFuture)
          .or(() ->
              Explanation.of(
                  ObjectAnomaly.GARBAGE_READ,
                  wording.didAt(blocked) + ", but no client wrote that value"));
    }
    return forked().or(this::lostWrite).or(this::cameBack).or(this::staleRead).or(this::wentBack);
  }

  /**
   * Detects a lost update: two operations replaced a value that the register held only once.
   * Neither has to be the blocked operation, which is often a read of a value that one of them
   * wrote.
   */
  private Optional<Explanation> forked() {
    // The kept operations lack results that arrived after the blocked one completed, so look them
    // up in the full list.
    Set<Integer> kept =
        violation.kept().stream().map(Operation::invocation).collect(Collectors.toSet());
    Map<Json, List<Operation>> changes = new LinkedHashMap<>();
    for (Operation operation : all) {
      Json found = needs(operation);
      if (kept.contains(operation.invocation())
          && found != null
          && operation.call().answer() == Call.Answer.OK
          && leaves(operation) != null
          && !found.equals(leaves(operation))) {
        changes.computeIfAbsent(found, unused -> new ArrayList<>()).add(operation);
      }
    }
    return changes.entrySet().stream()
        .filter(change -> change.getValue().size() > 1)
        .flatMap(change ->
            forked(change.getKey(), change.getValue().get(0), change.getValue().get(1)).stream())
        .findFirst();
  }

  private Optional<Explanation> forked(Json value, Operation first, Operation second) {
    int over = Math.max(first.completion(), second.completion());
    List<Operation> writers = writers(value).filter(o -> o.invocation() < over).limit(2).toList();
    if (writers.size() + (value.equals(model.initial()) ? 1 : 0) > 1) {
      return Optional.empty();
    }
    String sentence =
        "%s and %s; both succeeded, but %s was %s only once"
            .formatted(
                wording.didAt(first),
                wording.didAt(second),
                wording.register(first),
                Wording.content(value));
    Operation later = first.completion() > second.completion() ? first : second;
    return Optional.of(new Explanation(ObjectAnomaly.LOST_UPDATE, sentence, writers, later));
  }

  /** Detects an aborted read: the value was written only by an operation that definitely failed. */
  private Optional<Explanation> failedWrite() {
    return violation.failed().stream()
        .filter(o -> seen.equals(leaves(o)) && o.invocation() < blocked.completion())
        .max(Comparator.comparingInt(Operation::invocation))
        .map(failed ->
            new Explanation(
                ObjectAnomaly.ABORTED_READ,
                "%s, but %s's write of that value %s"
                    .formatted(
                        wording.didAt(blocked),
                        wording.client(failed.invocation()),
                        wording.failed(failed)),
                List.of(failed)));
  }

  private Optional<Explanation> fromTheFuture() {
    return writers()
        .min(Comparator.comparingInt(Operation::invocation))
        .map(writer ->
            new Explanation(
                ObjectAnomaly.FUTURE_READ,
                "%s, %s before the first write of that value began"
                    .formatted(
                        wording.didAt(blocked),
                        wording.between(blocked.completion(), writer.invocation())),
                List.of(writer)));
  }

  /**
   * Detects a lost write: several processes read the old value after an acknowledged write that no
   * operation ever observed.
   */
  private Optional<Explanation> lostWrite() {
    return overwriter()
        .filter(write -> finders(valueOf(write)).findAny().isEmpty() && !comesAndGoes(write))
        .filter(write ->
            finders(seen)
                .filter(o -> write.precedes(o) && !process(o).equals(process(blocked)))
                .anyMatch(o -> !mayBeWrittenAgain(write, o)))
        .map(write ->
            new Explanation(
                ObjectAnomaly.LOST_WRITE,
                "%s, and no client ever read %s"
                    .formatted(afterAcknowledged(write), Wording.text(valueOf(write))),
                lastWriter()));
  }

  /**
   * Detects a resurrected value: an overwritten value reappeared, and later operations observed it
   * too.
   */
  private Optional<Explanation> cameBack() {
    Operation write = overwriter().orElse(null);
    Operation later =
        finders(seen)
            .filter(blocked::precedes)
            .min(Comparator.comparingInt(Operation::invocation))
            .orElse(null);
    if (timesWritten() > 1
        || write == null
        || later == null
        || mayBeWrittenAgain(write, later)
        || finders(valueOf(write)).noneMatch(o -> o.precedes(blocked))
        || finders(valueOf(write)).anyMatch(blocked::precedes)
        || comesAndGoes(blocked)) {
      return Optional.empty();
    }
    List<Operation> writer = lastWriter();
    String why =
        writer.isEmpty()
            ? "all earlier writes seem to be lost"
            : wording.written(writer.getFirst()) + " seems to have been applied twice";
    return Optional.of(
        new Explanation(
            ObjectAnomaly.REVIVED_VALUE,
            afterAcknowledged(write) + ", and later operations saw the old value too; " + why,
            Stream.concat(writer.stream(), Stream.of(later)).toList()));
  }

  /**
   * Returns whether, after {@code since}, another value was observed and then {@code seen} again.
   * That suggests that one node still has the old value, not that the register reverted to it.
   */
  private boolean comesAndGoes(Operation since) {
    int other =
        all.stream()
            .filter(o -> since.precedes(o) && o.call().answer() == Call.Answer.OK)
            .filter(this::seesOther)
            .mapToInt(Operation::completion)
            .min()
            .orElse(Integer.MAX_VALUE);
    return finders(seen).anyMatch(o -> o.invocation() > other);
  }

  private Optional<Explanation> staleRead() {
    return overwriter()
        .map(write ->
            new Explanation(ObjectAnomaly.STALE_READ, afterAcknowledged(write), lastWriter()));
  }

  /**
   * Detects a non-monotonic read: a newer value was observed before {@code seen}, which was written
   * only once.
   */
  private Optional<Explanation> wentBack() {
    if (timesWritten() > 1) {
      return Optional.empty();
    }
    return violation.kept().stream()
        .filter(o -> o.precedes(blocked) && seesOther(o) && isOlderThan(o))
        .max(Comparator.comparingInt(Operation::completion))
        .map(other ->
            new Explanation(
                ObjectAnomaly.NONMONOTONIC_READ,
                after(other, wording.didAt(other)) + ", which is a newer value",
                lastWriter()));
  }

  private String afterAcknowledged(Operation write) {
    return after(write, wording.written(write) + " was acknowledged");
  }

  private String after(Operation earlier, String what) {
    String time = wording.between(earlier.completion(), blocked.invocation());
    return wording.didAt(blocked) + ", " + time + " after " + what;
  }

  private String process(Operation operation) {
    return wording.client(operation.invocation());
  }

  /**
   * Returns the latest acknowledged write of another value that follows the writes of {@code seen}
   * and precedes the blocked operation.
   */
  private Optional<Operation> overwriter() {
    // If the value was written only once, its first observation proves that the write had taken
    // effect, even if that write is indeterminate.
    int firstSeen =
        timesWritten() > 1
            ? Integer.MAX_VALUE
            : finders(seen).mapToInt(Operation::completion).min().orElse(Integer.MAX_VALUE);
    return violation.kept().stream()
        .filter(o -> leaves(o) != null && !seen.equals(leaves(o)))
        .filter(o -> o.precedes(blocked))
        .filter(o ->
            firstSeen < o.invocation() || writersBefore().allMatch(writer -> writer.precedes(o)))
        .max(Comparator.comparingInt(Operation::completion));
  }

  private boolean seesOther(Operation operation) {
    Json found = needs(operation);
    return found != null && !found.equals(seen) && !seen.equals(leaves(operation));
  }

  /**
   * Returns whether the register certainly held {@code seen} before {@code other} observed a
   * different value.
   */
  private boolean isOlderThan(Operation other) {
    return wasInitial
        || writersBefore().allMatch(writer -> writer.precedes(other))
        || finders(seen).anyMatch(o -> o.precedes(other));
  }

  private long timesWritten() {
    return writersBefore().count() + (wasInitial ? 1 : 0);
  }

  /**
   * Returns the last write of {@code seen}, to show where the value came from, or an empty list if
   * it is only the initial value.
   */
  private List<Operation> lastWriter() {
    return writersBefore().max(Comparator.comparingInt(Operation::invocation)).stream().toList();
  }

  /**
   * Returns whether {@code seen} may have been written again after {@code overwriting}, in time for
   * {@code later} to observe it.
   */
  private boolean mayBeWrittenAgain(Operation overwriting, Operation later) {
    return writers().anyMatch(o -> !o.precedes(overwriting) && o.invocation() < later.completion());
  }

  private Stream<Operation> writersBefore() {
    return writers().filter(o -> o.invocation() < blocked.completion());
  }

  private Stream<Operation> writers() {
    return writers(seen).filter(o -> o.invocation() != blocked.invocation());
  }

  private Stream<Operation> writers(Json value) {
    // A compare-and-set from a value to itself does not count as a write.
    return all.stream().filter(o -> value.equals(leaves(o)) && !value.equals(needs(o)));
  }

  private @Nullable Json needs(Operation operation) {
    return operation.access(model).needs();
  }

  private @Nullable Json leaves(Operation operation) {
    return operation.access(model).leaves();
  }

  private Stream<Operation> finders(Json value) {
    return all.stream().filter(o -> value.equals(needs(o)) && o.call().answer() == Call.Answer.OK);
  }

  private Json valueOf(Operation write) {
    return Objects.requireNonNull(leaves(write));
  }
}
