package dev.faultline.workloads.revisions;

import dev.faultline.workloads.Option;
import java.util.Set;

/** A behavior of watchers that keep their streams open. Without any, watches are brief. */
public enum WatchStyle {
  /** A watch stays open for the whole run, and resumes where it was if its stream breaks. */
  LONG_LIVED,
  /** The client sometimes stops reading, until the server's buffers are full. */
  SLOW,
  /** A client has several watches of each sort, all on one stream. */
  SHARED,
  /** Watches start at the revision of the last compaction, next to it, or before it. */
  PAST,
  /** Watches start at revisions that do not exist yet. */
  FUTURE;

  public static final Option<Set<WatchStyle>> OPTION =
      Option.subset(
          "watch-styles",
          WatchStyle.class,
          "brief",
          "How watchers behave: brief, or any of long-lived, slow, shared, past and future.",
          "only the workload watch has them");
}
