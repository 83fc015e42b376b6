package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonCreator;

/**
 * A configuration that is in the campaign file, but cannot run.
 *
 * @param ranBefore whether it ran on an earlier night of the series, which makes this one UNKNOWN
 */
public record SkippedConfiguration(String name, String reason, boolean ranBefore) {

  @JsonCreator
  public SkippedConfiguration {}

  /** Reads what earlier releases stored: {@code configurations NAMES: REASON}. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static SkippedConfiguration ofSentence(String sentence) {
    String[] parts = sentence.replaceFirst("^configurations? ", "").split(": ", 2);
    return new SkippedConfiguration(parts[0], parts[parts.length - 1], false);
  }

  @Override
  public String toString() {
    return "configuration " + name + ": " + reason;
  }
}
