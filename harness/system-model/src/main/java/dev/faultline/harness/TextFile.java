package dev.faultline.harness;

import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.io.InputStream;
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
 * Reads user-written text files, such as scenarios, fault plans and system files.
 *
 * <p>Files are decoded as UTF-8, or as UTF-16 if they start with its byte-order mark. A byte-order
 * mark is removed.
 */
public final class TextFile {

  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private static final int MAX_MEGABYTES = 64;

  private TextFile() {}

  /**
   * Thrown when a file cannot be read as text. The message names the file and suggests a remedy.
   */
  public static final class UnreadableException extends IOException {

    UnreadableException(String message) {
      super(message);
    }
  }

  /**
   * Returns the text of {@code file}.
   *
   * @throws java.nio.file.NoSuchFileException if there is no such file
   * @throws UnreadableException if it is a directory, is larger than 64 MB, or is not valid text in
   *     a supported encoding
   * @throws IOException if it cannot be read
   */
  public static String read(Path file) throws IOException {
    return read(file, MAX_MEGABYTES);
  }

  /** Like {@link #read(Path)}, but rejects a file that is larger than {@code maxMegabytes}. */
  static String read(Path file, int maxMegabytes) throws IOException {
    if (Files.isDirectory(file)) {
      throw new UnreadableException(file + " is a directory; expected a file");
    }
    ByteBuffer bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = ByteBuffer.wrap(in.readNBytes(maxMegabytes << 20));
      if (in.read() >= 0) {
        throw new UnreadableException(
            "%s exceeds the limit of %d MB; check that it is the right file"
                .formatted(file, maxMegabytes));
      }
    }
    Charset encoding = isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    CharsetDecoder decoder = encoding.newDecoder();
    try {
      String text = decoder.decode(bytes).toString();
      return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      throw new UnreadableException(
          "%s is not valid %s: line %d contains the byte 0x%02x; save the file as UTF-8"
              .formatted(file, encoding.name(), line(bytes), bytes.get(bytes.position())));
    }
  }

  /**
   * Returns an error message for a missing {@code file}, which suggests a similarly named file in
   * the same directory.
   */
  public static String notFoundMessage(Path file) {
    List<String> siblings = new ArrayList<>();
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
        entries.forEach(entry -> siblings.add(String.valueOf(entry.getFileName())));
      } catch (IOException | DirectoryIteratorException _) {
        // Make no suggestion if the directory is unreadable.
      }
    }
    return "there is no file "
        + file
        + NearestName.hint(String.valueOf(file.getFileName()), siblings);
  }

  private static boolean isUtf16(ByteBuffer bytes) {
    if (bytes.remaining() < Character.BYTES) {
      return false;
    }
    char first = bytes.getChar(0);
    return first == BYTE_ORDER_MARK || first == Character.reverseBytes(BYTE_ORDER_MARK);
  }

  /** Returns the 1-based line number at the buffer's position. */
  private static int line(ByteBuffer bytes) {
    int line = 1;
    for (int i = 0; i < bytes.position(); i++) {
      line += bytes.get(i) == '\n' ? 1 : 0;
    }
    return line;
  }
}
