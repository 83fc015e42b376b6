package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.FileTree;
import dev.faultline.nemeses.CrashState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the undo logs against oracles that keep every state of the files, on random programs. */
@Tag("nightly")
class CrashModelOracleTest {

  private static final int SEEDS = Integer.getInteger("crash.seeds", 300);
  private static final int STEPS = 14;

  /** Offsets are multiples of this, so the oracles look at only one byte of each sector. */
  private static final int SECTOR = BLOCK_BYTES / 4;

  private static final int SECTORS = 20;

  /** The value of a sector beyond the end of the file. Writes use the values below it. */
  private static final int ABSENT = 63;

  @TempDir Path temporary;

  private static CrashRules rules(boolean reordersWrites) {
    return new CrashRules(DiskModel.ALL, reordersWrites, /* losesSyncedRenames= */ false);
  }

  /** A program that works on one file, and reports each change to the model. */
  private final class FileProgram implements AutoCloseable {
    final SplittableRandom random;
    final CrashModel model;
    final Path path;
    final RandomAccessFile file;
    final List<String> steps = new ArrayList<>();
    int lastValue;

    FileProgram(long seed, CrashRules rules) throws IOException {
      random = new SplittableRandom(seed);
      path = Files.createDirectories(temporary.toRealPath().resolve("n1")).resolve("file");
      Files.deleteIfExists(path);
      file = new RandomAccessFile(path.toFile(), "rw");
      put(0, random.nextInt(SECTORS));
      model = new CrashModel(path.resolveSibling(""), rules, DataFile::new);
      steps.add("seed " + seed + ", size " + size());
    }

    int size() throws IOException {
      return (int) (file.length() / SECTOR);
    }

    /** Changes the file without telling the model, as a store to a mapping does. */
    void put(int from, int to) throws IOException {
      byte[] data = new byte[(to - from) * SECTOR];
      Arrays.fill(data, (byte) ++lastValue);
      file.seek((long) from * SECTOR);
      file.write(data);
    }

    void write(int from, int to) throws IOException {
      steps.add("write " + from + ".." + to);
      model.beforeWrite(path, (long) from * SECTOR, (long) (to - from) * SECTOR);
      put(from, to);
    }

    void resize(int size) throws IOException {
      steps.add("resize " + size);
      model.beforeResize(path, (long) size * SECTOR);
      file.setLength((long) size * SECTOR);
    }

    CrashModel.Sync beginSync() throws IOException {
      steps.add("begin sync");
      return model.beginSync(path, CrashModel.inode(path), /* isDataOnly= */ false);
    }

    int[] state() throws IOException {
      byte[] bytes = Files.readAllBytes(path);
      int[] state = new int[SECTORS];
      Arrays.setAll(state, i -> i * SECTOR < bytes.length ? bytes[i * SECTOR] : ABSENT);
      return state;
    }

    @Override
    public void close() throws IOException {
      file.close();
      model.close();
    }
  }

  /**
   * Adds mappings, syncs of ranges, overlapping syncs and failed syncs. The oracle knows for each
   * sector all values that it has had since the start of the last sync that covered it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noSyncedSectorIsLostAndNoValueIsInvented(boolean reordersWrites) throws IOException {
    for (long seed = 0; seed < 3L * SEEDS; seed++) {
      try (FileProgram program = new FileProgram(seed, rules(reordersWrites))) {
        SectorOracle oracle = new SectorOracle(program);
        for (int step = 0; step < STEPS; step++) {
          oracle.step();
        }

        List<CrashState> states = List.copyOf(program.model.exposure().keySet());
        if (states.isEmpty() || seed % 3 > 0) {
          program.model.losePower(program.random, seed % 4 == 0);
        } else {
          program.model.losePower(
              program.random, states.get(program.random.nextInt(states.size())));
        }

        oracle.check();
      }
    }
  }

  private static final class SectorOracle {
    private final FileProgram program;
    private final List<int[]> states = new ArrayList<>();

    /** For each sector, the index of the oldest state that it may return to. */
    private final int[] oldest = new int[SECTORS];

    /** The sectors that were dirty when a sync failed, and have not been written since. */
    private final BitSet failed = new BitSet();

    private final BitSet mapped = new BitSet();

    private record OpenSync(CrashModel.Sync sync, int state, BitSet failed) {}

    private final List<OpenSync> open = new ArrayList<>();

    SectorOracle(FileProgram program) throws IOException {
      this.program = program;
      states.add(program.state());
    }

    void step() throws IOException {
      SplittableRandom random = program.random;
      int from = random.nextInt(SECTORS);
      int to = Math.min(SECTORS, from + 1 + random.nextInt(9));
      switch (random.nextInt(12)) {
        case 0 -> program.resize(from);
        case 1 -> {
          program.steps.add("map " + from / 4 * 4 + ".." + to);
          program.model.beforeMap(
              program.path, from / 4L * BLOCK_BYTES, (to - from / 4 * 4L) * SECTOR);
          mapped.set(from / 4 * 4, to);
        }
        case 2, 3 -> {
          int sector = mapped.nextSetBit(from);
          if (sector >= 0 && sector < program.size()) {
            program.steps.add("store " + sector);
            program.put(sector, sector + 1);
            failed.clear(sector);
          }
        }
        case 4 ->
            open.add(new OpenSync(program.beginSync(), states.size() - 1, (BitSet) failed.clone()));
        case 5, 6 -> finishSync(random.nextInt(4) > 0);
        case 7 -> syncRange(from, to);
        default -> {
          program.write(from, to);
          failed.clear(from, to);
          if (random.nextInt(3) == 0) {
            states.add(program.state());
            syncRange(from, to);
          }
        }
      }
      states.add(program.state());
    }

    private void finishSync(boolean succeeds) throws IOException {
      if (open.isEmpty()) {
        return;
      }
      OpenSync sync = open.remove(program.random.nextInt(open.size()));
      program.steps.add((succeeds ? "complete" : "fail") + " sync of state " + sync.state);
      if (succeeds) {
        program.model.complete(sync.sync);
        for (int sector = 0; sector < SECTORS; sector++) {
          if (!sync.failed.get(sector)) {
            oldest[sector] = Math.max(oldest[sector], sync.state);
          }
        }
        return;
      }
      program.model.fail(sync.sync);
      assertThat(program.state()).as("after %s", program.steps).isEqualTo(states.getLast());
      for (int sector = 0; sector < SECTORS; sector++) {
        failed.set(sector, failed.get(sector) || values(sector).cardinality() > 1);
      }
      open.forEach(other -> other.failed.or(failed));
    }

    private void syncRange(int from, int to) throws IOException {
      program.steps.add("sync " + from + ".." + to);
      long inode = CrashModel.inode(program.path);
      program.model.complete(
          program.model.beginRangeSync(
              program.path,
              inode,
              (long) from * SECTOR,
              (long) (to - from) * SECTOR,
              /* isDataOnly= */ true));
      for (int sector = from; sector < Math.min(to, program.size()); sector++) {
        // A hole has no data to sync, so it does not force the file's size to the disk.
        if (!failed.get(sector) && states.getLast()[sector] != 0) {
          oldest[sector] = states.size() - 1;
        }
      }
    }

    private BitSet values(int sector) {
      BitSet values = new BitSet();
      states.subList(oldest[sector], states.size()).forEach(state -> values.set(state[sector]));
      return values;
    }

    void check() throws IOException {
      int[] state = program.state();
      for (int sector = 0; sector < SECTORS; sector++) {
        BitSet values = values(sector);
        boolean isHole = state[sector] == 0 && values.get(ABSENT);
        if (!values.get(state[sector]) && !isHole) {
          fail(
              "sector %d is %d, not one of %s, after %s",
              sector, state[sector], values, program.steps);
        }
      }
    }
  }

  /**
   * The oracle identifies files by their contents and directories by their inode numbers, whereas
   * the model follows their names. This must hold whenever the model names XFS.
   */
  @Test
  void theNamesReturnToAStateSinceTheLastChangeThatWasSynced() throws IOException {
    for (long seed = 0; seed < SEEDS; seed++) {
      Path root = temporary.toRealPath().resolve("n2");
      FileTree.delete(root);
      Files.createDirectory(root);
      SplittableRandom random = new SplittableRandom(seed);
      try (CrashModel model =
          new CrashModel(root, rules(/* reordersWrites= */ true), DataFile::new)) {
        List<Map<Path, String>> states = new ArrayList<>(List.of(tree(root)));
        Map<Long, Integer> lastChange = new TreeMap<>();
        int oldest = 0;
        for (int step = 0; step < 2 * STEPS; step++) {
          List<Path> existing = List.copyOf(states.getLast().keySet());
          Path path = existing.get(random.nextInt(existing.size()));
          long inode = CrashModel.inode(path);
          if (random.nextInt(8) == 0) {
            model.complete(model.beginSync(path, inode, /* isDataOnly= */ false));
            oldest = Math.max(oldest, lastChange.getOrDefault(inode, 0));
            continue;
          }
          List<Path> directories = existing.stream().filter(Files::isDirectory).toList();
          Path other =
              directories.get(random.nextInt(directories.size())).resolve("e" + random.nextInt(3));
          List<Long> changed = change(model, random, path, other, "file " + step);
          if (!tree(root).equals(states.getLast())) {
            changed.forEach(each -> lastChange.put(each, states.size()));
            states.add(tree(root));
          }
        }

        DiskLosses losses = new DiskLosses(model.losePower(random, seed % 4 == 0));

        if (losses.fileSystems().contains(FileSystemType.XFS)) {
          assertThat(tree(root)).as("seed %d", seed).isIn(states.subList(oldest, states.size()));
        }
      }
      assertThat(temporary.resolve("n2.attic")).doesNotExist();
    }
  }

  /** Attempts a random change. Returns the inodes whose fsync must make it durable. */
  private List<Long> change(
      CrashModel model, SplittableRandom random, Path path, Path other, String text)
      throws IOException {
    if (path.equals(model.directory()) && Files.exists(other)) {
      return List.of();
    }
    long source = CrashModel.inode(path.resolveSibling(""));
    long target = CrashModel.inode(other.resolveSibling(""));
    try {
      switch (random.nextInt(path.equals(model.directory()) ? 2 : 7)) {
        case 0 -> {
          model.beforeCreate(other);
          Files.writeString(Files.createFile(other), text);
        }
        case 1 -> {
          model.beforeCreate(other);
          Files.createDirectory(other);
        }
        case 2 -> {
          model.beforeCreate(other);
          Files.createLink(other, path);
        }
        case 3 -> {
          model.beforeRemove(path);
          Files.delete(path);
          return List.of(source);
        }
        case 4 -> {
          if (Files.exists(other) && !other.startsWith(path) && !path.startsWith(other)) {
            model.beforeExchange(path, other);
            Path aside = Files.move(path, temporary.resolve("aside"));
            Files.move(other, path);
            Files.move(aside, other);
          }
          return List.of(source, target);
        }
        default -> {
          model.beforeRename(path, other);
          Files.move(path, other, ATOMIC_MOVE);
          return List.of(source, target);
        }
      }
      return List.of(target, CrashModel.inode(other));
    } catch (FileSystemException refused) {
      return List.of(); // Such as the removal of a directory that is not empty.
    }
  }

  private static Map<Path, String> tree(Path root) throws IOException {
    Map<Path, String> tree = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.toList()) {
        tree.put(path, Files.isDirectory(path, NOFOLLOW_LINKS) ? "" : Files.readString(path));
      }
    }
    return tree;
  }
}
