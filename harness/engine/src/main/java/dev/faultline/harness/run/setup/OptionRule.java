package dev.faultline.harness.run.setup;

import static dev.faultline.harness.scenario.Scenario.reasonIf;

import com.google.common.base.Preconditions;
import com.google.common.collect.Maps;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.programs.LinuxSimulator;
import dev.faultline.harness.system.file.RoleLayout;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * States when a scenario key has no effect on a run, and what follows from that. Every built-in key
 * must have a rule, or this class fails to load and no run starts.
 *
 * @param refusal returns why a run would not test what the key asks for, so that a pass would
 *     mislead
 * @param warning returns why the key only tunes something that a run does not have. That is no
 *     error, because released commands that reproduce a run contain such keys
 */
record OptionRule(Reason refusal, Reason warning) {

  /** Returns why a key has no effect on a run; empty if it has one. */
  interface Reason {
    Optional<String> evaluate(RunRequest run);
  }

  /** These take effect in every run, or {@link RunSetup} refuses them. */
  private static final List<String> ALWAYS_USED =
      List.of(
          "name",
          "seed",
          "system",
          "plugin",
          "cluster",
          "links",
          "services",
          "tls",
          "workload",
          "duration",
          "timeout",
          "skip-operations",
          "commands",
          "plan",
          "election",
          "start-timeout",
          "recovery",
          "check-time");

  /** These are refused where {@link ScenarioKey#unused} gives a reason. */
  private static final List<String> REFUSED_IF_UNUSED =
      List.of(
          "nodes",
          "failpoint",
          "sequences",
          "final-restart",
          "upgrade-rollback",
          "hosts",
          "endpoints",
          "chaos-file",
          "chaos-command",
          "branch",
          "simulated-as");

  /**
   * These get a warning there, as do the options of workloads. See also {@link UnusedBuildError}.
   */
  private static final List<String> WARNED_IF_UNUSED =
      List.of(
          "await-catch-up",
          "user",
          "ssh-config",
          "set-clocks",
          "every",
          "fault-duration",
          "fault-until",
          "without",
          "disk-model",
          "always");

  private static final List<SimulatorFault> POWER_LOSS_EFFECTS =
      List.of(
          SimulatorFault.WRITE_REORDERING,
          SimulatorFault.HALF_OPEN_CONNECTIONS,
          SimulatorFault.LOST_RENAMES,
          SimulatorFault.UNSYNCED_STARTUP);

  private static final Map<ScenarioKey<?>, OptionRule> BUILT_IN =
      Maps.toMap(Scenario.keys(), OptionRule::create);

  /** Returns the rule for a built-in key, or for an option of a plugin's workload. */
  static OptionRule of(ScenarioKey<?> key) {
    return BUILT_IN.getOrDefault(key, forWorkloadOption(key));
  }

  private static OptionRule create(ScenarioKey<?> key) {
    Reason declared = run -> key.unused().apply(run.scenario());
    return switch (key.word()) {
      case "deviation" -> refusalOnlyRule(OptionRule::alreadyRunningReason);
      case "arguments" ->
          warning(run ->
              alreadyRunningReason(run).filter(_ -> run.scenario().system().file().isEmpty()));
      case "program" ->
          warning(run ->
              declared
                  .evaluate(run)
                  .or(() ->
                      reasonIf(simulatesClientImage(run), "the simulation uses --image instead")));
      case "image" ->
          warning(run ->
              declared
                  .evaluate(run)
                  .or(() ->
                      reasonIf(
                          run.simulatesPrograms() && !simulatesClientImage(run),
                          "the simulation uses --program instead")));
      case "heartbeat" ->
          warning(run -> alreadyRunningReason(run).or(() -> noHeartbeatReason(run.scenario())));
      case "concurrency", "clients", "rate" -> warning(run -> noClientsReason(run.scenario()));
      case "unique-from" ->
          warning(run ->
              reasonIf(
                  !(run.workload() instanceof RulesWorkload),
                  "it applies only to the rules workload"));
      case "faults" ->
          new OptionRule(
              run ->
                  declared
                      .evaluate(run)
                      .filter(_ ->
                          !run.scenario().faults().kinds().stream()
                              .allMatch(fault -> planContainsFault(run, fault.kind()))),
              declared);
      case "break-sync" ->
          refusalOnlyRule(run ->
              reasonIf(
                  !run.simulatesPrograms(),
                  "it requires an unmodified server and --cluster simulated"));
      case "require-progress" -> refusalOnlyRule(RunRequest::progressUnsupportedReason);
      case "upgrade-to" ->
          refusalOnlyRule(run ->
              reasonIf(
                  !planContainsFault(run, StandardFault.UPGRADE), "the plan has no upgrade steps"));
      case "corrupt-files" ->
          warning(run ->
              reasonIf(
                  !planContainsFault(run, StandardFault.CORRUPT), "it requires --faults corrupt"));
      case "wipe-on-restart" ->
          warning(run ->
              reasonIf(
                  run.plan().steps().stream()
                      .noneMatch(step -> step.fault().action().mayRestartTargets()),
                  "no fault kills a node"));
      // Released hunts gave the faults of Java servers to every simulator.
      case "with" ->
          new OptionRule(
              declared, run -> unsupportedFaultReason(run).or(() -> noPowerLossReason(run)));
      case String name when ALWAYS_USED.contains(name) -> warning(OptionRule::noReason);
      case String name when REFUSED_IF_UNUSED.contains(name) -> refusalOnlyRule(declared);
      case String name when WARNED_IF_UNUSED.contains(name) -> warning(declared);
      default -> {
        Preconditions.checkState(Workloads.options().contains(key), "--%s has no OptionRule", key);
        yield forWorkloadOption(key);
      }
    };
  }

  private static OptionRule forWorkloadOption(ScenarioKey<?> key) {
    return warning(run ->
        key.unused()
            .apply(run.scenario())
            .or(() ->
                reasonIf(
                    !WorkloadCatalog.workloadOptionNames(run.scenario()).contains(key.word()),
                    "the workload " + run.workload().name() + " does not have it")));
  }

  private static OptionRule refusalOnlyRule(Reason reason) {
    return new OptionRule(reason, OptionRule::noReason);
  }

  /** Returns a rule that warns for {@code reason}, and never refuses the key. */
  private static OptionRule warning(Reason reason) {
    return new OptionRule(OptionRule::noReason, reason);
  }

  private static Optional<String> noReason(RunRequest unused) {
    return Optional.empty();
  }

  private static boolean planContainsFault(RunRequest run, FaultKind fault) {
    return run.plan().kinds().stream().anyMatch(kind -> kind.label().equals(fault.label()));
  }

  private static boolean simulatesClientImage(RunRequest run) {
    String node = run.system().exampleLayout().clientNodes().getFirst();
    return run.simulatesPrograms()
        && run.system().simulatedImageOf(node, run.scenario().cluster().options()).isPresent();
  }

  private static Optional<String> alreadyRunningReason(RunRequest run) {
    return reasonIf(
        run.scenario().cluster().kind() == ClusterKind.EXISTING,
        "an existing cluster is already running");
  }

  static Optional<String> noClientsReason(Scenario scenario) {
    return reasonIf(
        CommandsWorkload.runsCommands(scenario.workload()), "test commands generate the load");
  }

  static Optional<String> noHeartbeatReason(Scenario scenario) {
    return reasonIf(
        !usesPlaceholder(scenario, "{heartbeat.ms}").orElse(true),
        "the system file does not use {heartbeat.ms}");
  }

  /** Returns whether the system's files contain {@code placeholder}; empty if that is unknown. */
  static Optional<Boolean> usesPlaceholder(Scenario scenario, String placeholder) {
    SystemChoice system = scenario.system();
    if (system.roles().filter(RoleLayout::includesJavaDefinition).isPresent()) {
      return Optional.empty();
    }
    List<Path> files = new ArrayList<>(system.file().stream().toList());
    system.roles().ifPresent(roles -> files.addAll(roles.includedFiles()));
    try {
      for (Path file : files) {
        if (TextFile.read(file).contains(placeholder)) {
          return Optional.of(true);
        }
      }
    } catch (IOException _) {
      return Optional.empty(); // The file was a pipe, and has been read already.
    }
    return files.isEmpty() ? Optional.empty() : Optional.of(false);
  }

  private static Optional<String> noPowerLossReason(RunRequest run) {
    SimulatorFaultOptions options = run.scenario().simulatorFaults();
    boolean mayLosePower =
        (run.simulates(SimulatorFeature.BACKGROUND_FAULTS)
                && !options.disabled().contains(SimulatorFault.POWER_LOSS))
            || run.plan().steps().stream().anyMatch(step -> mayCutPower(step.fault().action()));
    return reasonIf(
        !options.enabled().isEmpty()
            && POWER_LOSS_EFFECTS.containsAll(options.enabled())
            && !mayLosePower,
        "no node loses power; add disk:lost-writes to --faults");
  }

  private static boolean mayCutPower(FaultAction action) {
    return action instanceof FaultAction.ArmFailpoint(Failpoint failpoint)
        ? failpoint.action() == Failpoint.Action.POWER_LOSS || failpoint.state().isPresent()
        : action instanceof FaultAction.DegradeDisk && action.killsTargets();
  }

  private static Optional<String> unsupportedFaultReason(RunRequest run) {
    boolean isInProcess = !run.simulatesPrograms();
    boolean hasJavaNodes =
        !isInProcess
            && !(run.simulator().orElseThrow() instanceof LinuxSimulator linux
                && linux.javaNodes().isEmpty());
    for (SimulatorFault fault : run.scenario().simulatorFaults().enabled()) {
      boolean isSupported =
          switch (fault) {
            case THREAD_STALLS, STATIC_FIELD_RACES -> hasJavaNodes;
            case LOCK_STALLS, ACCESS_STALLS ->
                run.simulator().filter(LinuxSimulator.class::isInstance).isPresent();
            case CRASH_AFTER_WRITE -> hasJavaNodes || isInProcess;
            case CONCURRENT_RECONFIGURATION, LEADER_CHURN -> isInProcess;
            case WRITE_REORDERING, HALF_OPEN_CONNECTIONS, LOST_RENAMES, UNSYNCED_STARTUP ->
                !isInProcess;
            default -> true;
          };
      if (!isSupported) {
        return Optional.of(
            "the simulator that runs " + run.system().name() + " does not have " + fault.label());
      }
    }
    return Optional.empty();
  }
}
