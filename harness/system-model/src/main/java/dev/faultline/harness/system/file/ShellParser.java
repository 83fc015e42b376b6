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

    boolean endsAt(String line) {
      return (stripsTabs ? line.replaceFirst("^\t+", "") : line).equals(delimiter);
    }
  }

  /** The reserved words that may precede a command. */
  private static final Set<String> RESERVED =
      ImmutableSet.of("!", "{", "if", "then", "elif", "else", "while", "until", "do");

  final Map<Value, Context> contexts = new LinkedHashMap<>();
  final List<Command> commands = new ArrayList<>();
  final List<HereDocument> documents = new ArrayList<>();

  /** Values in backticks, where the shell removes one level of backslashes before it parses. */
  final Set<Value> inBackticks = new HashSet<>();

  ShellParser(ShellWord script) {
    new Scanner(script).commands(false);
  }

  /** Reads one text: the script, the inside of backticks, or the body of a here-document. */
  private final class Scanner {

    private final ShellWord source;
    private final List<HereDocument> pending = new ArrayList<>();
    private int at;

    Scanner(ShellWord source) {
      this.source = source;
    }

    private boolean hasMore() {
      return at < source.length();
    }

    private boolean isAt(String characters) {
      return hasMore() && characters.indexOf(source.charAt(at)) >= 0;
    }

    private boolean skip(String token) {
      for (int i = 0; i < token.length(); i++) {
        if (source.charAt(at + i) != token.charAt(i)) {
          return false;
        }
      }
      at += token.length();
      return true;
    }

    /** Moves the next character or value into {@code word}. */
    private void consume(ShellWord word, Context context) {
      if (hasMore()) {
        Value value = source.valueAt(at);
        if (value != null) {
          contexts.put(value, context);
        }
        word.add(source, at, ++at);
      }
    }

    /** Reads commands up to the end of the text, or of the command substitution. */
    void commands(boolean isSubstitution) {
      Command command = newCommand();
      int parentheses = 0;
      int cases = 0;
      while (hasMore()) {
        if (skip(" ") || skip("\t") || skip("\\\n")) {
          continue;
        }
        if (isAt("#")) {
          while (hasMore() && !isAt("\n")) {
            consume(new ShellWord(), Context.COMMENT);
          }
        } else if (skip("((")) {
          arithmetic();
        } else if (isAt("<>")) {
          redirection(command);
        } else if (skip("||")) {
          command = newCommand();
        } else if (skip("|")) {
          Command previous = command;
          command = newCommand();
          command.pipedFrom = previous;
        } else if (isAt("\n;&()")) {
          char operator = source.charAt(at++);
          if (operator == '\n') {
            documentBodies();
          } else if (operator == '(') {
            parentheses++;
          } else if (operator == ')' && parentheses > 0) {
            parentheses--;
          } else if (operator == ')' && cases == 0 && isSubstitution) {
            return; // Inside "case", an unmatched parenthesis ends a pattern instead.
          }
          command = command.words.isEmpty() ? command : newCommand();
        } else {
          ShellWord word = word();
          String keyword =
              command.words.isEmpty() && word.values().isEmpty() ? word.toString() : "";
          cases += keyword.equals("case") ? 1 : keyword.equals("esac") && cases > 0 ? -1 : 0;
          boolean isDescriptor = isAt("<>") && word.toString().matches("\\d+");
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

    private void redirection(Command command) {
      boolean isString = skip("<<<");
      boolean isDocument = !isString && skip("<<");
      boolean stripsTabs = isDocument && skip("-");
      while (isAt("<>&| \t")) {
        at++;
      }
      int start = at;
      ShellWord word = word();
      if (isString) {
        command.input.add(word);
      } else if (isDocument) {
        word.values().forEach(value -> contexts.put(value, Context.UNQUOTABLE));
        boolean isQuoted = word.length() != at - start;
        pending.add(new HereDocument(word.toString(), isQuoted, stripsTabs, new ShellWord()));
        command.input.add(pending.getLast().body());
      }
    }

    private void documentBodies() {
      for (HereDocument document : pending) {
        ShellWord lines = new ShellWord();
        while (hasMore()) {
          ShellWord line = new ShellWord();
          while (hasMore() && !skip("\n")) {
            consume(line, Context.LITERAL_DOCUMENT);
          }
          if (line.values().isEmpty() && document.endsAt(line.toString())) {
            break;
          }
          lines.add(line, 0, line.length()).addLiteral("\n");
        }
        if (document.isQuoted()) {
          document.body().add(lines, 0, lines.length());
        } else {
          new Scanner(lines).readExpandable(document.body(), Context.HERE_DOCUMENT, "");
        }
        documents.add(document);
      }
      pending.clear();
    }

    private ShellWord word() {
      ShellWord word = new ShellWord();
      unquoted(word, " \t\n;&|()<>");
      return word;
    }

    private void unquoted(ShellWord word, String terminators) {
      while (hasMore() && !isAt(terminators)) {
        if (skip("'")) {
          while (hasMore() && !skip("'")) {
            consume(word, Context.SINGLE_QUOTES);
          }
        } else if (skip("$'")) {
          while (hasMore() && !skip("'")) {
            skip("\\");
            consume(word, Context.UNQUOTABLE);
          }
        } else if (skip("\"")) {
          readExpandable(word, Context.DOUBLE_QUOTES, "\"");
          skip("\"");
        } else if (skip("\\")) {
          if (!skip("\n")) {
            consume(word, Context.UNQUOTABLE);
          }
        } else if (!expansion(word, false)) {
          consume(word, Context.UNQUOTED);
        }
      }
    }

    /**
     * Reads text in which only expansions and backslashes are special, up to one of {@code
     * terminators}.
     */
    void readExpandable(ShellWord word, Context context, String terminators) {
      while (hasMore() && !isAt(terminators)) {
        if (skip("\\")) {
          if (!skip("\n")) {
            word.addLiteral(isAt("$`\\" + terminators) ? "" : "\\");
            consume(word, Context.UNQUOTABLE);
          }
        } else if (!expansion(word, true)) {
          consume(word, context);
        }
      }
    }

    /**
     * Reads an expansion if one begins here. Its result is unknown, so the word gets a stand-in.
     */
    private boolean expansion(ShellWord word, boolean isQuoted) {
      if (skip("$((")) {
        arithmetic();
      } else if (skip("$(")) {
        commands(true);
      } else if (skip("${")) {
        parameter(isQuoted);
      } else if (skip("`")) {
        backticks(isQuoted);
      } else if (skip("$")) {
        if (source.valueAt(at) != null || isAt("$")) {
          consume(word, Context.UNQUOTABLE);
        }
      } else {
        return false;
      }
      word.addLiteral("_");
      return true;
    }

    private void parameter(boolean isQuoted) {
      ShellWord ignored = new ShellWord();
      while (hasMore() && !skip("}")) {
        if (!isQuoted) {
          unquoted(ignored, "}");
        } else if (skip("\"")) {
          readExpandable(ignored, Context.DOUBLE_QUOTES, "\"");
          skip("\"");
        } else {
          // Even in double quotes, a pattern such as ${path#PREFIX} needs quotes of its own.
          readExpandable(ignored, Context.UNQUOTED, "}\"");
        }
      }
    }

    private void arithmetic() {
      ShellWord ignored = new ShellWord();
      for (int depth = 2; hasMore() && depth > 0; ) {
        if (!expansion(ignored, true)) {
          depth += isAt("(") ? 1 : isAt(")") ? -1 : 0;
          consume(ignored, Context.ARITHMETIC);
        }
      }
    }

    private void backticks(boolean isQuoted) {
      ShellWord script = new ShellWord();
      while (hasMore() && !skip("`")) {
        if (skip("\\") && !isAt(isQuoted ? "$`\\\"" : "$`\\")) {
          script.addLiteral("\\");
        }
        consume(script, Context.UNQUOTABLE);
      }
      inBackticks.addAll(script.values());
      new Scanner(script).commands(false);
    }
  }
}
