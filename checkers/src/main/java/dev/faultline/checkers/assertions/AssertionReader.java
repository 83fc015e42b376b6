package dev.faultline.checkers.assertions;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tails the files to which programs write assertion reports, and returns only the reports that add
 * new information. Whenever a failed assertion may have been lost, it returns a report with the
 * outcome {@link Assertion.Outcome#UNREADABLE}. This class is not thread-safe.
 */
public final class AssertionReader {

  /** The name of the assertion file in a node's log directory. */
  public static final String FILE = "assertions.jsonl";

  /** The name of the file in the same directory that programs without an SDK append to. */
  public static final String FALLBACK_FILE = "sdk.jsonl";

  /** How the names of the files of test commands begin. */
  public static final String COMMAND_FILE_PREFIX = "assertions-command-";

  /** Matches these two files, and those of earlier incarnations and of test commands. */
  private static final String FILE_GLOB = "{assertions,sdk}*.jsonl";

  /**
   * The maximum number of non-failing assertions that are reported. Without a limit, a program that
   * uses a new message for each request would flood the history. Failures are always reported.
   */
  private static final int MAX_NON_FAILING = 10_000;

  /** C's stdio writes a file in blocks of this size, and the rest only when the program exits. */
  private static final int STDIO_BLOCK_BYTES = 4096;

  private final Set<String> bufferingPrograms = new TreeSet<>();
  private final Set<String> unusableGuidance = new TreeSet<>();

  /** The files by inode, where the platform has one, because a restart renames a node's files. */
  private final Map<Object, TailedFile> tails = new HashMap<>();

  private final Set<TailedFile> filesWithAssertions = new HashSet<>();

  /** Deduplication keys of the reports so far, each of which starts with the outcome. */
  private final Set<String> seen = new HashSet<>();

  /** The best guidance value from any program, by message. */
  private final Map<String, GuidanceValue> bestGuidance = new HashMap<>();

  /** Records a report and returns whether it adds new information. */
  public boolean add(Assertion report) {
    String name = report.type() + " " + report.message();
    return switch (report.outcome()) {
      case FAILED -> seen.add("broken at " + report.node() + " " + name);
      case REACHED -> seen.size() < MAX_NON_FAILING && seen.add("reached " + name);
      case DECLARED ->
          seen.size() < MAX_NON_FAILING
              && !seen.contains("reached " + name)
              && seen.add("expected " + name);
      case GUIDANCE ->
          report
              .guidanceValue()
              .filter(value -> recordIfBestGuidance(report.message(), value))
              .isPresent();
      case UNREADABLE -> seen.add("unreadable at " + report.node());
      case SETUP_COMPLETE -> seen.add("setup complete");
    };
  }

  private boolean recordIfBestGuidance(String message, GuidanceValue value) {
    GuidanceValue previous = bestGuidance.get(message);
    boolean isCloser =
        previous == null ? bestGuidance.size() < MAX_NON_FAILING : previous.compareTo(value) < 0;
    if (isCloser) {
      bestGuidance.put(message, value);
    }
    return isCloser;
  }

  /** Returns the files in a program's output directory that may contain reports. */
  public static List<Path> filesIn(@Nullable Path directory) throws IOException {
    List<Path> files = new ArrayList<>(LogFiles.list(directory, FILE_GLOB));
    // Numbered files are in numerical order, and before the file of the current incarnation.
    files.sort(
        Comparator.comparing((Path file) -> file.endsWith(FILE) || file.endsWith(FALLBACK_FILE))
            .thenComparingInt(file -> file.toString().length()));
    return files;
  }

  /** Returns what the files do not show, after {@link #readRemaining}. */
  List<Property> unchecked() {
    List<Property> unchecked = new ArrayList<>();
    if (!bufferingPrograms.isEmpty()) {
      unchecked.add(
          Property.notShown(
              "last assertions",
              Cause.UNCHECKED,
              "the file of %s is empty or cut off, as when a program is killed with reports in its buffer; call setvbuf in the C++ SDK, or update it"
                  .formatted(String.join(", ", bufferingPrograms))));
    }
    if (!unusableGuidance.isEmpty()) {
      unchecked.add(
          Property.notShown(
              "guidance",
              Cause.UNCHECKED,
              "hunts ignore that of %s, which is neither numeric nor boolean"
                  .formatted(String.join(", ", unusableGuidance))));
    }
    return unchecked;
  }

  /** Returns the number of files that have been read. */
  public int fileCount() {
    return tails.size();
  }

  /**
   * Returns the new reports written since the previous call, in order. Of several improving
   * guidance values for one message, only the last is returned. This method blocks on file I/O.
   *
   * @param files each program's {@link #FILE}, by program name; it need not exist. The {@linkplain
   *     #filesIn other files} in its directory are read too
   */
  public List<Assertion> readNew(Map<String, Path> files) throws IOException {
    return readNewReports(files, /* isFinalRead= */ false);
  }

  /** Like {@link #readNew}, for the last call. It also reads last lines that have no line end. */
  public List<Assertion> readRemaining(Map<String, Path> files) throws IOException {
    return readNewReports(files, /* isFinalRead= */ true);
  }

  private List<Assertion> readNewReports(Map<String, Path> files, boolean isFinalRead)
      throws IOException {
    List<Assertion> reports = new ArrayList<>();
    for (Map.Entry<String, Path> program : files.entrySet()) {
      String node = program.getKey();
      Consumer<Assertion> sink =
          report -> {
            if (add(report)) {
              reports.add(report);
            }
          };
      for (Path file : filesIn(program.getValue().toAbsolutePath().getParent())) {
        try {
          readFile(node, file, isFinalRead, sink);
        } catch (IOException e) {
          // A file that has just been renamed is found under its new name by the next call.
          if (isFinalRead && !Files.notExists(file)) {
            sink.accept(
                Assertion.unreadable(
                    node, "wrote an assertion file that cannot be read", Json.of(e.toString())));
          }
        }
      }
    }
    reports.removeIf(one ->
        one.guidanceValue()
            .filter(value -> !value.equals(bestGuidance.get(one.message())))
            .isPresent());
    return reports;
  }

  private void readFile(String node, Path path, boolean isFinalRead, Consumer<Assertion> sink)
      throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    if (!attributes.isRegularFile()) {
      return;
    }
    TailedFile tail =
        tails.computeIfAbsent(
            Objects.requireNonNullElse(attributes.fileKey(), path), _ -> new TailedFile());
    if (!isFinalRead && tail.hadLength(attributes.size())) {
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      Object opened = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      if (!Objects.equals(opened, attributes.fileKey())) {
        return; // It was renamed while it was being opened.
      }
      if (tail.rewindIfRewritten(file) && filesWithAssertions.contains(tail)) {
        sink.accept(
            Assertion.unreadable(
                node,
                "ran several processes that overwrote each other's assertions; set"
                    + " ANTITHESIS_SDK_LOCAL_OUTPUT=$ANTITHESIS_OUTPUT_DIR/assertions-NAME.jsonl"
                    + " with a different NAME for each",
                Json.NULL));
      }
      // SSH hosts create both standard files in advance, so an empty one means nothing there.
      if (isFinalRead
          && attributes.size() % STDIO_BLOCK_BYTES == 0
          && (attributes.size() > 0 || !Files.exists(path.resolveSibling(FALLBACK_FILE)))) {
        bufferingPrograms.add(node);
      }
      boolean isCommandFile = String.valueOf(path.getFileName()).startsWith(COMMAND_FILE_PREFIX);
      tail.read(
          file,
          (line, terminated) -> {
            if (Assertion.isAssertion(line)) {
              filesWithAssertions.add(tail);
            }
            if (isFinalRead && !terminated && ReportParser.isIncomplete(line)) {
              bufferingPrograms.add(node);
            } else if (isFinalRead && Assertion.isUnusableGuidance(line)) {
              unusableGuidance.add(node);
            }
            if (terminated || isFinalRead) {
              parse(node, line, terminated).stream()
                  // A test command cannot announce that test commands may start.
                  .filter(
                      one -> !isCommandFile || one.outcome() != Assertion.Outcome.SETUP_COMPLETE)
                  .forEach(sink);
            }
          });
    }
  }

  /**
   * Parses a line. A report that ends prematurely is skipped if no line end follows it, because
   * that is what remains when its writer is killed.
   */
  private static List<Assertion> parse(String node, String line, boolean terminated) {
    Optional<Assertion> parsed = Assertion.parse(node, line);
    if (parsed.isEmpty() || parsed.get().outcome() != Assertion.Outcome.UNREADABLE) {
      return parsed.stream().toList();
    }
    List<String> parts = ReportParser.split(line);
    List<Assertion> reports = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      boolean hasLineEnd = terminated && i == parts.size() - 1;
      if (hasLineEnd || !ReportParser.isIncomplete(parts.get(i))) {
        Assertion.parse(node, parts.get(i)).ifPresent(reports::add);
      }
    }
    return Collections.unmodifiableList(reports);
  }
}
