package dev.faultline.checkers.assertions;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tails the files to which programs append assertion reports, and returns only the reports that add
 * new information. This class is not thread-safe.
 */
public final class AssertionReader {

  /** The name of the assertion file in a node's log directory. */
  public static final String FILE = "assertions.jsonl";

  /** The maximum number of bytes per read. Longer lines are skipped. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The maximum number of non-failing assertions that are reported. Without a limit, a program that
   * uses a new message for each request would flood the history. Failures are always reported.
   */
  private static final int MAX_HELD = 10_000;

  /** The number of bytes read so far from each file. */
  private final Map<Path, Long> read = new HashMap<>();

  private final Set<String> known = new HashSet<>();

  /** The best guidance value from any program, by message. */
  private final Map<String, Nearness> nearest = new HashMap<>();

  /** Records a report and returns whether it adds new information. */
  public boolean add(Assertion report) {
    String name = report.type() + " " + report.message();
    return switch (report.outcome()) {
      case BROKEN -> known.add("broken at " + report.node() + " " + name);
      case REACHED -> known.size() < MAX_HELD && known.add("reached " + name);
      case EXPECTED ->
          known.size() < MAX_HELD
              && !known.contains("reached " + name)
              && known.add("expected " + name);
      case NEARER -> report.nearness().filter(now -> isNearer(report.message(), now)).isPresent();
    };
  }

  private boolean isNearer(String message, Nearness now) {
    Nearness before = nearest.get(message);
    boolean isNearer = before == null ? nearest.size() < MAX_HELD : before.compareTo(now) < 0;
    if (isNearer) {
      nearest.put(message, now);
    }
    return isNearer;
  }

  /**
   * Returns the new reports written since the previous call, in order. Of several improving
   * guidance values for one message, only the last is returned. This method blocks on file I/O.
   *
   * @param files each program's assertion file, by program name; the files need not exist yet
   */
  public List<Assertion> next(Map<String, Path> files) throws IOException {
    List<Assertion> report = new ArrayList<>();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      if (Files.isRegularFile(file.getValue())) {
        read(file.getKey(), file.getValue(), report);
      }
    }
    report.removeIf(
        one -> one.nearness().filter(then -> !then.equals(nearest.get(one.message()))).isPresent());
    return report;
  }

  private void read(String node, Path path, List<Assertion> report) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      long from = read.getOrDefault(path, 0L);
      if (from > file.length()) {
        from = 0; // The file was truncated or replaced.
      }
      byte[] bytes = new byte[(int) Math.min(MAX_BYTES, file.length() - from)];
      while (bytes.length > 0) {
        file.seek(from);
        file.readFully(bytes);
        int end = lastLineEnd(bytes);
        if (end == 0 && bytes.length < MAX_BYTES) {
          break; // The last line is not complete yet.
        }
        int taken = end == 0 ? bytes.length : end;
        new String(bytes, 0, taken, UTF_8)
            .lines()
            .flatMap(line -> Assertion.parse(node, line).stream())
            .filter(this::add)
            .forEach(report::add);
        from += taken;
        bytes = new byte[(int) Math.min(MAX_BYTES, file.length() - from)];
      }
      read.put(path, from);
    }
  }

  private static int lastLineEnd(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] != '\n') {
      end--;
    }
    return end;
  }
}
