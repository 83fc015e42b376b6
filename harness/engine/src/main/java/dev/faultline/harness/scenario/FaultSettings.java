package dev.faultline.harness.scenario;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;

/**
 * The fault settings of a run: either the fault kinds with their interval and duration, or an
 * explicit plan.
 */
public record FaultSettings(
    List<FaultSpec> kinds,
    Duration interval,
    Duration duration,
    Optional<EndCondition> until,
    Optional<PlanSource> plan,
    boolean finalRestart,
    boolean awaitCatchUp,
    boolean requireProgress,
    boolean wipeOnRestart,
    List<String> corruptFiles,
    List<FailpointText> failpoints,
    List<FaultSequence> sequences) {

  /** Returns the names of the kinds in {@code --faults}; none if a plan replaces them. */
  public List<String> requestedKinds() {
    return plan.isPresent()
        ? List.of()
        : kinds.stream().map(spec -> spec.kind().label()).distinct().toList();
  }

  /** Returns whether {@code --corrupt-files} allows damage to the file at a relative path. */
  public Predicate<String> corruptible() {
    List<PathMatcher> globs = corruptFiles.stream().map(FaultSettings::glob).toList();
    return file -> globs.isEmpty() || globs.stream().anyMatch(glob -> glob.matches(Path.of(file)));
  }

  /** As in .gitignore, a pattern matches in any directory. */
  private static PathMatcher glob(String pattern) {
    try {
      return FileSystems.getDefault().getPathMatcher("glob:{,**/}" + pattern + "{,/**}");
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "'" + pattern + "' is not a valid pattern; use one such as *.wal or member/wal", e);
    }
  }

  private static List<String> parseCorruptFilePatterns(GivenOptions.RawValue given) {
    List<String> patterns =
        given.commaSeparatedElements().map(text -> text.replaceFirst("/$", "")).toList();
    for (String pattern : patterns) {
      var _ = glob(pattern);
      if (pattern.isEmpty()
          || pattern.startsWith("/")
          || List.of(pattern.split("/", -1)).contains("..")) {
        throw new IllegalArgumentException(
            "'"
                + pattern
                + "' is outside the node's data directory; use a relative pattern without '..'");
      }
    }
    return patterns;
  }

  /**
   * Returns whether faults are off by default. An existing cluster gets faults only on explicit
   * request.
   */
  private static boolean isOffByDefault(GivenOptions all) {
    return all.text(FaultSettings.FAULTS).isEmpty()
        && ClusterSettings.CLUSTER.read(all) == ClusterKind.EXISTING;
  }

  private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();

  static final String NONE = "none";

  /** The default faults for clusters that do not support network faults. */
  static final String NON_NETWORK_DEFAULTS = "kill,pause";

  public static final ScenarioKey<List<FaultSpec>> FAULTS =
      new ScenarioKey<List<FaultSpec>>(
              "faults",
              "FAULTS",
              "partition,kill,pause",
              "Comma-separated faults to inject, or none. See 'list faults'. Impossible default faults are left out. A fault may name a role, a node or a link, as in kill:db or slow:app-db.",
              (given, all) ->
                  all.isBlank(FaultSettings.FAULTS) || isOffByDefault(all)
                      ? List.of()
                      : specs(given, all),
              kinds -> kinds.isEmpty() ? NONE : kinds.toString())
          .unusedWhen(FaultSettings::unusedReasonIfPlanGiven);

  public static final ScenarioKey<Duration> EVERY =
      ScenarioKey.positiveDurationKey(
              "every",
              "6s",
              "Interval between faults of each kind. It is lengthened if it would leave no time between faults.")
          .unusedWhen(FaultSettings::timingUnusedReason);

  public static final ScenarioKey<Duration> FAULT_DURATION =
      ScenarioKey.positiveDurationKey("fault-duration", "3s", "How long each fault lasts.")
          .unusedWhen(FaultSettings::lengthUnusedReason);

  public static final ScenarioKey<Optional<EndCondition>> UNTIL =
      new ScenarioKey<Optional<EndCondition>>(
              "fault-until",
              "CONDITION",
              "",
              "End each fault as soon as a condition holds: 'N writes' (that many more are acknowledged) or other-leader. --fault-duration is then the upper limit.",
              (given, _) -> given.nonEmptyText().map(EndCondition::parse),
              until -> until.map(EndCondition::toString).orElse(""))
          .unusedWhen(FaultSettings::lengthUnusedReason);

  public static final ScenarioKey<Optional<PlanSource>> PLAN =
      new ScenarioKey<>(
          "plan",
          "FILE",
          "",
          "Inject exactly the faults of this plan instead of random ones: a file such as a run's plan.json, or its JSON text.",
          (given, _) -> given.nonEmptyText().map(PlanSource::parse),
          plan -> plan.map(source -> ScenarioKey.quoted(source.text())).orElse(""));

  public static final ScenarioKey<Boolean> FINAL_RESTART =
      ScenarioKey.flag(
              "final-restart",
              "Kill and restart all nodes at the end of the workload, so that damage to their files shows in the final reads.")
          .unusedWhen(FaultSettings::unusedReasonIfPlanGiven);

  public static final ScenarioKey<Boolean> AWAIT_CATCH_UP =
      ScenarioKey.flag(
              "await-catch-up",
              "Delay --final-restart until every node has caught up, so that it cannot hide a stuck one. Always on if the system file has 'status'.")
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                  !scenario.faults().finalRestart() && scenario.faults().plan().isEmpty(),
                  "there is no final restart (--final-restart)"));

  public static final ScenarioKey<Boolean> REQUIRE_PROGRESS =
      ScenarioKey.flag(
              "require-progress",
              "Require a healthy majority of simulated programs to accept writes while faults are active. The fault plan waits for it, so that it cannot repair a stuck cluster.")
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                      scenario.cluster().kind() != ClusterKind.SIMULATED,
                      "it requires --cluster simulated")
                  .or(() ->
                      Scenario.reasonIf(
                          scenario.faults().wipeOnRestart()
                              || scenario.upgrade().target().isPresent(),
                          "a majority may be unavailable after a wipe or during an upgrade"))
                  .or(() ->
                      Scenario.reasonIf(
                          CommandsWorkload.runsCommands(scenario.workload()),
                          "test commands generate the load")));

  public static final ScenarioKey<Boolean> WIPE_ON_RESTART =
      ScenarioKey.flag(
          "wipe-on-restart",
          "Erase the data of a killed node before restarting it. Few systems tolerate this; 'doctor --system' uses it to check that a test detects data loss.");

  public static final ScenarioKey<List<String>> CORRUPT_FILES =
      new ScenarioKey<>(
          "corrupt-files",
          "PATTERNS",
          "",
          "Comma-separated patterns, such as *.wal, of the files or directories that the fault corrupt may damage. Default: all in a node's data directory.",
          (given, _) -> parseCorruptFilePatterns(given),
          ScenarioKey::quotedList);

  public static final ScenarioKey<List<FailpointText>> FAILPOINT =
      new ScenarioKey<List<FailpointText>>(
              "failpoint",
              "SPEC",
              "",
              "Add a fault at a system call or a lock of a simulated program, such as 'crash after fsync:db:defrag call 2 on n1'. The action is crash, power-loss, error or stall. A run's sites.txt lists the call sites. Separate several with commas.",
              (given, _) -> parseFailpoints(given.text()),
              all -> all.isEmpty() ? "" : ScenarioKey.quoted(formatFailpoints(all)))
          .unusedWhen(FaultSettings::unusedReasonIfPlanGiven);

  public static final ScenarioKey<List<FaultSequence>> SEQUENCES =
      new ScenarioKey<List<FaultSequence>>(
              "sequences",
              "NAMES",
              "",
              "Add chains of faults that follow the protocol's state in a simulated program. Comma-separated: "
                  + String.join(", ", labels(List.of(FaultSequence.values())))
                  + ".",
              (given, _) ->
                  COMMAS
                      .splitToStream(given.text())
                      .map(name ->
                          ScenarioKey.parseChoice(
                              name, FaultSequence.values(), FaultSequence::label))
                      .toList(),
              all -> all.isEmpty() ? "" : labels(all).toString())
          .unusedWhen(FaultSettings::unusedReasonIfPlanGiven);

  static final List<ScenarioKey<?>> KEYS =
      List.of(
          FAULTS,
          EVERY,
          FAULT_DURATION,
          UNTIL,
          PLAN,
          FINAL_RESTART,
          AWAIT_CATCH_UP,
          REQUIRE_PROGRESS,
          WIPE_ON_RESTART,
          CORRUPT_FILES,
          FAILPOINT,
          SEQUENCES);

  private static List<String> labels(List<FaultSequence> sequences) {
    return sequences.stream().map(FaultSequence::label).toList();
  }

  /** Parses the value of {@code --faults}, without checking that the faults exist. */
  private static List<FaultSpec> parseFaults(String text) {
    return text.equalsIgnoreCase(NONE)
        ? List.of()
        : COMMAS.splitToStream(text).map(FaultSpec::parse).toList();
  }

  /** Parses the value of {@code --failpoint}. */
  private static List<FailpointText> parseFailpoints(String text) {
    return COMMAS.splitToStream(text).map(FailpointText::parse).toList();
  }

  /** Formats the value of {@code --failpoint}. */
  private static String formatFailpoints(List<FailpointText> failpoints) {
    return Joiner.on(", ").join(failpoints);
  }

  /**
   * Parses a list of faults. If no custom faults can exist, an unknown name is rejected here, where
   * its source position is known. Faults from system files and plugins can be checked only once
   * those are loaded.
   */
  private static List<FaultSpec> specs(GivenOptions.RawValue given, GivenOptions all) {
    List<FaultSpec> specs = parseFaults(given.text());
    Optional<FaultSpec> custom =
        specs.stream().filter(spec -> spec.kind() instanceof CustomFault).findFirst();
    if (custom.isPresent() && !mayHaveCustomFaults(all)) {
      new SupportedFaults(1, Set.of()).require(custom.get());
    }
    if (specs.stream().anyMatch(spec -> !spec.target().isEmpty()) && !mayHaveCustomFaults(all)) {
      Roles nodes = Roles.single(ClusterSettings.nodeNames(ClusterSettings.NODES.read(all)));
      specs.forEach(spec -> FaultScope.of(spec, nodes));
    }
    return specs;
  }

  private static boolean mayHaveCustomFaults(GivenOptions all) {
    String system = ClusterSettings.SYSTEM.read(all);
    if (!ClusterSettings.PLUGIN.read(all).isEmpty()
        || system.contains(".")
        || BuiltInSystems.file(system).isPresent()
        || ServiceLoader.load(FaultProvider.class, FaultProvider.class.getClassLoader())
            .iterator()
            .hasNext()) {
      return true;
    }
    try {
      return !Systems.ofClassPath().named(system).faults().isEmpty();
    } catch (UserError | IllegalArgumentException _) {
      return true; // Loading the system reports the error.
    }
  }

  private static Optional<String> unusedReasonIfPlanGiven(Scenario scenario) {
    return Scenario.reasonIf(
        scenario.faults().plan().isPresent(), "the plan (--plan) determines the faults");
  }

  private static Optional<String> timingUnusedReason(Scenario scenario) {
    return scenario.faults().plan().isPresent()
        ? Optional.of("the plan (--plan) determines the timing of faults")
        : Scenario.reasonIf(scenario.faults().kinds().isEmpty(), "there are no faults");
  }

  private static Optional<String> lengthUnusedReason(Scenario scenario) {
    FaultSettings faults = scenario.faults();
    boolean makesNodesLag =
        faults.sequences().contains(FaultSequence.SNAPSHOT)
            || faults.sequences().contains(FaultSequence.MEMBERSHIP);
    return makesNodesLag && faults.plan().isEmpty()
        ? Optional.empty()
        : timingUnusedReason(scenario);
  }
}
