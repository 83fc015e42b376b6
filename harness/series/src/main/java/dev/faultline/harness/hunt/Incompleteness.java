package dev.faultline.harness.hunt;

import dev.faultline.results.series.SeriesFinding;

/** Why a hunt cannot pass, whatever its runs have shown. The names are stored in hunt.json. */
public enum Incompleteness {
  UNFINISHED("the hunt or one of its shards was interrupted, or is still running"),
  NO_NEW_RUN(
      "no run finished in time, apart from any regression runs; raise --time-limit (in a campaign, the time after 'hunt:'), or shorten the runs with --duration"),
  UNDECIDED(SeriesFinding.UNFINISHED_REPLAYS),
  MISSING_SHARDS("not all shards were merged"),
  MIXED_BUILDS("the shards tested different builds; build once, and give every shard a copy");

  private final String description;

  Incompleteness(String description) {
    this.description = description;
  }

  /** Returns the reason as a headline for the verdict. */
  public String description() {
    return description;
  }
}
