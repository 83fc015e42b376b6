package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.ContainerSnapshot;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.kernel.NameServer;
import dev.faultline.harness.simulation.programs.IsolatedSimulation;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import dev.faultline.harness.simulation.programs.SparseCopy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * The first start of a database image, in an {@link IsolatedSimulation}. It ends when the entry
 * script has created files and replaces itself with the server. A run that starts from those files
 * sees a container that was restarted at that moment.
 */
final class DatabaseInitialization {
  /**
   * The state after the initialization.
   *
   * @param nondeterminism the reasons why it may differ between JVMs
   */
  record Result(ContainerSnapshot files, List<String> nondeterminism) {}

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final NodeMachine.Setup setup;
  private final @Nullable Host host;
  private final Path directory;
  private long initialFileCount;
  private boolean isOver;
  private @Nullable ContainerSnapshot snapshot;

  /**
   * Prepares the initialization of a node.
   *
   * @param host the node's host in the run, if it has a separate one
   * @param directory an empty directory, which receives the result
   */
  DatabaseInitialization(NodeMachine.Setup setup, @Nullable Host host, Path directory) {
    this.setup = setup;
    this.host = host;
    this.directory = directory;
  }

  /**
   * Returns empty if the script fails, takes too long, or needs another host. Each run must then
   * execute it.
   */
  Optional<Result> execute() throws EnvironmentException, IOException {
    Path work = Files.createDirectory(directory.resolve("work"));
    Path data = work.resolve("data");
    SparseCopy.copyTree(setup.dataDirectory(), data);
    List<String> nondeterminism = new ArrayList<>();
    IsolatedSimulation simulation =
        IsolatedSimulation.create(work, List.of(), nondeterminism::add, _ -> {});
    if (host != null) {
      simulation.network().addHost(host);
    }
    simulation.network().setDestinationListener(address -> isOver |= !isOwn(address));
    try (var machines =
        new LinuxPrograms.LinuxMachines(
            simulation.context(), simulation.network(), ScratchPaths.unchanged(work))) {
      LinuxMachine machine =
          machines.initializationMachine(
              new NodeMachine.Setup(
                  setup.node(),
                  setup.launch(),
                  data,
                  Files.createDirectory(work.resolve("output")),
                  work.resolve("log"),
                  simulation.clock(),
                  _ -> isOver = true,
                  () -> {},
                  setup.container()));
      machine.setStartListener(this::onStart);
      simulation.run(machine, TIMEOUT, () -> isOver);
    } finally {
      FileTree.delete(work);
    }
    return Optional.ofNullable(snapshot).map(files -> new Result(files, nondeterminism));
  }

  private boolean isOwn(InetAddress address) {
    return address.isAnyLocalAddress()
        || (address.isLoopbackAddress() && !address.equals(NameServer.ADDRESS.getAddress()))
        || (host != null && host.address().equals(address));
  }

  private void onStart(LinuxNode node) {
    ContainerFileSystem files = Objects.requireNonNull(node.view().container());
    initialFileCount = Uncheck.get(files::countWritableFiles);
    node.setSoleExecListener(() -> saveIfInitialized(node, files));
  }

  /** Before it creates any file, the script executes itself again as another user. */
  private void saveIfInitialized(LinuxNode node, ContainerFileSystem files) {
    try {
      if (!isOver && files.countWritableFiles() > initialFileCount) {
        isOver = true;
        node.pause();
        snapshot = files.save(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
