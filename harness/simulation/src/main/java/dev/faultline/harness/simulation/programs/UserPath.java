package dev.faultline.harness.simulation.programs;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.system.Launch;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets simulated programs find what is on the user's {@code PATH}, without showing them that
 * variable, which would make a run depend on the shell that starts it.
 *
 * <p>A directory precedes the standard ones only if it supplies a program that the command or its
 * scripts name. The other directories are passed in {@link NodePrograms#FALLBACK_PATH}.
 */
final class UserPath {

  private static final String PATH = "PATH";
  private static final List<String> STANDARD_DIRECTORIES =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");
  private static final int MAX_SCRIPT_BYTES = 1 << 16;

  /** Matches a word that a shell could look up: one that is not part of a path or an option. */
  private static final Pattern COMMAND =
      Pattern.compile("(?<![\\w./$-])[A-Za-z][\\w.+-]*(?![\\w/=])");

  /** Matches the end of a path that may lead to another script, as in {@code $dir/run.py}. */
  private static final Pattern FILE = Pattern.compile("/[\\w./+-]+");

  private UserPath() {}

  /**
   * Returns {@code launch} with access to the user's programs, unless it sets {@code PATH} itself.
   */
  static Launch addTo(Launch launch) throws IOException {
    return addTo(launch, userPath());
  }

  static Launch addTo(Launch launch, String path) throws IOException {
    return withPathIfUnset(launch, neededDirectories(launch, path), path);
  }

  /** Like {@link #addTo(Launch)}, but only if the program would otherwise find other programs. */
  static Launch addIfNeeded(Launch launch) throws IOException {
    return addIfNeeded(launch, userPath());
  }

  static Launch addIfNeeded(Launch launch, String path) throws IOException {
    List<String> needed = neededDirectories(launch, path);
    return needed.isEmpty() ? launch : withPathIfUnset(launch, needed, path);
  }

  /** Like {@link #addIfNeeded(Launch)}, for a launch that runs {@code script} through a wrapper. */
  static Launch addIfNeededBy(Path script, Launch launch) throws IOException {
    return addIfNeededBy(script, launch, userPath());
  }

  static Launch addIfNeededBy(Path script, Launch launch, String path) throws IOException {
    List<String> needed = neededDirectories(Launch.of(List.of(script.toString())), path);
    return needed.isEmpty() ? launch : withPathIfUnset(launch, needed, path);
  }

  private static String userPath() {
    return System.getenv().getOrDefault(PATH, "");
  }

  private static Launch withPathIfUnset(Launch launch, List<String> needed, String path) {
    List<String> fallback = new ArrayList<>(withStandardDirectories(path));
    fallback.removeAll(STANDARD_DIRECTORIES);
    return launch.environment().containsKey(PATH)
        ? launch
        : launch.with(
            ImmutableMap.of(
                PATH,
                String.join(":", withStandardDirectories(String.join(":", needed))),
                NodePrograms.FALLBACK_PATH,
                String.join(":", fallback)));
  }

  /** Returns the entries of {@code path} without which {@code launch} would find other programs. */
  private static List<String> neededDirectories(Launch launch, String path) throws IOException {
    List<String> userDirectories = withStandardDirectories(path);
    Set<String> commands = new LinkedHashSet<>();
    addCommands(launch, commands, new LinkedHashSet<>());
    Set<String> needed = new LinkedHashSet<>();
    while (true) { // An added directory may hide a standard program that the user would find first.
      List<String> ordered = userDirectories.stream().filter(needed::contains).toList();
      List<String> searched = withStandardDirectories(String.join(":", ordered));
      for (String command : commands) {
        Optional<String> wanted = find(command, userDirectories);
        Optional<String> found = find(command, searched);
        // Directories are compared: a link in a Python virtual environment differs from its target,
        // but /bin may be /usr/bin.
        if (wanted.isPresent()
            && (found.isEmpty()
                || !Files.isSameFile(Path.of(wanted.get()), Path.of(found.get())))) {
          needed.add(wanted.get());
        }
      }
      if (needed.size() == ordered.size()) {
        return ordered;
      }
    }
  }

  /** Collects the words that {@code launch}, or a script that it names, could look up. */
  private static void addCommands(Launch launch, Set<String> commands, Set<Path> seen)
      throws IOException {
    Path program = Path.of(launch.words().getFirst());
    String text = script(program, launch);
    COMMAND.matcher(text).results().map(MatchResult::group).forEach(commands::add);
    List<String> bases = new ArrayList<>(List.of("/", program.resolveSibling("").toString()));
    launch.words().stream()
        .filter(word -> word.startsWith("/") && new File(word).isDirectory())
        .forEach(bases::add);
    for (String name : FILE.matcher(text).results().map(MatchResult::group).distinct().toList()) {
      for (String base : bases) {
        Path file = Path.of(base, name).normalize();
        boolean isScript =
            Files.isRegularFile(file) && (Files.isExecutable(file) || name.endsWith(".sh"));
        if (isScript
            && STANDARD_DIRECTORIES.stream().noneMatch(file::startsWith)
            && seen.add(file.toRealPath())) {
          addCommands(Launch.of(List.of(file.toString())), commands, seen);
        }
      }
    }
  }

  /** Returns the text in which {@code program} may name other programs. */
  private static String script(Path program, Launch launch) throws IOException {
    if (String.valueOf(program.getFileName()).matches("(ba|da|z)?sh|env")) {
      return String.join(" ", launch.words().subList(1, launch.words().size()));
    }
    if (!Files.isRegularFile(program)
        || !Files.isReadable(program)
        || Files.size(program) > MAX_SCRIPT_BYTES) {
      return "";
    }
    String text = Files.readString(program, StandardCharsets.ISO_8859_1);
    String interpreter = text.lines().findFirst().filter(line -> line.startsWith("#!")).orElse("");
    return interpreter.matches(".*sh\\b.*")
        ? interpreter + text.replaceAll("(?m)(^|\\s)#.*", " ")
        : interpreter;
  }

  private static List<String> withStandardDirectories(String path) {
    return Stream.concat(Splitter.on(':').splitToStream(path), STANDARD_DIRECTORIES.stream())
        .filter(directory -> directory.startsWith("/"))
        .distinct()
        .toList();
  }

  /** Returns the first of {@code directories} that has the program {@code name}. */
  private static Optional<String> find(String name, List<String> directories) {
    return directories.stream()
        .filter(directory ->
            Files.isRegularFile(Path.of(directory, name))
                && Files.isExecutable(Path.of(directory, name)))
        .findFirst();
  }
}
