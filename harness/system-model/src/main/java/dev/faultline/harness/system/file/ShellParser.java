package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableSet;
import dev.faultline.harness.system.file.ShellWord.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the quoting context of each value in a shell script, and the script's simple commands. It
 * follows the POSIX Shell Command Language (sections 2.2, 2.3, 2.6 and 2.7) and leaves syntax
 * errors to the shell.
 */
final class ShellParser {

  enum Context {
    UNQUOTED,
    SINGLE_QUOTES,
    DOUBLE_QUOTES,
    HERE_DOCUMENT,
    /** The body of a here-document with a quoted delimiter, in which nothing is expanded. */
    LITERAL_DOCUMENT,
    ARITHMETIC,
    COMMENT,
    /** Directly after a backslash or a dollar sign, in {@code $'...'}, or in a delimiter. */
    UNQUOTABLE
  }

  /** A simple command. Its words have their quotes removed, and redirections are left out. */
  static final class Command {
    final List<ShellWord> words = new ArrayList<>();

    /** Its here-documents and here-strings. */
    final List<ShellWord> input = new ArrayList<>();

    /** The previous command of its pipeline. */
    @Nullable Command pipedFrom;
  }

  /** A here-document, whose {@code body} begins after the next newline. */
  record HereDocument(String delimiter, boolean isQuoted, boolean stripsTabs, ShellWord body) {

    boolean isDelimiterLine(String line) {
      return (stripsTabs ? line.replaceFirst("^\t+", "") : line).equals(delimiter);
    }
  }

  /** The reserved words that may precede a command. */
  private static final Set<String> RESERVED =
      ImmutableSet.of("!", "{", "if", "then", "elif", "else", "while", "until", "do");

  final Map<Value, Context> contexts = new LinkedHashMap<>();
  final List<Command> commands = new ArrayList<>();
  final List<HereDocument> hereDocuments = new ArrayList<>();

  /** Values in backticks, where the shell removes one level of backslashes before it parses. */
  final Set<Value> inBackticks = new HashSet<>();

  ShellParser(ShellWord script) {
    new Scanner(script).readCommands(false);
  }

  /** Reads one text: the script, the inside of backticks, or the body of a here-document. */
  private final class Scanner {

    private final ShellWord source;
    private final List<HereDocument> documentsAwaitingBody = new ArrayList<>();
    private int position;

    Scanner(ShellWord source) {
      this.source = source;
    }

    private boolean hasMore() {
      return position < source.length();
    }

    private boolean isAtAnyOf(String characters) {
      return hasMore() && characters.indexOf(source.charAt(position)) >= 0;
    }

    private boolean skipIfNext(String token) {
      for (int i = 0; i < token.length(); i++) {
        if (source.charAt(position + i) != token.charAt(i)) {
          return false;
        }
      }
      position += token.length();
      return true;
    }

    /** Moves the next character or value into {@code word}. */
    private void consume(ShellWord word, Context context) {
      if (hasMore()) {
        Value value = source.valueAt(position);
        if (value != null) {
          contexts.put(value, context);
        }
        word.add(source, position, ++position);
      }
    }

    /** Reads commands up to the end of the text, or of the command substitution. */
    void readCommands(boolean isSubstitution) {
      Command command = newCommand();
      int parentheses = 0;
      int cases = 0;
      while (hasMore()) {
        if (skipIfNext(" ") || skipIfNext("\t") || skipIfNext("\\\n")) {
          continue;
        }
        if (isAtAnyOf("#")) {
          while (hasMore() && !isAtAnyOf("\n")) {
            consume(new ShellWord(), Context.COMMENT);
          }
        } else if (skipIfNext("((")) {
          readArithmetic();
        } else if (isAtAnyOf("<>")) {
          readRedirection(command);
        } else if (skipIfNext("||")) {
          command = newCommand();
        } else if (skipIfNext("|")) {
          Command previous = command;
          command = newCommand();
          command.pipedFrom = previous;
        } else if (isAtAnyOf("\n;&()")) {
          char operator = source.charAt(position++);
          if (operator == '\n') {
            readHereDocumentBodies();
          } else if (operator == '(') {
            parentheses++;
          } else if (operator == ')' && parentheses > 0) {
            parentheses--;
          } else if (operator == ')' && cases == 0 && isSubstitution) {
            return; // Inside "case", an unmatched parenthesis ends a pattern instead.
          }
          command = command.words.isEmpty() ? command : newCommand();
        } else {
          ShellWord word = readWord();
          String keyword =
              command.words.isEmpty() && word.values().isEmpty() ? word.toString() : "";
          cases += keyword.equals("case") ? 1 : keyword.equals("esac") && cases > 0 ? -1 : 0;
          boolean isDescriptor = isAtAnyOf("<>") && word.toString().matches("\\d+");
          if (!RESERVED.contains(keyword) && !isDescriptor) {
            command.words.add(word);
          }
        }
      }
    }

    private Command newCommand() {
      commands.add(new Command());
      return commands.getLast();
    }

    private void readRedirection(Command command) {
      boolean isString = skipIfNext("<<<");
      boolean isDocument = !isString && skipIfNext("<<");
      boolean stripsTabs = isDocument && skipIfNext("-");
      while (isAtAnyOf("<>&| \t")) {
        position++;
      }
      int start = position;
      ShellWord word = readWord();
      if (isString) {
        command.input.add(word);
      } else if (isDocument) {
        word.values().forEach(value -> contexts.put(value, Context.UNQUOTABLE));
        boolean isQuoted = word.length() != position - start;
        documentsAwaitingBody.add(
            new HereDocument(word.toString(), isQuoted, stripsTabs, new ShellWord()));
        command.input.add(documentsAwaitingBody.getLast().body());
      }
    }

    private void readHereDocumentBodies() {
      for (HereDocument document : documentsAwaitingBody) {
        ShellWord lines = new ShellWord();
        while (hasMore()) {
          ShellWord line = new ShellWord();
          while (hasMore() && !skipIfNext("\n")) {
            consume(line, Context.LITERAL_DOCUMENT);
          }
          if (line.values().isEmpty() && document.isDelimiterLine(line.toString())) {
            break;
          }
          lines.add(line, 0, line.length()).addLiteral("\n");
        }
        if (document.isQuoted()) {
          document.body().add(lines, 0, lines.length());
        } else {
          new Scanner(lines).readExpandable(document.body(), Context.HERE_DOCUMENT, "");
        }
        hereDocuments.add(document);
      }
      documentsAwaitingBody.clear();
    }

    private ShellWord readWord() {
      ShellWord word = new ShellWord();
      readUnquoted(word, " \t\n;&|()<>");
      return word;
    }

    private void readUnquoted(ShellWord outputWord, String terminators) {
      while (hasMore() && !isAtAnyOf(terminators)) {
        if (skipIfNext("'")) {
          while (hasMore() && !skipIfNext("'")) {
            consume(outputWord, Context.SINGLE_QUOTES);
          }
        } else if (skipIfNext("$'")) {
          while (hasMore() && !skipIfNext("'")) {
            skipIfNext("\\");
            consume(outputWord, Context.UNQUOTABLE);
          }
        } else if (skipIfNext("\"")) {
          readExpandable(outputWord, Context.DOUBLE_QUOTES, "\"");
          skipIfNext("\"");
        } else if (skipIfNext("\\")) {
          if (!skipIfNext("\n")) {
            consume(outputWord, Context.UNQUOTABLE);
          }
        } else if (!tryReadExpansion(outputWord, false)) {
          consume(outputWord, Context.UNQUOTED);
        }
      }
    }

    /**
     * Reads text in which only expansions and backslashes are special, up to one of {@code
     * terminators}.
     */
    void readExpandable(ShellWord word, Context context, String terminators) {
      while (hasMore() && !isAtAnyOf(terminators)) {
        if (skipIfNext("\\")) {
          if (!skipIfNext("\n")) {
            word.addLiteral(isAtAnyOf("$`\\" + terminators) ? "" : "\\");
            consume(word, Context.UNQUOTABLE);
          }
        } else if (!tryReadExpansion(word, true)) {
          consume(word, context);
        }
      }
    }

    /**
     * Reads an expansion if one begins here. Its result is unknown, so the word gets a stand-in.
     */
    private boolean tryReadExpansion(ShellWord word, boolean inQuotedContext) {
      if (skipIfNext("$((")) {
        readArithmetic();
      } else if (skipIfNext("$(")) {
        readCommands(true);
      } else if (skipIfNext("${")) {
        readParameterExpansion(inQuotedContext);
      } else if (skipIfNext("`")) {
        readBackticks(inQuotedContext);
      } else if (skipIfNext("$")) {
        if (source.valueAt(position) != null || isAtAnyOf("$")) {
          consume(word, Context.UNQUOTABLE);
        }
      } else {
        return false;
      }
      word.addLiteral("_");
      return true;
    }

    private void readParameterExpansion(boolean inQuotedContext) {
      ShellWord ignored = new ShellWord();
      while (hasMore() && !skipIfNext("}")) {
        if (!inQuotedContext) {
          readUnquoted(ignored, "}");
        } else if (skipIfNext("\"")) {
          readExpandable(ignored, Context.DOUBLE_QUOTES, "\"");
          skipIfNext("\"");
        } else {
          // Even in double quotes, a pattern such as ${path#PREFIX} needs quotes of its own.
          readExpandable(ignored, Context.UNQUOTED, "}\"");
        }
      }
    }

    private void readArithmetic() {
      ShellWord ignored = new ShellWord();
      for (int depth = 2; hasMore() && depth > 0; ) {
        if (!tryReadExpansion(ignored, true)) {
          depth += isAtAnyOf("(") ? 1 : isAtAnyOf(")") ? -1 : 0;
          consume(ignored, Context.ARITHMETIC);
        }
      }
    }

    private void readBackticks(boolean inQuotedContext) {
      ShellWord script = new ShellWord();
      while (hasMore() && !skipIfNext("`")) {
        if (skipIfNext("\\") && !isAtAnyOf(inQuotedContext ? "$`\\\"" : "$`\\")) {
          script.addLiteral("\\");
        }
        consume(script, Context.UNQUOTABLE);
      }
      inBackticks.addAll(script.values());
      new Scanner(script).readCommands(false);
    }
  }
}
