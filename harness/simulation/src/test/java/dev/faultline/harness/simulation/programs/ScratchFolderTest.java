package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.faultline.harness.Seed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchFolderTest {

  /** Consul does otherwise with a seed if the name of its directory is longer. */
  @Test
  void foldersOfSeedsHaveNamesOfOneLengthWhereverTheyLie() {
    Path inMemory = ScratchFolder.seedFolder(Path.of("/dev/shm"), 123);
    Path onDisk = ScratchFolder.seedFolder(Path.of("/var/tmp/runner"), 999);

    assertThat(inMemory.toString()).startsWith("/dev/shm/faultline-0").endsWith("0123");
    assertThat(onDisk.toString()).hasSameSizeAs(inMemory.toString());
  }

  @Test
  void sweepingDeletesOnlyWhatASimulationCreated(@TempDir Path place) throws IOException {
    Path left = ScratchFolder.seedFolder(place, 123);
    Files.createDirectories(left.resolve("run/n1"));
    Files.createFile(left.resolve("lock"));
    Path release = Files.createDirectories(place.resolve("faultline-0.1.0/lib"));
    Path notes = Files.createDirectories(place.resolve("faultline-0124/notes"));
    Path archive = Files.createFile(place.resolve("faultline-0.1.0.tar.gz"));

    ScratchFolder.sweep(place);

    assertThat(left).doesNotExist();
    assertThat(List.of(release, notes, archive)).allMatch(Files::exists);
  }

  @Test
  void simulationsWithOneSeedNeverShareADirectory() throws Exception {
    Seed seed = new Seed(4711);
    ScratchFolder first = ScratchFolder.open(seed, 0);
    try (ScratchFolder second = ScratchFolder.open(seed, 0)) {
      assertThat(second.path()).isNotEqualTo(first.path());
      first.close();
      try (ScratchFolder third = ScratchFolder.open(seed, 0)) {
        first.close();
        assertThat(List.of(second.path(), third.path())).allMatch(Files::isDirectory);
      }
    }
  }

  /** The watchdog checks the free space while runs create and delete their directories. */
  @Test
  void checkingTheFreeSpaceDoesNotDependOnADirectoryThatComesAndGoes() throws Exception {
    Path folder;
    try (ScratchFolder scratch = ScratchFolder.open(new Seed(4712), 0)) {
      folder = scratch.path().resolveSibling("");
    }
    CompletableFuture<Void> otherSimulation =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 2_000; i++) {
            var unused = folder.toFile().mkdir() && folder.toFile().delete();
          }
        });

    while (!otherSimulation.isDone()) {
      assertThatCode(ScratchFolder::checkFreeSpace).doesNotThrowAnyException();
    }
  }

  @Test
  void aLongPlaceStillLeavesRoomForTheNumber() {
    Path place = Path.of("/" + "a".repeat(60));
    assertThat(ScratchFolder.seedFolder(place, 123)).isEqualTo(place.resolve("faultline-0123"));
  }

  @Tag("nightly")
  @Test
  void aSweepOfAnotherJvmDoesNotChangeThePathOfASeed() throws Exception {
    Seed seed = new Seed(4713);
    Path usual;
    try (ScratchFolder scratch = ScratchFolder.open(seed, 0)) {
      usual = scratch.path();
    }
    Process sweeper =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                Path.of(SlowSweep.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                    .toString(),
                SlowSweep.class.getName(),
                usual.resolveSibling("").toString())
            .start();
    assertThat(sweeper.getInputStream().read()).isNotNegative();

    try (ScratchFolder scratch = ScratchFolder.open(seed, 0)) {
      assertThat(scratch.path()).isEqualTo(usual);
    }
    assertThat(sweeper.waitFor()).isZero();
  }

  /** Holds the lock of a sweep for a moment. */
  static final class SlowSweep {
    private SlowSweep() {}

    public static void main(String[] arguments) throws Exception {
      Path file = Files.createDirectories(Path.of(arguments[0])).resolve("lock");
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        channel.lock(0, 1, false);
        System.out.println("locked");
        Thread.sleep(200);
      }
    }
  }
}
