package dev.faultline.checkers.assertions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AssertionsCheckerTest {

  @Test
  void aFailedAssertionIsReportedWithTheActiveFaults() {
    Script script =
        new Script()
            .nemesis(
                "start",
                "{\"id\":\"f1\",\"fault\":\"kill\",\"targets\":[\"n3\"],\"effect\":\"pending\"}")
            .nemesis("assertion", told("n1", "always", "no debts", "broken"))
            .nemesis(
                "stop",
                "{\"id\":\"f1\",\"fault\":\"kill\",\"targets\":[\"n3\"],\"effect\":\"effective\"}")
            .nemesis("assertion", told("n2", "always", "no debts", "broken"));
    CheckResult result = check(script, null);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(Failure.FAILED_ASSERTION, result);
    Finding finding = result.violations().getFirst();
    assertThat(finding.lines())
        .containsExactly(
            "location: Bank.pay",
            "details: {\"x\":1}",
            "active faults: kill n3",
            "later also on: n2");
    assertThat(finding.about().which()).isEqualTo("no debts");
    assertThat(finding.about().nodes()).containsExactly("n1", "n2");
    assertThat(finding.events()).containsExactly(1, 3);
  }

  @Test
  void reachingAnUnreachableAssertionIsAFinding() {
    CheckResult result =
        check(
            new Script().nemesis("assertion", told("n1", "unreachable", "two leaders", "broken")),
            null);
    Sentences.check(Failure.REACHED_UNREACHABLE, result);
  }

  @Test
  void anUnreachedAssertionIsReportedButNotAViolation() {
    CheckResult result =
        check(
            new Script()
                .nemesis("assertion", told("n1", "sometimes", "a", "expected"))
                .nemesis("assertion", told("n1", "sometimes", "b", "expected"))
                .nemesis("assertion", told("n1", "sometimes", "a", "reached")),
            null);
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.summary()).isEqualTo("no assertion failed; 1 of 2 were reached");
    assertThat(AssertionsChecker.reached(result))
        .containsEntry("a", true)
        .containsEntry("b", false);
  }

  @Test
  void assertionsMissingFromTheHistoryAreReadFromTheLogs(@TempDir Path logs) throws IOException {
    Files.createDirectory(logs.resolve("n2"));
    Files.writeString(
        logs.resolve("n2").resolve(AssertionReader.FILE),
        "{\"antithesis_assert\":{\"assert_type\":\"always\",\"condition\":false,\"message\":\"no"
            + " debts\"}}\n");
    CheckResult result = check(new Script(), logs);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.violations()).singleElement().matches(finding -> finding.events().isEmpty());

    CheckResult noted =
        check(new Script().nemesis("assertion", told("n2", "always", "no debts", "broken")), logs);
    assertThat(noted.violations()).singleElement().matches(finding -> finding.events().size() == 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          last assertions | ''
          last assertions | {"antithesis_assert":{"assert_type":"alw
          guidance | {"antithesis_guidance":{"guidance_type":"json","guidance_data":[1],"message":"m"}}
          """)
  void whatAFileCannotShowIsUnchecked(String property, String content, @TempDir Path logs)
      throws IOException {
    Files.writeString(
        Files.createDirectory(logs.resolve("n2")).resolve(AssertionReader.FILE), content);
    CheckResult result = check(new Script(), logs);
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(AssertionsChecker.isEmpty(result)).isFalse();
    assertThat(Property.allIn(result))
        .filteredOn(each -> each.cause() == Cause.UNCHECKED)
        .map(Property::name)
        .containsExactly(property);
  }

  @Test
  void theEmptyFilesOfAnSshHostMeanNothing(@TempDir Path logs) throws IOException {
    Files.createFile(Files.createDirectory(logs.resolve("n2")).resolve(AssertionReader.FILE));
    Files.createFile(logs.resolve("n2").resolve(AssertionReader.FALLBACK_FILE));
    assertThat(AssertionsChecker.isEmpty(check(new Script(), logs))).isTrue();
  }

  @Test
  void anUnreadableAssertionMakesTheRunUnknown(@TempDir Path logs) throws IOException {
    Files.writeString(
        Files.createDirectory(logs.resolve("n2")).resolve(AssertionReader.FALLBACK_FILE),
        "{\"antithesis_assert\":oops}\n");
    CheckResult result = check(new Script(), logs);
    assertThat(result.verdict())
        .isEqualTo(
            Verdict.unknown(
                "a failed assertion may have been lost: n2 wrote an assertion that is not valid"
                    + " JSON: {\"antithesis_assert\":oops}"));
    assertThat(AssertionsChecker.isEmpty(result)).isFalse();
  }

  @Test
  void withoutAssertionsTheResultIsEmpty() {
    CheckResult result = check(new Script().did(0, "read", "1"), null);
    assertThat(result.verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(AssertionsChecker.isEmpty(result)).isTrue();
  }

  private static String told(String node, String type, String message, String outcome) {
    return "{\"node\":\"%s\",\"type\":\"%s\",\"message\":\"%s\",\"outcome\":\"%s\",\"place\":\"Bank.pay\",\"details\":{\"x\":1}}"
        .formatted(node, type, message, outcome);
  }

  private static CheckResult check(Script script, @Nullable Path logs) {
    return new AssertionsChecker().check(new Recording(script.history(), logs), Budget.standard());
  }
}
