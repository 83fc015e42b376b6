package dev.faultline.harness.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.crash.DiskModel;
import dev.faultline.raft.log.LogFile;
import dev.faultline.raft.log.MemoryDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The rules of a power loss that the first version of {@link CrashModel} shares with the in-memory
 * disk of the in-process simulator. The latter is separate because it has no real files, and
 * because its random draws determine the runs of the bundled server.
 */
class CrashContractTest {

  private static final int SEEDS = 100;

  @TempDir Path temporary;

  enum Kind {
    IN_MEMORY,
    /** As under the fault {@code crash-after-write}. */
    IN_MEMORY_OBSERVED,
    REAL_FILES
  }

  private interface Disk {
    void create(String name) throws IOException;

    void append(String name, String text) throws IOException;

    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    void sync(String name) throws IOException;

    void syncDirectory() throws IOException;

    /** Returns the contents of the files that survive, by name. */
    Map<String, String> losePower(RandomGenerator random) throws IOException;
  }

  private Disk emptyDisk(Kind kind) throws IOException {
    if (kind == Kind.REAL_FILES) {
      Path data = temporary.resolve("n1");
      FileTree.delete(data);
      Files.createDirectory(data);
      return new RealDisk(
          new CrashModel(
              data,
              new CrashRules(
                  DiskModel.XFS, /* reordersWrites= */ false, /* losesSyncedRenames= */ false),
              DataFile::new));
    }
    MemoryDirectory directory = new MemoryDirectory("n1");
    directory.setChangeListener(kind == Kind.IN_MEMORY ? null : _ -> {});
    return new MemoryDisk(directory);
  }

  @ParameterizedTest
  @EnumSource
  void unsyncedDataAndNamesCanBeLost(Kind kind) throws IOException {
    Set<String> seen = new TreeSet<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Disk disk = emptyDisk(kind);
      for (String name : List.of("deleted", "log", "renamed")) {
        disk.create(name);
      }
      disk.append("log", "a");
      disk.sync("log");
      disk.append("log", "b");
      disk.syncDirectory();
      disk.delete("deleted");
      disk.rename("renamed", "other");
      disk.create("created");
      seen.add(disk.losePower(new SplittableRandom(seed)).toString());
    }
    assertThat(seen).contains("{deleted=, log=a, renamed=}", "{deleted=, log=ab, renamed=}");
  }

  /** Each file's text starts with a letter of its own, so the oracle can recognize it. */
  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void syncedChangesAndAPrefixOfTheOthersSurvive(Kind kind) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Disk disk = emptyDisk(kind);
      Map<String, Character> names = new TreeMap<>();
      Map<Character, String> written = new TreeMap<>();
      Map<Character, String> synced = new TreeMap<>();
      List<Map<String, Character>> possibleNames = new ArrayList<>(List.of(new TreeMap<>()));
      for (char step = 'a'; step <= 'z'; step++) {
        String name = "f" + random.nextInt(3);
        String other = "f" + random.nextInt(3);
        Character file = names.get(name);
        int action = file == null ? -1 : random.nextInt(7);
        if (file == null) {
          disk.create(name);
          disk.append(name, String.valueOf(step));
          disk.sync(name);
          names.put(name, step);
          written.put(step, String.valueOf(step));
          synced.put(step, String.valueOf(step));
        } else if (action == 0) {
          disk.delete(name);
          names.remove(name);
        } else if (action == 1 && !other.equals(name)) {
          disk.rename(name, other);
          names.put(other, names.remove(name));
        } else if (action == 2) {
          disk.sync(name);
          synced.put(file, written.get(file));
        } else if (action == 3) {
          disk.syncDirectory();
          possibleNames.clear();
        } else {
          disk.append(name, step + "" + step);
          written.merge(file, step + "" + step, String::concat);
        }
        possibleNames.add(new TreeMap<>(names));
      }

      Map<String, Character> left = new TreeMap<>();
      disk.losePower(random)
          .forEach((name, text) -> {
            left.put(name, text.charAt(0));
            assertThat(text).startsWith(synced.get(text.charAt(0)));
            assertThat(written.get(text.charAt(0))).startsWith(text);
          });
      assertThat(left).as("seed %d", seed).isIn(possibleNames);
    }
  }

  private record MemoryDisk(MemoryDirectory directory) implements Disk {
    @Override
    public void create(String name) throws IOException {
      directory.create(name).close();
    }

    @Override
    public void append(String name, String text) throws IOException {
      try (LogFile file = directory.open(name)) {
        file.write(ByteBuffer.wrap(text.getBytes(US_ASCII)), file.sizeBytes());
      }
    }

    @Override
    public void rename(String from, String to) throws IOException {
      directory.rename(from, to);
    }

    @Override
    public void delete(String name) {
      directory.delete(name);
    }

    @Override
    public void sync(String name) throws IOException {
      try (LogFile file = directory.open(name)) {
        file.sync();
      }
      directory.completeSyncs();
    }

    @Override
    public void syncDirectory() {
      directory.sync();
      directory.completeSyncs();
    }

    @Override
    public Map<String, String> losePower(RandomGenerator random) throws IOException {
      directory.crash(random);
      Map<String, String> files = new TreeMap<>();
      for (String name : directory.fileNames()) {
        try (LogFile file = directory.open(name)) {
          ByteBuffer bytes = ByteBuffer.allocate((int) file.sizeBytes());
          file.read(bytes, 0);
          files.put(name, new String(bytes.array(), US_ASCII));
        }
      }
      return files;
    }
  }

  private record RealDisk(CrashModel model) implements Disk {
    private Path path(String name) {
      return model.directory().resolve(name);
    }

    @Override
    public void create(String name) throws IOException {
      model.beforeCreate(path(name));
      Files.createFile(path(name));
    }

    @Override
    public void append(String name, String text) throws IOException {
      model.beforeWrite(path(name), CrashModel.END_OF_FILE, text.length());
      Files.writeString(path(name), text, StandardOpenOption.APPEND);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      model.beforeRename(path(from), path(to));
      Files.move(path(from), path(to), ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
      model.beforeRemove(path(name));
      Files.delete(path(name));
    }

    @Override
    public void sync(String name) throws IOException {
      model.complete(
          model.beginSync(path(name), CrashModel.inode(path(name)), /* isDataOnly= */ false));
    }

    @Override
    public void syncDirectory() throws IOException {
      sync("");
    }

    @Override
    public Map<String, String> losePower(RandomGenerator random) throws IOException {
      model.losePower(random, /* losesAll= */ false);
      Map<String, String> files = new TreeMap<>();
      try (Stream<Path> all = Files.list(model.directory())) {
        for (Path file : all.toList()) {
          files.put(file.getFileName().toString(), Files.readString(file));
        }
      }
      return files;
    }
  }
}
