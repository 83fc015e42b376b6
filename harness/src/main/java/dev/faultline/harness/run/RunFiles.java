package dev.faultline.harness.run;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.disk.DiskSweeper;
import dev.faultline.harness.docker.DockerSweeper;
import dev.faultline.harness.existing.KeySweeper;
import dev.faultline.harness.ledger.OrphanSweeper;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.nemesis.FaultSweeper;
import dev.faultline.harness.process.ProcessSweeper;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary.KeptData;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The files that a run begins with and leaves: ledgers, its directory, the data of its nodes. */
record RunFiles(RunRequest request, RunListener listener) {

  void sweep() throws EnvironmentException {
    try {
      List<String> ended =
          new OrphanSweeper(
                  RunLedger.directory(),
                  List.of(
                      new ProcessSweeper(),
                      new DiskSweeper(),
                      new DockerSweeper(),
                      new KeySweeper(RunFiles::ask),
                      new FaultSweeper()))
              .sweep();
      if (!ended.isEmpty()) {
        listener.phase("cleaned up after a killed run: " + String.join(", ", ended));
      }
    } catch (IOException e) {
      throw new EnvironmentException(
          "cannot clean up after an earlier run: " + e.getMessage(),
          "Remove the leftovers manually, or set FAULTLINE_STATE to another state directory.",
          e);
    }
  }

  private static <T> T ask(KeySweeper.SystemSource source, Function<SystemUnderTest, T> action) {
    String plugins = String.join(",", source.plugins().stream().map(Path::toString).toList());
    GivenOptions options =
        GivenOptions.ofOptions(
            ImmutableMap.of(
                ClusterSettings.SYSTEM, source.system(), ClusterSettings.PLUGIN, plugins));
    return Preparation.ask(Scenario.resolve(options), action);
  }

  /** Makes the directory of the run, and keeps there what was decided. */
  RunDirectory createDirectory(Instant started) throws EnvironmentException {
    try {
      RunDirectory directory =
          RunDirectory.prepare(request.runs(), request.scenario().name(), started);
      Files.writeString(directory.scenarioYaml(), request.scenario().toYaml());
      Files.writeString(directory.planJson(), new PlanJson().write(request.plan()));
      return directory;
    } catch (IOException e) {
      throw new NotKeptException("run", request.runs(), e);
    }
  }

  /** Containers and packet filters are named after the run, and take no letters but these. */
  private static String id(RunDirectory directory) {
    String name = String.valueOf(directory.path().getFileName());
    String plain = name.replaceAll("[^A-Za-z0-9._-]+", "-");
    return plain.equals(name) ? name : plain + "-" + Integer.toHexString(name.hashCode());
  }

  static RunLedger openLedger(RunDirectory directory) throws EnvironmentException {
    try {
      return RunLedger.open(RunLedger.directory(), id(directory));
    } catch (IOException e) {
      throw new EnvironmentException(
          FullDisk.named("cannot write the ledger of resources to clean up: " + e),
          "Make %s writable, or set FAULTLINE_STATE to another directory."
              .formatted(RunLedger.directory()),
          e);
    }
  }

  static Path data(RunDirectory directory) {
    return directory.path().resolve("data");
  }

  static Path certificates(RunDirectory directory) {
    return directory.path().resolve("tls");
  }

  /** Deletes what of the nodes' data is more than is kept unasked; empty if that fails. */
  Optional<KeptData> trimData(RunDirectory directory) {
    try {
      return Optional.of(new NodeData(data(directory)).trim());
    } catch (IOException e) {
      listener.phase("could not trim the nodes' data, so all of it is kept: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** What cannot be deleted does no harm, and must not hide the verdict. */
  void deleteData(RunDirectory directory) {
    try {
      FileTree.delete(data(directory));
    } catch (IOException e) {
      listener.phase("could not delete the nodes' data: " + e.getMessage());
    }
  }

  /**
   * The data that the nodes of a finished run have left on disk.
   *
   * @param mostBytes how much is kept of a node unasked
   */
  record NodeData(Path directory, long mostBytes) {

    /** Many times what a node of a run of a minute writes. */
    private static final long STANDARD_BYTES = 8_000_000;

    private static final int BLOCK_BYTES = 4096;

    /** Smaller files are not worth looking for what was reserved and never written. */
    private static final long WORTH_BYTES = 16L * BLOCK_BYTES;

    NodeData(Path directory) {
      this(directory, STANDARD_BYTES);
    }

    /**
     * A file, and how much of it was ever written.
     *
     * @param bytes how many bytes lie in blocks that hold more than zeros
     */
    private record Sized(Path path, FileTime changed, long bytes) {}

    /**
     * Deletes what is more than is kept of each node, those files first that were written longest
     * ago: how a run ended is in the latest. Space that a node reserved and never wrote, as etcd
     * does for its log, is given back and does not count; the files read as before.
     */
    KeptData trim() throws IOException {
      long kept = 0;
      long leftOut = 0;
      for (Path node :
          Files.isDirectory(directory) ? MoreFiles.listFiles(directory) : List.<Path>of()) {
        long ofNode = 0;
        for (Sized file : latestFirst(node)) {
          if (ofNode + file.bytes() <= mostBytes) {
            ofNode += file.bytes();
            giveBack(file);
          } else {
            Files.delete(file.path());
            leftOut += file.bytes();
          }
        }
        kept += ofNode;
      }
      return new KeptData(kept, leftOut);
    }

    private static List<Sized> latestFirst(Path node) throws IOException {
      List<Sized> files = new ArrayList<>();
      try {
        for (Path path : MoreFiles.fileTraverser().breadthFirst(node)) {
          if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            files.add(new Sized(path, Files.getLastModifiedTime(path), writtenBytes(path)));
          }
        }
      } catch (DirectoryIteratorException e) {
        throw e.getCause(); // Containers have folders that only their own users may read.
      }
      files.sort(Comparator.comparing(Sized::changed).reversed().thenComparingLong(Sized::bytes));
      return files;
    }

    private static long writtenBytes(Path path) throws IOException {
      long size = Files.size(path);
      return size < WORTH_BYTES ? size : writtenBytes(path, null);
    }

    /** Counts the bytes of blocks that hold more than zeros, and puts them {@code into} a file. */
    private static long writtenBytes(Path path, @Nullable RandomAccessFile into)
        throws IOException {
      byte[] zeros = new byte[BLOCK_BYTES];
      byte[] block = new byte[BLOCK_BYTES];
      long written = 0;
      try (InputStream in = Files.newInputStream(path)) {
        long position = 0;
        for (int read; (read = in.readNBytes(block, 0, BLOCK_BYTES)) > 0; position += read) {
          if (!Arrays.equals(block, 0, read, zeros, 0, read)) {
            written += read;
            if (into != null) {
              into.seek(position);
              into.write(block, 0, read);
            }
          }
        }
      }
      return written;
    }

    /**
     * Puts a copy in place of {@code file} that has holes where nothing was written. Some systems
     * reserve one large file and write all over it, so it is not enough to cut off its end.
     */
    private static void giveBack(Sized file) throws IOException {
      long size = Files.size(file.path());
      if (file.bytes() >= size / 2) {
        return;
      }
      Path copy = file.path().resolveSibling(file.path().getFileName() + ".sparse");
      try (RandomAccessFile out = new RandomAccessFile(copy.toFile(), "rw")) {
        long unused = writtenBytes(file.path(), out);
        out.setLength(size);
      }
      Files.setLastModifiedTime(copy, file.changed());
      Files.move(copy, file.path(), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
