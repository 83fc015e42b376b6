package dev.faultline.harness.cli;

import dev.faultline.results.campaign.Shard;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select the shard of a campaign or hunt that this machine runs. */
final class ShardOptions {

  @Option(
      names = "--shard",
      paramLabel = "N/TOTAL",
      description =
          "Run only one shard, such as 3/8 for the third of eight. 'merge' combines the results.")
  @Nullable String shard;

  @Option(
      names = "--shard-index",
      paramLabel = "I/TOTAL",
      description = "Like --shard, but counted from 0: 2/8 is the third of eight.")
  @Nullable String shardIndex;

  boolean isGiven() {
    return shard != null || shardIndex != null;
  }

  /** Prints a note about the shards that were missing from a merge, if any. */
  static void reportMissing(List<Shard> missing, RunOutput screen) {
    if (!missing.isEmpty()) {
      screen.printLine("note: missing shards: " + missing);
    }
  }

  Shard parseSelectedShard(FaultlineCommand command) {
    if (shard != null && shardIndex != null) {
      throw command.usageError("--shard and --shard-index cannot be combined; use one of them");
    }
    if (shard != null) {
      return command.parseOption("--shard", shard, Shard::parse);
    }
    return shardIndex != null
        ? command.parseOption("--shard-index", shardIndex, Shard::parseIndex)
        : Shard.UNSHARDED;
  }

  /**
   * Warns of different checksums in a merge that passed: its shards have the same label, come from
   * an earlier release, or differ only in their settings.
   */
  static void reportMixedBuilds(Stream<String> checksums, RunOutput screen) {
    if (checksums.distinct().count() > 1) {
      screen.note(
          "the shards' builds or settings have different checksums; this result holds only if all come from the same source");
    }
  }
}
