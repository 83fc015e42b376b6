package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.DiskSettings;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.nemeses.plan.FailpointText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a program as the only process of a simulation, in a JVM of its own. */
final class SimulatedProgram {

  /** What the command of a program has before its class, beside the usual. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Options {
    String[] value();
  }

  /** The failpoints of a program. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Failpoints {
    String[] value();
  }

  /** What the JVM has for objects. */
  static final int MEMORY_BYTES = 1 << 28;

  private SimulatedProgram() {}

  /**
   * Returns what {@code program} prints, a line each; the last one tells its exit code.
   *
   * @param logs an empty directory
   */
  static List<String> run(Class<?> program, long seed, Path logs, String... arguments)
      throws Exception {
    return run(program, seed, Map.of(), 1, logs, arguments);
  }

  /** Runs it twice in one JVM, with one seed; returns what both runs print. */
  static List<String> runTwice(Class<?> program, long seed, Path logs) throws Exception {
    return run(program, seed, Map.of(), 1, 2, logs);
  }

  /**
   * As the other method, for a program that several processes run.
   *
   * @param faults how often each fault of the world happens, as a share
   * @return what the last process prints
   */
  static List<String> run(
      Class<?> program,
      long seed,
      Map<SimulatorFault, Double> faults,
      int processes,
      Path logs,
      String... arguments)
      throws Exception {
    return run(program, seed, faults, processes, 1, logs, arguments);
  }

  private static List<String> run(
      Class<?> program,
      long seed,
      Map<SimulatorFault, Double> faults,
      int processes,
      int times,
      Path logs,
      String... arguments)
      throws Exception {
    List<String> told =
        new ArrayList<>(
            List.of(
                program.getName(),
                Long.toString(seed),
                logs.toString(),
                faults.entrySet().stream()
                    .map(fault -> fault.getKey() + "=" + fault.getValue())
                    .collect(Collectors.joining(",")),
                Integer.toString(processes),
                Integer.toString(times)));
    told.addAll(List.of(arguments));
    Path output = logs.resolve("output");
    List<String> command = new PatchedJvmLauncher().command(SimulatedProgram.class.getName(), told);
    command.add(command.indexOf("-cp"), "-Xmx" + MEMORY_BYTES);
    Process jvm =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(jvm.waitFor()).as(Files.readString(output)).isZero();
    return Files.readAllLines(logs.resolve("n" + processes).resolve("node.log"));
  }

  /** The simulation's JVM begins here. */
  public static void main(String[] told) throws Exception {
    Class<?> program = Class.forName(told[0]);
    if (Runnable.class.isAssignableFrom(program)) { // It has something to run outside too.
      Runnable outside = (Runnable) program.getDeclaredConstructor().newInstance();
      Thread.ofPlatform().daemon().start(outside);
    }
    for (int i = 0; i < Integer.parseInt(told[5]); i++) {
      simulate(told);
    }
    System.exit(0);
  }

  private static void simulate(String[] told) throws Exception {
    Class<?> program = Class.forName(told[0]);
    List<String> arguments = Arrays.asList(told).subList(6, told.length);
    List<String> nodes =
        IntStream.rangeClosed(1, Integer.parseInt(told[4])).mapToObj(i -> "n" + i).toList();
    VirtualScheduler scheduler = new VirtualScheduler();
    AtomicInteger alive = new AtomicInteger(nodes.size());
    SimulationContext around =
        new SimulationContext(
            scheduler,
            new Seed(Long.parseLong(told[1])),
            List.of(),
            new SimulatorFaultRates(1, 1_000_000, 1_000_000, faults(told[3]), Set.of()),
            new ClusterEvents() {
              @Override
              public void exited(NodeExit exit) {
                alive.decrementAndGet();
              }

              @Override
              public void lost(String why) {
                alive.decrementAndGet(); // It has missed something, and its log says what.
              }
            },
            NodeWatch.NONE,
            Path.of(told[2]),
            List.of(),
            DiskSettings.standard(/* tracksWrites= */ false),
            Optional.empty());
    Simulator simulator =
        new JavaSimulator(
            SystemAdapter.describe(new OneProgram(program, arguments)), SystemOptions.STANDARD);
    AtomicReference<VirtualCluster> made = new AtomicReference<>();
    scheduler.post(() -> {
      try {
        var cluster = simulator.create(nodes, around);
        made.set(cluster);
        cluster.startBackgroundFaults();
        Failpoints failpoints = program.getAnnotation(Failpoints.class);
        for (String text : failpoints == null ? new String[0] : failpoints.value()) {
          FailpointText parsed = FailpointText.parse(text);
          var _ =
              cluster
                  .arm(text, parsed.failpoint(), nodes)
                  .thenAccept(hit ->
                      scheduler.after(
                          parsed.duration().toNanos(),
                          () -> {
                            cluster.disarm(text);
                            cluster.start(hit.node());
                          }));
        }
        cluster.startAll();
        if (Supplier.class.isAssignableFrom(
            program)) { // It has a client too, which is asked twice.
          cluster
              .checkHealth("n1")
              .thenCompose(_ -> cluster.checkHealth("n1"))
              .thenRun(() -> create(Path.of(arguments.getFirst())));
        }
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    });
    simulator.newLoop(scheduler, Optional::empty).runUntil(() -> alive.get() == 0, () -> false);
    made.get().close();
  }

  private static void create(Path file) {
    try {
      Files.createFile(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<SimulatorFault, Double> faults(String text) {
    return text.isEmpty()
        ? Map.of()
        : Arrays.stream(text.split(","))
            .map(fault -> fault.split("="))
            .collect(
                Collectors.toMap(
                    fault -> SimulatorFault.valueOf(fault[0]), fault -> Double.valueOf(fault[1])));
  }

  private static final class OneProgram extends JavaSystem {

    private final Class<?> program;
    private final List<String> arguments;

    OneProgram(Class<?> program, List<String> arguments) {
      super(program);
      this.program = program;
      this.arguments = arguments;
    }

    @Override
    protected List<String> jvmArguments() {
      Options own = program.getAnnotation(Options.class);
      return Stream.concat(
              Stream.of("--add-opens", "java.base/java.nio=ALL-UNNAMED"),
              own == null ? Stream.empty() : Arrays.stream(own.value()))
          .toList();
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      List<String> all = new ArrayList<>(List.of(node.dataDirectory()));
      all.addAll(arguments);
      return all;
    }

    @Override
    @SuppressWarnings("unchecked")
    public CompletionStage<Void> checkHealth(
        InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
      try {
        return ((Supplier<CompletionStage<Void>>) program.getDeclaredConstructor().newInstance())
            .get();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Returns what {@code program} prints without a simulator, in the format of {@link #run}. */
  static List<String> runInPlainJvm(Class<?> program, Path directory)
      throws IOException, InterruptedException {
    Path output = directory.resolve("plain");
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(jvm.waitFor(2, TimeUnit.MINUTES)).as("the plain JVM exits").isTrue();
    } finally {
      jvm.destroyForcibly();
    }
    List<String> lines = new ArrayList<>(Files.readAllLines(output));
    lines.add("[exit code " + jvm.exitValue() + "]");
    return lines;
  }
}
