package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the leaders and proclaimed values that candidates and observers saw. Leaders must succeed
 * one another, each must proclaim increasing values, and no response may be older than an earlier
 * one. Responses that include the store's revision are also ordered by revision.
 */
final class ProclamationChecker {

  /**
   * A leader and a value that it proclaimed.
   *
   * @param leader the revision that created the leader's key
   */
  private record Proclamation(long leader, long proclaimedValue)
      implements Comparable<Proclamation> {

    private static final Comparator<Proclamation> ORDER =
        Comparator.comparingLong(Proclamation::leader)
            .thenComparingLong(Proclamation::proclaimedValue);

    @Override
    public int compareTo(Proclamation other) {
      return ORDER.compare(this, other);
    }

    /**
     * Parses {@code [leader, value]}, or a bare leader that has not proclaimed a value yet. Returns
     * null for anything else.
     */
    static @Nullable Proclamation of(Json value) {
      return switch (value) {
        case Json.Int(long leader) -> new Proclamation(leader, 0);
        case Json.Array(List<Json> parts)
            when parts.size() == 2
                && parts.get(0) instanceof Json.Int(long leader)
                && parts.get(1) instanceof Json.Int(long proclaimedValue) ->
            new Proclamation(leader, proclaimedValue);
        default -> null;
      };
    }
  }

  private record Observation(long revision, Proclamation proclamation, int event) {}

  private final History history;
  private final FindingFactory findingFactory;
  private final MonotonicityCheck<Proclamation> monotonicity;
  private final Map<String, List<Observation>> observedByKey = new HashMap<>();

  /** The invocations of the proclamations that did not fail, by election and value. */
  private final Map<String, Map<Proclamation, Integer>> proclaimed = new HashMap<>();

  final List<Finding> findings = new ArrayList<>();
  long observationCount;

  private ProclamationChecker(History history) {
    this.history = history;
    this.findingFactory = new FindingFactory(history);
    this.monotonicity =
        new MonotonicityCheck<>(
            findingFactory, CoordinationAnomaly.STALE_OBSERVATION, false, this::describe);
  }

  static ProclamationChecker check(History history) {
    var checker = new ProclamationChecker(history);
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS && returnsProclamation(history.f(i))) {
        checker.checkEvent(i);
      }
    }
    checker.observedByKey.forEach(checker::reportFirstUnproclaimedValue);
    checker.observedByKey.forEach(checker::checkOrderByRevision);
    return checker;
  }

  private static boolean returnsProclamation(String f) {
    return f.equals(LockFunctions.OBSERVE)
        || f.equals(LockFunctions.ELECTION.acquire())
        || f.equals(LockFunctions.ELECTION.write());
  }

  private void checkEvent(int event) {
    String key = findingFactory.key(event);
    if (history.f(event).equals(LockFunctions.ELECTION.write())) {
      trackProclamation(key, event);
    }
    if (history.type(event) == EventType.INVOKE) {
      monotonicity.onInvocation(event);
      return;
    }
    Proclamation proclamation =
        history.type(event) == EventType.OK ? Proclamation.of(history.value(event)) : null;
    if (proclamation == null) {
      return;
    }
    monotonicity.onCompletion(event, proclamation).ifPresent(findings::add);
    if (history.f(event).equals(LockFunctions.OBSERVE)) {
      observationCount++;
      Json.Obj meta = history.meta(event);
      if (meta != null && meta.members().get("revision") instanceof Json.Int(long revision)) {
        observedByKey
            .computeIfAbsent(key, _ -> new ArrayList<>())
            .add(new Observation(revision, proclamation, event));
      }
    }
  }

  private void trackProclamation(String key, int event) {
    boolean isInvocation = history.type(event) == EventType.INVOKE;
    Proclamation proclamation =
        Proclamation.of(history.value(isInvocation ? event : history.counterpart(event)));
    Map<Proclamation, Integer> ofKey = proclaimed.computeIfAbsent(key, _ -> new HashMap<>());
    if (proclamation != null && isInvocation) {
      ofKey.put(proclamation, event);
    } else if (proclamation != null && history.type(event) == EventType.FAIL) {
      ofKey.remove(proclamation);
    }
  }

  private void reportFirstUnproclaimedValue(String key, List<Observation> responses) {
    Map<Proclamation, Integer> ofKey = proclaimed.getOrDefault(key, Map.of());
    responses.stream()
        .filter(response ->
            response.proclamation().proclaimedValue()
                != 0) // 0 means that the leader has not proclaimed a value yet.
        .filter(response ->
            ofKey.getOrDefault(response.proclamation(), Integer.MAX_VALUE) > response.event())
        .findFirst()
        .ifPresent(response ->
            findings.add(
                findingFactory.violation(
                    CoordinationAnomaly.UNPROCLAIMED_VALUE,
                    key,
                    () ->
                        "%s at %s, but no leader had proclaimed that value"
                            .formatted(
                                describe(response.event()),
                                findingFactory.timeOf(response.event())),
                    response.event())));
  }

  private void checkOrderByRevision(String key, List<Observation> responses) {
    responses.sort(Comparator.comparingLong(Observation::revision));
    for (int i = 1; i < responses.size(); i++) {
      Observation before = responses.get(i - 1);
      Observation after = responses.get(i);
      int order = after.proclamation().compareTo(before.proclamation());
      if (order < 0 || (order != 0 && before.revision() == after.revision())) {
        Supplier<String> claim =
            () ->
                "%s at revision %d, although %s at revision %d"
                    .formatted(
                        describe(after.event()),
                        after.revision(),
                        describe(before.event()),
                        before.revision());
        findings.add(
            findingFactory.violation(
                CoordinationAnomaly.STALE_OBSERVATION, key, claim, before.event(), after.event()));
        return;
      }
    }
  }

  private String describe(int event) {
    Proclamation proclamation = Objects.requireNonNull(Proclamation.of(history.value(event)));
    String f = history.f(event);
    String format =
        f.equals(LockFunctions.OBSERVE)
            ? " saw value %d of leader %d"
            : f.equals(LockFunctions.ELECTION.write())
                ? " proclaimed value %d as leader %d"
                : " was elected with value %d as leader %d";
    return findingFactory.client(event)
        + format.formatted(proclamation.proclaimedValue(), proclamation.leader());
  }
}
