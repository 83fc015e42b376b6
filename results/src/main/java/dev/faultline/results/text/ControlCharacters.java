package dev.faultline.results.text;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Makes text from a system under test safe to display. A terminal interprets control characters, so
 * a node's log could otherwise clear the screen, overwrite the verdict or write to the clipboard.
 */
public final class ControlCharacters {

  /** Colour sequences (SGR), which many servers log, and the carriage return of a CRLF line end. */
  private static final Pattern FORMATTING = Pattern.compile("\\e\\[[0-9;:]*m|\\r(?=\\n)");

  /** C0 and C1 controls except tab and newline, bidirectional overrides, and lone surrogates. */
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}&&[^\\t\\n]]");

  private ControlCharacters() {}

  /**
   * Removes colours from {@code text} and writes every other control character, except tab and
   * newline, as a JSON escape (a backslash, {@code u} and four hex digits). Valid JSON stays valid.
   */
  public static String escape(String text) {
    if (isPlain(text)) {
      return text; // All JSON files and all output of simulated Java nodes pass through here.
    }
    return CONTROL
        .matcher(FORMATTING.matcher(text).replaceAll(""))
        .replaceAll(found -> String.format(Locale.ROOT, "\\\\u%04x", found.group().codePointAt(0)));
  }

  /** Returns true for ASCII and the common characters beyond it, such as dashes and arrows. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      boolean isPrintable =
          each <= '~'
              ? each >= ' '
              : (each >= 0xA0 && each < 0x202A) || (each > 0x2069 && each < 0xD800);
      if (!isPrintable && each != '\n' && each != '\t') {
        return false;
      }
    }
    return true;
  }
}
