package dev.faultline.harness.run.events;

import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.recovery.Liveness;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.Asserted;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.Completed;
import dev.faultline.harness.run.events.RunEvent.Notice;
import dev.faultline.harness.run.events.RunEvent.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The log of a run, through which its parts communicate. Appending an event writes it to the
 * history, updates the {@link RunState}, and then calls the views of its type in the order of their
 * registration. It schedules no task, so adding a view changes no simulated run.
 *
 * <p>Confined to the scheduler's thread, except for {@link #post}.
 */
public final class RunLog {
  private final Scheduler scheduler;
  private final Recorder history;
  private final RunState state = new RunState();
  private final Liveness liveness = new Liveness();
  private final Map<Class<?>, List<Consumer<RunEvent>>> viewsByType = new HashMap<>();
  private final List<Consumer<Event>> historyViews = new ArrayList<>();

  public RunLog(Scheduler scheduler, Recorder history) {
    this.scheduler = scheduler;
    this.history = history;
  }

  /** Returns the event loop of the run, whose clock times the events. */
  public Scheduler scheduler() {
    return scheduler;
  }

  public RunState state() {
    return state;
  }

  /** Returns the view of the stored events that evaluates the waits of the run. */
  public Liveness liveness() {
    return liveness;
  }

  /** Passes all further events of the record class {@code type} to {@code view}. */
  public <E extends Record & RunEvent> void on(Class<E> type, Consumer<E> view) {
    viewsByType
        .computeIfAbsent(type, _ -> new ArrayList<>())
        .add(event -> view.accept(type.cast(event)));
  }

  /** Passes all further stored events but facts to {@code view}, in their stored form. */
  public void onStored(Consumer<Event> view) {
    historyViews.add(view);
  }

  /** Passes all further operations of the clients to {@code view} when they complete. */
  public void onCompleted(Consumer<FinishedOperation> view) {
    on(Completed.class, event -> view.accept(event.operation()));
  }

  /** Appends {@code event}. After the end, only clients and assertions can still report. */
  public void append(RunEvent event) {
    if (state.hasEnded() && !(event instanceof ClientEvent || event instanceof Asserted)) {
      return; // For example, a node that refuses its rollback very late may still be restarting.
    }
    if (event instanceof Stored stored) {
      Event entry = NemesisEvents.of(scheduler.nowNanos(), stored);
      history.record(entry);
      liveness.add(entry);
      if (!(entry.isNemesis() && entry.f().equals(Fact.FUNCTION))) {
        historyViews.forEach(view -> view.accept(entry));
      }
    }
    state.apply(scheduler.nowNanos(), event);
    viewsByType.getOrDefault(event.getClass(), List.of()).forEach(view -> view.accept(event));
  }

  public void record(Fact fact) {
    append(new RunEvent.Observed(Fact.FUNCTION, fact.json()));
  }

  /** Appends {@code event} in a task of its own. Any thread may call this. */
  public void post(RunEvent event) {
    scheduler.post(() -> append(event));
  }

  public void announce(String message) {
    append(new Notice(message));
  }
}
