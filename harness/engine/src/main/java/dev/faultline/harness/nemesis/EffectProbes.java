package dev.faultline.harness.nemesis;

import com.google.common.collect.Comparators;
import dev.faultline.checkers.Times;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.Symptom;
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
 *   <li>No response: on every link, two consecutive probes time out. A refused or reset connection
 *       is inconclusive, because some node sent it.
 *   <li>Condition: every target's process is down or stopped.
 *   <li>Delay: on every link, a probe takes at least the injected delay.
 *   <li>Stall or reset: on some link, a probe fails or takes at least half of the stall time. A
 *       failure does not count if the remote node has not responded since its restart.
 *   <li>Clock skew: every target's clocks show the injected error.
 *   <li>Custom fault: its own probe confirms it on every target. Without a probe, it is only known
 *       that the fault started.
 *   <li>Disk fault: a test write on every target is as slow as intended, is rejected, or is lost.
 *   <li>Unreachable: two consecutive probes time out or fail on every link from or to a target. So
 *       do two status queries to every target, if the nodes report their status.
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
    @Nullable String contradiction(@Nullable A response, @Nullable Throwable error);
  }

  private final ActiveFault fault;
  private final StepContext context;
  private final Duration duration;
  private final Duration timeout;
  private final Duration roundInterval;
  private final ClockComparison clocks;
  private final Map<String, Integer> consecutiveTimeoutsByLinkOrNode = new HashMap<>();
  private final Set<String> skipReasons = new LinkedHashSet<>();
  private String confirmation = "";

  /**
   * Creates the probes for {@code fault}.
   *
   * @param duration how long the fault lasts
   * @param roundInterval the interval between rounds of probes
   */
  EffectProbes(ActiveFault fault, Duration duration, Duration roundInterval, StepContext context) {
    this.fault = fault;
    this.context = context;
    this.duration = duration;
    this.roundInterval = roundInterval;
    this.clocks = new ClockComparison(fault.fault().action().clock());
    // Even a short fault must leave time for two probes to time out.
    this.timeout =
        Comparators.max(
            MIN_TIMEOUT, Comparators.min(duration.dividedBy(4), ClusterAccess.QUERY_TIMEOUT));
  }

  /** Returns the distinct reasons why affected nodes or links could not be probed. */
  Set<String> skipReasons() {
    return skipReasons;
  }

  /** Returns details that a probe reported when it confirmed the fault; empty if there are none. */
  String confirmation() {
    return confirmation;
  }

  /** Returns the probes that are currently meaningful, keyed by the name of their link or node. */
  Map<String, Probe<?>> currentProbes() {
    FaultVisibility visibility = new FaultVisibility(context, fault.id());
    Map<String, Probe<?>> probes = new LinkedHashMap<>();
    switch (fault.fault().action().symptom()) {
      case Symptom.NoResponse _ -> probeSilence(visibility, probes);
      case Symptom.Delay delay ->
          observableLinks(visibility)
              .forEach(link -> probes.put(link.toString(), delayProbe(link, delay)));
      case Symptom.StallOrReset(Duration stall) ->
          observableLinks(visibility)
              .forEach(link -> probes.put(link.toString(), disturbanceProbe(link, stall)));
      case Symptom.Condition(NodeCondition condition) ->
          addTargetProbes(
              probes,
              node -> visibility.faultsImplyCondition(node, condition),
              node -> conditionProbe(node, condition));
      case Symptom.CallHit _ -> {}
      case Symptom.ClockSkew _ ->
          addTargetProbes(probes, visibility::canObserveClock, this::clockProbe);
      case Symptom.DiskFault(DiskState disk) ->
          addTargetProbes(probes, visibility::canObserveDisk, node -> diskProbe(node, disk));
      case Symptom.Custom(CustomFault custom) -> {
        boolean isClusterWide =
            context
                .access
                .customFaults
                .offer(custom)
                .filter(offer -> offer.reach() == Reach.CLUSTER)
                .isPresent();
        visible(fault.targets(), visibility::canObserveAbsence).stream()
            .limit(isClusterWide ? 1 : Long.MAX_VALUE)
            .forEach(node ->
                probes.put(isClusterWide ? custom.label() : node, customProbe(custom, node)));
      }
      case Symptom.Unreachable _ -> {
        probeSilence(visibility, probes);
        if (fault.targets().stream().allMatch(context.access::supportsStatusQueries)
            && checkTimeForTwoProbes(timeout)) {
          addTargetProbes(
              probes,
              visibility::canObserveAbsence,
              node -> probeSilence(node, timeout, () -> context.access.cluster.status(node)));
        }
      }
    }
    return probes;
  }

  private void addTargetProbes(
      Map<String, Probe<?>> probes,
      Predicate<String> isObservable,
      Function<String, Probe<?>> probeForNode) {
    visible(fault.targets(), isObservable)
        .forEach(node -> probes.put(node, probeForNode.apply(node)));
  }

  private List<Link> observableLinks(FaultVisibility visibility) {
    return visible(fault.links().keySet(), visibility::isUnaffected);
  }

  /** Returns the elements of {@code all} that no other fault currently masks. */
  private <T> List<T> visible(Collection<T> all, Predicate<T> isObservable) {
    List<T> visible = all.stream().filter(isObservable).toList();
    if (visible.size() < all.size()) {
      skipReasons.add("other faults masked its effect");
    }
    return visible;
  }

  /** Adds to {@code probes} one that expects no response for each observable link of the fault. */
  private void probeSilence(FaultVisibility visibility, Map<String, Probe<?>> probes) {
    for (Link link :
        visible(
            fault.observedLinks(context.access.cluster.nodes()), visibility::canObserveTimeout)) {
      Duration deadline = timeout.plus(visibility.delayByOtherFaults(link));
      if (checkTimeForTwoProbes(deadline)) {
        probes.put(
            link.toString(),
            probeSilence(link.toString(), deadline, () -> context.access.probe(link, 0)));
      }
    }
  }

  /**
   * Returns whether two probes can time out while the fault lasts. If not, records a skip reason.
   */
  private boolean checkTimeForTwoProbes(Duration deadline) {
    boolean isEnough = deadline.multipliedBy(2).plus(roundInterval).compareTo(duration) <= 0;
    if (!isEnough) {
      skipReasons.add("it was too short to verify");
    }
    return isEnough;
  }

  /** Returns a probe that confirms the fault after two unanswered requests in a row. */
  private <A> Probe<A> probeSilence(
      String linkOrNodeName, Duration deadline, Supplier<CompletionStage<A>> request) {
    boolean anyError = fault.fault().action().symptom() instanceof Symptom.Unreachable;
    return new Probe<>(
        request,
        deadline,
        (response, error) -> {
          boolean silent = response == null && (anyError || StageFailure.isTimeout(error));
          int inARow =
              silent ? consecutiveTimeoutsByLinkOrNode.merge(linkOrNodeName, 1, Integer::sum) : 0;
          consecutiveTimeoutsByLinkOrNode.put(linkOrNodeName, inARow);
          return response != null ? linkOrNodeName + " still answered" : inARow >= 2 ? "" : null;
        });
  }

  private Probe<Long> delayProbe(Link link, Symptom.Delay delay) {
    // A payload is delayed in one direction only; the return path adds no guaranteed delay.
    long delays =
        delay.payloadBytes() > 0
            ? 1
            : context.access.cluster.probePath(link).stream()
                .filter(fault.links()::containsKey)
                .count();
    Duration minDelay = delay.minDelay().multipliedBy(delays);
    return new Probe<>(
        () -> context.access.probe(link, delay.payloadBytes()),
        ClusterAccess.QUERY_TIMEOUT.plus(minDelay.multipliedBy(6)),
        (roundTrip, _) ->
            roundTrip == null
                ? null
                : roundTrip >= minDelay.toNanos()
                    ? ""
                    : link + " answered after " + Times.duration(roundTrip));
  }

  /** Returns a probe that looks for a failure, or for a stall if the fault stalls streams. */
  private Probe<Long> disturbanceProbe(Link link, Duration stall) {
    // A node that is still starting refuses connections even over a healthy link.
    boolean failureCounts = !context.access.silentSinceRestart.contains(link.to());
    return new Probe<>(
        () -> context.access.probe(link, 0),
        ClusterAccess.QUERY_TIMEOUT.plus(stall),
        (roundTrip, _) -> {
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

  private Probe<CustomFaults.ProbeResult> customProbe(CustomFault custom, String node) {
    return new Probe<>(
        () -> context.access.customFaults.poll(custom, node),
        ClusterAccess.LONG_ACTION_TIMEOUT,
        (result, _) -> {
          if (result == null) {
            return null;
          }
          if (result.hasEffect()) {
            confirmation = result.detail();
          }
          return result.hasEffect() ? "" : result.detail();
        });
  }

  /** Returns a probe of a node's clocks. No response is inconclusive. */
  private Probe<ClockReading> clockProbe(String node) {
    return new Probe<>(
        () -> context.access.cluster.readClock(node),
        ClusterAccess.QUERY_TIMEOUT,
        (reading, _) -> reading == null ? null : clocks.contradiction(node, reading).orElse(""));
  }

  /**
   * Returns a probe of a node's disk. Half of the injected latency is enough, because a sync may
   * join one that is already in progress. No response is inconclusive.
   */
  private Probe<DiskState> diskProbe(String node, DiskState expected) {
    return new Probe<>(
        () -> context.access.cluster.probeDisk(node),
        ClusterAccess.QUERY_TIMEOUT.plus(expected.syncDelay().multipliedBy(4)),
        (observed, _) ->
            observed == null
                ? null
                : observed.syncDelay().multipliedBy(2).compareTo(expected.syncDelay()) >= 0
                        && observed.full() == expected.full()
                        && observed.failing() == expected.failing()
                        && observed.losesUnsyncedWrites() == expected.losesUnsyncedWrites()
                    ? ""
                    : "the disk of " + node + " was " + observed);
  }

  private Probe<NodeCondition> conditionProbe(String node, NodeCondition expected) {
    return new Probe<>(
        () -> context.access.cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (condition, error) ->
            condition == expected
                ? ""
                : node
                    + " is "
                    + (condition == null && error != null
                        ? StageFailure.message(error)
                        : condition));
  }
}
