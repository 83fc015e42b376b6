package dev.faultline.results.compare;

import dev.faultline.checkers.Times;
import dev.faultline.results.text.NumberText;
import java.util.Locale;

/**
 * A duration or count that is measured in a simulated run. Virtual time and counts do not depend on
 * the machine, so they reveal when a system has become slower or does more work than before.
 */
public enum RunMetric {
  ELECTION_TERMS("an election", "terms"),
  ELECTION_NANOS("an election", ""),
  WRITE_MESSAGES("an acknowledged write", "messages"),
  WRITE_SYNCS("an acknowledged write", "syncs"),
  FIRST_ANSWER_NANOS("the first answer after a fault", "");

  private final String subject;

  /** The plural noun for the counted items; empty for a duration in nanoseconds. */
  private final String unit;

  RunMetric(String subject, String unit) {
    this.subject = subject;
    this.unit = unit;
  }

  static RunMetric of(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Returns a description of what is measured: {@code an election}. */
  public String subject() {
    return subject;
  }

  /** Returns the row label for tables: {@code write syncs}. */
  String label() {
    return toString().replace('-', ' ').replace("nanos", "time");
  }

  /** Returns the comparative phrase for this figure: {@code as many syncs}, {@code as long}. */
  String comparativePhrase() {
    return unit.isEmpty() ? "as long" : "as many " + unit;
  }

  /** Formats a value with its unit: {@code 3.1 syncs}, {@code 250 ms}. */
  public String format(double value) {
    return unit.isEmpty()
        ? Times.duration(Math.round(value))
        : NumberText.rounded(value) + " " + unit;
  }

  /** Returns the name used in files: {@code write-syncs}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
