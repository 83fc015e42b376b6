package dev.faultline.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What a crash leaves of a file. */
class MemoryDirectoryTest {

  @Test
  void syncedDataSurvivesACrash() throws IOException {
    MemoryDirectory disk = diskWith("promised");
    disk.crash(new SplittableRandom(1));
    assertThat(text(disk)).isEqualTo("promised");
  }

  @Test
  void ofWhatWasNotSyncedAnyBeginningMayStay() throws IOException {
    Set<String> left = new HashSet<>();
    for (int seed = 0; seed < 200; seed++) {
      MemoryDirectory disk = diskWith("promised");
      disk.open("log").write(bytes("+abc"), 8);
      disk.crash(new SplittableRandom(seed));
      left.add(text(disk));
    }
    assertThat(left)
        .containsExactlyInAnyOrder(
            "promised", "promised+", "promised+a", "promised+ab", "promised+abc");
  }

  @Test
  void aSyncThatThePowerCutInterruptsPromisesNothing() throws IOException {
    Set<String> left = new HashSet<>();
    for (int seed = 0; seed < 100; seed++) {
      MemoryDirectory disk = diskWith("");
      LogFile file = disk.open("log");
      file.write(bytes("a"), 0);
      file.sync();
      disk.crash(new SplittableRandom(seed));
      left.add(text(disk));
    }
    assertThat(left).containsExactlyInAnyOrder("", "a");
  }

  @Test
  void aNameThatWasNotSyncedIsGone() throws IOException {
    MemoryDirectory disk = diskWith("promised");
    disk.create("younger");
    disk.rename("log", "renamed");
    disk.crash(new SplittableRandom(1));
    assertThat(disk.fileNames()).containsExactly("log");
  }

  @Test
  void filesThatAreNeverClosedComeToAnEndAndACrashClosesThem() throws Exception {
    MemoryDirectory disk = diskWith("promised");
    for (int i = 0; i < 1_000; i++) {
      disk.create("a").close();
    }
    assertThatThrownBy(
            () -> {
              while (true) {
                disk.create("a");
              }
            })
        .hasMessageContaining("Too many open files");
    disk.crash(() -> 0);
    disk.create("a").close();
  }

  private static MemoryDirectory diskWith(String content) throws IOException {
    MemoryDirectory disk = new MemoryDirectory("n1");
    LogFile file = disk.create("log");
    file.write(bytes(content), 0);
    file.sync();
    disk.sync();
    disk.completeSyncs();
    return disk;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  private static String text(MemoryDirectory disk) throws IOException {
    LogFile file = disk.open("log");
    ByteBuffer all = ByteBuffer.allocate((int) file.sizeBytes());
    file.read(all, 0);
    return new String(all.array(), 0, all.position(), UTF_8);
  }
}
