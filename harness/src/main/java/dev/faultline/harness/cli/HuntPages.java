package dev.faultline.harness.cli;

import dev.faultline.results.ExitCode;
import dev.faultline.results.JunitXml;
import dev.faultline.results.PropertyText;
import dev.faultline.results.TestCase;
import dev.faultline.results.series.SeriesReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes the page, {@code summary.md} and {@code junit.xml} of a hunt. Its directory may be the
 * user's, so a file is replaced only if a hunt has written it.
 */
final class HuntPages {
  static final String HTML = "hunt.html";
  private static final String MARKDOWN = "summary.md";
  private static final String JUNIT_XML = "junit.xml";

  /** A comment in all three formats. */
  private static final String MARKER = "<!-- Written by faultline hunt. -->\n";

  private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*m");

  private HuntPages() {}

  /** Deletes those of an earlier hunt, so that a CI server cannot take them for the new ones. */
  static void delete(Path directory) throws IOException {
    for (String name : List.of(HTML, MARKDOWN, JUNIT_XML)) {
      if (isReplaceable(directory.resolve(name))) {
        Files.deleteIfExists(directory.resolve(name));
      }
    }
  }

  /** Writes the files. The page ends with the text {@code details}. */
  static void write(SeriesReport report, String details, RunOutput output) throws IOException {
    List<TestCase> cases = new ArrayList<>(report.testCases());
    if (report.assessment().openFindings().isEmpty()) {
      cases.add(
          new TestCase(
              "faultline.hunt",
              "the hunt passes",
              Instant.now(),
              0,
              TestCase.Result.of(report.verdict(), ExitCode.valueOf(report.verdict()).status()),
              report.verdict(),
              report.outcome(),
              report.outcome(),
              PropertyText.forJunit(report.properties())));
    }
    writeFile(
        report.page().resolveSibling(JUNIT_XML), JunitXml.render(report.name(), cases), output);
    writeFile(report.page().resolveSibling(MARKDOWN), report.markdown(), output);
    writeFile(
        report.page(),
        report.html(page ->
            page.open("section")
                .open("details")
                .leaf("summary", "Stored runs and statistics")
                .leaf("pre", COLOUR.matcher(details).replaceAll("").strip())
                .close()
                .close()),
        output);
  }

  private static void writeFile(Path file, String content, RunOutput output) throws IOException {
    if (isReplaceable(file)) {
      Files.writeString(file, content + MARKER);
    } else {
      output.note(file + " is not from a hunt, so it was not replaced");
    }
  }

  private static boolean isReplaceable(Path file) throws IOException {
    return !Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        || (Files.isRegularFile(file)
            && Files.readString(file, StandardCharsets.ISO_8859_1).endsWith(MARKER));
  }
}
