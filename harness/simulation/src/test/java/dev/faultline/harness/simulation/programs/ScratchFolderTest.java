package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.faultline.harness.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchFolderTest {

  /** Consul does otherwise with a seed if the name of its directory is longer. */
  @Test
  void foldersOfSeedsHaveNamesOfOneLengthWhereverTheyLie() {
    Path inMemory = ScratchFolder.numberedFolder(Path.of("/dev/shm"), 123);
    Path onDisk = ScratchFolder.numberedFolder(Path.of("/var/tmp/runner"), 999);

    assertThat(inMemory.toString()).startsWith("/dev/shm/faultline-0").endsWith("0123");
    assertThat(onDisk.toString()).hasSameSizeAs(inMemory.toString());
  }

  @Test
  void sweepingDeletesOnlyWhatASimulationCreated(@TempDir Path place) throws IOException {
    Path left = ScratchFolder.numberedFolder(place, 123);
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
  void simulationsWithOneSeedSeeOnePathButNeverShareADirectory() throws Exception {
    Seed seed = new Seed(4711);
    ScratchFolder first = ScratchFolder.open(seed);
    try (ScratchFolder second = ScratchFolder.open(seed)) {
      assertThat(second.path()).isNotEqualTo(first.path());
      assertThat(second.forLinux().visible()).isEqualTo(first.forLinux().visible());
      first.close();
      try (ScratchFolder third = ScratchFolder.open(seed)) {
        first.close();
        assertThat(List.of(second.path(), third.path())).allMatch(Files::isDirectory);
      }
    }
  }

  /** The watchdog checks the free space while runs create and delete their directories. */
  @Test
  void checkingTheFreeSpaceDoesNotDependOnADirectoryThatComesAndGoes() throws Exception {
    Path folder;
    try (ScratchFolder scratch = ScratchFolder.open(new Seed(4712))) {
      folder = scratch.path().resolveSibling("");
    }
    CompletableFuture<Void> otherSimulation =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 2_000; i++) {
            var _ = folder.toFile().mkdir() && folder.toFile().delete();
          }
        });

    while (!otherSimulation.isDone()) {
      assertThatCode(ScratchFolder::checkFreeSpace).doesNotThrowAnyException();
    }
  }

  @Test
  void aLongPlaceStillLeavesRoomForTheNumber() {
    Path place = Path.of("/" + "a".repeat(60));
    assertThat(ScratchFolder.numberedFolder(place, 123)).isEqualTo(place.resolve("faultline-0123"));
  }
}
