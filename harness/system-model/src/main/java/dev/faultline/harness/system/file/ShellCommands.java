package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableSet;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.file.ShellParser.Command;
import dev.faultline.harness.system.file.ShellParser.Context;
import dev.faultline.harness.system.file.ShellWord.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Fills values into commands so that a shell never parses them as code.
 *
 * <p>A value without special characters is inserted as it is. Any other value is assigned to a
 * shell variable at the start of the script, and the script refers to that variable with the
 * quoting that its context needs. Even if {@link ShellParser} got a context wrong, the shell would
 * only expand a variable, and it does not execute the result of an expansion.
 *
 * <p>A script may pass text on to a second shell, as {@code ssh} and {@code sh -c} do. That shell
 * does not inherit the variables, so values for it are quoted in place. Where no quoting is safe,
 * the command is refused.
 */
final class ShellCommands {

  private static final Pattern NO_QUOTING_NEEDED = Pattern.compile("[A-Za-z0-9@%_+=:,./-]*");
  private static final Pattern SAFE_IN_ARITHMETIC = Pattern.compile("[0-9 +*/%-]*");
  private static final Pattern ASSIGNMENT = Pattern.compile("\\w+=.*", Pattern.DOTALL);

  private static final String SHELL_NAME_REGEX = "(ba|da|a|k|mk|z)?sh";
  private static final Pattern SHEBANG =
      Pattern.compile("#!.*[/ ]" + SHELL_NAME_REGEX + "( .*)?\n");

  /** Programs that pass the argument of their option {@code -c} to a shell. */
  private static final Set<String> WITH_COMMAND_OPTION =
      ImmutableSet.of("su", "runuser", "flock", "script");

  /** Programs whose arguments are another command. */
  private static final Set<String> WRAPPERS =
      ImmutableSet.of(
          "command", "doas", "env", "exec", "nice", "nohup", "setsid", "sshpass", "sudo", "time",
          "timeout", "xargs");

  private static final Pattern SSH_OPTION_WITH_ARGUMENT =
      Pattern.compile("-[46AaCfGgKkMNnqsTtVvXxYy]*[BbcDEeFIiJLlmOoPpQRSWw]");
  private static final Pattern SHELL_OPTION_WITH_ARGUMENT =
      Pattern.compile("[-+][a-zA-Z]*[oO]|--rcfile|--init-file");

  private ShellCommands() {}

  /**
   * Returns the arguments of a process. Values are quoted only in words that a shell will parse.
   *
   * @throws UserError if a value cannot be passed safely
   */
  static List<String> arguments(List<ShellWord> command) {
    List<String> arguments = new ArrayList<>(command.stream().map(ShellWord::toString).toList());
    List<ShellWord> script = scriptIn(command);
    if (!script.isEmpty()) {
      String assignments = quoteValues(ShellWord.joined(script), false);
      for (ShellWord word : script) {
        arguments.set(command.indexOf(word), assignments + word);
        assignments = "";
      }
    }
    return arguments;
  }

  /** Returns whether {@code program}, a name or a path, is a POSIX shell. */
  static boolean isShell(String program) {
    return program.matches("(?s)(.*/)?" + SHELL_NAME_REGEX);
  }

  /**
   * Returns the content of a generated file, with values quoted if it is a shell script.
   *
   * @throws UserError if a value cannot be passed safely
   */
  static String fileContent(String name, ShellWord content) {
    String plain = content.toString();
    boolean hasShebang = SHEBANG.matcher(plain).lookingAt();
    if (!hasShebang && (plain.startsWith("#!") || !name.matches(".*\\." + SHELL_NAME_REGEX))) {
      return plain;
    }
    String assignments = quoteValues(content, false);
    StringBuilder script = new StringBuilder(content.toString());
    return script.insert(hasShebang ? script.indexOf("\n") + 1 : 0, assignments).toString();
  }

  /**
   * Rewrites the values in {@code script}, and returns the assignments that must precede it.
   *
   * @param inPlace whether to quote values where they stand instead of using variables
   */
  private static String quoteValues(ShellWord script, boolean inPlace) {
    String scriptText = script.toString();
    ShellParser parsed = new ShellParser(script);
    parsed.commands.forEach(command -> quoteValuesForNestedShell(command, scriptText));
    Map<String, String> variables = new LinkedHashMap<>();
    for (Value value : script.values()) {
      Context context = parsed.contexts.getOrDefault(value, Context.UNQUOTABLE);
      if (needsNoQuoting(value)
          || (context == Context.ARITHMETIC && SAFE_IN_ARITHMETIC.matcher(value.text).matches())) {
        continue;
      }
      boolean isVerbatim = inPlace || context == Context.LITERAL_DOCUMENT;
      if (isVerbatim && parsed.inBackticks.contains(value)) {
        throw unquotableError(
            scriptText, value, "in these backticks", "Use $(...) instead of backticks.");
      }
      String name =
          isVerbatim
              ? ""
              : variables.computeIfAbsent(value.text, _ -> "faultline_" + variables.size());
      String expansion = "${" + name + "}";
      String word = inPlace ? quoted(value.text) : '"' + expansion + '"';
      value.text =
          switch (context) {
            case UNQUOTED -> word;
            case SINGLE_QUOTES -> "'" + word + "'";
            case DOUBLE_QUOTES -> inPlace ? '"' + word + '"' : expansion;
            case HERE_DOCUMENT -> inPlace ? value.text.replaceAll("[$`\\\\]", "\\\\$0") : expansion;
            case LITERAL_DOCUMENT -> value.text;
            case COMMENT -> "";
            case ARITHMETIC ->
                throw unquotableError(scriptText, value, "in arithmetic", "Use a number.");
            case UNQUOTABLE ->
                throw unquotableError(
                    scriptText,
                    value,
                    "after \\ or $, in $'...' or in a here-document's delimiter",
                    "Move the variable out of there.");
          };
    }
    parsed.hereDocuments.forEach(document -> requireNoDelimiterInBody(document, scriptText));
    StringBuilder assignments = new StringBuilder();
    variables.forEach((value, name) -> assignments.append(name + "=" + quoted(value) + "; "));
    return assignments.toString();
  }

  /** The rest of a here-document would be executed if a value ended it early. */
  private static void requireNoDelimiterInBody(ShellParser.HereDocument document, String script) {
    ShellWord body = document.body();
    if (!body.values().isEmpty() && body.toString().lines().anyMatch(document::isDelimiterLine)) {
      throw new UserError(
          "shell command '" + script + "'",
          "a variable's value contains the delimiter '%s' of a here-document. Use another delimiter."
              .formatted(document.delimiter()));
    }
  }

  private static void quoteValuesForNestedShell(Command command, String scriptText) {
    boolean readsScript = readsScriptFromInput(command.words);
    List<ShellWord> script = scriptIn(command.words);
    if (!script.isEmpty()) {
      quoteValues(ShellWord.joined(script), true);
    }
    if (!readsScript) {
      return;
    }
    command.input.forEach(input -> quoteValues(input, true));
    Command source = command.pipedFrom;
    if (source != null
        && !source.words.isEmpty()
        && baseNameAt(source.words, 0).matches("echo|printf")) {
      for (Value value : ShellWord.joined(source.words).values()) {
        if (!needsNoQuoting(value)) {
          throw unquotableError(
              scriptText, value, "in text that is piped into a shell", "Use sh -c instead.");
        }
      }
    }
  }

  /** Returns the words of {@code command} that it passes to a shell as a script; often none. */
  private static List<ShellWord> scriptIn(List<ShellWord> command) {
    for (int i = 0; i < command.size(); i++) {
      String name = baseNameAt(command, i);
      if (isProgram(command, i) && name.matches("eval|ssh|trap")) {
        int first = name.equals("ssh") ? remoteCommandIndex(command, i) : i + 1;
        int end = name.equals("trap") ? Math.min(first + 1, command.size()) : command.size();
        return command.subList(first, end);
      }
      boolean isShell = name.matches(SHELL_NAME_REGEX);
      if (isShell || WITH_COMMAND_OPTION.contains(name)) {
        int end =
            isShell
                ? indexAfterOptions(command, i + 1, SHELL_OPTION_WITH_ARGUMENT)
                : command.size();
        for (int option = i + 1; option < end; option++) {
          int script = isShell ? end : option + 1;
          if (script < command.size()
              && command.get(option).toString().matches("-[a-zA-Z]*c[a-zA-Z]*|--command")) {
            return List.of(command.get(script));
          }
        }
      }
    }
    return List.of();
  }

  /** Returns whether {@code command} ends with a shell, or a login, that has no script to run. */
  private static boolean readsScriptFromInput(List<ShellWord> command) {
    for (int i = 0; i < command.size(); i++) {
      if (baseNameAt(command, i).matches(SHELL_NAME_REGEX)) {
        int end = indexAfterOptions(command, i + 1, SHELL_OPTION_WITH_ARGUMENT);
        return end == command.size()
            || command.subList(i, end).stream().anyMatch(word -> word.toString().equals("-s"));
      }
      if (baseNameAt(command, i).equals("ssh")
          && remoteCommandIndex(command, i) == command.size()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the index of the first word after ssh's options and destination. */
  private static int remoteCommandIndex(List<ShellWord> command, int sshIndex) {
    int destination = indexAfterOptions(command, sshIndex + 1, SSH_OPTION_WITH_ARGUMENT);
    return indexAfterOptions(command, destination + 1, SSH_OPTION_WITH_ARGUMENT);
  }

  private static int indexAfterOptions(
      List<ShellWord> command, int startIndex, Pattern optionWithArgument) {
    int i = startIndex;
    while (i < command.size() && command.get(i).toString().matches("[-+][^\\s]*")) {
      i += optionWithArgument.matcher(command.get(i).toString()).matches() ? 2 : 1;
    }
    return Math.min(i, command.size());
  }

  /** Returns whether the word at {@code index} may name a program instead of an argument. */
  private static boolean isProgram(List<ShellWord> command, int index) {
    int first = 0;
    while (first < index && ASSIGNMENT.matcher(command.get(first).toString()).matches()) {
      first++;
    }
    return first == index || WRAPPERS.contains(baseNameAt(command, first));
  }

  private static String baseNameAt(List<ShellWord> command, int index) {
    String word = command.get(index).toString();
    return word.substring(word.lastIndexOf('/') + 1);
  }

  private static boolean needsNoQuoting(Value value) {
    return NO_QUOTING_NEEDED.matcher(value.text).matches();
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }

  private static UserError unquotableError(
      String script, Value value, String contextDescription, String remedy) {
    return new UserError(
        "shell command '" + script + "'",
        "the value '%s' has special characters that cannot be quoted %s. %s"
            .formatted(value.original, contextDescription, remedy));
  }
}
