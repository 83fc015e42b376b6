package dev.faultline.harness.hunt;

import dev.faultline.harness.simulation.sites.BinaryFunctions;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The functions or methods of an unmodified server that ran in a hunt, stored as {@code code.txt}
 * in the hunt's directory. Those that never ran are listed first, by package or file, because they
 * are untested.
 */
public final class MethodCoverageFile {

  public static final String FILE_NAME = "code.txt";

  private static final String NEVER_RAN_PREFIX = "never ";
  private static final String RAN_PREFIX = "ran   ";

  private static final int GROUPS_IN_SUMMARY = 5;

  /** A package or a source file. */
  private record Group(String name, List<String> neverRan, int size) {

    /**
     * Is highest for a large group that is half covered. One that hardly ran is probably an unused
     * feature.
     */
    int gapScore() {
      return Math.min(neverRan.size(), size - neverRan.size());
    }
  }

  private final Path file;

  /** Creates a handle for the coverage file of the hunt in {@code directory}. */
  public MethodCoverageFile(Path directory) {
    this.file = directory.resolve(FILE_NAME);
  }

  /** Deletes the file of an earlier hunt. */
  public void reset() throws IOException {
    OutputFile.of(file, OutputKind.CODE_COVERAGE).delete();
  }

  /**
   * Merges the coverage of further runs into the file.
   *
   * @param methods the functions of all loaded classes and binaries, and whether each has run
   */
  public void add(Map<String, Boolean> methods) throws IOException {
    if (methods.isEmpty()) {
      return; // The servers are scripts, or have no symbols.
    }
    NavigableMap<String, Boolean> all = readHasRunByMethod();
    methods.forEach((name, ran) -> all.merge(name, ran, Boolean::logicalOr));
    List<String> lines = new ArrayList<>();
    for (Group group : groupsWithGaps(all)) {
      lines.add(
          "# %s: %d of %d never ran".formatted(group.name, group.neverRan.size(), group.size));
      group.neverRan.forEach(name -> lines.add(NEVER_RAN_PREFIX + name));
    }
    all.keySet().stream().filter(all::get).forEach(name -> lines.add(RAN_PREFIX + name));
    OutputFile.of(file, OutputKind.CODE_COVERAGE).write(String.join("\n", lines) + "\n");
  }

  /** Merges the coverage of another shard into the file. */
  public void add(MethodCoverageFile shard) throws IOException {
    add(shard.readHasRunByMethod());
  }

  private static List<Group> groupsWithGaps(NavigableMap<String, Boolean> hasRunByMethod) {
    NavigableMap<String, List<String>> byGroup =
        hasRunByMethod.keySet().stream()
            .collect(
                Collectors.groupingBy(
                    MethodCoverageFile::groupOf, TreeMap::new, Collectors.toList()));
    List<Group> groups = new ArrayList<>();
    byGroup.forEach((group, names) ->
        groups.add(
            new Group(
                group,
                names.stream().filter(Predicate.not(hasRunByMethod::get)).toList(),
                names.size())));
    groups.removeIf(group -> group.neverRan.isEmpty());
    return groups;
  }

  /**
   * A native function is preceded by its group. That of a Java method is its package, if it has
   * one, or else its class.
   */
  private static String groupOf(String name) {
    int separator = name.indexOf(BinaryFunctions.GROUP_SEPARATOR);
    return separator >= 0
        ? name.substring(0, separator)
        : name.replaceFirst("(\\.[^.]*){1,2}$", "");
  }

  private static boolean isEntry(String line) {
    return line.startsWith(NEVER_RAN_PREFIX) || line.startsWith(RAN_PREFIX);
  }

  private NavigableMap<String, Boolean> readHasRunByMethod() throws IOException {
    NavigableMap<String, Boolean> methods = new TreeMap<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        if (isEntry(line)) {
          methods.put(line.substring(NEVER_RAN_PREFIX.length()), line.startsWith(RAN_PREFIX));
        }
      }
    }
    return methods;
  }

  /**
   * Returns the lines for a hunt's summary: the totals, and the largest gaps in code that is in
   * use.
   */
  public List<String> summary() throws IOException {
    NavigableMap<String, Boolean> methods = readHasRunByMethod();
    if (methods.isEmpty()) {
      return List.of();
    }
    long never = methods.values().stream().filter(ran -> !ran).count();
    List<String> lines = new ArrayList<>();
    lines.add(
        "code coverage: %s of %s never ran; see %s"
            .formatted(
                NumberText.count(never), NumberText.count(methods.size(), "function"), file));
    groupsWithGaps(methods).stream()
        .sorted(Comparator.comparingInt(Group::gapScore).reversed())
        .limit(GROUPS_IN_SUMMARY)
        .forEach(group ->
            lines.add(
                "  %s of %s in %s"
                    .formatted(
                        NumberText.count(group.neverRan.size()),
                        NumberText.count(group.size),
                        group.name)));
    return Collections.unmodifiableList(lines);
  }
}
