package dev.faultline.harness.nemesis;

import com.google.common.collect.Comparators;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.Symptom;
import dev.faultline.results.text.NumberText;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the probes that verify one active fault, and interprets their responses. The required
 * observation depends on the fault's {@link Symptom}:
 *
 * <ul>
 *   <li>Silence: on every link, two consecutive probes time out. A refused or reset connection is
 *       inconclusive, because some node sent it.
 *   <li>Condition: every target's process is down or stopped.
 *   <li>Delay: on every link, a probe takes at least the injected delay.
 *   <li>Disturbance: on some link, a probe fails or takes at least half of the stall time. A
 *       failure does not count if the remote node has not responded since its restart.
 *   <li>Wrong time: every target's clocks show the injected error.
 *   <li>Custom fault: its own probe confirms it on every target. Without a probe, it is only known
 *       that the fault started.
 *   <li>Bad disk: a test write on every target is as slow as intended, is rejected, or is lost.
 *   <li>Absence: two consecutive probes time out or fail on every link from or to a target. So do
 *       two status queries to every target, if the nodes report their status.
 * </ul>
 */
final class EffectProbes {

  /**
   * The minimum probe timeout. On an overloaded machine, a probe over a healthy link may take this
   * long.
   */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(300);

  /** A query about a link or node, with its deadline and the interpretation of its response. */
  record Probe<A>(
      Supplier<CompletionStage<A>> request, Duration deadline, ResponseCheck<A> check) {}

  interface ResponseCheck<A> {

    /**
     * Returns how the response contradicts the fault: an empty string if it confirms the fault, or
     * null if it is inconclusive.
     */
    @Nullable String contradiction(@Nullable A answer, @Nullable Throwable error);
  }

  private final ActiveFault fault;
  private final StepContext context;
  private final Duration duration;
  private final Duration timeout;
  private final Duration gap;
  private final ClockComparison clocks;
  private final Map<String, Integer> unanswered = new HashMap<>();
  private final Set<String> hindrances = new LinkedHashSet<>();
  private String confirmation = "";

  /**
   * Creates the probes for {@code fault}.
   *
   * @param duration how long the fault lasts
   * @param gap the interval between rounds of probes
   */
  EffectProbes(ActiveFault fault, Duration duration, Duration gap, StepContext context) {
    this.fault = fault;
    this.context = context;
    this.duration = duration;
    this.gap = gap;
    this.clocks = new ClockComparison(fault.fault().clock());
    // Even a short fault must leave time for two probes to time out.
    this.timeout =
        Comparators.max(
            MIN_TIMEOUT, Comparators.min(duration.dividedBy(4), ClusterAccess.QUERY_TIMEOUT));
  }

  /** Returns the distinct reasons why affected nodes or links could not be probed. */
  Set<String> hindrances() {
    return hindrances;
  }

  /** Returns details that a probe reported when it confirmed the fault; empty if there are none. */
  String confirmation() {
    return confirmation;
  }

  /** Returns the probes that are currently meaningful, keyed by the name of their link or node. */
  Map<String, Probe<?>> now() {
    Visibility visibility = new Visibility(context, fault.id());
    Map<String, Probe<?>> probes = new LinkedHashMap<>();
    switch (fault.fault().action().symptom()) {
      case Symptom.Silence unused -> silence(visibility, probes);
      case Symptom.Delay delay ->
          disturbed(visibility).forEach(link -> probes.put(link.toString(), delay(link, delay)));
      case Symptom.Disturbance(Duration stall) ->
          disturbed(visibility)
              .forEach(link -> probes.put(link.toString(), disturbance(link, stall)));
      case Symptom.Condition(NodeCondition condition) ->
          ofTargets(
              probes, node -> visibility.is(node, condition), node -> condition(node, condition));
      case Symptom.CallHit unused -> {}
      case Symptom.ClockSkew unused -> ofTargets(probes, visibility::showsClock, this::clock);
      case Symptom.DiskFault(DiskState disk) ->
          ofTargets(probes, visibility::showsDisk, node -> disk(node, disk));
      case Symptom.Own(CustomFault custom) -> {
        boolean isOfAll =
            context
                .access
                .customFaults
                .offer(custom)
                .filter(offer -> offer.reach() == Reach.CLUSTER)
                .isPresent();
        visible(fault.targets(), visibility::showsAbsence).stream()
            .limit(isOfAll ? 1 : Long.MAX_VALUE)
            .forEach(node -> probes.put(isOfAll ? custom.word() : node, custom(custom, node)));
      }
      case Symptom.Absence unused -> {
        silence(visibility, probes);
        if (fault.targets().stream().allMatch(context.access::reportsStatus)
            && leavesTimeFor(timeout)) {
          ofTargets(
              probes,
              visibility::showsAbsence,
              node -> silence(node, timeout, () -> context.access.cluster.status(node)));
        }
      }
    }
    return probes;
  }

  private void ofTargets(
      Map<String, Probe<?>> probes, Predicate<String> shows, Function<String, Probe<?>> probe) {
    visible(fault.targets(), shows).forEach(node -> probes.put(node, probe.apply(node)));
  }

  private List<Link> disturbed(Visibility visibility) {
    return visible(fault.links().keySet(), visibility::isUnaffected);
  }

  /** Returns the elements of {@code all} that no other fault currently masks. */
  private <T> List<T> visible(Collection<T> all, Predicate<T> shows) {
    List<T> visible = all.stream().filter(shows).toList();
    if (visible.size() < all.size()) {
      hindrances.add("other faults hid it");
    }
    return visible;
  }

  private void silence(Visibility visibility, Map<String, Probe<?>> probes) {
    for (Link link :
        visible(fault.observedLinks(context.access.cluster.nodes()), visibility::showsSilence)) {
      Duration deadline = timeout.plus(visibility.delayByOtherFaults(link));
      if (leavesTimeFor(deadline)) {
        probes.put(
            link.toString(),
            silence(link.toString(), deadline, () -> context.access.probe(link, 0)));
      }
    }
  }

  private boolean leavesTimeFor(Duration deadline) {
    boolean isEnough = deadline.multipliedBy(2).plus(gap).compareTo(duration) <= 0;
    if (!isEnough) {
      hindrances.add("it was too short to be seen");
    }
    return isEnough;
  }

  private <A> Probe<A> silence(
      String subject, Duration deadline, Supplier<CompletionStage<A>> request) {
    boolean anyError = fault.fault().action().symptom() instanceof Symptom.Absence;
    return new Probe<>(
        request,
        deadline,
        (answer, error) -> {
          boolean silent = answer == null && (anyError || StageFailure.isSilence(error));
          int inARow = silent ? unanswered.merge(subject, 1, Integer::sum) : 0;
          unanswered.put(subject, inARow);
          return answer != null ? subject + " still answered" : inARow >= 2 ? "" : null;
        });
  }

  private Probe<Long> delay(Link link, Symptom.Delay delay) {
    // A payload is delayed in one direction only; the return path adds no guaranteed delay.
    long delays =
        delay.payloadBytes() > 0
            ? 1
            : context.access.cluster.probePath(link).stream()
                .filter(fault.links()::containsKey)
                .count();
    Duration least = delay.least().multipliedBy(delays);
    return new Probe<>(
        () -> context.access.probe(link, delay.payloadBytes()),
        ClusterAccess.QUERY_TIMEOUT.plus(least.multipliedBy(6)),
        (roundTrip, unused) ->
            roundTrip == null
                ? null
                : roundTrip >= least.toNanos()
                    ? ""
                    : link + " answered after " + NumberText.duration(roundTrip));
  }

  /** Returns a probe that looks for a failure, or for a stall if the fault stalls streams. */
  private Probe<Long> disturbance(Link link, Duration stall) {
    // A node that is still starting refuses connections even over a healthy link.
    boolean failureCounts = !context.access.silentSinceRestart.contains(link.to());
    return new Probe<>(
        () -> context.access.probe(link, 0),
        ClusterAccess.QUERY_TIMEOUT.plus(stall),
        (roundTrip, unused) -> {
          if (roundTrip == null) {
            return failureCounts ? "" : null;
          }
          if (stall.isPositive() && roundTrip >= stall.toNanos() / 2) {
            return "";
          }
          // A fault that ends before a stall has elapsed cannot be observed.
          return duration.compareTo(stall.multipliedBy(2)) >= 0
              ? "every probe was answered in time"
              : null;
        });
  }

  private Probe<CustomFaults.Sight> custom(CustomFault custom, String node) {
    return new Probe<>(
        () -> context.access.customFaults.poll(custom, node),
        ClusterAccess.LONG_ACTION_TIMEOUT,
        (sight, unused) -> {
          if (sight == null) {
            return null;
          }
          if (sight.shows()) {
            confirmation = sight.detail();
          }
          return sight.shows() ? "" : sight.detail();
        });
  }

  /** Returns a probe of a node's clocks. No response is inconclusive. */
  private Probe<ClockReading> clock(String node) {
    return new Probe<>(
        () -> context.access.cluster.readClock(node),
        ClusterAccess.QUERY_TIMEOUT,
        (reading, unused) ->
            reading == null ? null : clocks.contradiction(node, reading).orElse(""));
  }

  /**
   * Returns a probe of a node's disk. Half of the injected latency is enough, because a sync may
   * join one that is already in progress. No response is inconclusive.
   */
  private Probe<DiskState> disk(String node, DiskState expected) {
    return new Probe<>(
        () -> context.access.cluster.tryDisk(node),
        ClusterAccess.QUERY_TIMEOUT.plus(expected.syncDelay().multipliedBy(4)),
        (seen, unused) ->
            seen == null
                ? null
                : seen.syncDelay().multipliedBy(2).compareTo(expected.syncDelay()) >= 0
                        && seen.full() == expected.full()
                        && seen.failing() == expected.failing()
                        && seen.forgetful() == expected.forgetful()
                    ? ""
                    : "the disk of " + node + " was " + seen);
  }

  private Probe<NodeCondition> condition(String node, NodeCondition expected) {
    return new Probe<>(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, error) ->
            condition == expected
                ? ""
                : node
                    + " is "
                    + (condition == null && error != null ? StageFailure.words(error) : condition));
  }
}
