package dev.faultline.harness.simulation.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.math.LongMath;
import dev.faultline.harness.crash.CrashModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of a file that a process has mapped with MAP_SHARED. See mmap(2).
 *
 * @param file the file's current name on the host, which ends in " (deleted)" if it has been
 *     removed
 * @param position the file offset of the part
 */
public record SharedMapping(Path file, long inode, long position, long length, boolean isWritable) {

  /** Splits a line into addresses, permissions, offset, device, inode and path. */
  private static final Splitter FIELDS = Splitter.on(' ').omitEmptyStrings().limit(6);

  /**
   * Returns the parts of files that lie in a range of a process's memory.
   *
   * @param maps the process's {@code /proc/PID/maps}; see proc_pid_maps(5)
   */
  static List<SharedMapping> findInRange(Path maps, long address, long length, DiskLayout layout)
      throws IOException {
    List<SharedMapping> found = new ArrayList<>();
    long limit = LongMath.saturatedAdd(address, length);
    for (String line : Splitter.on('\n').split(new String(Files.readAllBytes(maps), UTF_8))) {
      boolean isShared = line.startsWith("s ", line.indexOf(' ') + 4);
      List<String> fields = isShared ? FIELDS.splitToList(line) : List.of();
      if (fields.size() == 6) {
        int dash = line.indexOf('-');
        long start = Long.parseUnsignedLong(line.substring(0, dash), 16);
        long end = Long.parseUnsignedLong(fields.getFirst().substring(dash + 1), 16);
        long from = Math.max(start, address);
        long to = Math.min(end, limit);
        if (from < to) {
          Path file = layout.onHost(toPathWithAsciiFallback(fields.getLast()));
          found.add(
              new SharedMapping(
                  file,
                  // On an overlay file system, the list can show the number in the lower layer.
                  Files.isRegularFile(file, NOFOLLOW_LINKS)
                      ? CrashModel.inode(file)
                      : Long.parseUnsignedLong(fields.get(4)),
                  Long.parseUnsignedLong(fields.get(2), 16) + from - start,
                  to - from,
                  fields.get(1).charAt(1) == 'w'));
        }
      }
    }
    return found;
  }

  private static Path toPathWithAsciiFallback(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException _) { // The host's locale supports only ASCII.
      return Path.of(CharMatcher.ascii().negate().replaceFrom(text, '?'));
    }
  }
}
