package dev.faultline.checkers.service;

import static java.util.stream.Collectors.joining;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.stats.Rejections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects <em>hangs</em>: requests that got no answer although their node served later ones, they
 * had nothing to wait for, and no fault has occurred since their client's previous answer.
 *
 * <p>Under the workload's timeout, a hang cannot be told from a slow answer, and only raises a
 * suspicion. A follow-up with a long timeout can confirm it. Not thread-safe.
 */
public final class Hangs {
  private static final int MIN_HANGS = 3;

  /** A follow-up that has seen enough hangs waits this many times its limit for another. */
  private static final int MAX_PERIODS = 2;

  /** A node that answers some requests very late may answer others after every timeout. */
  private static final int HANGS_EXCUSED_BY_LATE_ANSWER = 2;

  /** An answer within this time is prompt, however fast the earlier ones were. */
  private static final long PROMPT_NANOS = Duration.ofMillis(50).toNanos();

  /** Only a request that follows a timeout this closely shows that the node was working. */
  private static final long MAX_GAP_NANOS = Duration.ofSeconds(1).toNanos();

  /** A request is overdue after this time, even if its timeout spans several faults. */
  private static final long OVERDUE_NANOS = Duration.ofSeconds(1).toNanos();

  /** A client's timer may expire slightly early. */
  private static final double TIMER_TOLERANCE = 0.97;

  /** An unanswered request, and the latency of its client's previous answer. */
  private record Hang(Attempt attempt, long usualNanos) {}

  /**
   * Two reads from one node, with which a follow-up can test it.
   *
   * @param readsPerTimeout how many reads the node has got for each one that it did not answer
   */
  public record Reads(Attempt served, Attempt unanswered, long readsPerTimeout) {}

  /** Reads and writes are separate, because a stalled disk or a follower holds up only writes. */
  record NodeAndAccess(String node, boolean isReadOnly) {}

  private static final class Service {
    final Set<String> servedKinds = new LinkedHashSet<>();

    /** Timeouts that no request overtook, perhaps because no client was free to send one. */
    final List<Hang> undecided = new ArrayList<>();

    /** When the latest request that was served was invoked. */
    long servedNanos = ServiceView.NEVER;

    long requests;
    @Nullable Attempt lastServed;

    /** All requests that got no answer with no fault active, whatever else may explain them. */
    final List<Attempt> timeouts = new ArrayList<>();
  }

  private final Map<Integer, Event> pendingByProcess;
  private final long shortTimeoutNanos;
  private final boolean followsFault;
  private final Map<NodeAndAccess, Service> services = new LinkedHashMap<>();

  /** The clients whose latest request was answered, unless a fault may have affected them since. */
  private final Map<Integer, Long> latencyNanosByProcess = new LinkedHashMap<>();

  private final List<Attempt> hangs = new ArrayList<>();

  /** Null unless these are the hangs of a follow-up. */
  private final @Nullable FollowUp followUp;

  private long disturbedNanos = ServiceView.NEVER;
  private long lastExcusedNanos;
  private int lateAnswers;

  Hangs(
      Map<Integer, Event> pendingByProcess,
      long shortTimeoutNanos,
      @Nullable FollowUp followUp,
      boolean followsFault) {
    this.followsFault = followsFault;
    this.pendingByProcess = pendingByProcess;
    this.shortTimeoutNanos = shortTimeoutNanos;
    this.followUp = followUp;
  }

  /**
   * Notes a fault, a restart or a change of leader. A request that was already overdue still raises
   * a suspicion, but cannot confirm one.
   */
  void disturbed(long nowNanos) {
    disturbedNanos = nowNanos;
    latencyNanosByProcess
        .keySet()
        .removeIf(process -> {
          Event request = pendingByProcess.get(process);
          return followUp != null
              || request == null
              || nowNanos - request.timeNanos() < Math.min(shortTimeoutNanos, OVERDUE_NANOS);
        });
  }

  void add(Attempt attempt, Waits waits) {
    int process = attempt.invocation().process();
    Long usualNanos = latencyNanosByProcess.remove(process);
    Service service =
        services.computeIfAbsent(
            new NodeAndAccess(attempt.node(), attempt.isReadOnly()), _ -> new Service());
    service.requests++;
    if (attempt.isUnanswered()
        && attempt.latencyNanos() > shortTimeoutNanos / 2
        && attempt.invokedNanos() > disturbedNanos) {
      service.timeouts.add(attempt);
    }
    if (attempt.error() == null || ClientErrors.isResponse(attempt.error())) {
      latencyNanosByProcess.put(process, attempt.latencyNanos());
      // A long wait for a lock does not show that the node is slow.
      if (followUp != null
          && attempt.latencyNanos() > followUp.longTimeoutNanos() / 4
          && !(Waits.acquires(attempt) && waits.mayHaveWaited(attempt))) {
        lateAnswers++;
      }
      if (attempt.error() == null || Rejections.includes(attempt.error(), true)) {
        served(service, attempt);
      }
    } else if (attempt.isUnanswered()
        && service.servedKinds.contains(attempt.kind())
        && lasted(attempt, shortTimeoutNanos)) {
      // The short timeout leaves too little time to see whether a transaction's keys are free.
      boolean canExcuse = followUp != null || !attempt.isTransaction();
      // If the client has had no answer since the last fault, its connection may be broken.
      if (usualNanos == null || (canExcuse && waits.mayHaveWaited(attempt))) {
        lastExcusedNanos = attempt.completedNanos();
      } else if (service.servedNanos > attempt.invokedNanos() + shortTimeoutNanos / 2) {
        hangs.add(attempt);
      } else {
        // Requests that were sent at about the same time may reach a stalling node in any order.
        service.undecided.add(new Hang(attempt, usualNanos));
      }
    }
  }

  private void served(Service service, Attempt attempt) {
    service.lastServed = attempt;
    service.servedKinds.add(attempt.kind());
    service.servedNanos = Math.max(service.servedNanos, attempt.invokedNanos());
    // After a stall of the whole node, the first answer is slow.
    for (Hang hang : service.undecided) {
      if (attempt.invokedNanos() - hang.attempt().completedNanos() < MAX_GAP_NANOS
          && attempt.latencyNanos() < PROMPT_NANOS + 2 * hang.usualNanos()) {
        hangs.add(hang.attempt());
      }
    }
    service.undecided.clear();
  }

  private static boolean lasted(Attempt attempt, long timeoutNanos) {
    return attempt.latencyNanos() >= TIMER_TOLERANCE * timeoutNanos;
  }

  /** Returns how many requests seem to have hung, where some clients waited {@code longTimeout}. */
  public int suspects(Duration longTimeout) {
    // No request followed the last timeouts of the workload. Short ones may be slow answers.
    return hangs.size()
        + services.values().stream()
            .map(service -> service.undecided)
            .filter(last -> last.stream().anyMatch(h -> lasted(h.attempt, longTimeout.toNanos())))
            .mapToInt(List::size)
            .sum();
  }

  /** Returns reads of the node with the most timeouts, if it has at least {@code minTimeouts}. */
  public Optional<Reads> suspectReads(int minTimeouts) {
    return services.entrySet().stream()
        .filter(each -> each.getKey().isReadOnly())
        .map(Map.Entry::getValue)
        .filter(service -> service.lastServed != null && service.timeouts.size() >= minTimeouts)
        .max(Comparator.comparingInt(service -> service.timeouts.size()))
        .map(service ->
            new Reads(
                Objects.requireNonNull(service.lastServed),
                service.timeouts.getLast(),
                service.requests / service.timeouts.size()));
  }

  /**
   * Returns whether the follow-up has neither confirmed nor refuted the suspicion, and has time.
   *
   * @param quietNanos the time without a hang that refutes it
   */
  public boolean isUndecided(long nowNanos, long quietNanos) {
    if (followUp == null || judge().isPresent()) {
      return false;
    }
    boolean hasHangs = countUnexcused(hangs) > 0;
    // Hangs that stopped may have been one incident, or may come in bursts. Only more time tells.
    int periods = countUnexcused(longHangs()) >= MIN_HANGS ? MAX_PERIODS : 1;
    long deadlineNanos = followUp.startNanos() + limitNanos(followUp) * periods;
    if (nowNanos >= deadlineNanos) {
      // The requests that are still unanswered may be the ones that confirm the suspicion.
      return hasHangs
          && mayYetHang(deadlineNanos, nowNanos)
          && nowNanos < deadlineNanos + 2 * followUp.longTimeoutNanos();
    }
    // An excused timeout neither confirms nor refutes the suspicion.
    long endNanos = Math.max(followUp.startNanos(), lastExcusedNanos) + quietNanos;
    return nowNanos < endNanos || hasHangs || mayYetHang(endNanos, nowNanos);
  }

  private boolean mayYetHang(long invokedBeforeNanos, long nowNanos) {
    return pendingByProcess.values().stream().anyMatch(e -> e.timeNanos() < invokedBeforeNanos)
        || services.values().stream()
            .flatMap(service -> service.undecided.stream().map(Hang::attempt))
            .anyMatch(hang ->
                hang.invokedNanos() < invokedBeforeNanos
                    && nowNanos - hang.completedNanos() < MAX_GAP_NANOS);
  }

  /**
   * The hangs must recur, because one incident can cost several requests. After a fault they must
   * also persist, because it can leave something behind that expires, such as a row lock.
   */
  Optional<Property> judge() {
    List<Attempt> confirmed = longHangs();
    if (followUp == null
        || !haveRecurred()
        || (followsFault
            && confirmed.getLast().invokedNanos()
                <= followUp.startNanos() + limitNanos(followUp) / 2)) {
      return Optional.empty();
    }
    return Optional.of(
        Property.notShown(
            ServiceRule.propertyName(confirmed.getLast().kind()),
            Cause.UNAVAILABLE,
            "requests to %s kept hanging with no fault active; %s got no answer within %s while later ones were served; if they are only slow, raise --timeout"
                .formatted(
                    confirmed.stream()
                        .map(Attempt::node)
                        .distinct()
                        .sorted()
                        .collect(joining(", ")),
                    Plurals.of(confirmed.size(), "request"),
                    Times.duration(followUp.longTimeoutNanos()))));
  }

  private static long limitNanos(FollowUp followUp) {
    return Math.max(followUp.limitNanos(), (MIN_HANGS + 1) * followUp.longTimeoutNanos());
  }

  private boolean haveRecurred() {
    List<Attempt> confirmed = longHangs();
    return countUnexcused(confirmed) >= MIN_HANGS
        && confirmed.getLast().invokedNanos() > confirmed.getFirst().completedNanos();
  }

  private List<Attempt> longHangs() {
    long timeoutNanos = followUp == null ? Long.MAX_VALUE : followUp.longTimeoutNanos();
    return hangs.stream().filter(hang -> lasted(hang, timeoutNanos)).toList();
  }

  private int countUnexcused(List<Attempt> attempts) {
    return attempts.size() - HANGS_EXCUSED_BY_LATE_ANSWER * lateAnswers;
  }
}
