package dev.faultline.harness.nemesis;

import dev.faultline.harness.nemesis.Reconciler.Settled;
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
     * Makes one attempt to bring the subject into {@code wanted}, and calls {@code then} exactly
     * once with the outcome.
     */
    void transitionTo(S wanted, Consumer<Settled> then);
  }

  private final Actuator<S> actuator;
  private S wanted;
  private List<Consumer<Settled>> waiting = new ArrayList<>();
  private boolean busy;
  private boolean used;

  /** Creates a reconciler for a subject that is in its initial state. */
  Reconciler(S initial, Actuator<S> actuator) {
    this.wanted = initial;
    this.actuator = actuator;
  }

  /**
   * Sets the desired state, and calls {@code then} with the outcome of the attempt that serves this
   * request.
   */
  void reconcileTo(S state, Consumer<Settled> then) {
    used = true;
    wanted = state;
    waiting.add(then);
    attempt();
  }

  /**
   * Returns whether a state was ever requested. If not, the subject is still in its initial state.
   */
  boolean used() {
    return used;
  }

  private void attempt() {
    if (busy || waiting.isEmpty()) {
      return;
    }
    busy = true;
    List<Consumer<Settled>> served = waiting;
    waiting = new ArrayList<>();
    actuator.transitionTo(
        wanted,
        settled -> {
          busy = false;
          served.forEach(waiter -> waiter.accept(settled));
          attempt();
        });
  }

  /**
   * The outcome of an attempt to reach a desired state.
   *
   * @param errors the actions that failed; empty if all succeeded
   * @param defects those errors that are not the system's refusal of a membership change
   * @param skewNanos the time between the first and the last link change; 0 if no link changed
   */
  record Settled(List<String> errors, List<String> defects, long skewNanos) {

    /** A successful outcome in which no link changed. */
    static final Settled OK = new Settled(List.of(), 0);

    Settled {
      errors = List.copyOf(errors);
      defects = List.copyOf(defects);
    }

    Settled(List<String> errors, long skewNanos) {
      this(errors, errors, skewNanos);
    }

    static Settled refused(String error) {
      return new Settled(List.of(error), List.of(), 0);
    }

    static Settled failed(String error) {
      return new Settled(List.of(error), 0);
    }

    Settled and(Settled other) {
      List<String> both = new ArrayList<>(errors);
      both.addAll(other.errors);
      List<String> allDefects = new ArrayList<>(defects);
      allDefects.addAll(other.defects);
      return new Settled(both, allDefects, Math.max(skewNanos, other.skewNanos));
    }
  }
}
