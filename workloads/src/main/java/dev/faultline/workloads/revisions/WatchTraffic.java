package dev.faultline.workloads.revisions;

import dev.faultline.workloads.Option;
import java.util.Set;

/** A variation of the standard writes of the {@code watch} workload. */
public enum WatchTraffic {
  /** Half of the writes delete a key. */
  DELETES,
  /** Each key is created once, deleted once, and never used again. */
  FRESH_KEYS,
  /** Values have from one byte to 64 KB. */
  VARIED_SIZES,
  /** Several compactions per second, at or near the newest revision. */
  FREQUENT_COMPACTION,
  /** The whole history is kept, so that a watch can be arbitrarily far behind. */
  NO_COMPACTION;

  public static final Option<Set<WatchTraffic>> OPTION =
      Option.subset(
          "watch-traffic",
          WatchTraffic.class,
          "standard",
          "What the watched clients write: standard, or any of deletes, fresh-keys, varied-sizes, and frequent-compaction or no-compaction.",
          "only the workload watch has it");
}
