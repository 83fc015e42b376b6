package dev.faultline.harness.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits the value of {@code --arguments} into words.
 *
 * <p>Blanks separate words. Every other list option uses commas, so {@code a=1,b=2} is read as two
 * settings too. Commas are kept in the value of a flag, as in {@code --peers n1=x,n2=y}, and in a
 * value that is not followed by another setting, as in {@code hosts=x,y}.
 */
final class ProgramArguments {

  private static final String SETTING_PREFIX_REGEX = "[A-Za-z_][\\w.-]*=";
  private static final Pattern SETTING = Pattern.compile(SETTING_PREFIX_REGEX + ".*");
  private static final Pattern COMMA_JOINED_SETTINGS =
      Pattern.compile(SETTING_PREFIX_REGEX + "[^=]*(," + SETTING_PREFIX_REGEX + "[^=]*)*");
  private static final Pattern SETTING_SEPARATOR =
      Pattern.compile(",(?=" + SETTING_PREFIX_REGEX + ")");

  private ProgramArguments() {}

  static List<String> split(String text) {
    List<String> tokens = text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i++) {
      String token = tokens.get(i);
      boolean isValueOfFlag = i > 0 && tokens.get(i - 1).matches("-[^=]*");
      if (isValueOfFlag || !COMMA_JOINED_SETTINGS.matcher(token).matches()) {
        arguments.add(token);
        continue;
      }
      if (token.endsWith(",")
          && i + 1 < tokens.size()
          && SETTING.matcher(tokens.get(i + 1)).matches()) {
        token = token.substring(0, token.length() - 1); // As in "a=1, b=2".
      }
      arguments.addAll(List.of(SETTING_SEPARATOR.split(token)));
    }
    return List.copyOf(arguments);
  }
}
