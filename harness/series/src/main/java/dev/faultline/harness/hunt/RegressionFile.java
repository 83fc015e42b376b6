package dev.faultline.harness.hunt;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.results.OutputFile;
import dev.faultline.results.migration.EarlierOptions;
import dev.faultline.results.text.SecretMask;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that lists runs which once found a violation. Each line is the command that reproduces one
 * run, followed by its finding as a {@code #} comment. Users may paste from it, edit it and commit
 * it.
 *
 * @param path the file's location; it need not exist
 */
public record RegressionFile(Path path) {

  private static final String HEADER =
      """
      # Runs that failed in earlier hunts. 'faultline hunt' repeats them first.
      """;

  private static final String COMMAND_PREFIX = "./faultline run ";

  /**
   * Matches a quoted string or an escaped character. The next pattern matches a whole shell word.
   */
  private static final Pattern QUOTED_OR_ESCAPED = Pattern.compile("(?s)'([^']*)'|\\\\(.)");

  private static final Pattern SHELL_WORD =
      Pattern.compile("(?s)\\s*((?!#)(?:'[^']*'|\\\\.|[^\\s'\\\\]++)++)");
  private static final Pattern UNCLOSED_QUOTE = Pattern.compile("\\s*[^\\s#]*'");
  private static final String PLUGIN_OPTION = "--" + ClusterSettings.PLUGIN.word();

  private static final Pattern SYSTEM_COMMENT = Pattern.compile(" \\[system (.*?)] ");
  private static final Pattern BUILD_ID_COMMENT = Pattern.compile(" # build (\\p{XDigit}+): ");

  /**
   * A listed run.
   *
   * @param build the {@linkplain ProgramChecksums#id identifier} of the programs with which it
   *     failed; empty if none was recorded
   * @param system the name of the system of a file; empty if none was recorded
   * @param hasEarlierSimulation whether the simulation has changed since, so that its seed gives
   *     another run
   */
  record Entry(
      SequencedMap<ScenarioKey<?>, String> options,
      String build,
      String system,
      boolean hasEarlierSimulation) {}

  /**
   * Checks, before a hunt starts, that runs can be appended to the file.
   *
   * @param inputs the other files that the command reads
   * @throws UserError if it has other content than runs and comments
   */
  public void check(List<Path> inputs) throws IOException {
    OutputFile.requireNoInput(path, inputs);
    var _ = entries();
  }

  /** Returns the part of a comment that names the system of a file. */
  public static String systemNote(String system) {
    return "[system " + system + "] ";
  }

  /**
   * Returns the options of each listed run; empty if the file does not exist.
   *
   * @throws UserError if a line is not a valid command; the error names the line
   */
  public List<SequencedMap<ScenarioKey<?>, String>> read() throws IOException {
    return entries().stream().map(Entry::options).toList();
  }

  List<Entry> entries() throws IOException {
    List<Entry> runs = new ArrayList<>();
    if (!Files.exists(path)) {
      return runs;
    }
    List<String> lines = TextFile.read(path).lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        Matcher system = SYSTEM_COMMENT.matcher(line);
        Matcher build = BUILD_ID_COMMENT.matcher(line);
        Map<String, String> options = options(line, path + ":" + (i + 1));
        runs.add(
            new Entry(
                new StoredOptions().convert(options),
                build.find() ? build.group(1) : "",
                system.find() ? system.group(1) : "",
                EarlierOptions.needEarlierSimulation(options, /* isRecordedRun= */ true)));
      }
    }
    return runs;
  }

  private static Map<ScenarioKey<?>, String> withDiskModel(Map<ScenarioKey<?>, String> run) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>(run);
    options.putIfAbsent(
        SimulatorFaultOptions.DISK_MODEL, SimulatorFaultOptions.DISK_MODEL.defaultText());
    return options;
  }

  /** Parses one listed command into its scenario options. */
  private static Map<String, String> options(String line, String errorLocation) {
    if (!line.startsWith(COMMAND_PREFIX)) {
      throw new UserError(errorLocation, "each line must start with '" + COMMAND_PREFIX + "'");
    }
    List<String> arguments = splitArguments(line.substring(COMMAND_PREFIX.length()), errorLocation);
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 0; i < arguments.size(); i += 2) {
      String argument = arguments.get(i);
      String name = argument.replaceFirst("^--", "");
      boolean isPluginOption =
          Scenario.key(EarlierOptions.currentKey(name)).isEmpty()
              && !EarlierOptions.isRemoved(name, "");
      if (!argument.startsWith("--") || (isPluginOption && !arguments.contains(PLUGIN_OPTION))) {
        throw new UserError(errorLocation, "unknown option " + argument);
      }
      if (i + 1 == arguments.size()) {
        throw new UserError(errorLocation, argument + " has no value");
      }
      options.put(name, arguments.get(i + 1));
    }
    if (!options.containsKey(Scenario.SEED.word())) {
      throw new UserError(errorLocation, "--seed is missing, so the run cannot be reproduced");
    }
    return options;
  }

  /**
   * Splits a shell command line into words, up to a comment. Supports the quoting that {@link
   * ShellCommand} produces.
   */
  private static List<String> splitArguments(String line, String errorLocation) {
    List<String> words = new ArrayList<>();
    Matcher matcher = SHELL_WORD.matcher(line);
    while (matcher.lookingAt()) {
      words.add(QUOTED_OR_ESCAPED.matcher(matcher.group(1)).replaceAll("$1$2"));
      matcher.region(matcher.end(), line.length());
    }
    if (matcher.usePattern(UNCLOSED_QUOTE).lookingAt()) {
      throw new UserError(errorLocation, "a closing quote is missing");
    }
    return words;
  }

  /**
   * Appends a run unless it is already listed.
   *
   * @param build the identifier of its programs; empty if there is none
   * @param finding its finding, in one sentence
   */
  public void add(Map<ScenarioKey<?>, String> options, String build, String finding)
      throws IOException {
    if (read().stream()
        .map(RegressionFile::withDiskModel)
        .anyMatch(withDiskModel(options)::equals)) {
      return;
    }
    List<String> arguments = new ArrayList<>(List.of("run"));
    options.forEach((key, text) -> arguments.addAll(key.arguments(text)));
    String line =
        ShellCommand.ofCheckout(arguments)
            + "  # "
            + (build.isEmpty() ? "" : "build " + build + ": ")
            + finding.lines().findFirst().orElse("").strip()
            + "\n";
    String existingText = Files.exists(path) ? TextFile.read(path) : "";
    String prefix = existingText.isEmpty() ? HEADER : existingText.endsWith("\n") ? "" : "\n";
    OutputFile.append(
        path, (prefix + SecretMask.OUTPUT.mask(line)).getBytes(StandardCharsets.UTF_8));
  }
}
