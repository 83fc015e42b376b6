package dev.faultline.workloads.rules;

import java.time.Duration;

/**
 * How long the recovered system has to satisfy a rule, from the moment when the clients stop.
 *
 * @param idleTime the time before the first query. A rule that holds at once could otherwise hide a
 *     duplicate that a retry is about to cause
 * @param limit the time of the last query
 * @param isDeadline whether the user has set the limit, so that unfinished work is a violation
 */
public record RuleWait(Duration idleTime, Duration limit, boolean isDeadline) {
  private static final Duration IDLE_TIME = Duration.ofSeconds(10);

  /** Up to this limit a rule is queried only once. Stored runs depend on that. */
  private static final Duration MAX_SINGLE_QUERY_LIMIT = Duration.ofSeconds(30);

  public static final Duration MAX_LIMIT = Duration.ofMinutes(30);

  /** The rule must hold at once. */
  public static final RuleWait NONE = within(Duration.ZERO);

  /** Long enough for a job queue whose locks expire after 30 or 60 seconds to redeliver a job. */
  public static final RuleWait DEFAULT = new RuleWait(IDLE_TIME, Duration.ofMinutes(3), false);

  /** Returns the wait for a rule that must hold after {@code limit} at the latest. */
  public static RuleWait within(Duration limit) {
    return new RuleWait(
        limit.compareTo(MAX_SINGLE_QUERY_LIMIT) <= 0 ? limit : IDLE_TIME, limit, true);
  }

  boolean polls() {
    return idleTime.compareTo(limit) < 0;
  }
}
