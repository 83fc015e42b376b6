package dev.faultline.checkers.edn;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.Reader;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Scans atomic EDN values (keywords, symbols, characters, strings and numbers), and reports syntax
 * errors with their positions.
 */
abstract class EdnScanner {

  /** Marks the end of the stream. */
  static final int END = -1;

  private static final int NO_LOOKAHEAD = -2;

  private static final String ESCAPE_LETTERS = "ntrbf\"\\";
  private static final String UNESCAPED_CHARACTERS = "\n\t\r\b\f\"\\";
  private static final int HEX_RADIX = 16;
  private static final int UNICODE_DIGITS = 4;

  private final Reader in;
  private int lookahead = NO_LOOKAHEAD;
  long line = 1;
  int column = 1;

  /**
   * The name of the member of the outermost map that is being read, or empty outside any member.
   */
  String member = "";

  /** The error for the first invalid or unreadable literal in each member. */
  final Map<String, SyntaxException> literalErrors = new LinkedHashMap<>();

  EdnScanner(Reader in) {
    this.in = in;
  }

  final int peek() throws IOException {
    if (lookahead == NO_LOOKAHEAD) {
      lookahead = in.read();
    }
    return lookahead;
  }

  /** Returns whether {@code second} follows the character that {@link #peek} returned. */
  final boolean isFollowedBy(char second) throws IOException {
    in.mark(1);
    int found = in.read();
    in.reset();
    return found == second;
  }

  final int read() throws IOException {
    int c = peek();
    if (c == '\n') {
      line++;
      column = 1;
    } else if (c != END) {
      column++;
    }
    lookahead = c == END ? END : NO_LOOKAHEAD;
    return c;
  }

  final void skip() throws IOException {
    var _ = read();
  }

  final SyntaxException error(String problem, String expected) {
    return new SyntaxException(line, column, problem, "expected " + expected);
  }

  /**
   * Records an invalid literal and returns it as a string. The error is deferred because checkers
   * may not need the value.
   */
  private Json invalidLiteral(String text, String problem, String expected) {
    literalErrors.putIfAbsent(member, error(problem, expected));
    return Json.of(text);
  }

  final Json readAtom() throws IOException {
    return switch (peek()) {
      case '"' -> readString();
      case '\\' -> readCharacterLiteral();
      case ':' -> {
        skip();
        yield Json.of(readToken());
      }
      default -> readSymbolOrNumber();
    };
  }

  /**
   * Reads the rest of NaN or an infinity after its first {@code #}. The result is a string, since
   * JSON has no such numbers.
   */
  final Json symbolic() throws IOException {
    String token = "#" + readToken();
    return switch (token) {
      case "##NaN", "##Inf", "##-Inf" -> Json.of(token);
      default -> invalidLiteral(token, "'" + token + "' is not a number", "##NaN, ##Inf or ##-Inf");
    };
  }

  /**
   * Reads the rest of a regular expression after its {@code #}, and returns the pattern as a
   * string.
   */
  final Json regularExpression() throws IOException {
    skip();
    StringBuilder text = new StringBuilder();
    for (int c = readStringChar(); c != '"'; c = readStringChar()) {
      text.appendCodePoint(c);
      if (c == '\\') {
        text.appendCodePoint(readStringChar()); // An escaped quote does not end the pattern.
      }
    }
    return Json.of(text.toString());
  }

  /**
   * Reads the rest of an unreadable object after its {@code #}. Old versions of Clojure print these
   * as {@code #<Atom@3f 17>}.
   */
  final Json unreadable() throws IOException {
    StringBuilder text = new StringBuilder("#");
    int depth = 0;
    do {
      int c = read();
      if (c == END) {
        throw error("the file ends within an object", "a closing >");
      }
      depth += c == '<' ? 1 : c == '>' ? -1 : 0;
      text.appendCodePoint(c);
    } while (depth > 0);
    return invalidLiteral(text.toString(), "the object " + text + " has no value", "a value");
  }

  final String readToken() throws IOException {
    StringBuilder token = new StringBuilder();
    for (int c = peek(); !isDelimiter(c); c = peek()) {
      token.append((char) read());
    }
    return token.toString();
  }

  private static boolean isDelimiter(int c) {
    return switch (c) {
      case END, '(', ')', '[', ']', '{', '}', '"', ';', ',' -> true;
      default -> Character.isWhitespace(c);
    };
  }

  private Json readSymbolOrNumber() throws IOException {
    String token = readToken();
    if (token.isEmpty()) {
      throw error("'" + Character.toString(peek()) + "' cannot start a value", "a value");
    }
    return switch (token) {
      case "nil" -> Json.NULL;
      case "true" -> Json.of(true);
      case "false" -> Json.of(false);
      default -> startsLikeNumber(token) ? parseNumber(token) : Json.of(token);
    };
  }

  private Json readCharacterLiteral() throws IOException {
    skip();
    int first = read();
    if (first == END) {
      throw error("the file ends within a character", "a character after the \\");
    }
    return Json.of(Character.toString(first) + readToken());
  }

  private Json readString() throws IOException {
    skip();
    StringBuilder text = new StringBuilder();
    for (int c = readStringChar(); c != '"'; c = readStringChar()) {
      int escape = c == '\\' ? readStringChar() : END;
      if (escape == END) {
        text.appendCodePoint(c);
      } else if (ESCAPE_LETTERS.indexOf(escape) >= 0) {
        text.append(UNESCAPED_CHARACTERS.charAt(ESCAPE_LETTERS.indexOf(escape)));
      } else if (escape == 'u') {
        text.append(readUnicodeEscape());
      } else {
        String unknown = "\\" + Character.toString(escape);
        text.append(unknown);
        var _ =
            invalidLiteral(
                unknown, "an unknown escape in a string", "\\n, \\t, \\r, \\\", \\\\ or \\u");
      }
    }
    return Json.of(text.toString());
  }

  private int readStringChar() throws IOException {
    int c = read();
    if (c == END) {
      throw error("the file ends within a string", "a closing \"");
    }
    return c;
  }

  private char readUnicodeEscape() throws IOException {
    int code = 0;
    for (int i = 0; i < UNICODE_DIGITS; i++) {
      int digit = Character.digit(read(), HEX_RADIX);
      if (digit < 0) {
        throw error("\\u is not followed by four hexadecimal digits", "an escape such as \\u00e9");
      }
      code = code * HEX_RADIX + digit;
    }
    return (char) code;
  }

  private static boolean startsLikeNumber(String token) {
    char first = token.charAt(0);
    return Character.isDigit(first)
        || ((first == '-' || first == '+')
            && token.length() > 1
            && Character.isDigit(token.charAt(1)));
  }

  private Json parseNumber(String token) {
    if (token.indexOf('/') > 0 && token.matches("[-+]?\\d+/\\d+")) {
      return ratio(token);
    }
    boolean big = token.endsWith("N") || token.endsWith("M");
    String digits = big ? token.substring(0, token.length() - 1) : token;
    try {
      // Clojure prints hexadecimal identity hashes for objects that have no printed form.
      return Json.of(digits.startsWith("0x") ? Long.decode(digits) : Long.parseLong(digits));
    } catch (NumberFormatException notLong) {
      try {
        return Json.decimal(digits);
      } catch (NumberFormatException notReal) {
        return invalidLiteral(
            token, "'" + token + "' is not a number", "an integer or a decimal number");
      }
    }
  }

  /**
   * Converts a ratio, which JSON lacks, to an integer if possible and otherwise to a string in
   * lowest terms.
   */
  private Json ratio(String token) {
    int slash = token.indexOf('/');
    BigInteger dividend = new BigInteger(token.substring(0, slash));
    BigInteger divisor = new BigInteger(token.substring(slash + 1));
    if (divisor.signum() == 0) {
      return invalidLiteral(
          token, "'" + token + "' is not a number", "a ratio whose denominator is not 0");
    }
    BigInteger gcd = dividend.gcd(divisor);
    String numerator = dividend.divide(gcd).toString();
    return divisor.equals(gcd)
        ? Json.decimal(numerator)
        : Json.of(numerator + "/" + divisor.divide(gcd));
  }
}
