package dev.faultline.harness.nemesis;

import com.google.common.collect.Comparators;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.EffectProbes.Probe;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Symptom;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the effect of one active fault with repeated rounds of {@linkplain EffectProbes probes}.
 *
 * <p>Links and nodes that other faults mask ({@link FaultVisibility}) are not probed, and a
 * confirmation is discarded if its subject is masked by the time it arrives. For example, a probe
 * to a node that is down says nothing about the link, a cut link says nothing about its latency,
 * and two faults with the same effect must not confirm each other. A fault is <em>ineffective</em>
 * if an observation contradicts it. It is <em>skipped</em> if it was masked or observable for too
 * short a time.
 *
 * <p>A simulator {@linkplain AffectedMessages counts the messages} that a network fault hits, and
 * that count decides if the probes have not confirmed the fault. The probes are sent nonetheless,
 * because they draw random numbers, and so are part of the run that a seed reproduces.
 */
final class EffectVerifier {

  private final ActiveFault fault;
  private final StepContext context;
  private final EffectProbes effectProbes;
  private final AffectedMessages messages;
  private final Duration roundInterval;
  private final Consumer<EffectVerifier> onConfirmed;

  private final Set<String> confirmedLinksOrNodes = new LinkedHashSet<>();
  private final Set<String> linksOrNodesBeingProbed = new HashSet<>();
  private int probesSent;
  private boolean confirmedByProbes;
  private boolean stopped;

  /** The latest observation that contradicts the fault; empty if there is none. */
  private String lastContradiction = "";

  /** The number of messages that an unconfirmed fault hit; empty if that is unknown. */
  private OptionalLong affectedCount = OptionalLong.empty();

  private Scheduler.@Nullable Timer nextRound;

  /**
   * Creates a verifier for {@code fault}.
   *
   * @param duration how long the fault lasts
   * @param onConfirmed called once the fault has been confirmed
   */
  EffectVerifier(
      ActiveFault fault,
      Duration duration,
      StepContext context,
      Consumer<EffectVerifier> onConfirmed) {
    this.fault = fault;
    this.context = context;
    this.onConfirmed = onConfirmed;
    this.messages = new AffectedMessages(fault, context.access.cluster);
    this.roundInterval = Comparators.min(duration.dividedBy(10), ClusterAccess.POLL_INTERVAL);
    this.effectProbes = new EffectProbes(fault, duration, roundInterval, context);
  }

  /** Sends a round of probes, and schedules further rounds until the fault is confirmed. */
  void poll() {
    if (stopped) {
      return;
    }
    Map<String, Probe<?>> probes = effectProbes.currentProbes();
    if (isConfirmedOn(probes)) { // The unconfirmed subjects may be masked by now.
      stop();
      onConfirmed.accept(this);
      return;
    }
    probes.keySet().removeAll(confirmedLinksOrNodes);
    probes.keySet().removeAll(linksOrNodesBeingProbed);
    probes.forEach(this::query);
    nextRound = context.access.loop.after(roundInterval.toNanos(), this::poll);
  }

  /** Probes one link or node. At most one probe per subject is outstanding. */
  private <A> void query(String linkOrNodeName, Probe<A> probe) {
    linksOrNodesBeingProbed.add(linkOrNodeName);
    probesSent++;
    context.access.call(
        probe.request(),
        probe.deadline(),
        (response, error) -> {
          linksOrNodesBeingProbed.remove(linkOrNodeName);
          String contradiction = probe.check().contradiction(response, error);
          if (contradiction != null && contradiction.isEmpty()) {
            confirmUnlessMasked(linkOrNodeName);
          } else if (contradiction != null) {
            lastContradiction = contradiction;
          }
        });
  }

  private void confirmUnlessMasked(String linkOrNodeName) {
    Map<String, Probe<?>> probes = effectProbes.currentProbes();
    if (!probes.containsKey(linkOrNodeName)) {
      return; // A fault that started meanwhile may have caused the symptom.
    }
    confirmedLinksOrNodes.add(linkOrNodeName);
    if (!stopped && isConfirmedOn(probes)) {
      stop();
      onConfirmed.accept(this);
    }
  }

  /**
   * Returns whether the fault is confirmed on every currently observable subject, or on any subject
   * if one is sufficient.
   */
  private boolean isConfirmed() {
    return !confirmedLinksOrNodes.isEmpty() && isConfirmedOn(effectProbes.currentProbes());
  }

  private boolean isConfirmedOn(Map<String, Probe<?>> observableProbes) {
    boolean oneSuffices = fault.fault().action().symptom() instanceof Symptom.StallOrReset;
    return !confirmedLinksOrNodes.isEmpty()
        && (oneSuffices || confirmedLinksOrNodes.containsAll(observableProbes.keySet()));
  }

  /**
   * Stops probing and finalizes the outcome. A link that could not be probed, such as one to a node
   * that is still starting, does not contradict the fault.
   */
  void stop() {
    confirmedByProbes =
        !stopped
            && (isConfirmed() || (!confirmedLinksOrNodes.isEmpty() && lastContradiction.isEmpty()));
    stopped = true;
    affectedCount = confirmedByProbes ? OptionalLong.empty() : messages.count();
    if (nextRound != null) {
      nextRound.cancel();
    }
  }

  /** Returns whether the fault would count as ineffective if probing stopped now. */
  boolean isContradicted() {
    return !stopped && !isConfirmed() && !lastContradiction.isEmpty();
  }

  /** Returns whether probing is still in progress and nothing has confirmed the fault yet. */
  boolean awaitsFirstConfirmation() {
    return !stopped && confirmedLinksOrNodes.isEmpty();
  }

  /** Returns whether probes, rather than the simulator's count, have confirmed the fault. */
  boolean isConfirmedByProbes() {
    return confirmedByProbes;
  }

  Effect effect() {
    if (confirmedByProbes) {
      return Effect.EFFECTIVE;
    }
    if (!stopped) {
      return Effect.PENDING;
    }
    if (affectedCount.isPresent()) {
      return affectedCount.getAsLong() > 0 ? Effect.EFFECTIVE : Effect.SKIPPED;
    }
    return lastContradiction.isEmpty() ? Effect.SKIPPED : Effect.INEFFECTIVE;
  }

  String describeEffect() {
    if (affectedCount.isPresent()
        && (affectedCount.getAsLong() > 0 || !lastContradiction.isEmpty())) {
      long count = affectedCount.getAsLong();
      return "it hit "
          + (count == 0 ? "no message" : count == 1 ? "1 message" : count + " messages");
    }
    return switch (effect()) {
      case EFFECTIVE ->
          effectProbes.confirmation().isEmpty()
              ? "seen by " + probesSent + " probes"
              : effectProbes.confirmation();
      case PENDING -> "";
      case SKIPPED ->
          !effectProbes.skipReasons().isEmpty()
              ? String.join(", or ", effectProbes.skipReasons())
              : probesSent == 0
                  ? "it had no node or link to affect"
                  : "none of " + probesSent + " probes gave a conclusive result";
      case INEFFECTIVE ->
          fault.fault().kind() instanceof CustomFault
              ? lastContradiction // The custom probe's message already gives the reason.
              : "no effect was observed by " + probesSent + " probes; " + lastContradiction;
    };
  }
}
