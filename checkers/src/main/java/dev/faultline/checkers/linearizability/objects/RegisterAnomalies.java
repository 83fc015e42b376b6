package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.faults.Disruptions;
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
    return forked().or(() -> overwriter().map(this::missedWrite)).or(this::wentBack);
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
   * Names a read that missed the acknowledged {@code write}. It is a stale read unless the history
   * shows that the register itself went back, and not merely one replica.
   */
  private Explanation missedWrite(Operation write) {
    int rewritten =
        writers()
            .filter(o -> !o.precedes(write))
            .mapToInt(Operation::invocation)
            .min()
            .orElse(Integer.MAX_VALUE);
    List<Operation> misses =
        finders(seen).filter(o -> write.precedes(o) && o.completion() < rewritten).toList();
    boolean wasRead = finders(valueOf(write)).findAny().isPresent();
    boolean othersMissed = misses.stream().anyMatch(o -> !process(o).equals(process(blocked)));
    Optional<Operation> again = seenAgain(write).filter(misses::contains);
    // Earlier releases considered neither nodes nor restarts.
    ObjectAnomaly formerly =
        !wasRead && othersMissed && !comesAndGoes(write)
            ? ObjectAnomaly.LOST_WRITE
            : again.isPresent() ? ObjectAnomaly.REVIVED_VALUE : ObjectAnomaly.STALE_READ;

    Set<String> nodes = nodesOf(all);
    Set<String> missing = nodesOf(misses);
    // If the history names no nodes, each client may have a replica of its own.
    boolean allMissed = nodes.isEmpty() ? othersMissed : misses.size() > 1 && missing.equals(nodes);
    long restarted = restartedSince(write, nodes);
    boolean allRestarted = restarted > 0 && restarted == nodes.size();
    String sentence = afterAcknowledged(write);
    if ((allRestarted || (allMissed && (again.isEmpty() || restarted > 0))) && isGone(write)) {
      sentence +=
          ", and no client ever read " + Wording.text(valueOf(write)) + (wasRead ? " again" : "");
      return new Explanation(ObjectAnomaly.LOST_WRITE, sentence, lastWriter(), null, formerly);
    }
    if (again.isPresent() && missing.size() >= Math.min(2, nodes.size())) {
      List<Operation> writer = lastWriter();
      sentence +=
          ", and later operations saw the old value too; "
              + (writer.isEmpty()
                  ? "all earlier writes seem to be lost"
                  : restarted > 0
                      ? "a node had restarted in between"
                      : wording.written(writer.getFirst()) + " seems to have been applied twice");
      List<Operation> further = Stream.concat(writer.stream(), again.stream()).toList();
      return new Explanation(ObjectAnomaly.REVIVED_VALUE, sentence, further, null, formerly);
    }
    return new Explanation(ObjectAnomaly.STALE_READ, sentence, lastWriter(), null, formerly);
  }

  /** Returns whether nothing that the blocked operation missed was observed from then on. */
  private boolean isGone(Operation write) {
    Set<Json> missed =
        all.stream()
            .filter(o ->
                leaves(o) != null && o.invocation() >= write.invocation() && o.precedes(blocked))
            .map(this::valueOf)
            .collect(Collectors.toSet());
    return !comesAndGoes(blocked)
        && all.stream()
            .filter(o -> !o.precedes(blocked) && o.call().answer() == Call.Answer.OK)
            .noneMatch(o -> seesOther(o) && missed.contains(needs(o)));
  }

  /** Returns the nodes to which the successful {@code operations} were sent. */
  private Set<String> nodesOf(List<Operation> operations) {
    return operations.stream()
        .filter(o -> o.call().answer() == Call.Answer.OK)
        .flatMap(o -> Stream.ofNullable(wording.history().node(o.invocation())))
        .collect(Collectors.toSet());
  }

  private long restartedSince(Operation write, Set<String> nodes) {
    Disruptions faults = Disruptions.of(wording.history());
    return nodes.stream()
        .filter(node -> faults.mayHaveRestarted(node, write.completion(), blocked.completion()))
        .count();
  }

  /**
   * Returns the next observation of {@code seen}, if that value came back and stayed after {@code
   * write} had been observed.
   */
  private Optional<Operation> seenAgain(Operation write) {
    if (timesWritten() > 1
        || finders(valueOf(write)).noneMatch(o -> o.precedes(blocked))
        || finders(valueOf(write)).anyMatch(blocked::precedes)
        || comesAndGoes(blocked)) {
      return Optional.empty();
    }
    return finders(seen)
        .filter(blocked::precedes)
        .min(Comparator.comparingInt(Operation::invocation));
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
