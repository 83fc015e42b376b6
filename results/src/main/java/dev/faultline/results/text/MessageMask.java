package dev.faultline.results.text;

import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Masks the parts of a message that vary between runs. Released identifiers are computed from the
 * result, so the rules must not change.
 */
public final class MessageMask {

  /** The part of an invariant violation that describes the particular breach. */
  private static final Pattern VIOLATION_DETAILS = Pattern.compile(", but .*", Pattern.DOTALL);

  /** Checkers whose findings carry the name of an assertion, a test command or a rule. */
  private static final List<String> CHECKERS_WITH_USER_NAMES =
      List.of(AssertionsChecker.NAME, CommandsChecker.NAME, "rules");

  private static final Pattern NUMBER = Pattern.compile("\\d[\\d,.]*( (ns|us|ms|s|min))?");

  private static final Pattern NUMBERED_NAME_OR_NULL = Pattern.compile("\\b([a-z]#|null\\b)");

  private MessageMask() {}

  /** Reports whether the findings of {@code checker} contain names that users chose. */
  public static boolean hasUserDefinedNames(String checker) {
    return CHECKERS_WITH_USER_NAMES.contains(checker);
  }

  /**
   * Normalizes a message by replacing numbers, node and key names, and nulls with {@code #}, and by
   * dropping everything from ", but " onwards.
   */
  public static String apply(String message) {
    Matcher numbers = NUMBER.matcher(VIOLATION_DETAILS.matcher(message).replaceAll(""));
    return NUMBERED_NAME_OR_NULL.matcher(numbers.replaceAll("#")).replaceAll("#");
  }
}
