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
 * <p>Links and nodes that other faults mask ({@link Visibility}) are not probed, and a confirmation
 * is discarded if its subject is masked by the time it arrives. For example, a probe to a node that
 * is down says nothing about the link, a cut link says nothing about its latency, and two faults
 * with the same effect must not confirm each other. A fault is <em>ineffective</em> if an
 * observation contradicts it. It is <em>skipped</em> if it was masked or observable for too short a
 * time.
 *
 * <p>A simulator {@linkplain AffectedMessages counts the messages} that a network fault hits, and
 * that count decides if the probes have not confirmed the fault. The probes are sent nonetheless,
 * because they draw random numbers, and so are part of the run that a seed reproduces.
 */
final class Evidence {

  private final ActiveFault fault;
  private final StepContext context;
  private final EffectProbes effects;
  private final AffectedMessages messages;
  private final Duration gap;
  private final Consumer<Evidence> found;

  private final Set<String> proven = new LinkedHashSet<>();
  private final Set<String> open = new HashSet<>();
  private int probesSent;
  private boolean seen;
  private boolean over;

  /** The latest observation that contradicts the fault; empty if there is none. */
  private String last = "";

  /** The number of messages that an unconfirmed fault hit; empty if that is unknown. */
  private OptionalLong affected = OptionalLong.empty();

  private Scheduler.@Nullable Timer nextRound;

  /**
   * Creates a verifier for {@code fault}.
   *
   * @param duration how long the fault lasts
   * @param found called once the fault has been confirmed
   */
  Evidence(ActiveFault fault, Duration duration, StepContext context, Consumer<Evidence> found) {
    this.fault = fault;
    this.context = context;
    this.found = found;
    this.messages = new AffectedMessages(fault, context.access.cluster);
    this.gap = Comparators.min(duration.dividedBy(10), ClusterAccess.POLL_INTERVAL);
    this.effects = new EffectProbes(fault, duration, gap, context);
  }

  /** Sends a round of probes, and schedules further rounds until the fault is confirmed. */
  void poll() {
    if (over) {
      return;
    }
    Map<String, Probe<?>> probes = effects.now();
    if (isEnough(probes)) { // The unconfirmed subjects may be masked by now.
      stop();
      found.accept(this);
      return;
    }
    probes.keySet().removeAll(proven);
    probes.keySet().removeAll(open);
    probes.forEach(this::query);
    nextRound = context.access.loop.after(gap.toNanos(), this::poll);
  }

  /** Probes one link or node. At most one probe per subject is outstanding. */
  private <A> void query(String subject, Probe<A> probe) {
    open.add(subject);
    probesSent++;
    context.access.call(
        probe.request(),
        probe.deadline(),
        (answer, error) -> {
          open.remove(subject);
          String contradiction = probe.check().contradiction(answer, error);
          if (contradiction != null && contradiction.isEmpty()) {
            prove(subject);
          } else if (contradiction != null) {
            last = contradiction;
          }
        });
  }

  private void prove(String subject) {
    Map<String, Probe<?>> probes = effects.now();
    if (!probes.containsKey(subject)) {
      return; // A fault that started meanwhile may have caused the symptom.
    }
    proven.add(subject);
    if (!over && isEnough(probes)) {
      stop();
      found.accept(this);
    }
  }

  /**
   * Returns whether the fault is confirmed on every currently observable subject, or on any subject
   * if one is sufficient.
   */
  private boolean enough() {
    return !proven.isEmpty() && isEnough(effects.now());
  }

  private boolean isEnough(Map<String, Probe<?>> probes) {
    boolean one = fault.fault().action().symptom() instanceof Symptom.Disturbance;
    return !proven.isEmpty() && (one || proven.containsAll(probes.keySet()));
  }

  /**
   * Stops probing and finalizes the outcome. A link that could not be probed, such as one to a node
   * that is still starting, does not contradict the fault.
   */
  void stop() {
    seen = !over && (enough() || (!proven.isEmpty() && last.isEmpty()));
    over = true;
    affected = seen ? OptionalLong.empty() : messages.count();
    if (nextRound != null) {
      nextRound.cancel();
    }
  }

  /** Returns whether the fault would count as ineffective if probing stopped now. */
  boolean isContradicted() {
    return !over && !enough() && !last.isEmpty();
  }

  /** Returns whether probing is still in progress and nothing has confirmed the fault yet. */
  boolean hasSeenNothing() {
    return !over && proven.isEmpty();
  }

  /** Returns whether probes, rather than the simulator's count, have confirmed the fault. */
  boolean isSeenByProbes() {
    return seen;
  }

  Effect effect() {
    if (seen) {
      return Effect.EFFECTIVE;
    }
    if (!over) {
      return Effect.PENDING;
    }
    if (affected.isPresent()) {
      return affected.getAsLong() > 0 ? Effect.EFFECTIVE : Effect.SKIPPED;
    }
    return last.isEmpty() ? Effect.SKIPPED : Effect.INEFFECTIVE;
  }

  String detail() {
    if (affected.isPresent() && (affected.getAsLong() > 0 || !last.isEmpty())) {
      long count = affected.getAsLong();
      return "it hit "
          + (count == 0 ? "no message" : count == 1 ? "1 message" : count + " messages");
    }
    return switch (effect()) {
      case EFFECTIVE ->
          effects.confirmation().isEmpty()
              ? "seen by " + probesSent + " probes"
              : effects.confirmation();
      case PENDING -> "";
      case SKIPPED ->
          !effects.hindrances().isEmpty()
              ? String.join(", or ", effects.hindrances())
              : probesSent == 0
                  ? "there was no node and no link for it to touch"
                  : "none of " + probesSent + " probes told anything of it";
      case INEFFECTIVE ->
          fault.fault().kind() instanceof CustomFault
              ? last // The custom probe's message already gives the reason.
              : "not seen by " + probesSent + " probes; " + last;
    };
  }
}
