package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

class ReportsTest {

  private static final String NASTY =
      "read <17> & \"18\" ]]> \u0000\u001b[1m \ud800 café | ```x```";

  private static final FinishedRun VALID = run(Runs.summary("VALID", null, 0), Verdict.valid(), "");
  private static final FinishedRun INVALID =
      run(Runs.summary("INVALID", null, 1), Verdict.invalid(), NASTY);
  private static final FinishedRun UNKNOWN =
      run(Runs.summary("UNKNOWN", "no time", 2), Verdict.unknown("no time"), "");
  private static final FinishedRun SLOW = run(Runs.summary("VALID", null, 3), Verdict.valid(), "");

  private static FinishedRun run(RunSummary summary, Verdict verdict, String claim) {
    return new FinishedRun(
        summary,
        new HistoryBuilder().build(),
        List.of(Runs.result("linearizable", verdict, claim)),
        Path.of("runs/a"));
  }

  private static Document junit(FinishedRun... runs) throws Exception {
    return parse(JunitXml.render("register", Stream.of(runs).map(TestCase::of).toList()));
  }

  @Test
  void theSummaryIncludesTheStoryOfAMinimizedFinding(@TempDir Path directory) throws IOException {
    FinishedRun run =
        new FinishedRun(
            Runs.summary("INVALID", "a stale read", 1),
            Runs.history(directory, Runs.STALE_READ),
            List.of(),
            directory);
    assertThat(run.markdown()).doesNotContain("Steps that led to the violation");
    Files.writeString(new RunDirectory(directory).story(), "1.0 s  n1 is paused\n");
    assertThat(run.markdown())
        .endsWith(
            "### Steps that led to the violation\n\n~~~~~~text\n1.0 s  n1 is paused\n~~~~~~\n");
  }

  @Test
  void junitSeesOneCaseForEachRunWithItsOutcome() throws Exception {
    Document xml = junit(VALID, INVALID, UNKNOWN, SLOW);

    assertThat(text(xml, "/testsuites/testsuite/@name")).isEqualTo("register");
    assertThat(text(xml, "/testsuites/testsuite/@tests")).isEqualTo("4");
    assertThat(text(xml, "/testsuites/testsuite/@failures")).isEqualTo("2");
    assertThat(text(xml, "/testsuites/testsuite/@errors")).isEqualTo("1");
    assertThat(text(xml, "//testcase[1]/@name"))
        .as("the same whatever the seed")
        .isEqualTo("register under partition, kill, pause");
    assertThat(text(xml, "//testcase[1]/@time")).isEqualTo("63.500");
    assertThat(text(xml, "count(//testcase[1]/failure | //testcase[1]/error)")).isEqualTo("0");
    assertThat(text(xml, "//testcase[2]/failure/@type")).isEqualTo("INVALID");
    assertThat(text(xml, "//testcase[3]/error/@message")).isEqualTo("inconclusive: no time");
    assertThat(text(xml, "count(//testcase[4]/failure)")).isEqualTo("1");
  }

  @Test
  void aNamedScenarioNamesItsTest() throws Exception {
    assertThat(text(junit(run(Runs.named("nightly"), Verdict.valid(), "")), "//testcase/@name"))
        .isEqualTo("nightly");
  }

  @Test
  void junitXmlContainsTheReproductionCommandTwice() throws Exception {
    Document xml = junit(INVALID);

    assertThat(text(xml, "//testcase/properties/property[@name='seed']/@value"))
        .isEqualTo("0x9e3779b97f4a7c15");
    assertThat(text(xml, "//testcase/properties/property[@name='again']/@value"))
        .isEqualTo("./faultline run -f register.yaml --seed 0x9e3779b97f4a7c15");
    assertThat(text(xml, "//testcase/system-out")).contains("seed 0x9e3779b97f4a7c15");
  }

  @Test
  void junitSurvivesWhateverWasInAValue() throws Exception {
    Document xml = junit(INVALID);

    assertThat(text(xml, "//failure"))
        .contains("read <17> & \"18\" ]]> \\u0000\\u001b[1m \\ud800 café");
    assertThat(text(xml, "//failure/@message")).startsWith("read <17>");
  }

  @Test
  void theMarkdownOfARunIsItsScreen() {
    assertThat(VALID.markdown())
        .startsWith("## Faultline: VALID register under partition, kill, pause\n")
        .contains("```text\nVALID    the history of ")
        .endsWith("\n```\n");
    assertThat(INVALID.markdown()).contains("~~~~~~text\nINVALID");
  }

  private static Document parse(String xml) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)));
  }

  private static String text(Document xml, String path) throws Exception {
    return XPathFactory.newInstance().newXPath().evaluate(path, xml);
  }
}
