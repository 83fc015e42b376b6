package dev.faultline.harness.run.setup;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SystemChoice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the options and file keys that have no effect on any run of a command, before the first run
 * starts. {@link OptionRule} decides whether such an option is refused or gets a warning. Not
 * thread-safe.
 */
public final class IgnoredOptions {

  /** On the command line, these replace a part of a file, whose other keys may then not apply. */
  private static final List<ScenarioKey<?>> OVERRIDES =
      List.of(ClusterSettings.SYSTEM, ClusterSettings.CLUSTER, FaultSettings.PLAN);

  /** These specify where the nodes run, so nothing is left untested if they run elsewhere. */
  private static final List<String> PLACEMENT =
      List.of("nodes", "hosts", "endpoints", "chaos-file", "chaos-command", "simulated-as");

  /** One occurrence of an option, on the command line or at a position in a file. */
  private record Occurrence(ScenarioKey<?> key, Optional<String> filePosition) {}

  private record Problem(String reason, boolean isError) {}

  private final Map<Occurrence, Problem> ignored = new LinkedHashMap<>();
  private final Set<Occurrence> used = new HashSet<>();
  private final Set<String> argumentWarnings = new LinkedHashSet<>();

  /** Checks the options of a single run; see {@link #check()}. */
  public static List<String> check(GivenOptions given, RunRequest run) {
    IgnoredOptions options = new IgnoredOptions();
    options.add(given, run);
    return options.check();
  }

  /**
   * Returns a warning for each option that no run uses, and for each misspelled argument.
   *
   * @throws UserError if such an option asks for something to be tested
   */
  public List<String> check() {
    List<String> warnings = new ArrayList<>(argumentWarnings);
    ignored.forEach((option, problem) -> {
      String name = option.key().word();
      if (problem.isError()) {
        throw new UserError(
            option.filePosition().orElse("--" + name),
            "'" + name + "' would have no effect: " + problem.reason());
      }
      warnings.add(
          option.filePosition().map(position -> position + ": '" + name + "'").orElse("--" + name)
              + " is ignored: "
              + problem.reason());
    });
    return warnings;
  }

  /** Records which of the user's options take effect in {@code run}. */
  public void add(GivenOptions given, RunRequest run) {
    boolean overridesFile = OVERRIDES.stream().anyMatch(key -> isOnCommandLine(key, given));
    addOptions(given, run, key -> overridesFile && !key.word().equals("upgrade-rollback"));
    addDefaults(given, run, given.text(ClusterSettings.CLUSTER).isEmpty());
  }

  /** Like {@link #add}, for a hunt. It replaces a file's cluster, but must test everything else. */
  public void addHunted(GivenOptions given, RunRequest run) {
    addOptions(
        given,
        run,
        key -> PLACEMENT.contains(key.word()) || isOnCommandLine(FaultSettings.PLAN, given));
    addDefaults(given, run, /* isError= */ true);
  }

  private static boolean isOnCommandLine(ScenarioKey<?> key, GivenOptions given) {
    return given.text(key).isPresent() && given.filePosition(key).isEmpty();
  }

  /**
   * Checks the {@code run} defaults of the user's system file that ask for something to be tested.
   */
  private void addDefaults(GivenOptions given, RunRequest run, boolean isError) {
    if (!(run.scenario().system() instanceof SystemChoice.UserFile)
        || given.text(FaultSettings.PLAN).isPresent()) {
      return;
    }
    GivenOptions all = given.withDefaultsOf(run.scenario().system());
    for (ScenarioKey<?> key : all.chosenKeys()) {
      // As a default, a kind of rollback is meant for the runs that have an upgrade.
      if (given.text(key).isEmpty()
          && all.filePosition(key).isPresent()
          && !PLACEMENT.contains(key.word())
          && !key.word().equals("upgrade-rollback")) {
        record(
            new Occurrence(key, all.filePosition(key)),
            reasonToRejectOption(key, all, run).map(reason -> new Problem(reason, isError)));
      }
    }
  }

  private void addOptions(
      GivenOptions given, RunRequest run, Predicate<ScenarioKey<?>> isOverridden) {
    argumentWarnings.addAll(
        MisspelledArguments.warnings(run.scenario().system(), run.scenario().storedArguments()));

    for (ScenarioKey<?> key : given.chosenKeys()) {
      Occurrence option = new Occurrence(key, given.filePosition(key));
      boolean isError = !isOverridden.test(key) || option.filePosition().isEmpty();
      Optional<Problem> problem =
          reasonToRejectOption(key, given, run)
              .map(reason -> new Problem(reason, isError))
              .or(() ->
                  OptionRule.of(key)
                      .warning()
                      .evaluate(run)
                      .map(reason -> new Problem(reason, false)));
      record(option, problem);
    }
  }

  private void record(Occurrence option, Optional<Problem> problem) {
    if (problem.isEmpty()) {
      used.add(option);
      ignored.remove(option);
    } else if (!used.contains(option)) {
      ignored.putIfAbsent(option, problem.get());
    }
  }

  /** Returns whether every option has taken effect in some run so far. */
  public boolean isEmpty() {
    return ignored.isEmpty();
  }

  /** Returns the keys that a command line must omit in order to reproduce {@code run}. */
  public static List<ScenarioKey<?>> refusedKeys(GivenOptions given, RunRequest run) {
    return given.chosenKeys().stream()
        .filter(key -> reasonToRejectOption(key, given, run).isPresent())
        .toList();
  }

  /** Returns whether a system file is known to pass {@code --election} to the program. */
  public static boolean passesElectionTimeout(Scenario scenario) {
    return OptionRule.usesPlaceholder(scenario, "{election.ms}").orElse(false);
  }

  /** Returns the settings that a hunt of {@code scenario} would vary in vain. */
  public static List<ScenarioKey<?>> unusedSettings(Scenario scenario) {
    List<ScenarioKey<?>> keys = new ArrayList<>();
    if (OptionRule.noHeartbeatReason(scenario).isPresent()) {
      keys.add(ClusterSettings.HEARTBEAT);
    }
    if (OptionRule.noClientsReason(scenario).isPresent()) {
      keys.addAll(List.of(LoadSettings.CONCURRENCY, LoadSettings.CLIENTS, LoadSettings.RATE));
    }
    return keys;
  }

  private static Optional<String> reasonToRejectOption(
      ScenarioKey<?> key, GivenOptions given, RunRequest run) {
    Optional<String> reason = OptionRule.of(key).refusal().evaluate(run);
    if (!key.equals(ClusterSettings.NODES)) {
      return reason;
    }
    // The scenario has only the actual number, which roles, services or hosts may determine.
    int nodes = run.scenario().cluster().nodes();
    return given
        .text(key)
        .filter(text -> !text.matches("0*" + nodes))
        .map(_ -> reason.orElse("each host or endpoint is one node"));
  }
}
