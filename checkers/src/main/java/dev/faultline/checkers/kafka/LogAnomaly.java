package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Finding;

/** The anomalies of a message log, most severe first, named as in Jepsen's reports. */
public enum LogAnomaly implements Finding.Kind {
  LOST_WRITE("lost-write", "Lost write"),
  INCONSISTENT_OFFSETS("inconsistent-offsets", "Inconsistent offsets"),
  ABORTED_READ("G1a", "Dirty read (G1a)"),
  UNSENT_READ("unsent-read", "Read of an unsent message"),
  PRECOMMITTED_READ("precommitted-read", "Read before commit"),
  CYCLE("G1c", "Circular information flow (G1c)"),
  NONMONOTONIC_SEND("nonmonotonic-send", "Non-monotonic send"),
  NONMONOTONIC_POLL("nonmonotonic-poll", "Non-monotonic poll"),
  POLL_SKIP("poll-skip", "Skipped message"),
  DUPLICATE("duplicate", "Duplicate message");

  /** The anomaly's identifier in reports, such as {@code lost-write}. */
  private final String word;

  private final String title;

  LogAnomaly(String word, String title) {
    this.word = word;
    this.title = title;
  }

  @Override
  public String title() {
    return title;
  }

  @Override
  public String word() {
    return word;
  }
}
