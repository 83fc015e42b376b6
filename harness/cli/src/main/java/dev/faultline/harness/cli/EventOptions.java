package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that write the events of simulated nodes to an {@link EventLog}. */
final class EventOptions {

  /** Executes a run. */
  interface Execution<T> {
    T execute(RunRequest request) throws IOException, EnvironmentException;
  }

  @Option(
      names = "--events",
      paramLabel = "FILE",
      description =
          "Write every event of the simulated nodes to FILE, for debugging or for comparing two runs.")
  @Nullable Path file;

  @Option(
      names = "--events-nodes",
      paramLabel = "NODES",
      split = ",",
      description = "Write only the events of these nodes, such as n1,n3.")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--events-from",
      paramLabel = "TIME",
      description = "Write only the events from this time on. The clients start at 0s.")
  @Nullable String from;

  @Option(
      names = "--events-until",
      paramLabel = "TIME",
      description = "Write only the events up to this time.")
  @Nullable String until;

  private @Nullable OutputFile output;

  /** Rejects options that do not fit each other or {@code scenario}. */
  void check(FaultlineCommand command, Scenario scenario) throws IOException {
    if (file == null && (!nodes.isEmpty() || from != null || until != null)) {
      throw command.usageError(
          "--events-nodes, --events-from and --events-until require --events FILE");
    }
    if (file != null && scenario.cluster().kind() != ClusterKind.SIMULATED) {
      throw command.usageError("--events requires --cluster simulated");
    }
    List<String> known = new ArrayList<>(scenario.cluster().nodeNames());
    if (scenario.system() instanceof SystemChoice.Composed(var compose)) {
      known = new ArrayList<>(compose.services().keySet());
    }
    if (scenario.load().commands().isPresent()) {
      known.add(CommandFiles.NAME);
    }
    for (String node : nodes) {
      if (!known.contains(node)) {
        throw command.usageError(
            "--events-nodes: there is no node '"
                + node
                + "'; the run has "
                + String.join(", ", known));
      }
    }
    EventLog.Filter filter = parseFilter(command);
    if (filter.fromNanos() > filter.untilNanos()) {
      throw command.usageError("--events-from is later than --events-until");
    }
    if (file != null) {
      output = OutputFile.of(file, OutputKind.EVENT_LOG, command.filesBesides("--events"));
    }
  }

  private EventLog.Filter parseFilter(FaultlineCommand command) {
    return new EventLog.Filter(
        nodes,
        from == null
            ? Long.MIN_VALUE
            : command.parseOption("--events-from", from, HumanDuration::parse).toNanos(),
        until == null
            ? Long.MAX_VALUE
            : command.parseOption("--events-until", until, HumanDuration::parse).toNanos());
  }

  /** Executes {@code request}, and writes its events if the options ask for that. */
  <T> T executeWithEventLog(FaultlineCommand command, RunRequest request, Execution<T> execution)
      throws IOException, EnvironmentException {
    if (output == null) {
      return execution.execute(request);
    }
    // After a signal, the JVM must not exit before the log is in place.
    try (var _ = new FaultlineCommand.GracefulExit(() -> {});
        EventLog log = new EventLog(output, parseFilter(command))) {
      return execution.execute(request.with(log));
    }
  }
}
