package dev.faultline.harness.nemesis;

import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Drives one subject, such as a node or the set of all links, to the most recently requested state,
 * one attempt at a time. Requests that arrive during an attempt are all served by the next one.
 * Confined to the event loop.
 */
final class Reconciler<S> {

  interface Actuator<S> {

    /**
     * Makes one attempt to bring the subject into {@code desired}, and calls {@code onDone} exactly
     * once with the outcome.
     */
    void transitionTo(S desired, Consumer<ReconcileResult> onDone);
  }

  private final Actuator<S> actuator;
  private S desired;
  private List<Consumer<ReconcileResult>> waiters = new ArrayList<>();
  private boolean isAttemptInProgress;
  private boolean wasRequested;

  /** Creates a reconciler for a subject that is in its initial state. */
  Reconciler(S initial, Actuator<S> actuator) {
    this.desired = initial;
    this.actuator = actuator;
  }

  /**
   * Sets the desired state, and calls {@code onDone} with the outcome of the attempt that serves
   * this request.
   */
  void reconcileTo(S state, Consumer<ReconcileResult> onDone) {
    wasRequested = true;
    desired = state;
    waiters.add(onDone);
    startAttemptIfIdle();
  }

  /**
   * Returns whether a state was ever requested. If not, the subject is still in its initial state.
   */
  boolean wasRequested() {
    return wasRequested;
  }

  private void startAttemptIfIdle() {
    if (isAttemptInProgress || waiters.isEmpty()) {
      return;
    }
    isAttemptInProgress = true;
    List<Consumer<ReconcileResult>> served = waiters;
    waiters = new ArrayList<>();
    actuator.transitionTo(
        desired,
        result -> {
          isAttemptInProgress = false;
          served.forEach(waiter -> waiter.accept(result));
          startAttemptIfIdle();
        });
  }

  /**
   * The outcome of an attempt to reach a desired state.
   *
   * @param errors the actions that failed; empty if all succeeded
   * @param harnessErrors those errors that are not the system's refusal of a membership change
   * @param skewNanos the time between the first and the last link change; 0 if no link changed
   */
  record ReconcileResult(List<String> errors, List<String> harnessErrors, long skewNanos) {

    /** A successful outcome in which no link changed. */
    static final ReconcileResult OK = new ReconcileResult(List.of(), 0);

    ReconcileResult {
      errors = List.copyOf(errors);
      harnessErrors = List.copyOf(harnessErrors);
    }

    ReconcileResult(List<String> errors, long skewNanos) {
      this(errors, errors, skewNanos);
    }

    static ReconcileResult refusedBySystem(String error) {
      return new ReconcileResult(List.of(error), List.of(), 0);
    }

    static ReconcileResult harnessFailure(String error) {
      return new ReconcileResult(List.of(error), 0);
    }

    ReconcileResult merge(ReconcileResult other) {
      List<String> allErrors = new ArrayList<>(errors);
      allErrors.addAll(other.errors);
      List<String> allHarnessErrors = new ArrayList<>(harnessErrors);
      allHarnessErrors.addAll(other.harnessErrors);
      return new ReconcileResult(allErrors, allHarnessErrors, Math.max(skewNanos, other.skewNanos));
    }
  }
}
