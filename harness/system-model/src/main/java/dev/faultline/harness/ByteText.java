package dev.faultline.harness;

import java.util.HexFormat;

/** Formats bytes of unknown meaning as one line of ASCII text. */
public final class ByteText {

  private static final int MAX_LENGTH = 400;

  private ByteText() {}

  /**
   * Returns the first bytes of a range. Printable ASCII characters stand for themselves, and other
   * bytes are escaped as in C. A run of zeros is written once, with its length.
   */
  public static String of(byte[] data, int from, int to) {
    StringBuilder text = new StringBuilder();
    for (int at = from; at < to && text.length() <= MAX_LENGTH; at++) {
      int zeros = 0;
      while (at + zeros < to && data[at + zeros] == 0) {
        zeros++;
      }
      if (zeros > 2) {
        text.append("\\0{").append(zeros).append('}');
        at += zeros - 1;
      } else {
        text.append(escape(data[at]));
      }
    }
    return shorten(text.toString());
  }

  /** Like {@link #of(byte[], int, int)}, for a whole array. */
  public static String of(byte[] data) {
    return of(data, 0, data.length);
  }

  private static String escape(byte value) {
    return switch (value) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      case '\\' -> "\\\\";
      default ->
          value >= ' ' && value <= '~'
              ? String.valueOf((char) value)
              : "\\x" + HexFormat.of().toHexDigits(value);
    };
  }

  /** Cuts off a text that is too long to be shown as one message. */
  public static String shorten(String text) {
    return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 1) + "…";
  }
}
