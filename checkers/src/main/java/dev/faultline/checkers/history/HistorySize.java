package dev.faultline.checkers.history;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The size of a history file, estimated from a sample at its start.
 *
 * @param events the approximate number of events
 * @param textBytes the approximate uncompressed size, in bytes
 */
public record HistorySize(long events, long textBytes) {

  private static final int SAMPLE_BYTES = 1 << 20;

  /** Kept small so that read-ahead barely inflates the count of compressed bytes in the sample. */
  private static final int GZIP_BUFFER_BYTES = 1 << 12;

  public static HistorySize of(Path file) throws IOException {
    byte[] sample = new byte[SAMPLE_BYTES];
    int filled = 0;
    long consumed;
    boolean gzipped = HistoryInput.isGzipped(file);
    try (FileChannel raw = FileChannel.open(file);
        InputStream plain = Channels.newInputStream(raw);
        InputStream in = gzipped ? new GZIPInputStream(plain, GZIP_BUFFER_BYTES) : plain) {
      for (int count = 0; count >= 0 && filled < SAMPLE_BYTES; filled += Math.max(0, count)) {
        count = in.read(sample, filled, SAMPLE_BYTES - filled);
      }
      consumed = raw.position();
    } catch (EOFException | ZipException damaged) {
      consumed = Files.size(file);
    }
    long lines = 0;
    for (int i = 0; i < filled; i++) {
      lines += sample[i] == '\n' ? 1 : 0;
    }
    double scale = filled < SAMPLE_BYTES ? 1 : (double) Files.size(file) / Math.max(1, consumed);
    return new HistorySize((long) (lines * scale), (long) (filled * scale));
  }
}
