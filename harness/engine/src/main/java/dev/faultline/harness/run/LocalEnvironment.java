package dev.faultline.harness.run;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.logs.ShutdownMark;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLayout.NodeCertificates;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.docker.DockerCluster;
import dev.faultline.harness.existing.ExistingCluster;
import dev.faultline.harness.existing.KeySweeper;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.loop.BlockingTasks;
import dev.faultline.harness.loop.RealScheduler;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StuckRunException;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.process.LocalClientLauncher;
import dev.faultline.harness.process.LocalCommandRunner;
import dev.faultline.harness.process.ProcessCluster;
import dev.faultline.harness.run.events.ChaosSource;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.load.HealthCommandRunner;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.HostSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.ssh.SshCluster;
import dev.faultline.harness.ssh.SshSettings;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.nemeses.Capability;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a run on the real machine: real time, one thread for the event loop and one
 * for blocking tasks, a run directory, and real clusters such as processes or containers.
 */
final class LocalEnvironment implements RunEnvironment {

  private static final OperatingSystemMXBean OS_BEAN = ManagementFactory.getOperatingSystemMXBean();

  /**
   * The load average per processor at which the machine counts as overloaded, because a node gets
   * only a fraction of the CPU time that it needs.
   */
  private static final int OVERLOAD_THRESHOLD = 3;

  private static final int MAX_SILENT_SECONDS = 60;
  private static final int MAX_SILENT_SECONDS_AFTER_INTERRUPT = 5;

  private final RunRequest request;
  private final RunDirectory directory;
  private final RunLedger ledger;
  private final CleanupWatchdog watchdog;
  private boolean allowsUnplannedFaults;
  private final RandomGenerator random;
  private final GcPauses gc = new GcPauses();
  private final ChaosSource chaos;
  private volatile @Nullable LocalCommandRunner localCommandRunner;
  private final RealScheduler loop;
  private volatile @Nullable ManagedCluster cluster;
  private final ExecutorService blocking =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("faultline-blocking").factory());

  /**
   * Opens the environment of a run that is stored in {@code directory}.
   *
   * @param interruptions notified of uncaught exceptions on the event loop
   */
  LocalEnvironment(RunRequest request, RunDirectory directory, Interruptions interruptions)
      throws EnvironmentException {
    this.request = request;
    this.directory = directory;
    this.ledger = RunFiles.openLedger(directory);
    this.watchdog = new CleanupWatchdog();
    this.chaos = new ChaosSource(request.scenario(), directory, ledger);
    // Concurrent runs with the same seed need different ports.
    this.random = request.scenario().seed().fork("ports" + ledger.id()).random();
    this.loop =
        RealScheduler.start(
            "faultline-loop",
            defect -> interruptions.abort(Cause.UNFINISHED, "a defect in the harness: " + defect));
  }

  @Override
  public <T> T await(CompletionStage<T> stage) throws EnvironmentException, IOException {
    return joinAndUnwrap(stage);
  }

  /**
   * Every step of a run has a deadline, but those need the event loop, which a plugin can block.
   */
  @Override
  public <T> Optional<T> awaitUnlessAbandoned(CompletionStage<T> stage, Interruptions interruptions)
      throws EnvironmentException, IOException {
    CountDownLatch done = new CountDownLatch(1);
    var _ = stage.whenComplete((result, failure) -> done.countDown());
    AtomicInteger silentSeconds = new AtomicInteger();
    while (!Uninterruptibles.awaitUninterruptibly(done, Duration.ofSeconds(1))) {
      if (silentSeconds.incrementAndGet()
          > (interruptions.isInterrupted()
              ? MAX_SILENT_SECONDS_AFTER_INTERRUPT
              : MAX_SILENT_SECONDS)) {
        StuckRunException stuck =
            new StuckRunException("the run is stuck: a task blocks its event loop");
        ledger.retain(); // The next run removes the custom faults.
        if (cluster != null) {
          cluster.close();
        }
        throw stuck;
      }
      loop.post(() -> silentSeconds.set(0));
    }
    return Optional.of(joinAndUnwrap(stage));
  }

  @Override
  public Optional<Path> logDirectory() {
    return Optional.of(directory.logs());
  }

  static <T> T joinAndUnwrap(CompletionStage<T> stage) throws EnvironmentException, IOException {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case EnvironmentException environmentError -> throw environmentError;
        case IOException ioError -> throw ioError;
        case UserError inputError -> throw inputError;
        case TimedCall.OverdueException overdue ->
            throw new StuckRunException("the run is stuck: " + overdue.getMessage());
        case null, default -> throw new IllegalStateException("the run was aborted", e.getCause());
      }
    }
  }

  @Override
  public Scheduler scheduler() {
    return loop;
  }

  @Override
  public BlockingTasks blocking() {
    return new BlockingTasks(loop, blocking);
  }

  @Override
  public InstantSource wallClock() {
    return InstantSource.system();
  }

  @Override
  public void beforeShutdown() {
    try {
      ShutdownMark.write(directory.logs());
    } catch (IOException _) {
      // Errors that are logged during the shutdown are then reported as warnings.
    }
  }

  @Override
  public void recordInLedger(String message) {
    ledger.addComment(message);
  }

  /** Prepares the cluster for clock faults that are not in the plan. Call it before the start. */
  public void allowUnplannedFaults() {
    allowsUnplannedFaults = true;
  }

  @Override
  public ManagedCluster createCluster(ClusterEvents events) throws EnvironmentException {
    Set<Capability> needs =
        request.plan().requiredCapabilities(request.scenario().cluster().nodes());
    ClusterLayout layout =
        new ClusterLayout(
            request.system(),
            request.scenario().cluster().options(),
            request.scenario().cluster().nodeNames(),
            request.links(),
            request.scenario().seed().fork("links").value(),
            RunFiles.dataDirectory(directory),
            directory.logs(),
            request
                .certificates()
                .map(certificates ->
                    new NodeCertificates(certificates, RunFiles.certificatesDirectory(directory))),
            needs.contains(Capability.DISK),
            allowsUnplannedFaults || needs.contains(Capability.CLOCK_SET),
            request.upgrade());
    try {
      cleanUpFailedStart();
      if (request.certificates().isPresent()) {
        request.certificates().get().writeClient(RunFiles.certificatesDirectory(directory));
      }
      ManagedCluster created =
          switch (request.scenario().cluster().kind()) {
            case PROCESS -> ProcessCluster.create(layout, ledger, random, events);
            case DOCKER ->
                DockerCluster.create(
                    layout,
                    request.scenario().systemCache().images().preferred(),
                    ledger,
                    random,
                    events);
            case SSH ->
                SshCluster.create(
                    layout, sshSettings(request.scenario()), needs, ledger.id(), random, events);
            case EXISTING ->
                ExistingCluster.of(
                    layout,
                    new KeySweeper.SystemSource(
                        request.scenario().cluster().system(),
                        request.scenario().cluster().plugins()),
                    request.scenario().cluster().endpoints(),
                    ledger);
            case SIMULATED ->
                throw new IllegalStateException("a simulated run cannot use the local environment");
          };
      cluster = created;
      return created;
    } catch (IOException e) {
      throw new EnvironmentException(
          String.valueOf(e.getMessage()),
          "Run '" + ShellCommand.of(List.of("doctor")) + "' to see what is missing.",
          e);
    }
  }

  @Override
  public List<CommandRunner> commandRunners(ManagedCluster cluster) {
    Optional<Path> folder = request.scenario().load().commands();
    if (folder.isEmpty()) {
      return HealthCommandRunner.withRunnersOf(cluster);
    }
    List<CommandRunner> runners = new ArrayList<>(cluster.commandRunners());
    localCommandRunner =
        new LocalCommandRunner(
            folder.get(),
            CommandFiles.addressVariables(cluster.workloadEndpoints()),
            directory.logs(),
            ledger);
    runners.add(localCommandRunner);

    return runners;
  }

  @Override
  public ClientLauncher clientLauncher() throws IOException {
    LocalClientLauncher launcher =
        new LocalClientLauncher(
            scheduler(),
            ClientLauncher.logIn(directory.logs()),
            request
                .certificates()
                .map(
                    _ -> RunCertificates.clientFilesIn(RunFiles.certificatesDirectory(directory))));
    launcher.registerIn(ledger);
    return launcher;
  }

  @Override
  public Map<String, Path> assertions(ManagedCluster cluster) {
    Map<String, Path> files = new LinkedHashMap<>(cluster.assertions());
    if (localCommandRunner != null) {
      files.put(localCommandRunner.name(), localCommandRunner.assertions());
    }
    return files;
  }

  /**
   * Deletes the logs and data of a failed start, because a node's data still contains the old
   * addresses.
   */
  private void cleanUpFailedStart() throws IOException {
    for (String node : request.scenario().cluster().nodeNames()) {
      Files.deleteIfExists(logFile(node));
      new ProgramOutput(directory.logs(node)).deleteAssertions();
    }
    FileTree.delete(RunFiles.dataDirectory(directory));
  }

  @Override
  public LogTail log(String node) {
    return LogTail.read(directory.logs(node));
  }

  @Override
  public Path logFile(String node) {
    return directory.logs(node).resolve("node.log");
  }

  @Override
  public String startupAdvice() {
    double average = OS_BEAN.getSystemLoadAverage();
    String advice = request.system().driver().adviceOnStart();
    return (advice.isEmpty() ? "" : advice + "\n")
        + "The nodes' logs are in "
        + directory.logs()
        + "."
        + (loadPerProcessor() < OVERLOAD_THRESHOLD
            ? ""
            : String.format(
                Locale.ROOT,
                " This machine is overloaded: its load is %.0f on %d CPUs.",
                average,
                OS_BEAN.getAvailableProcessors()));
  }

  @Override
  public double loadPerProcessor() {
    // The load average is negative if the operating system does not provide it.
    return Math.max(OS_BEAN.getSystemLoadAverage() / OS_BEAN.getAvailableProcessors(), 0);
  }

  @Override
  public void beforeClientsStart() throws IOException {
    chaos.begin();
    loop.resetLateness();
  }

  @Override
  public HarnessHealth health() {
    RealScheduler.LoopLateness lateness = loop.lateness();
    return new HarnessHealth(
        lateness.p99Nanos(),
        lateness.maxNanos(),
        gc.longestNanos(),
        Math.round(loadPerProcessor()));
  }

  /**
   * Stops the threads and closes the ledger, which is kept only if resources remain to be cleaned
   * up. Also deletes the certificates, because private keys must not end up in results that users
   * share.
   */
  @Override
  public void close() throws IOException {
    chaos.close();
    if (localCommandRunner != null) {
      localCommandRunner.close();
    }
    FileTree.delete(RunFiles.certificatesDirectory(directory));
    loop.close();
    blocking.shutdown();
    gc.close();
    ledger.close();
    watchdog.close();
  }

  private static SshSettings sshSettings(Scenario scenario) {
    HostSettings hosts = scenario.cluster().hosts();
    return new SshSettings(
        hosts.hosts(),
        hosts.user(),
        hosts.config(),
        scenario.system().file(),
        scenario.cluster().plugins());
  }
}
