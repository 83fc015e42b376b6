package dev.faultline.junit.generated;

import java.util.Arrays;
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
    /** Leaves the requests unanswered that a {@link Trigger} selects. */
    HANGS_AT_TIMES,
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
    EVERYTHING,
    /** The writes of one value in five. */
    SOME_ARGUMENTS
  }

  enum When {
    FROM_THE_START,
    AFTER_A_FAULT,
    AFTER_RECOVERY,
    ONE_RUN_OF_FIVE,
    AFTER_A_FAULT_IN_ONE_RUN_OF_FIVE,
    /** From early in the run until a node restarts, as with a leak or a deadlock. */
    UNTIL_A_RESTART,
    /** Needs real processes, because the in-process simulator has no upgrades. */
    AFTER_AN_UPGRADE,
    /** For eight seconds, in a run without faults. */
    FOR_A_WHILE,
    /** For two seconds, in a run without faults. That is harmless, like an election. */
    FOR_A_MOMENT,
    /** For three seconds out of six, in a run without faults. */
    AGAIN_AND_AGAIN,
    /** For twelve seconds that begin soon after the first restart. */
    SOON_AFTER_A_FAULT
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
    /** One connection hangs, and so does each that was open when a node restarted. */
    BROKEN_CONNECTIONS,
    /** All nodes stand still at regular intervals, for longer than most clients wait. */
    STALLS,
    /** Every twentieth answer on a connection is too late for most clients. */
    LATE_ANSWERS,
    /** One answer in thirty takes up to ten seconds, which can be too late for every client. */
    SLOW_TAIL,
    /** Followers serve reads, but never answer a write. */
    SILENT_FOLLOWERS
  }

  /** What makes a request hang, with {@link What#HANGS_AT_TIMES}. */
  enum Trigger {
    /** Its connection has carried the limit of answers. */
    USED_CONNECTION,
    /** Like {@link #USED_CONNECTION}, and the clients share a pool of connections. */
    USED_SHARED_CONNECTION,
    /** Its connection has been open for 50 ms times the limit. */
    OLD_CONNECTION,
    /** On average, the limit of answers lies between two hangs. */
    CHANCE,
    READ_OF_ABSENT_KEY
  }

  /**
   * How connections behave.
   *
   * @param limit the answers after which one hangs, with {@link What#HANGS_AT_TIMES}
   * @param spread each connection exceeds the limit by up to this many answers
   * @param reconnects whether a client replaces a hung connection by itself
   */
  record Connections(
      int limit, int spread, boolean reconnects, Timeouts timeouts, Trigger trigger) {
    static final Connections ORDINARY = harmless(Timeouts.NONE);

    private static Connections harmless(Timeouts timeouts) {
      return new Connections(0, 0, true, timeouts, Trigger.USED_CONNECTION);
    }

    static Connections choose(What what, RandomGenerator random) {
      // Two draws, so that the seeds that tests name keep their late answers.
      Timeouts timeouts =
          random.nextBoolean() ? Timeouts.NONE : pick(Arrays.copyOf(Timeouts.values(), 4), random);
      if (timeouts == Timeouts.NONE && random.nextInt(3) == 0) {
        timeouts = random.nextBoolean() ? Timeouts.SLOW_TAIL : Timeouts.SILENT_FOLLOWERS;
      }
      if (what != What.HANGS_AT_TIMES) {
        return what == What.NOTHING ? harmless(timeouts) : ORDINARY;
      }
      int limit = random.nextInt(4) == 0 ? random.nextInt(1, 10) : random.nextInt(10, 60);
      return new Connections(
          limit,
          random.nextInt(3) == 0 ? limit / 2 : 0,
          random.nextBoolean(),
          Timeouts.NONE,
          pick(Trigger.values(), random));
    }
  }

  /** Returns the behavior that {@code seed} chooses. About a third of the stores are harmless. */
  static Behavior of(long seed, boolean isUpgrade) {
    RandomGenerator random = new SplittableRandom(seed);
    Set<Oddity> oddities = EnumSet.allOf(Oddity.class);
    oddities.removeIf(_ -> random.nextInt(4) > 0);
    if (oddities.contains(Oddity.LOAD_SHEDDING) || oddities.contains(Oddity.FOLLOWERS_REFUSE)) {
      oddities.remove(Oddity.SELLS_OUT); // Together they leave too few successes to test anything.
    }
    What what = random.nextInt(4) == 0 ? What.NOTHING : pick(What.values(), random);
    if (!isUpgrade && what != What.NOTHING && restartsLate(seed)) {
      return new Behavior(
          pick(new What[] {What.REFUSES, What.FAILS, What.HANGS}, random),
          pick(new Where[] {Where.ONE_OPERATION, Where.ONE_NODE, Where.EVERYTHING}, random),
          When.UNTIL_A_RESTART,
          random.nextInt(6),
          oddities,
          Connections.ORDINARY);
    }
    if (!isUpgrade && seed % 20 == 18) {
      oddities.removeAll(Set.of(Oddity.LOAD_SHEDDING, Oddity.SELLS_OUT));
      boolean recurs = random.nextBoolean();
      return new Behavior(
          recurs ? pick(new What[] {What.REFUSES, What.FAILS}, random) : What.HANGS,
          Where.EVERYTHING,
          recurs ? When.AGAIN_AND_AGAIN : When.SOON_AFTER_A_FAULT,
          0,
          oddities,
          Connections.ORDINARY);
    }
    if (!isUpgrade && seed % 10 == 8) {
      return outageOrBadArguments(oddities, random);
    }
    return new Behavior(
        what,
        Where.values()[random.nextInt(Where.values().length - 1)],
        isUpgrade ? When.AFTER_AN_UPGRADE : When.values()[random.nextInt(When.values().length - 6)],
        random.nextInt(6),
        oddities,
        Connections.choose(what, random));
  }

  private static Behavior outageOrBadArguments(Set<Oddity> oddities, RandomGenerator random) {
    oddities.removeAll(Set.of(Oddity.LOAD_SHEDDING, Oddity.SELLS_OUT));
    boolean isOutage = random.nextBoolean();
    When[] periods =
        isOutage
            ? new When[] {When.FOR_A_WHILE, When.FOR_A_WHILE, When.FOR_A_MOMENT}
            : new When[] {When.FROM_THE_START, When.AFTER_A_FAULT};
    return new Behavior(
        pick(new What[] {What.REFUSES, What.FAILS, What.HANGS}, random),
        isOutage
            ? pick(new Where[] {Where.ONE_OPERATION, Where.ONE_NODE, Where.EVERYTHING}, random)
            : Where.SOME_ARGUMENTS,
        pick(periods, random),
        random.nextInt(6),
        oddities,
        Connections.ORDINARY);
  }

  /** Returns whether the nodes run for many seconds before the first of them is killed. */
  static boolean restartsLate(long seed) {
    return seed % 10 == 5;
  }

  static boolean isRolledBack(long seed) {
    return seed % 2 == 0;
  }

  static <T> T pick(T[] choices, RandomGenerator random) {
    return choices[random.nextInt(choices.length)];
  }

  /** Returns whether transactions may write in several steps. Then only those misbehave. */
  boolean hasMultiStepWrites() {
    return what == What.NOTHING ? variant == 0 : connections.trigger() == Trigger.CHANCE;
  }

  /** Returns whether a corruption makes a few answers unparsable, instead of all wrong. */
  boolean garblesAnswers() {
    return variant >= 3;
  }

  boolean has(Oddity oddity) {
    return oddities.contains(oddity);
  }
}
