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
 * @param harmsAllKeys if false, it harms one key in four
 * @param minRequests it acts only after the store has got this many requests
 */
record Bug(What harm, Set<Event> trigger, double chance, boolean harmsAllKeys, int minRequests) {
  enum Event {
    RESTART("kill"),
    PAUSE("pause"),
    POWER_LOSS("power-loss"),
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
    if (trigger.contains(Event.POWER_LOSS)) {
      trigger.add(Event.RESTART);
    }
    What harm =
        Behavior.pick(new What[] {What.LOSES, What.LOSES, What.CORRUPTS, What.EXITS}, random);
    return new Bug(
        harm,
        trigger,
        random.nextInt(3, 11) / 10.0,
        harm == What.EXITS || random.nextInt(3) > 0,
        0);
  }

  boolean harms(String key) {
    return harmsAllKeys || Math.floorMod(key.hashCode(), 4) == 1;
  }

  /**
   * Returns whether no test can tell this bug from {@code known}. All exits have the same error,
   * which identifies a bug.
   */
  boolean resembles(Bug known) {
    return harm == known.harm
        && (trigger.equals(known.trigger) || (harm == What.EXITS && isHiddenBy(known)))
        && (known.harmsAllKeys || !harmsAllKeys);
  }

  /** Returns whether {@code other} could have caused every failing run of this bug. */
  boolean isHiddenBy(Bug other) {
    return harm == other.harm && trigger.containsAll(other.trigger);
  }

  /** Returns whether a finding with this {@code title} has its harm, and exactly its trigger. */
  boolean isDescribedBy(String title) {
    String harmText =
        harm == What.EXITS ? "gave up" : harm == What.LOSES ? "Lost" : "Data that nobody";
    Set<Event> named = EnumSet.allOf(Event.class);
    named.removeIf(event -> !title.contains(event.fault));
    if (named.contains(Event.POWER_LOSS)) {
      named.add(Event.RESTART);
    }
    return title.contains(harmText) && named.equals(trigger);
  }
}
