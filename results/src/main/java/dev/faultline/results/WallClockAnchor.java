package dev.faultline.results;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A simultaneous reading of two clocks: the wall clock, which nodes use in their logs, and the
 * run's clock, which the history and all reports use.
 */
public record WallClockAnchor(Instant wall, long nanos) {

  private static final DateTimeFormatter LOG_TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The distance from this reading at which times are clamped. */
  private static final Duration MAX_OFFSET = Duration.ofDays(10_000);

  /**
   * Converts a wall-clock time to the run's clock. Times more than 10,000 days away are clamped.
   */
  public long nanosAt(Instant time) {
    Duration offset = Duration.between(wall, time);
    Duration capped = offset.compareTo(MAX_OFFSET) > 0 ? MAX_OFFSET : offset;
    return nanos
        + (capped.compareTo(MAX_OFFSET.negated()) < 0 ? MAX_OFFSET.negated() : capped).toNanos();
  }

  /** Converts a time on the run's clock to wall-clock time. */
  public Instant wallAt(long runNanos) {
    return wall.plusNanos(runNanos - nanos);
  }

  /**
   * Formats a time on the run's clock as it appears in the nodes' logs, in UTC: {@code
   * 14:03:07.250}.
   */
  public String logTimeAt(long runNanos) {
    return LOG_TIME.format(wallAt(runNanos));
  }
}
