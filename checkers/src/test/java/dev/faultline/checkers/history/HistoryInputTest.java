package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryInputTest {

  private static final String MARK = "\ufeff";

  @TempDir Path directory;

  @Test
  void readsPlainAndGzippedTextWithAndWithoutAMark() throws IOException {
    for (String text : new String[] {"", "\n", "{", "{}", "\u00ef\u00bb?", "{\"f\":\"read\"}\n"}) {
      for (byte[] bytes : new byte[][] {text.getBytes(UTF_8), (MARK + text).getBytes(UTF_8)}) {
        assertThat(read(bytes)).isEqualTo(text);
        assertThat(read(gzip(bytes))).isEqualTo(text);
      }
    }
  }

  /** However early the writer was killed. */
  @Test
  void endsWhereGzipDataEndTooEarly() throws IOException {
    StringBuilder text = new StringBuilder();
    new Random(1).ints(5_000, 'a', 'z').forEach(text::appendCodePoint);
    String whole = text.toString();
    byte[] gzipped = gzip(whole.getBytes(UTF_8));
    for (int length = 2; length < gzipped.length; length += 97) {
      Path file = file(Arrays.copyOf(gzipped, length));
      try (HistoryInput in = HistoryInput.open(file)) {
        assertThat(whole).startsWith(new String(in.readAllBytes(), UTF_8));
        assertThat(in.isTruncated()).isTrue();
      }
    }
    assertThat(read(Arrays.copyOf(gzipped, gzipped.length - 1))).isEqualTo(whole);
  }

  @Test
  void closesTheFileWhereverItEnds() throws IOException {
    byte[] gzipped = gzip("{}\n".getBytes(UTF_8));
    for (int length = 0; length <= gzipped.length; length++) {
      AtomicBoolean closed = new AtomicBoolean();
      InputStream file =
          new ByteArrayInputStream(gzipped, 0, length) {
            @Override
            public void close() {
              closed.set(true);
            }
          };
      HistoryInput.open(directory.resolve("history"), file).close();
      assertThat(closed).as("after %d bytes", length).isTrue();
    }
  }

  @Test
  void namesTheFileWhoseGzipDataAreDamaged() throws IOException {
    byte[] gzipped = gzip("{}\n".repeat(1_000).getBytes(UTF_8));
    gzipped[gzipped.length - 6] ^= 1; // In the checksum.
    assertThatThrownBy(() -> read(gzipped))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageStartingWith(directory.resolve("history") + ": the gzip data is corrupt after ")
        .hasMessageEndingWith("; copy or download the file again");
    gzipped[2] = 99; // There is no such method.
    assertThatThrownBy(() -> read(gzipped)).hasMessageContaining(": the gzip data is corrupt");
  }

  @Test
  void refusesOtherEncodingsAndDirectories() {
    byte[] windows = "{:process 0, :type :invoke, :f :write, :value \"é\"}".getBytes(ISO_8859_1);
    assertThatThrownBy(() -> HistoryImport.read(file(windows), Optional.empty()))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("history: it is not UTF-8; convert it, for example with iconv");
    assertThatThrownBy(() -> HistoryInput.open(directory))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessage(directory + ": the directory contains no history; pass a history file");
  }

  @Test
  void readsUtf16AsWindowsSavesIt() throws IOException {
    String text = "{\"f\":\"é€😀\"}\r\n".repeat(3_000);
    for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
      assertThat(read((MARK + text).getBytes(charset))).isEqualTo(text);

      assertThat(read(gzip((MARK + text).getBytes(charset)))).isEqualTo(text);
    }
    byte[] half = Arrays.copyOf((MARK + "{}").getBytes(UTF_16LE), 5);
    assertThatThrownBy(() -> read(half))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("the text starts as UTF-16 but is malformed");
  }

  @ParameterizedTest
  @CsvSource({
    "425a6839314159, compressed with bzip2; unpack it with bunzip2 -k",
    "fd377a585a000004, compressed with xz; unpack it with unxz -k",
    "28b52ffd04, compressed with zstd; unpack it with unzstd",
    "5d00008000ffff, compressed with lzma; unpack it with unlzma -k",
    "504b030414, a zip archive; unpack it with unzip",
  })
  void namesWhatHasToBeUnpackedFirst(String beginning, String message) {
    assertThatThrownBy(() -> read(HexFormat.of().parseHex(beginning)))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("history: it is " + message);
  }

  @Test
  void namesAnArchiveWhoseFirstBytesAreTheNameOfAFile() throws IOException {
    byte[] tar = Arrays.copyOf("h".getBytes(UTF_8), 512);
    System.arraycopy("ustar".getBytes(UTF_8), 0, tar, 257, 5);
    for (byte[] archive : List.of(tar, gzip(tar))) {
      assertThatThrownBy(() -> read(archive)).hasMessageContaining("it is a tar archive; unpack");
    }
  }

  /** Each reader would get a part of a pipe, and take it for the whole. */
  @Test
  @Tag("nightly")
  void refusesWhatGivesItsContentOnlyOnce() {
    Path device = Path.of("/dev/null");
    assumeThat(device).exists();
    for (ThrowingCallable reader :
        List.<ThrowingCallable>of(
            () -> HistoryInput.open(device).close(),
            () -> HistorySize.of(device),
            () -> HistoryImport.read(device, Optional.empty()))) {
      assertThatThrownBy(reader)
          .isInstanceOf(HistoryFormatException.class)
          .hasMessage(
              "/dev/null: it is not a regular file, and a history must be readable more than once; copy it to a"
                  + " file first");
    }
  }

  @Test
  void knowsHowLargeAFileIsByItsBeginning() throws IOException {
    StringBuilder lines = new StringBuilder();
    new Random(1)
        .ints(60_000, 100_000, 1_000_000)
        .forEach(value ->
            lines
                .append("{\"type\":\"invoke\",\"f\":\"write\",\"process\":")
                .append(value)
                .append(",\"value\":1}\n"));
    byte[] text = lines.toString().getBytes(UTF_8);
    for (byte[] bytes : new byte[][] {text, gzip(text)}) {
      HistorySize size = HistorySize.of(file(bytes));
      assertThat(size.events()).isBetween(50_000L, 70_000L);
      assertThat(size.textBytes()).isBetween(text.length * 5L / 6, text.length * 7L / 6);
    }
  }

  /** Whoever reads it will say so. */
  @Test
  void judgesTheSizeOfDamagedFilesToo() throws IOException {
    byte[] damaged = gzip(new byte[100]);
    damaged[damaged.length - 6] ^= 1;
    assertThat(HistorySize.of(file(damaged)).events()).isZero();
    damaged[2] = 99;
    assertThat(HistorySize.of(file(damaged)).events()).isZero();
    assertThat(HistorySize.of(file(Arrays.copyOf(damaged, 2))).events()).isZero();
  }

  private String read(byte[] bytes) throws IOException {
    try (InputStream in = HistoryInput.open(file(bytes))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("history"), bytes);
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(zipped)) {
      out.write(bytes);
    }
    return zipped.toByteArray();
  }
}
