package dev.faultline.results;

import dev.faultline.results.TestCase.Result;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import java.util.List;

/**
 * Renders runs as JUnit XML for CI servers.
 *
 * <p>A violation or a missed limit is a {@code failure}. An inconclusive run is an {@code error},
 * and its message starts by saying so, because many viewers display both alike. A run that did not
 * start is {@code skipped}. A test case's properties are repeated in its text, because many viewers
 * ignore them.
 */
public final class JunitXml {
  private final MarkupWriter xml = new MarkupWriter("<?xml version=\"1.0\" encoding=\"UTF-8\"?>");

  private JunitXml() {}

  public static String render(FinishedRun run) {
    return render(run.summary().workload(), List.of(TestCase.of(run)));
  }

  public static String render(String suite, List<TestCase> cases) {
    return new JunitXml().document(suite, cases);
  }

  private String document(String suite, List<TestCase> cases) {
    xml.open("testsuites");
    writeCountAttributes(cases);
    if (!cases.isEmpty()) {
      xml.text("\n  ").open("testsuite", "name", suite);
      writeCountAttributes(cases);
      xml.attributes("timestamp", cases.getFirst().started());
      cases.forEach(this::writeTestCase);
      xml.text("\n  ").close();
    }
    return xml.text("\n").close().document();
  }

  private void writeCountAttributes(List<TestCase> cases) {
    long nanos = cases.stream().mapToLong(TestCase::durationNanos).sum();
    xml.attributes("tests", cases.size(), "failures", count(cases, Result.FAILED));
    xml.attributes("errors", count(cases, Result.INCONCLUSIVE));
    xml.attributes("skipped", count(cases, Result.SKIPPED), "time", NumberText.seconds(nanos));
  }

  private static long count(List<TestCase> cases, Result result) {
    return cases.stream().filter(testCase -> testCase.result() == result).count();
  }

  private void writeTestCase(TestCase testCase) {
    xml.text("\n    ").open("testcase", "name", testCase.name(), "classname", testCase.className());
    xml.attributes("time", NumberText.seconds(testCase.durationNanos()));
    xml.text("\n      ").open("properties");
    testCase
        .properties()
        .forEach((name, value) ->
            xml.text("\n        ").emptyElement("property", "name", name, "value", value));
    xml.text("\n      ").close();
    String text = testCase.text();
    switch (testCase.result()) {
      case PASSED -> {}
      case FAILED ->
          writeIndentedLeaf(
              "failure", text, "type", testCase.type(), "message", testCase.message());
      case INCONCLUSIVE -> {
        String message = "inconclusive: " + testCase.message();
        writeIndentedLeaf("error", text, "type", testCase.type(), "message", message);
      }
      case SKIPPED ->
          writeIndentedLeaf("skipped", testCase.message(), "message", testCase.message());
    }
    if (testCase.result() != Result.SKIPPED) {
      writeIndentedLeaf("system-out", text);
    }
    xml.text("\n    ").close();
  }

  private void writeIndentedLeaf(String element, String text, Object... attributeNamesAndValues) {
    xml.text("\n      ").leaf(element, text, attributeNamesAndValues);
  }
}
