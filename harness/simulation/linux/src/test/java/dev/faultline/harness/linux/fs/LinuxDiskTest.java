package dev.faultline.harness.linux.fs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.WorldSettings;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinuxDiskTest {

  /** A generator that makes a planned power loss undo all unsynced changes. */
  private static final Random LOSES_ALL =
      new Random(1) {
        @Override
        public boolean nextBoolean() {
          return true;
        }
      };

  private static final DiskState FORGETFUL = new DiskState(Duration.ZERO, false, false, true);
  private static final DiskState FAILING = new DiskState(Duration.ZERO, false, true, true);

  @TempDir Path place;
  private Path folder;
  private LinuxDisk disk;

  @BeforeEach
  void make() throws IOException {
    folder = Files.createDirectory(place.resolve("n1"));
    disk = disk(LOSES_ALL);
    disk.setFaults(FORGETFUL);
  }

  private LinuxDisk disk(Random random) throws IOException {
    return new LinuxDisk(folder, random, WorldSettings.CALM, true, () -> {});
  }

  /** Writes as a simulated program does, reporting the write to the disk first. */
  private void write(String name, int position, String text) throws IOException {
    Path path = folder.resolve(name);
    boolean isNew = !Files.exists(path);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      if (isNew) {
        disk.entries().created(path);
      }
      disk.file(path).beforeWrite(position, text.length());
      file.seek(position);
      file.write(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve(name)).replace('\0', '.');
  }

  private boolean sync(String name) throws IOException {
    return disk.finishSync(disk.beginSync(folder.resolve(name)));
  }

  @Test
  void aPowerLossUndoesUnsyncedWrites() throws IOException {
    write("log", 0, "aaaa");
    assertThat(sync("log")).isTrue();
    write("log", 2, "bbbb");
    write("log", 8, "c");
    assertThat(read("log")).isEqualTo("aabbbb..c");

    disk.losePower();

    assertThat(read("log")).isEqualTo("aaaa");
  }

  /** A program may keep writing to a file while it is being synced. */
  @Test
  void aSyncCoversOnlyEarlierWrites() throws IOException {
    write("log", 0, "a");
    LinuxDisk.Sync first = disk.beginSync(folder.resolve("log"));
    write("log", 1, "b");
    LinuxDisk.Sync second = disk.beginSync(folder.resolve("log"));
    write("log", 2, "c");
    disk.finishSync(second);
    disk.finishSync(first);

    disk.losePower();

    assertThat(read("log")).isEqualTo("ab");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whatAPowerCutLeavesIsWhatThereWasAtSomeTime(long seed) throws IOException {
    disk = disk(new Random(seed));
    Random random = new Random(seed);
    write("log", 0, "synced");
    sync("log");
    List<String> states = new ArrayList<>(List.of(read("log")));
    for (int i = 0; i < 20; i++) {
      write("log", random.nextInt(12), Character.toString('a' + i).repeat(1 + random.nextInt(4)));
      states.add(read("log"));
    }

    disk.losePower();

    assertThat(read("log")).isIn(states);
  }

  /** Records can be torn, because a real disk writes them block by block. */
  @Test
  void aPlannedPowerLossUndoesAllOrTearsAWrite() throws IOException {
    Set<Integer> left = new TreeSet<>();
    for (int seed = 0; seed < 100; seed++) {
      disk = disk(new Random(seed));
      disk.setFaults(FORGETFUL);
      Files.deleteIfExists(folder.resolve("log"));
      write("log", 0, "first,");
      sync("log");
      write("log", 6, "c".repeat(2 * 4096));

      disk.losePower();

      assertThat(read("log")).matches("first,c*");
      left.add(read("log").length());
    }
    assertThat(left).containsExactly(6, 4096, 2 * 4096, 2 * 4096 + 6);
  }

  @Test
  void directoryChangesAreUndoneInReverseOrder() throws IOException {
    write("old", 0, "old");
    write("other", 0, "other");
    sync("old");
    sync("other");
    Path temporary = folder.resolve("new.tmp");
    write("new.tmp", 0, "new");
    sync("new.tmp");
    Runnable renamed = disk.entries().beforeRename(temporary, folder.resolve("old"));
    Files.move(temporary, folder.resolve("old"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    renamed.run();
    Runnable removed = disk.entries().beforeRemove(folder.resolve("other"));
    Files.delete(folder.resolve("other"));
    removed.run();
    write("young", 0, "young");

    disk.losePower();

    assertThat(read("old")).isEqualTo("old");
    assertThat(read("other")).isEqualTo("other");
    assertThat(read("new.tmp")).isEqualTo("new");
    assertThat(folder.resolve("young")).doesNotExist();
  }

  /** As on ext4 and XFS, syncing a new file also makes its directory entry durable. */
  @Test
  void aSyncMakesTheDirectoryEntryDurable() throws IOException {
    write("earlier", 0, "a");
    write("log", 0, "b");
    sync("log");
    write("later", 0, "c");

    disk.losePower();

    assertThat(read("log")).isEqualTo("b");
    assertThat(read("earlier")).isEmpty();
    assertThat(folder.resolve("later")).doesNotExist();
  }

  /** Linux marks the pages clean after a failed fsync. This is known as fsyncgate. */
  @Test
  void retryingAFailedSyncDoesNotMakeDataDurable() throws IOException {
    write("log", 0, "aaaa");
    sync("log");
    write("log", 0, "bb");
    disk.setFaults(FAILING);
    assertThat(sync("log")).isFalse();
    assertThat(read("log")).isEqualTo("bbaa");
    disk.setFaults(FORGETFUL);
    assertThat(sync("log")).isTrue();

    disk.losePower();

    assertThat(read("log")).isEqualTo("aaaa");
  }

  @Test
  void dataRewrittenAfterAFailedSyncBecomesDurable() throws IOException {
    write("log", 0, "aaaa");
    sync("log");
    write("log", 0, "bb");
    disk.setFaults(FAILING);
    sync("log");
    disk.setFaults(FORGETFUL);
    write("log", 3, "c");
    sync("log");
    write("log", 0, "d");

    disk.losePower();

    assertThat(read("log")).isEqualTo("bbac");
  }

  @Test
  void aPowerLossUndoesMmapWrites() throws IOException {
    write("map", 0, "aaaa");
    sync("map");
    disk.file(folder.resolve("map")).addMapping(0, 4);
    try (RandomAccessFile file = new RandomAccessFile(folder.resolve("map").toFile(), "rw")) {
      MappedByteBuffer memory = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 4);
      memory.put(0, (byte) 'b');
      sync("map");
      memory.put(1, (byte) 'c');
      assertThat(read("map")).isEqualTo("bcaa");
    }

    disk.losePower();

    assertThat(read("map")).isEqualTo("baaa");
  }
}
