package dev.faultline.harness.system.file;

import dev.faultline.checkers.logs.LogRules;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.model.LogChecks;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Reads the {@link LogChecks} of a system file:
 *
 * <pre>
 * logs:
 *   programming-errors: fail
 *   fatal: ['digest mismatch']
 * </pre>
 */
final class LogChecksReader {

  static final String KEY = "logs";

  private static final String PROGRAMMING_ERRORS = "programming-errors";
  private static final String FATAL = "fatal";

  private LogChecksReader() {}

  static LogChecks read(YamlNode.Mapping system) {
    YamlNode.Mapping logs = system.childMapping(KEY, List.of(PROGRAMMING_ERRORS, FATAL));
    boolean fails =
        logs.text(PROGRAMMING_ERRORS)
            .map(text -> text.choice(List.of("warn", "fail"), Function.identity()).equals("fail"))
            .orElse(false);
    return new LogChecks(
        new LogRules(fails, logs.list(FATAL).stream().map(LogChecksReader::pattern).toList()));
  }

  private static String pattern(YamlNode.Text text) {
    try {
      if (Pattern.compile(text.value()).matcher("").find()) {
        throw text.error(
            "'%s' matches even an empty line; give text that only a fatal line contains"
                .formatted(text.value()));
      }
      return text.value();
    } catch (PatternSyntaxException e) {
      throw text.error(
          "'%s' is not a regular expression: %s".formatted(text.value(), e.getDescription()));
    }
  }
}
