package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The files that a node's initialization command writes.
 *
 * <p>A command such as {@code initdb} can cost more than the rest of a run, so each JVM executes it
 * once. It runs in a separate simulation with a fixed seed. A run therefore starts from the same
 * bytes, whether it is the first of a hunt, a later one, or a reproduction in another JVM.
 */
final class InitialData {

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final int MAX_LOG_LINES_IN_ERROR = 10;

  private record Key(String node, Launch launch) {}

  private static final Map<Key, InitialData> CACHE = new LinkedHashMap<>();

  private final ScratchFolder scratch;
  private final Path data;

  /** The reasons why the files may differ between JVMs. */
  private final List<String> nondeterminism = new ArrayList<>();

  private final Set<Path> hostFiles = new LinkedHashSet<>();

  private InitialData(ScratchFolder scratch) throws IOException {
    this.scratch = scratch;
    this.data = Files.createDirectory(scratch.path().resolve("data"));
  }

  /**
   * Returns the files that {@code launch} writes into an empty working directory. Must be called
   * before the programs of a run start.
   *
   * @param inputs see {@link SimulationContext#inputDirectories}
   * @throws EnvironmentException if the command fails
   */
  static synchronized InitialData of(String node, Launch launch, List<Path> inputs)
      throws EnvironmentException, IOException {
    Key key = new Key(node, launch);
    InitialData cached = CACHE.get(key);
    if (cached != null) {
      return cached;
    }
    ScratchFolder scratch = ScratchFolder.openForManyRuns();
    try {
      InitialData created = new InitialData(scratch);
      created.execute(node, launch, inputs);
      scratch.deleteOnExit();
      CACHE.put(key, created);
      return created;
    } finally {
      if (!CACHE.containsKey(key)) {
        scratch.close();
      }
    }
  }

  /** Adds the files to {@code directory}. Files that it already has are kept. */
  void copyTo(Path directory, ClusterEvents events) throws IOException {
    SparseCopy.copyTree(data, directory);
    nondeterminism.forEach(events::mayNotReproduce);
    hostFiles.forEach(events::usedHostFile);
  }

  private void execute(String node, Launch launch, List<Path> inputs)
      throws EnvironmentException, IOException {
    Path logs = Files.createDirectory(scratch.path().resolve("logs"));
    Path log = Files.createFile(logs.resolve("init.log"));
    OptionalInt exit =
        new SingleProgram(node, launch, inputs, scratch.forLinux(), data, log)
            .run(TIMEOUT, nondeterminism::add, hostFiles::add);
    if (exit.isEmpty()) {
      throw failure(node, "did not finish within " + TIMEOUT.toMinutes() + " minutes", log);
    }
    if (exit.getAsInt() != 0) {
      throw failure(node, "exited with code " + exit.getAsInt(), log);
    }
  }

  private static EnvironmentException failure(String node, String problem, Path log)
      throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    String output =
        String.join(
            "\n    ",
            lines.subList(Math.max(0, lines.size() - MAX_LOG_LINES_IN_ERROR), lines.size()));
    return new EnvironmentException(
        "the 'simulated-init' command of %s %s%s"
            .formatted(node, problem, output.isEmpty() ? "" : ":\n    " + output),
        "Install what it needs, or correct it in the system file.");
  }
}
