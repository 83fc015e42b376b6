package dev.faultline.harness.run;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.SparseFiles;
import dev.faultline.harness.disk.DiskSweeper;
import dev.faultline.harness.docker.DockerSweeper;
import dev.faultline.harness.existing.KeySweeper;
import dev.faultline.harness.ledger.OrphanSweeper;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.nemesis.FaultSweeper;
import dev.faultline.harness.process.ProcessSweeper;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary.RetainedData;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Manages the files of a run: ledgers, the run directory, and the nodes' data. */
public record RunFiles(RunRequest request, RunListener listener) {

  void cleanUpAfterKilledRuns() throws EnvironmentException {
    try {
      List<String> cleanedUp = sweeper().sweep();
      if (!cleanedUp.isEmpty()) {
        listener.phase("cleaned up after a killed run: " + String.join(", ", cleanedUp));
      }
    } catch (IOException e) {
      throw new EnvironmentException(
          "cannot clean up after an earlier run: " + e.getMessage(),
          "Remove the leftovers manually, or set FAULTLINE_STATE to another state directory.",
          e);
    }
  }

  static OrphanSweeper sweeper() {
    return new OrphanSweeper(
        RunLedger.directory(),
        List.of(
            new ProcessSweeper(),
            new DiskSweeper(),
            new DockerSweeper(),
            new KeySweeper(RunFiles::withSystem),
            new FaultSweeper()));
  }

  private static <T> T withSystem(
      KeySweeper.SystemSource source, Function<SystemDescription, T> action) {
    String plugins = String.join(",", source.plugins().stream().map(Path::toString).toList());
    GivenOptions options =
        GivenOptions.ofOptions(
            ImmutableMap.of(
                ClusterSettings.SYSTEM, source.system(), ClusterSettings.PLUGIN, plugins));
    return RunSetup.querySystem(Scenario.resolve(options), action);
  }

  /** Creates the run directory and stores the resolved scenario and the fault plan in it. */
  public RunDirectory createDirectory(Instant started) throws EnvironmentException {
    try {
      RunDirectory directory =
          RunDirectory.prepare(request.runsDirectory(), request.scenario().name(), started);
      new MaskedEvidence(directory).begin();
      StoredScenario.write(request.scenario(), directory);
      Files.writeString(directory.planJson(), new PlanJson().write(request.plan()));

      return directory;
    } catch (IOException e) {
      throw new OutputDirectoryException("run", request.runsDirectory(), e);
    }
  }

  /**
   * Returns the run's id. Containers and packet filters are named after it, so it may contain only
   * these characters.
   */
  private static String id(RunDirectory directory) {
    String name = String.valueOf(directory.path().getFileName());
    String sanitized = name.replaceAll("[^A-Za-z0-9._-]+", "-");
    return sanitized.equals(name) ? name : sanitized + "-" + Integer.toHexString(name.hashCode());
  }

  static RunLedger openLedger(RunDirectory directory) throws EnvironmentException {
    try {
      return RunLedger.open(RunLedger.directory(), id(directory));
    } catch (IOException e) {
      throw new EnvironmentException(
          FullDisk.withDiagnosis("cannot write the ledger of resources to clean up: " + e),
          "Make %s writable, or set FAULTLINE_STATE to another directory."
              .formatted(RunLedger.directory()),
          e);
    }
  }

  static Path dataDirectory(RunDirectory directory) {
    return directory.path().resolve("data");
  }

  static Path certificatesDirectory(RunDirectory directory) {
    return directory.path().resolve("tls");
  }

  /**
   * Frees space in the nodes' data. Returns empty if that fails.
   *
   * @param isReproducible whether a replay brings the data back; only then are files deleted
   */
  Optional<RetainedData> trimData(RunDirectory directory, boolean isReproducible) {
    try {
      long maxBytes = isReproducible ? NodeData.MAX_REPRODUCIBLE_BYTES : Long.MAX_VALUE;
      return Optional.of(new NodeData(dataDirectory(directory), maxBytes).trim());
    } catch (IOException e) {
      listener.phase("could not trim the nodes' data, so all of it is kept: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Deletes the nodes' data. A failure is only reported, because it is harmless and must not hide
   * the verdict.
   */
  void deleteData(RunDirectory directory) {
    try {
      FileTree.delete(dataDirectory(directory));
    } catch (IOException e) {
      listener.phase("could not delete the nodes' data: " + e.getMessage());
    }
  }

  /**
   * The data that the nodes of a finished run left on disk.
   *
   * @param maxBytes the maximum number of bytes kept per node
   */
  record NodeData(Path directory, long maxBytes) {

    /**
     * The limit for data that a replay brings back. It is many times what a node writes in a
     * one-minute run.
     */
    private static final long MAX_REPRODUCIBLE_BYTES = 8_000_000;

    /** The minimum size of a file that is worth scanning for preallocated, unwritten blocks. */
    private static final long MIN_SPARSE_SCAN_BYTES = 1 << 16;

    /**
     * A file and the amount of data actually written to it.
     *
     * @param bytes the number of bytes in blocks that are not all zeros
     */
    private record DataFile(Path path, FileTime modified, long bytes) {}

    /**
     * Deletes files until each node's data fits the limit. The most recently modified files are
     * kept first, since they show how the run ended. Preallocated space that was never written, as
     * in etcd's log, does not count and is released by making the file sparse, which does not
     * change its content.
     */
    RetainedData trim() throws IOException {
      long retainedBytes = 0;
      long deletedBytes = 0;
      for (Path node :
          Files.isDirectory(directory) ? MoreFiles.listFiles(directory) : List.<Path>of()) {
        long nodeBytes = 0;
        for (DataFile file : listFilesNewestFirst(node)) {
          if (nodeBytes + file.bytes() <= maxBytes) {
            nodeBytes += file.bytes();
            makeSparse(file);
          } else {
            Files.delete(file.path());
            deletedBytes += file.bytes();
          }
        }
        retainedBytes += nodeBytes;
      }
      return new RetainedData(retainedBytes, deletedBytes);
    }

    private static List<DataFile> listFilesNewestFirst(Path nodeDirectory) throws IOException {
      List<DataFile> files = new ArrayList<>();
      try {
        for (Path path : MoreFiles.fileTraverser().breadthFirst(nodeDirectory)) {
          if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            files.add(new DataFile(path, Files.getLastModifiedTime(path), writtenBytes(path)));
          }
        }
      } catch (DirectoryIteratorException e) {
        throw e.getCause(); // Some container directories are readable only by the container's user.
      }
      files.sort(
          Comparator.comparing(DataFile::modified).reversed().thenComparingLong(DataFile::bytes));
      return files;
    }

    private static long writtenBytes(Path path) throws IOException {
      long size = Files.size(path);
      return size < MIN_SPARSE_SCAN_BYTES ? size : SparseFiles.writtenBytes(path);
    }

    /**
     * Replaces a mostly unwritten {@code file} with a sparse copy. Truncating would not be enough,
     * because some systems preallocate one large file and write at scattered offsets.
     */
    private static void makeSparse(DataFile file) throws IOException {
      long size = Files.size(file.path());
      if (file.bytes() >= size / 2) {
        return;
      }
      Path copy = file.path().resolveSibling(file.path().getFileName() + ".sparse");
      SparseFiles.copy(file.path(), copy);
      Files.setLastModifiedTime(copy, file.modified());
      Files.move(copy, file.path(), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
