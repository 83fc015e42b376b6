package dev.faultline.results.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Standard output or standard error of a command, with {@linkplain ControlCharacters control
 * characters} escaped and secrets masked.
 *
 * <p>Only Faultline's own escape sequences pass: verdict words as {@link
 * ScreenStyle#colourVerdicts} colours them, and the sequence that erases live progress when {@link
 * #print(String)} receives it alone.
 */
public final class TerminalWriter extends PrintWriter {

  /** Moves the cursor up some rows and erases from there to the end of the screen. */
  private static final Pattern ERASE_ROWS = Pattern.compile("\\e\\[\\d+A\\e\\[J");

  private static final Pattern COLOURED_WORD = Pattern.compile("\\e\\[[0-9;]+m([A-Z ]+)\\e\\[0m");

  private final ScreenStyle style;

  /**
   * Wraps {@code target}.
   *
   * @param colour whether coloured verdict words keep their colour
   */
  public TerminalWriter(PrintWriter target, boolean colour) {
    super(target, true);
    this.style = new ScreenStyle(ScreenText.WIDTH, colour);
  }

  /**
   * Returns a filtering replacement for {@code System.out} or {@code System.err}. It holds back an
   * incomplete line until it is flushed, because a secret may be written in pieces.
   *
   * @param isNode whether the caller is a simulated node. Its writes take virtual time, and go to a
   *     log that checkers must see unmasked, so they are passed on one by one
   */
  public static PrintStream filter(PrintStream target, BooleanSupplier isNode) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    OutputStream filtering =
        new OutputStream() {
          @Override
          public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            if (isNode.getAsBoolean()) {
              forward(new String(bytes, offset, length, UTF_8));
            } else {
              line.write(bytes, offset, length);
              if (length > 0 && bytes[offset + length - 1] == '\n') {
                flush();
              }
            }
          }

          @Override
          public void flush() {
            if (!isNode.getAsBoolean()) {
              forward(SecretMask.OUTPUT.mask(line.toString(UTF_8)));
              line.reset();
            }
          }

          private void forward(String text) {
            target.writeBytes(ControlCharacters.escape(text).getBytes(UTF_8));
            target.flush();
          }
        };
    return new PrintStream(filtering, false, UTF_8);
  }

  @Override
  public void print(String text) {
    if (ERASE_ROWS.matcher(String.valueOf(text)).matches()) {
      writeUnescaped(text);
    } else {
      super.print(text);
    }
  }

  @Override
  public void println(String line) {
    write(line + System.lineSeparator());
    flush();
  }

  @Override
  public void println(Object line) {
    println(String.valueOf(line));
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }

  @Override
  public void write(char[] characters, int offset, int length) {
    write(new String(characters, offset, length));
  }

  @Override
  public void write(String source, int offset, int length) {
    String text = SecretMask.OUTPUT.mask(source.substring(offset, offset + length));
    StringBuilder safe = new StringBuilder();
    int position = 0;
    Matcher word = COLOURED_WORD.matcher(text);
    while (word.find()) {
      if (word.group().equals(style.colourVerdicts(word.group(1)))) {
        safe.append(ControlCharacters.escape(text.substring(position, word.start())));
        safe.append(word.group());
        position = word.end();
      }
    }
    writeUnescaped(safe.append(ControlCharacters.escape(text.substring(position))).toString());
  }

  private void writeUnescaped(String text) {
    super.write(text, 0, text.length());
  }
}
