package dev.faultline.results.series;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * One execution of a hunt or a campaign.
 *
 * @param label what people call the build, such as a commit; may be empty
 * @param build a checksum of the programs and their arguments
 */
public record Night(Instant started, String label, String build) {
  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

  public static Night of(Instant started, String label, String programChecksum, String arguments) {
    return new Night(started, label, FindingIds.of(programChecksum, arguments).substring(2));
  }

  String describeBuild() {
    return label.isEmpty() ? build : label;
  }

  String describe() {
    return describeBuild() + " (" + MINUTE.format(started) + " UTC)";
  }
}
