package dev.faultline.harness.scenario;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options that a user has set, and the scenario file that they override.
 *
 * @param file null if there is none
 */
public record ScenarioSource(Map<ScenarioKey<?>, String> overrides, @Nullable Path file) {

  /** Reads the file, and returns all options. */
  public GivenOptions load() throws IOException {
    GivenOptions options = GivenOptions.ofOptions(overrides);
    if (file == null) {
      return options;
    }
    try {
      return GivenOptions.read(file).overlaidWith(options);
    } catch (NoSuchFileException _) {
      throw new UserError("--file", TextFile.notFoundMessage(file));
    }
  }

  /**
   * Like {@link #load}, but the scenario of a run gets that run's build, unless the user names one.
   */
  public GivenOptions loadWithStoredBuild() throws IOException {
    if (file == null
        || !Files.exists(file)
        || !StoredScenario.isOfRun(file)
        || Stream.of(
                ClusterSettings.PROGRAM,
                ClusterSettings.SYSTEM,
                ClusterSettings.IMAGE,
                ClusterSettings.PLUGIN)
            .anyMatch(overrides::containsKey)) {
      return load();
    }
    return StoredScenario.read(new RunDirectory(file.resolveSibling("")), null)
        .overlaidWith(GivenOptions.ofOptions(overrides));
  }

  /**
   * Returns the command that reproduces a run, including the randomly chosen options in {@code
   * generated} (at least the seed). Returns an empty list if the command would depend on a file
   * that may be missing or different later or on another machine. Such a run must be reproduced
   * from its run directory.
   */
  public List<String> reproduceCommands(Map<ScenarioKey<?>, String> generated) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>(overrides);
    if (options.containsKey(FaultSettings.PLAN) || (file != null && !isInCheckout(file))) {
      return List.of();
    }
    options.keySet().removeAll(generated.keySet());
    options.putAll(generated);
    List<String> arguments = new ArrayList<>(List.of("run"));
    if (file != null) {
      arguments.add("-f");
      arguments.add(ShellCommand.portablePath(file));
    }
    options.forEach((key, text) -> arguments.addAll(key.arguments(text)));
    return List.of(ShellCommand.of(arguments));
  }

  /**
   * Returns whether {@code file} can be expected in every checkout: it is below the working
   * directory, but not in {@code results}.
   */
  private static boolean isInCheckout(Path file) {
    Path portable = Path.of(ShellCommand.portablePath(file));
    return !portable.isAbsolute() && !portable.startsWith("..") && !portable.startsWith("results");
  }
}
