package dev.faultline.harness.simulation.programs;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Passes the user's {@code PATH} to simulated programs, as real processes inherit it.
 *
 * <p>The environment is an input of a simulated run. To keep the seeds of a system reproducible
 * from any shell, a system without roles gets the user's {@code PATH} only if that changes which
 * programs its command or start script names.
 */
final class UserPath {

  private static final String PATH = "PATH";
  private static final List<String> STANDARD_DIRECTORIES =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");
  private static final int MAX_SCRIPT_BYTES = 1 << 16;

  /** Matches a word that a shell could look up: one that is not part of a path or an option. */
  private static final Pattern COMMAND =
      Pattern.compile("(?<![\\w./$-])[A-Za-z][\\w.+-]*(?![\\w/=])");

  private UserPath() {}

  /** Returns {@code launch} with the user's {@code PATH}, unless it sets one itself. */
  static Launch addTo(Launch launch) {
    return addTo(launch, System.getenv().getOrDefault(PATH, ""));
  }

  private static Launch addTo(Launch launch, String path) {
    return launch.environment().containsKey(PATH)
        ? launch
        : launch.with(ImmutableMap.of(PATH, String.join(":", directories(path))));
  }

  /** Like {@link #addTo(Launch)}, but only if the program would otherwise find other programs. */
  static Launch addIfNeeded(Launch launch) throws IOException {
    return addIfNeeded(launch, System.getenv().getOrDefault(PATH, ""));
  }

  /** Like {@link #addIfNeeded(Launch)}, for a launch that runs {@code script} through a wrapper. */
  static Launch addIfNeededBy(Path script, Launch launch) throws IOException {
    return addIfNeededBy(script, launch, System.getenv().getOrDefault(PATH, ""));
  }

  static Launch addIfNeededBy(Path script, Launch launch, String path) throws IOException {
    Launch direct = new Launch(List.of(script.toString()), ImmutableMap.of());
    return addIfNeeded(direct, path).equals(direct) ? launch : addTo(launch, path);
  }

  static Launch addIfNeeded(Launch launch, String path) throws IOException {
    Path program = Path.of(launch.words().getFirst());
    List<String> standard = new ArrayList<>(STANDARD_DIRECTORIES);
    if (program.getParent() != null
        && !STANDARD_DIRECTORIES.contains(program.getParent().toString())) {
      standard.addFirst(program.getParent().toString());
    }
    List<String> userDirectories = directories(path);
    for (String argument :
        COMMAND
            .matcher(script(program, launch))
            .results()
            .map(MatchResult::group)
            .distinct()
            .toList()) {
      Optional<Path> found = find(argument, userDirectories);
      if (found.isPresent() && !found.equals(find(argument, standard))) {
        return addTo(launch, path);
      }
    }
    return launch;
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

  private static List<String> directories(String path) {
    return Stream.concat(Splitter.on(':').splitToStream(path), STANDARD_DIRECTORIES.stream())
        .filter(directory -> directory.startsWith("/"))
        .distinct()
        .toList();
  }

  private static Optional<Path> find(String name, List<String> directories) throws IOException {
    for (String directory : directories) {
      Path file = Path.of(directory, name);
      if (Files.isRegularFile(file) && Files.isExecutable(file)) {
        // A link in a Python virtual environment differs from its target, but /bin may be /usr/bin.
        return Optional.of(Path.of(directory).toRealPath().resolve(name));
      }
    }
    return Optional.empty();
  }
}
