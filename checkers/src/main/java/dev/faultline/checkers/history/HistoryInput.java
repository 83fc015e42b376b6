package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The content of a history file as a UTF-8 stream. Gzip compression is detected from the content,
 * not from the file name.
 *
 * <p>Corrupt gzip data is rejected as malformed. Truncated gzip data, as a killed writer leaves
 * behind, is read as far as possible, and {@link #isTruncated} reports the truncation. A byte order
 * mark is skipped, and the text is converted if the mark is that of UTF-16. Other compression and
 * binary formats are rejected with a message that names the format.
 */
public final class HistoryInput extends FilterInputStream {

  /** The limit for one row, which leaves room to parse it in a heap of 512 MB. */
  static final int MAX_ROW_MEGABYTES = 64;

  private static final int GZIP_BUFFER_BYTES = 1 << 16;
  private static final int GZIP_MAGIC = 0x1f8b;
  private static final String UTF_8_BOM_HEX = "efbbbf";

  /** The number of bytes needed to identify the file type. */
  private static final int SIGNATURE_BYTES = 262;

  /**
   * The signatures of unsupported archive and binary formats. The columns are the offset, the magic
   * bytes in hexadecimal, a description and advice.
   */
  private static final String UNSUPPORTED_SIGNATURES =
      """
      0    425a68        compressed with bzip2  unpack it with bunzip2 -k
      0    fd377a585a00  compressed with xz    unpack it with unxz -k
      0    28b52ffd      compressed with zstd  unpack it with unzstd
      0    04224d18      compressed with lz4   unpack it with unlz4
      0    5d0000        compressed with lzma  unpack it with unlzma -k
      0    504b0304      a zip archive         unpack it with unzip, and pass the history file inside
      0    504b0506      an empty zip archive  pass a history file
      0    377abcaf271c  a 7-Zip archive       unpack it with 7z x, and pass the history file inside
      257  7573746172    a tar archive         unpack it with tar -xf, and pass the history file inside
      0    4a455053454e  Jepsen's binary test.jepsen  pass the history.edn next to it
      """;

  /** The number of bytes that translators examine to recognize their input. */
  private static final int FIRST_TEXT_BYTES = 1 << 14;

  /**
   * The translators, in order. Markdown comes first, because a code fence may contain any of the
   * other formats.
   */
  private static final List<Translator> TRANSLATORS =
      List.of(
          MarkdownFences::translate,
          KafkaToolOutput::translate,
          DbcopSessions::translate,
          PorcupinePage::translate);

  private final @Nullable GzipInput gzip;

  /** The file that is being read, for error messages. */
  final Path file;

  private boolean isExhausted;
  private byte lastByte;
  private long rowLine;
  private long rowBytes;

  private HistoryInput(Path file, InputStream text, @Nullable GzipInput gzip) {
    super(text);
    this.file = file;
    this.gzip = gzip;
  }

  /**
   * Opens {@code file}.
   *
   * @throws HistoryFormatException if it is not a regular file, is not text, or has an unsupported
   *     encoding
   */
  static HistoryInput open(Path file) throws IOException {
    return open(file, openRaw(file));
  }

  /**
   * Opens the raw bytes of {@code file}, which must be a regular file. All readers use this method,
   * and most open the file several times: for its format, its size and its events. With a pipe,
   * each pass would consume part of the data, and the remainder would be mistaken for the whole
   * history.
   */
  static InputStream openRaw(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    if (attributes.isDirectory()) {
      throw new HistoryFormatException(
          file, "the directory contains no history", "pass a history file");
    }
    if (!attributes.isRegularFile()) {
      throw new HistoryFormatException(
          file,
          "it is not a regular file, and a history must be readable more than once",
          "copy it to a file first");
    }
    return Files.newInputStream(file);
  }

  /**
   * Decodes {@code content}, the bytes of {@code file}, and takes responsibility for closing it.
   */
  static HistoryInput open(Path file, InputStream content) throws IOException {
    BufferedInputStream in = new BufferedInputStream(content);
    try {
      if (peekFirstTwoBytes(in) != GZIP_MAGIC) {
        return new HistoryInput(file, translate(file, toUtf8WithoutBom(file, in)), null);
      }
      GzipInput gzip = GzipInput.of(file, in);
      InputStream text = toUtf8WithoutBom(file, new BufferedInputStream(gzip));
      return new HistoryInput(file, translate(file, text), gzip);
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  @Override
  public int read(byte[] into, int start, int length) throws IOException {
    ReadDeadline.check();
    int count = super.read(into, start, length);
    isExhausted |= count < 0;
    lastByte = count > 0 ? into[start + count - 1] : lastByte;
    rowBytes += count;
    if (rowLine > 0 && rowBytes > MAX_ROW_MEGABYTES << 20) {
      throw new HistoryFormatException(
          file,
          rowLine,
          1,
          "an event from here on exceeds the limit of " + MAX_ROW_MEGABYTES + " MB",
          "look for a missing quote or bracket");
    }
    return count;
  }

  static boolean isGzipped(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(openRaw(file))) {
      return peekFirstTwoBytes(in) == GZIP_MAGIC;
    }
  }

  /**
   * Returns whether the gzip data was truncated. Call this after reading to the end of the stream.
   */
  public boolean isTruncated() {
    return gzip != null && gzip.truncated;
  }

  /** Returns whether a read has reached the end of the text. */
  boolean isExhausted() {
    return isExhausted;
  }

  /** Returns the last byte that was read. */
  byte lastByte() {
    return lastByte;
  }

  /** Keeps decoders from reading ahead, which would make this look {@link #isExhausted} early. */
  @Override
  public int available() {
    return 0;
  }

  /** Limits the bytes that may be read until the next call, for a row after {@code line}. */
  void startRow(long line) {
    rowLine = line;
    rowBytes = 0;
  }

  static HistoryFormatException notUtf8(Path file) {
    return new HistoryFormatException(
        file, "it is not UTF-8", "convert it, for example with iconv -f WINDOWS-1252 -t UTF-8");
  }

  private static InputStream toUtf8WithoutBom(Path file, BufferedInputStream in)
      throws IOException {
    in.mark(SIGNATURE_BYTES);
    byte[] beginning = in.readNBytes(SIGNATURE_BYTES);
    in.reset();
    String hex = HexFormat.of().formatHex(beginning);
    rejectUnsupported(file, hex);
    if (hex.startsWith("feff") || hex.startsWith("fffe")) {
      return new ByteArrayInputStream(fromUtf16(file, in));
    }
    in.skipNBytes(hex.startsWith(UTF_8_BOM_HEX) ? UTF_8_BOM_HEX.length() / 2 : 0);
    return in;
  }

  /** Applies each translator that recognizes the text. Most texts pass through unchanged. */
  private static InputStream translate(Path file, InputStream text) throws IOException {
    InputStream in = text;
    String beginning = null;
    for (Translator translator : TRANSLATORS) {
      if (beginning == null) {
        in = new BufferedInputStream(in);
        in.mark(FIRST_TEXT_BYTES);
        beginning = new String(in.readNBytes(FIRST_TEXT_BYTES), UTF_8);
        in.reset();
      }
      InputStream translated = translator.translate(file, beginning, in);
      if (translated != null) {
        in = translated;
        beginning = null;
      }
    }
    return in;
  }

  /** Rejects archives and unsupported compression formats, naming the format and the fix. */
  private static void rejectUnsupported(Path file, String leadingBytesHex)
      throws HistoryFormatException {
    for (String line : UNSUPPORTED_SIGNATURES.lines().toList()) {
      String[] parts = line.split(" {2,}", -1);
      if (leadingBytesHex.startsWith(parts[1], 2 * Integer.parseInt(parts[0]))) {
        throw new HistoryFormatException(file, "it is " + parts[2], parts[3]);
      }
    }
  }

  private static byte[] fromUtf16(Path file, InputStream in) throws IOException {
    try (in) {
      return UTF_16
          .newDecoder()
          .decode(ByteBuffer.wrap(in.readAllBytes()))
          .toString()
          .getBytes(UTF_8);
    } catch (CharacterCodingException e) {
      HistoryFormatException error =
          new HistoryFormatException(
              file, "the text starts as UTF-16 but is malformed", "save it as UTF-8");
      error.initCause(e);
      throw error;
    }
  }

  private static int peekFirstTwoBytes(InputStream in) throws IOException {
    in.mark(SIGNATURE_BYTES);
    int magic = in.read() << Byte.SIZE | in.read();
    in.reset();
    return magic;
  }

  private static final class GzipInput extends FilterInputStream {
    private final Path file;

    /** The number of bytes decompressed so far. */
    private long read;

    private boolean truncated;

    private GzipInput(Path file, InputStream in) {
      super(in);
      this.file = file;
    }

    static GzipInput of(Path file, InputStream in) throws IOException {
      try {
        return new GzipInput(file, new GZIPInputStream(in, GZIP_BUFFER_BYTES));
      } catch (ZipException e) {
        throw corruptGzip(file, 0, e);
      } catch (EOFException withinTheHeader) {
        in.close();
        GzipInput empty = new GzipInput(file, InputStream.nullInputStream());
        empty.truncated = true;
        return empty;
      }
    }

    @Override
    public int read(byte[] into, int start, int length) throws IOException {
      try {
        int count = super.read(into, start, length);
        read += Math.max(0, count);
        return count;
      } catch (EOFException e) {
        truncated = true;
        return -1;
      } catch (ZipException e) {
        throw corruptGzip(file, read, e);
      }
    }

    private static HistoryFormatException corruptGzip(
        Path file, long decompressedBytes, ZipException cause) {
      HistoryFormatException error =
          new HistoryFormatException(
              file,
              "the gzip data is corrupt after %s bytes of text (%s)"
                  .formatted(decompressedBytes, cause.getMessage()),
              "copy or download the file again");
      error.initCause(cause);
      return error;
    }
  }
}
