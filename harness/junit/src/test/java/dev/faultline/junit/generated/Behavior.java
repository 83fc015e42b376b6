package dev.faultline.junit.generated;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * How a generated store behaves.
 *
 * @param variant selects the kind of operation, the key or the node that {@code where} refers to
 */
record Behavior(
    What what, Where where, When when, int variant, Set<Oddity> oddities, Connections connections) {
  enum What {
    NOTHING,
    LOSES,
    REPEATS,
    CORRUPTS,
    REFUSES,
    /** Answers with an error that leaves the outcome unknown, as HTTP 500 does. */
    FAILS,
    /** Like {@link #FAILS}, for nine requests in ten. */
    MOSTLY_FAILS,
    /** Answers HTTP 404, which the system file does not declare as a rejection. */
    LOSES_ROUTE,
    /** Answers HTTP 409, as an application does when it is sold out. */
    REJECTS,
    HANGS,
    /** Answers only the first requests on each connection. */
    HANGS_ON_USED_CONNECTIONS,
    EXITS,
    STOPS_REPLICATING,
    /** The store is correct, but its driver has a bug. */
    DRIVER_THROWS
  }

  enum Where {
    ONE_OPERATION,
    ONE_KEY,
    WRITES_OF_ONE_KEY,
    NEW_KEYS,
    ONE_NODE,
    EVERYTHING
  }

  enum When {
    FROM_THE_START,
    AFTER_A_FAULT,
    AFTER_RECOVERY,
    ONE_RUN_OF_FIVE,
    AFTER_A_FAULT_IN_ONE_RUN_OF_FIVE,
    /** Needs real processes, because the in-process simulator has no upgrades. */
    AFTER_AN_UPGRADE
  }

  /** Something unusual that a correct store may do. */
  enum Oddity {
    SLOW_START,
    SLOW_ANSWERS,
    LOAD_SHEDDING,
    FOLLOWERS_REFUSE,
    WITNESS,
    /** An application rejects all changes once it has accepted a certain number. */
    SELLS_OUT,
    /** Only real processes have logs. */
    ALARMING_LOGS
  }

  /** Harmless timeouts, as on a busy machine. */
  enum Timeouts {
    NONE,
    /** One request in a hundred gets no answer. */
    LOST_REQUESTS,
    /** All nodes stand still at regular intervals, for longer than most clients wait. */
    STALLS,
    /** Every twentieth answer on a connection is too late for most clients. */
    LATE_ANSWERS
  }

  /**
   * How connections behave.
   *
   * @param limit the answers after which one hangs, with {@link What#HANGS_ON_USED_CONNECTIONS}
   * @param spread each connection exceeds the limit by up to this many answers
   * @param reconnects whether a client replaces a hung connection by itself
   */
  record Connections(int limit, int spread, boolean reconnects, Timeouts timeouts) {
    static final Connections ORDINARY = new Connections(0, 0, true, Timeouts.NONE);

    static Connections choose(What what, RandomGenerator random) {
      Timeouts timeouts = random.nextBoolean() ? Timeouts.NONE : pick(Timeouts.values(), random);
      if (what != What.HANGS_ON_USED_CONNECTIONS) {
        return what == What.NOTHING ? new Connections(0, 0, true, timeouts) : ORDINARY;
      }
      int limit = random.nextInt(4) == 0 ? random.nextInt(1, 10) : random.nextInt(10, 60);
      return limit >= 10 && random.nextInt(3) == 0
          ? new Connections(limit, limit / 2, random.nextBoolean(), Timeouts.NONE)
          : new Connections(
              limit,
              0,
              random.nextBoolean(),
              timeouts == Timeouts.LOST_REQUESTS ? timeouts : Timeouts.NONE);
    }
  }

  /** Returns the behavior that {@code seed} chooses. About a third of the stores are harmless. */
  static Behavior of(long seed, boolean isUpgrade) {
    RandomGenerator random = new SplittableRandom(seed);
    Set<Oddity> oddities = EnumSet.allOf(Oddity.class);
    oddities.removeIf(unused -> random.nextInt(4) > 0);
    if (oddities.contains(Oddity.LOAD_SHEDDING) || oddities.contains(Oddity.FOLLOWERS_REFUSE)) {
      oddities.remove(Oddity.SELLS_OUT); // Together they leave too few successes to test anything.
    }
    What what = random.nextInt(4) == 0 ? What.NOTHING : pick(What.values(), random);
    return new Behavior(
        what,
        pick(Where.values(), random),
        isUpgrade ? When.AFTER_AN_UPGRADE : When.values()[random.nextInt(When.values().length - 1)],
        random.nextInt(6),
        oddities,
        Connections.choose(what, random));
  }

  static boolean isRolledBack(long seed) {
    return seed % 2 == 0;
  }

  static <T> T pick(T[] choices, RandomGenerator random) {
    return choices[random.nextInt(choices.length)];
  }

  boolean has(Oddity oddity) {
    return oddities.contains(oddity);
  }
}
