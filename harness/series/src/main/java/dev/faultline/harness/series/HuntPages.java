package dev.faultline.harness.series;

import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JunitXml;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.PropertyText;
import dev.faultline.results.TestCase;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.SeriesReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes the page, {@code summary.md} and {@code junit.xml} of a hunt. */
final class HuntPages {
  static final String HTML = "hunt.html";
  private static final String MARKDOWN = "summary.md";
  private static final String JUNIT_XML = "junit.xml";

  /** Every file with a fixed name that a hunt writes to its directory, which may be the user's. */
  private static final List<Map.Entry<String, OutputKind>> FILES =
      List.of(
          Map.entry(HuntFile.FILE_NAME, OutputKind.HUNT_STATE),
          Map.entry(RunIndex.FILE_NAME, OutputKind.HUNT_STATE),
          Map.entry(Observations.FILE_NAME, OutputKind.HUNT_STATE),
          Map.entry(MethodCoverageFile.FILE_NAME, OutputKind.CODE_COVERAGE),
          Map.entry(HuntReport.OTHER_RUNS_FILE, OutputKind.OTHER_RUNS),
          Map.entry(HuntSummary.UNTRIED_FILE, OutputKind.CRASH_POINTS),
          Map.entry(HTML, OutputKind.HUNT_REPORT),
          Map.entry(MARKDOWN, OutputKind.HUNT_REPORT),
          Map.entry(JUNIT_XML, OutputKind.HUNT_REPORT));

  private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*m");

  private HuntPages() {}

  /**
   * Checks, before a hunt starts, that none of its files would replace one of the user's.
   *
   * @param inputs the files that the command reads
   */
  static void checkDirectory(Path directory, List<Path> inputs) throws IOException {
    for (Map.Entry<String, OutputKind> file : FILES) {
      if (Files.exists(directory.resolve(file.getKey()))) {
        var _ = OutputFile.of(directory.resolve(file.getKey()), file.getValue(), inputs);
      }
    }
  }

  /** Deletes those of an earlier hunt, so that a CI server cannot take them for the new ones. */
  static void delete(Path directory) throws IOException {
    for (String name : List.of(HTML, MARKDOWN, JUNIT_XML)) {
      OutputFile.of(directory.resolve(name), OutputKind.HUNT_REPORT).delete();
    }
  }

  /** Writes the files. The page ends with the text {@code details}. */
  static void write(SeriesReport report, HuntRecord record, String details) throws IOException {
    List<TestCase> cases = new ArrayList<>(report.testCases(_ -> true));
    for (String runs : record.describeSkipped()) {
      cases.add(
          TestCase.skipped("faultline.hunt", runs, Instant.now(), "the time limit was reached"));
    }
    record
        .incompleteness()
        .ifPresent(reason ->
            cases.add(
                TestCase.skipped(
                    "faultline.hunt",
                    "the rest of the hunt",
                    Instant.now(),
                    reason.description())));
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
    writeFile(report.page().resolveSibling(JUNIT_XML), JunitXml.render(report.name(), cases));
    writeFile(report.page().resolveSibling(MARKDOWN), report.markdown());
    writeFile(
        report.page(),
        report.html(page ->
            page.open("section")
                .open("details")
                .leaf("summary", "Stored runs and statistics")
                .leaf("pre", COLOUR.matcher(details).replaceAll("").strip())
                .close()
                .close()));
  }

  private static void writeFile(Path file, String content) throws IOException {
    OutputFile.of(file, OutputKind.HUNT_REPORT).write(content + OutputKind.HUNT_MARKER);
  }
}
