package dev.faultline.harness.run.events;

import com.google.common.collect.Sets;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.harness.run.events.RunEvent.Corrupted;
import dev.faultline.harness.run.events.RunEvent.Crashed;
import dev.faultline.harness.run.events.RunEvent.Ended;
import dev.faultline.harness.run.events.RunEvent.FaultFailed;
import dev.faultline.harness.run.events.RunEvent.FaultStarted;
import dev.faultline.harness.run.events.RunEvent.FaultStopped;
import dev.faultline.harness.run.events.RunEvent.MainPhaseBegan;
import dev.faultline.harness.run.events.RunEvent.Recovered;
import dev.faultline.harness.run.events.RunEvent.Refused;
import dev.faultline.harness.run.events.RunEvent.SetupChanged;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The view of a run's log from which its phases decide what to do. Collections are live views. */
public final class RunState {
  private final Map<String, String> activeFaults = new LinkedHashMap<>();
  private final Set<String> crashed = new LinkedHashSet<>();
  private final Set<String> damaged = new LinkedHashSet<>();
  private final Set<String> refused = new LinkedHashSet<>();
  private Optional<FaultFailed> failedFault = Optional.empty();
  private long mainStartNanos;
  private boolean isSettingUp;
  private boolean hasRecovered;
  private boolean isStopped;
  private boolean hasEnded;

  RunState() {}

  void apply(long timeNanos, RunEvent event) {
    switch (event) {
      case MainPhaseBegan _ -> mainStartNanos = timeNanos;
      case FaultStarted fault -> activeFaults.put(fault.id(), fault.label());
      case FaultStopped fault -> activeFaults.remove(fault.id());
      case FaultFailed next ->
          failedFault =
              failedFault
                  .filter(old -> old.isRemoval() || !next.isRemoval())
                  .or(() -> Optional.of(next));
      case Corrupted damage -> damaged.add(damage.node());
      case SetupChanged setup -> isSettingUp = setup.isRunning();
      case Crashed crash -> crashed.add(crash.exit().node());
      case Refused refusal when damaged.contains(refusal.exit().node()) ->
          refused.add(refusal.exit().node());
      case Recovered _ -> hasRecovered = true;
      case Stopped _ -> isStopped = true;
      case Ended _ -> hasEnded = true;
      default -> {
        // Only other views need the event.
      }
    }
  }

  public long mainStartNanos() {
    return mainStartNanos;
  }

  /** Returns the labels of the faults that have started and not stopped. */
  public Collection<String> activeFaults() {
    return Collections.unmodifiableCollection(activeFaults.values());
  }

  /**
   * Returns the first fault that could not be removed, or else the first that could not be
   * injected.
   */
  public Optional<FaultFailed> failedFault() {
    return failedFault;
  }

  /** Returns the nodes whose data a fault has damaged. */
  public Set<String> damagedNodes() {
    return Collections.unmodifiableSet(damaged);
  }

  /** Returns the nodes that stay down, because they have crashed or refused their damaged data. */
  public Set<String> exitedNodes() {
    return Sets.union(crashed, refused);
  }

  /** Returns whether the run was not stopped early. */
  public boolean isRunning() {
    return !isStopped;
  }

  /** Returns whether the run was not stopped, and no node has crashed. */
  public boolean isIntact() {
    return !isStopped && crashed.isEmpty();
  }

  /** Returns whether the cluster has recovered after healing, and the run was not stopped since. */
  public boolean hasRecovered() {
    return hasRecovered && !isStopped;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Returns the reason of the {@link #failedFault}; empty if there is none. */
  public String failedFaultReason() {
    return failedFault.map(FaultFailed::reason).orElse("");
  }

  /** Returns anything but an active fault that explains a lack of progress now. */
  public Optional<Excuse> excuse() {
    if (isStopped) {
      return Optional.of(Excuse.Kind.UNFINISHED.because("the run was stopped"));
    }
    if (!crashed.isEmpty()) {
      return Optional.of(Excuse.Kind.CRASH.because("a node crashed"));
    }
    return isSettingUp || !damaged.isEmpty()
        ? Optional.of(Excuse.Kind.DISTURBED.because("a node was corrupted or being set up"))
        : failedFault.map(failed -> Excuse.Kind.FAILED_FAULT.because(failed.reason()));
  }
}
