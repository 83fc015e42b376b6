package dev.faultline.harness.run.lifecycle;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.harness.run.events.RunEvent.Asserted;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.Elected;
import dev.faultline.harness.run.events.RunEvent.Notice;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunListener;
import java.time.Duration;

/**
 * The view of a run's log that shows its progress to the user. Confined to the scheduler's thread.
 */
final class RunConsole {
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(250);

  private final RunContext run;
  private final RunListener listener;
  private final Multiset<EventType> types = EnumMultiset.create(EventType.class);
  private String leader = "no known leader";
  private boolean isHealing;

  RunConsole(RunContext run, RunListener listener) {
    this.run = run;
    this.listener = listener;
    run.log.on(ClientEvent.class, client -> types.add(client.event().type()));
    run.log.on(Notice.class, notice -> show(notice.message()));
    run.log.on(PhaseBegan.class, began -> isHealing |= began.phase().equals(Phase.HEAL));
    run.log.on(
        Elected.class,
        elected -> {
          StatusPoll.Status status = elected.leader();
          leader =
              status.node()
                  + " is leader"
                  + (elected.lacksTerm() ? "" : " in term " + status.term());
          show(leader);
        });
    run.log.on(
        Asserted.class,
        asserted -> {
          Assertion assertion = asserted.assertion();
          if (assertion.outcome() == Assertion.Outcome.FAILED) {
            show("assertion '" + assertion.message() + "' failed on " + assertion.node());
          }
        });
  }

  private Duration elapsed() {
    return Duration.ofNanos(run.scheduler.nowNanos() - run.state.mainStartNanos());
  }

  private void show(String message) {
    listener.event(elapsed(), message);
  }

  /** Shows the progress periodically, until the faults are healed. */
  void showProgress() {
    if (!isHealing) {
      OutcomeCounts counts =
          new OutcomeCounts(
              types.count(EventType.OK), types.count(EventType.FAIL), types.count(EventType.INFO));
      String faults = String.join(", ", run.state.activeFaults());
      listener.progress(
          new RunListener.Progress(
              elapsed(), run.scenario.load().duration(), counts, faults, leader));
      run.scheduler.after(PROGRESS_INTERVAL.toNanos(), this::showProgress);
    }
  }
}
