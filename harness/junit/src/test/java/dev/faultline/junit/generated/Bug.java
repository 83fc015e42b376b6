package dev.faultline.junit.generated;

import dev.faultline.junit.generated.Behavior.What;
import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One of several bugs of a build.
 *
 * @param trigger what a node must have been through before the bug acts
 * @param chance the share of such runs in which it acts
 */
record Bug(What harm, Set<Event> trigger, double chance) {
  enum Event {
    RESTART("kill"),
    PAUSE("pause"),
    CLOCK_CHANGE("clock");

    final String fault;

    Event(String fault) {
      this.fault = fault;
    }
  }

  static Bug choose(Event[] events, RandomGenerator random) {
    Set<Event> trigger = EnumSet.of(Behavior.pick(events, random));
    if (random.nextInt(3) == 0) {
      trigger.add(Behavior.pick(events, random));
    }
    if (random.nextInt(10) == 0) {
      trigger.clear();
    }
    What[] harms = {What.LOSES, What.LOSES, What.CORRUPTS, What.EXITS};
    return new Bug(Behavior.pick(harms, random), trigger, random.nextInt(3, 11) / 10.0);
  }

  /**
   * Returns whether no test can tell the two apart. All exits have the same error, which identifies
   * a bug.
   */
  boolean resembles(Bug other) {
    return harm == other.harm
        && (trigger.equals(other.trigger) || (harm == What.EXITS && isHiddenBy(other)));
  }

  /** Returns whether {@code other} could have caused every failure of this bug. */
  boolean isHiddenBy(Bug other) {
    return harm == other.harm && trigger.containsAll(other.trigger);
  }
}
