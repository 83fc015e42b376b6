package dev.faultline.harness.system.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A token of an SQL statement.
 *
 * @param space the white space before it; a comment counts as one blank
 * @param text the token as written, with its quotes
 */
record SqlToken(Kind kind, String space, String text) {

  enum Kind {
    WORD,
    QUOTED_NAME,
    STRING,
    NUMBER,
    SYMBOL
  }

  /** Stands for a token before the start or after the end of a statement. */
  static final SqlToken NONE = new SqlToken(Kind.SYMBOL, "", "");

  private static final Pattern SPACE =
      Pattern.compile("(?:\\s++|--[^\\n\\r]*+|/\\*(?!M?!).*?\\*/)++", Pattern.DOTALL);

  /** The groups are in the order of {@link Kind}. */
  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "((?![nN]?[qQ]')[\\p{L}_][\\p{L}\\w]*+)",
              "(\"[\\p{L}\\w -]++\"(?!\")|`[\\p{L}\\w -]++`(?!`))",
              "('(?:[^'\\\\]++|'')*+')",
              "(\\d++(?:\\.\\d*+)?+(?:[eE][+-]?\\d++)?+(?![\\p{L}\\w]))",
              "(@@|@>|/(?![/*])|[-+*%<>=!~^&|:?.,;()\\[\\]])"));

  /**
   * Splits {@code sql} into tokens and drops its comments.
   *
   * <p>Databases disagree on where a string, a quoted name or a comment ends. Syntax whose meaning
   * depends on the database is rejected, so that every database sees these same tokens: backslashes
   * in strings, dollar quotes, {@code q'...'}, {@code #}, {@code //}, MySQL's executable comments
   * and JDBC escapes.
   *
   * @throws IllegalArgumentException if the statement contains such syntax
   */
  static List<SqlToken> split(String sql) {
    List<SqlToken> tokens = new ArrayList<>();
    Matcher space = SPACE.matcher(sql);
    Matcher token = TOKEN.matcher(sql);
    int brackets = 0;
    for (int at = 0; at < sql.length(); at = token.end()) {
      String before = "";
      if (space.region(at, sql.length()).lookingAt()) {
        before = space.group().isBlank() ? space.group() : " ";
        at = space.end();
      }
      if (at == sql.length()) {
        break;
      }
      // SQL Server and SQLite read [...] as a quoted name, which ends at the first ].
      if (!token.region(at, sql.length()).lookingAt()
          || (brackets > 0 && token.group(3) != null && token.group().contains("]"))) {
        throw new IllegalArgumentException(
            "the syntax at \"%s\" cannot be checked (backslashes in strings, $, #, @, { and unusual quoted names are not supported)"
                .formatted(sql.substring(at, Math.min(sql.length(), at + 20)).strip()));
      }
      int group = 1;
      while (token.group(group) == null) {
        group++;
      }
      SqlToken next = new SqlToken(Kind.values()[group - 1], before, token.group());
      brackets = next.is("[") ? brackets + 1 : Math.max(0, brackets - (next.is("]") ? 1 : 0));
      tokens.add(next);
    }
    if (!tokens.isEmpty() && tokens.getLast().is(";")) {
      tokens.removeLast();
    }
    return tokens;
  }

  boolean isName() {
    return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
  }

  /** Returns a name or a string in lower case and without its quotes. */
  String name() {
    boolean quoted = kind == Kind.QUOTED_NAME || kind == Kind.STRING;
    return (quoted ? text.substring(1, text.length() - 1) : text).toLowerCase(Locale.ROOT);
  }

  /** Returns a keyword in lower case, or a symbol. Empty for all other tokens. */
  String keyword() {
    return kind == Kind.WORD || kind == Kind.SYMBOL ? name() : "";
  }

  /** Reports whether this is one of these keywords or symbols, given in lower case. */
  boolean is(String... keywords) {
    return List.of(keywords).contains(keyword());
  }
}
