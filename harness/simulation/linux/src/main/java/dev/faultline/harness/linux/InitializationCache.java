package dev.faultline.harness.linux;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.linux.fs.ContainerStorage;
import dev.faultline.harness.simulation.kernel.Host;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Executes each {@link DatabaseInitialization} once per JVM, because it can cost more than the rest
 * of a run. The first run uses the result like all later ones, so no history depends on what is
 * cached.
 *
 * <p>It applies only to images that follow the convention of Docker's official database images,
 * whose scripts are written to skip the initialization at a restart.
 */
final class InitializationCache {
  private static final String ENTRY_SCRIPT = "docker-entrypoint.sh";
  private static final String SCRIPT_DIRECTORY = "/docker-entrypoint-initdb.d";

  /** Each entry holds a database in memory. */
  private static final int MAX_ENTRIES = 8;

  /** Everything that an initialization can read. */
  private record Key(String node, @Nullable Host host, NodeContainer container, HashCode files) {}

  private record Entry(Path directory, Optional<DatabaseInitialization.Result> result) {}

  /** Least recently used first. */
  private static final SequencedMap<Key, Entry> ENTRIES = new LinkedHashMap<>();

  private static @Nullable ScratchFolder scratch;
  private static int executions;

  private InitializationCache() {}

  /** Gives a new machine the initialized files of its container, if there are any. */
  static synchronized void initialize(
      LinuxMachine machine, NodeMachine.Setup setup, @Nullable Host host)
      throws EnvironmentException, IOException {
    NodeContainer container = setup.container();
    if (container == null || !isSelfContainedDatabase(container, setup.output())) {
      return;
    }
    Key key = new Key(setup.node(), host, container, hashInputs(container, setup.dataDirectory()));
    Entry entry = ENTRIES.get(key);
    if (entry == null) {
      entry = execute(setup, host);
    }
    ENTRIES.putLast(key, entry);
    if (entry.result.isPresent()) {
      machine.restore(entry.result.get());
    }
  }

  /** The output directory has the run's own certificates, if it uses TLS. */
  private static boolean isSelfContainedDatabase(NodeContainer container, Path output)
      throws IOException {
    List<String> command = container.launch().words();
    return !command.isEmpty()
        && ("/" + command.getFirst()).endsWith("/" + ENTRY_SCRIPT)
        && Files.isDirectory(RootedPaths.resolve(container.image().root(), SCRIPT_DIRECTORY))
        && container.mounts().stream().noneMatch(ContainerMount.SharedVolume.class::isInstance)
        && FileTree.sizeBytes(output) == 0;
  }

  private static Entry execute(NodeMachine.Setup setup, @Nullable Host host)
      throws EnvironmentException, IOException {
    if (scratch == null) {
      scratch = ScratchFolder.openForManyRuns(HostCheck.requireContainers());
    }
    ScratchFolder folder = scratch;
    if (ENTRIES.size() == MAX_ENTRIES) {
      FileTree.delete(ENTRIES.pollFirstEntry().getValue().directory);
    }
    // A name is never reused: deleteOnExit remembers its paths, and would follow new links in them.
    Path directory = folder.path().resolve(Integer.toString(executions++));
    try {
      return new Entry(
          directory,
          new DatabaseInitialization(setup, host, Files.createDirectory(directory)).execute());
    } finally {
      folder.deleteOnExit();
    }
  }

  private static HashCode hashInputs(NodeContainer container, Path data) throws IOException {
    Hasher hasher = Hashing.sha256().newHasher();
    hashTree(data, hasher);
    for (ContainerMount mount : container.mounts()) {
      if (mount instanceof ContainerMount.Bind bind && Files.exists(bind.source())) {
        hashTree(
            ContainerStorage.requireCopyable(bind.source()),
            hasher.putUnencodedChars(bind.target()));
      }
    }
    return hasher.hash();
  }

  private static void hashTree(Path root, Hasher hasher) throws IOException {
    for (Path file : FileTree.walk(root).stream().sorted().toList()) {
      hasher
          .putUnencodedChars(root.relativize(file) + "\0")
          .putInt((int) Files.getAttribute(file, "unix:mode", NOFOLLOW_LINKS));
      if (Files.isSymbolicLink(file)) {
        hasher.putUnencodedChars(Files.readSymbolicLink(file) + "\0");
      } else if (Files.isRegularFile(file)) {
        hasher.putBytes(MoreFiles.asByteSource(file).hash(Hashing.sha256()).asBytes());
      }
    }
  }
}
