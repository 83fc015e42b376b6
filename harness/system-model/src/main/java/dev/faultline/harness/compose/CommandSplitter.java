package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a {@code command} or {@code entrypoint} string into words as Docker Compose does. No shell
 * is involved: nothing is expanded, and the command ends at the first unquoted shell operator.
 */
final class CommandSplitter {

  private CommandSplitter() {}

  static List<String> split(YamlNode.Text command, Warnings warnings) {
    String text = command.value();
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    char quote = 0;
    char substitutionEnd = 0; // `...` and $(...) are kept as they are, within one word.
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\\' && quote != '\'' && i + 1 < text.length()) {
        i++;
        word.append(text.charAt(i) == 'n' ? '\n' : text.charAt(i) == 't' ? '\t' : text.charAt(i));
      } else if (quote != 0) {
        if (next == quote) {
          quote = 0;
        } else {
          word.append(next);
        }
      } else if (substitutionEnd != 0) {
        word.append(next);
        substitutionEnd = next == substitutionEnd ? 0 : substitutionEnd;
      } else if (next == '\'' || next == '"') {
        quote = next;
      } else if (" \t\r\n".indexOf(next) >= 0) {
        if (inWord) {
          words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
        continue;
      } else if (";&|<>".indexOf(next) >= 0) {
        warnings.add(
            command.location(),
            "the command ends before '" + next + "', because no shell runs it; use sh -c '...'");
        inWord &= next != '>' || !word.toString().matches("\\d.*"); // A file descriptor, as in 2>.
        break;
      } else {
        word.append(next);
        substitutionEnd = next == '`' ? '`' : text.startsWith("$(", i) ? ')' : 0;
      }
      inWord = true;
    }
    if (quote != 0) {
      throw command.error("the command has an unclosed quote");
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }
}
