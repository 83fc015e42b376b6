package dev.faultline.harness;

import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the text files that people write for Faultline: scenarios, plans, descriptions of systems.
 *
 * <p>They are UTF-8, or UTF-16 where a byte-order mark says so. The mark is no part of the text.
 */
public final class TextFile {

  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TextFile() {}

  /** A file that holds no text that can be read; the message names it and says what to do. */
  public static final class UnreadableException extends IOException {

    private static final long serialVersionUID = 1L;

    UnreadableException(String message) {
      super(message);
    }
  }

  /**
   * Returns the text of {@code file}.
   *
   * @throws java.nio.file.NoSuchFileException if there is no such file
   * @throws UnreadableException if it is a directory or no text in an encoding that is understood
   * @throws IOException if it cannot be read
   */
  public static String read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new UnreadableException(file + " is a directory; expected a file");
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    Charset encoding = isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    CharsetDecoder decoder = encoding.newDecoder();
    try {
      String text = decoder.decode(bytes).toString();
      return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    } catch (CharacterCodingException unused) {
      throw new UnreadableException(
          "%s is not valid %s: line %d contains the byte 0x%02x; save the file as UTF-8"
              .formatted(file, encoding.name(), line(bytes), bytes.get(bytes.position())));
    }
  }

  /** Says that there is no {@code file}, and which one beside it has almost its name. */
  public static String missing(Path file) {
    List<String> beside = new ArrayList<>();
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
        entries.forEach(entry -> beside.add(String.valueOf(entry.getFileName())));
      } catch (IOException | DirectoryIteratorException unused) {
        // A directory that cannot be read has no names to choose from.
      }
    }
    return "there is no file "
        + file
        + NearestName.hint(String.valueOf(file.getFileName()), beside);
  }

  private static boolean isUtf16(ByteBuffer bytes) {
    if (bytes.remaining() < Character.BYTES) {
      return false;
    }
    char first = bytes.getChar(0);
    return first == BYTE_ORDER_MARK || first == Character.reverseBytes(BYTE_ORDER_MARK);
  }

  /** Returns the line, counted from 1, that the bytes are read up to. */
  private static int line(ByteBuffer bytes) {
    int line = 1;
    for (int i = 0; i < bytes.position(); i++) {
      line += bytes.get(i) == '\n' ? 1 : 0;
    }
    return line;
  }
}
