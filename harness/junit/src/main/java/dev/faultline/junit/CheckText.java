package dev.faultline.junit;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.results.FindingEvidence;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats a check result as an assertion failure message: the violation and the operations that
 * prove it.
 */
final class CheckText {

  private static final int MAX_FINDINGS = 5;

  private CheckText() {}

  static String of(CheckResult result, History history) {
    List<String> lines =
        new ArrayList<>(
            ScreenText.wrap(String.format("%-9s", result.verdict().word()), result.summary()));
    if (result.verdict() instanceof Verdict.Unknown(String reason)
        && !result.summary().contains(reason)) {
      lines.addAll(ScreenText.wrap("  ", reason));
    }
    List<Finding> violations = result.violations();
    if (!violations.isEmpty()) {
      Finding first = violations.getFirst();
      if (!result.summary().contains(first.claim())) {
        lines.addAll(ScreenText.wrap("  ", first.claim()));
      }
      lines.addAll(new FindingEvidence(history).lines(first, "in the history", ScreenText.WIDTH));
      first.lines().forEach(line -> lines.addAll(ScreenText.wrap("    ", line)));
    }
    violations.stream()
        .skip(1)
        .limit(MAX_FINDINGS - 1)
        .forEach(finding -> lines.addAll(ScreenText.wrap("  also     ", finding.claim())));
    return SecretMask.OUTPUT.mask(ControlCharacters.escape(String.join("\n", lines)));
  }
}
