package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.nemeses.CrashState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Examples of what a power loss drops. {@link CrashModelOracleTest} checks what it must keep. */
class CrashModelTest {

  @TempDir Path temporary;
  private Path root;
  private CrashModel model;
  private boolean reordersWrites;

  @BeforeEach
  void create() throws IOException {
    root = Files.createDirectory(temporary.toRealPath().resolve("n1"));
    model = new CrashModel(root, rules(/* reordersWrites= */ false), DataFile::new);
  }

  private static CrashRules rules(boolean reordersWrites) {
    return new CrashRules(DiskModel.ALL, reordersWrites, /* losesSyncedRenames= */ false);
  }

  @AfterEach
  void close() throws IOException {
    model.close();
  }

  private void write(String name, long position, String text) throws IOException {
    Path path = root.resolve(name);
    if (!Files.exists(path)) {
      model.beforeCreate(path);
      Files.createFile(path);
    }
    model.beforeWrite(path, position, text.length());
    store(name, position, text);
  }

  /** Changes a file without telling the model, as a store to a mapping does. */
  private void store(String name, long position, String text) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(root.resolve(name).toFile(), "rw")) {
      file.seek(position);
      file.write(text.getBytes(US_ASCII));
    }
  }

  private void resize(String name, long size) throws IOException {
    model.beforeResize(root.resolve(name), size);
    try (RandomAccessFile file = new RandomAccessFile(root.resolve(name).toFile(), "rw")) {
      file.setLength(size);
    }
  }

  private void rename(String from, String to) throws IOException {
    model.beforeRename(root.resolve(from), root.resolve(to));
    Files.move(root.resolve(from), root.resolve(to), ATOMIC_MOVE);
  }

  private void mkdir(String name) throws IOException {
    model.beforeCreate(root.resolve(name));
    Files.createDirectory(root.resolve(name));
  }

  private CrashModel.Sync beginSync(String name) throws IOException {
    return model.beginSync(
        root.resolve(name), CrashModel.inode(root.resolve(name)), /* isDataOnly= */ false);
  }

  private void sync(String name) throws IOException {
    model.complete(beginSync(name));
  }

  private void sync(String name, long position, long length) throws IOException {
    Path path = root.resolve(name);
    model.complete(
        model.beginRangeSync(
            path, CrashModel.inode(path), position, length, /* isDataOnly= */ true));
  }

  private void loseAll() throws IOException {
    model.losePower(new SplittableRandom(1), true);
  }

  /** Returns the losses, each with its real file systems. */
  private List<String> leave(CrashState state) throws IOException {
    assertThat(model.exposure()).containsKey(state);
    return model.losePower(new SplittableRandom(1), state).stream()
        .map(loss -> loss.describe() + " " + new DiskLosses(List.of(loss)).fileSystems())
        .toList();
  }

  /** Returns the file's text with each run of zeros as one dot. */
  private String read(String name) throws IOException {
    return Files.readString(root.resolve(name)).replaceAll("\0+", ".");
  }

  private interface Scenario {
    Object run(SplittableRandom random) throws IOException;
  }

  /** Returns the distinct results of a scenario over many seeds. */
  private Set<String> outcomes(Scenario scenario) throws IOException {
    Set<String> outcomes = new TreeSet<>();
    for (long seed = 0; seed < 300; seed++) {
      model = new CrashModel(root, rules(reordersWrites), DataFile::new);
      outcomes.add(scenario.run(new SplittableRandom(seed)).toString());
    }
    return outcomes;
  }

  /** A program may keep writing to a file while it is being synced. */
  @Test
  void aSyncCoversOnlyEarlierWrites() throws IOException {
    write("log", 0, "a");
    CrashModel.Sync first = beginSync("log");
    write("log", 1, "b");
    CrashModel.Sync second = beginSync("log");
    write("log", 2, "c");
    model.complete(second);
    model.complete(first);

    loseAll();

    assertThat(read("log")).isEqualTo("ab");
  }

  @Test
  void anAppendIsTornAtBlockBoundariesOrLeavesZeros() throws IOException {
    assertThat(
            outcomes(random -> {
              Files.writeString(root.resolve("log"), "first,");
              write("log", 6, "c".repeat(2 * BLOCK_BYTES));
              model.losePower(random, false);
              assertThat(read("log")).matches("first,(c*|\\.)");
              return read("log").equals("first,.") ? "zeros" : read("log").length();
            }))
        .containsExactlyInAnyOrder("6", "4096", "8192", "8198", "zeros");
  }

  @Test
  void aWriteIntoAPreallocatedFileIsTornAtSectorBoundaries() throws IOException {
    assertThat(
            outcomes(random -> {
              Files.writeString(root.resolve("log"), "a".repeat(BLOCK_BYTES));
              write("log", 500, "b".repeat(600));
              model.losePower(random, false);
              assertThat(read("log")).matches("a+b*a+").hasSize(BLOCK_BYTES);
              return read("log").replace("a", "").length();
            }))
        .containsExactlyInAnyOrder("0", "12", "524", "600");
  }

  @Test
  void aKillInterruptsOnlyTheLatestWriteAndOnlyBetweenPages() throws IOException {
    assertThat(
            outcomes(random -> {
              Files.writeString(root.resolve("log"), "");
              write("log", 0, "first,");
              write("log", 6, "c".repeat(2 * BLOCK_BYTES));
              model.interruptWrite(root.resolve("log"), random);
              sync("log");
              assertThat(read("log")).matches("first,c*");
              return read("log").length();
            }))
        .containsExactlyInAnyOrder("6", "4096", "8192");
  }

  @Test
  @Tag("nightly")
  void overwrittenBlocksAreReorderedOnlyIfAsked() throws IOException {
    Scenario overwrite =
        random -> {
          Files.writeString(root.resolve("pages"), "a".repeat(2 * BLOCK_BYTES));
          write("pages", 0, "b".repeat(2 * BLOCK_BYTES));
          model.losePower(random, false);
          return read("pages").substring(BLOCK_BYTES - 1, BLOCK_BYTES + 1);
        };
    assertThat(outcomes(overwrite)).containsExactly("aa", "ba", "bb");
    reordersWrites = true;
    assertThat(outcomes(overwrite)).containsExactly("aa", "ab", "ba", "bb");
  }

  @Test
  @Tag("nightly")
  void aRenameIsAtomicAndIsLostUnlessTheDirectoryIsSynced() throws IOException {
    for (boolean syncsDirectory : new boolean[] {false, true}) {
      assertThat(
              outcomes(random -> {
                Files.writeString(root.resolve("state"), "old");
                write("state.tmp", 0, "new");
                sync("state.tmp");
                rename("state.tmp", "state");
                if (syncsDirectory) {
                  sync("");
                }
                model.losePower(random, false);
                return read("state");
              }))
          .isEqualTo(syncsDirectory ? Set.of("new") : Set.of("new", "old"));
    }
  }

  @Test
  void syncingTheDirectoryDoesNotSyncTheFilesInIt() throws IOException {
    write("state", 0, "new");
    sync("");

    loseAll();

    assertThat(read("state")).isEmpty();
  }

  /** As on ext4 and XFS. POSIX would allow all three files to disappear. */
  @Test
  void syncingANewFileCommitsItsNameAndAllEarlierNames() throws IOException {
    write("earlier", 0, "a");
    write("log", 0, "b");
    write("later", 0, "c");
    sync("log");

    leave(CrashState.OLD_NAMES);

    assertThat(read("log")).isEqualTo("b");
    assertThat(read("earlier")).isEmpty();
    assertThat(root.resolve("later")).doesNotExist();
  }

  @Test
  void aSyncedFileSurvivesWhenTheRenameOfItsDirectoryIsLost() throws IOException {
    mkdir("tmp");
    write("tmp/snapshot", 0, "data");
    rename("tmp", "final");
    sync("final/snapshot");

    loseAll();

    assertThat(read("tmp/snapshot")).isEqualTo("data");
  }

  @Test
  void aRangeSyncCoversOnlyItsBlocks() throws IOException {
    write("log", 0, "lost");
    write("log", BLOCK_BYTES, "neighbour");
    write("log", 2L * BLOCK_BYTES, "lost");
    write("log", BLOCK_BYTES + 100, "synced");
    sync("log", BLOCK_BYTES + 100, 6);

    loseAll();

    assertThat(read("log")).isEqualTo(".neighbour.synced.");
  }

  /** This is an open(2) with O_TRUNC and O_DSYNC, followed by a write. */
  @Test
  void aRangeSyncCommitsAnEarlierTruncation() throws IOException {
    Files.writeString(root.resolve("state"), "o".repeat(3 * BLOCK_BYTES));
    resize("state", 0);
    write("state", 0, "new");
    sync("state", 0, 3);

    loseAll();

    assertThat(read("state")).isEqualTo("new");
  }

  @Test
  void storesToAMappingAreLostUnlessTheirPageIsSynced() throws IOException {
    write("map", 0, "");
    model.beforeMap(root.resolve("map"), 0, 1 << 20); // As in LMDB, the file grows later.
    resize("map", 3L * BLOCK_BYTES);
    store("map", 0, "lost");
    store("map", BLOCK_BYTES, "synced");
    sync("map", BLOCK_BYTES, BLOCK_BYTES);
    store("map", BLOCK_BYTES + 6, "lost");

    loseAll();

    assertThat(read("map")).isEqualTo(".synced.");
  }

  /** Linux marks the pages clean after a failed fsync. This is known as fsyncgate. */
  @Test
  void afterAFailedSyncOnlyRewrittenBlocksBecomeDurable() throws IOException {
    Files.writeString(root.resolve("log"), "old" + "\0".repeat(BLOCK_BYTES - 3) + "old");
    write("log", 0, "new");
    write("log", BLOCK_BYTES, "new");
    model.fail(beginSync("log"));
    assertThat(read("log")).isEqualTo("new.new");
    write("log", BLOCK_BYTES + 3, "er");
    sync("log");

    loseAll();

    assertThat(read("log")).isEqualTo("old.newer");
  }

  @Test
  void aLogThatGrowsTooLargeIsWrittenBack() throws IOException {
    int length = 1 << 20;
    Files.writeString(root.resolve("pages"), "o".repeat(length));
    for (long saved = 0; saved <= UnsyncedFile.MAX_LOG_BYTES; saved += length) {
      write("pages", 0, "n".repeat(length));
    }
    write("pages", 0, "lost");

    loseAll();

    assertThat(read("pages")).isEqualTo("n".repeat(length));
    assertThat(model.takeKeptWrites()).singleElement().asString().contains("64 MiB");
  }

  @Test
  void aReadOnlyFileIsRestoredAndKeepsItsMode() throws IOException {
    Path path = root.resolve("object");
    try (RandomAccessFile creator = new RandomAccessFile(path.toFile(), "rw")) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r--------"));
      model.beforeWrite(path, 0, 1);
      creator.write(1);
    }

    loseAll();

    assertThat(path).isEmptyFile();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("r--------");
  }

  @Test
  void aFailedRemovalLeavesNoExtraLink() throws IOException {
    Path path = Files.createFile(root.resolve("file"));
    model.beforeRemove(path);

    model.resolvePendingChange();

    assertThat(Files.getAttribute(path, "unix:nlink")).isEqualTo(1);
  }

  /** A custom fault changes the data directory without telling the model. */
  @Test
  void undoingNeverFollowsASymbolicLinkOutOfTheDataDirectory() throws IOException {
    Path outside = Files.createDirectory(temporary.resolve("outside"));
    Files.writeString(outside.resolve("created"), "mine");
    Files.writeString(outside.resolve("renamed"), "mine");
    Files.createDirectory(root.resolve("directory"));
    Files.writeString(root.resolve("directory/removed"), "old");
    Files.writeString(root.resolve("directory/original"), "old");
    write("directory/created", 0, "new");
    rename("directory/original", "directory/renamed");
    model.beforeRemove(root.resolve("directory/removed"));
    Files.delete(root.resolve("directory/removed"));
    model.beforeCreate(root.resolve("link"));
    Files.createSymbolicLink(root.resolve("link"), outside);
    model.resolvePendingChange();
    Files.move(root.resolve("directory"), root.resolve("moved"));
    Files.createSymbolicLink(root.resolve("directory"), outside);

    loseAll();

    assertThat(outside.toFile().list()).containsExactlyInAnyOrder("created", "renamed");
    assertThat(outside.resolve("created")).hasContent("mine");
    assertThat(root.resolve("link")).doesNotExist();
  }

  @Test
  void aLogIsOpenedOnceForManySyncs() throws IOException {
    List<DataFile> opened = new ArrayList<>();
    model =
        new CrashModel(
            root,
            CrashRules.standard(),
            path -> {
              opened.add(new DataFile(path));
              return opened.getLast();
            });
    for (int i = 0; i < 3; i++) {
      write("log", i, "a");
      sync("log");
    }
    model.close();

    assertThat(opened).hasSize(1);
    assertThat(opened.getFirst().getFD().valid()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 4000, 96, true, false",
    "0, 4000, 97, true, true",
    "0, 4096, 4096, true, false",
    "0, 500, 100, true, false",
    "8192, 500, 100, true, true",
    "8192, 500, 100, false, false",
    "8192, 4000, 100, false, true"
  })
  void aWriteCanBeTornOnlyAcrossABoundaryAndBeforeItsSync(
      int size, int position, int length, boolean losesPower, boolean expected) throws IOException {
    write("log", 0, "a".repeat(size));
    write("log", position, "b".repeat(length));
    assertThat(model.canTearWrite(root.resolve("log"), losesPower)).isEqualTo(expected);
    sync("log");
    assertThat(model.canTearWrite(root.resolve("log"), losesPower)).isFalse();
  }

  @Test
  void aTornWriteIsNeitherAbsentNorComplete() throws IOException {
    write("log", 0, "");
    assertThat(
            outcomes(random -> {
              resize("log", 0);
              sync("log");
              write("log", 0, "a".repeat(100));
              write("log", 100, "b".repeat(3 * 4096 - 100));
              model.tearWrite(root.resolve("log"), /* losesPower= */ true, random);
              model.losePower(random, false);
              return read("log").length();
            }))
        .containsExactly("4096", "8192");
  }

  /** Replaces a log, and then syncs the new file, another one, or the directory. */
  @ParameterizedTest
  @CsvSource({
    "log, true, OLD_NAMES, '[EXT4]'",
    "log, false, POSIX_NAMES, '[]'",
    "other, false, BTRFS_NAMES, '[BTRFS]'"
  })
  void onlyASyncOfItsDirectoryMakesARenameDurableEverywhere(
      String synced, boolean isDataOnly, CrashState state, String fileSystems) throws IOException {
    Files.writeString(root.resolve("other"), "");
    Files.writeString(root.resolve("log"), "old");
    write("log.tmp", 0, "new");
    sync("log.tmp");
    rename("log.tmp", "log");
    write("other", 0, synced.equals("other") ? "grown" : "");
    Path path = root.resolve(synced);
    model.complete(model.beginSync(path, CrashModel.inode(path), isDataOnly));

    assertThat(leave(state)).contains("the rename to log " + fileSystems);
    assertThat(read("log")).isEqualTo("old");
  }

  @Test
  void aSyncedWriteIntoAPreallocatedBlockLeavesEarlierRenamesToBtrfs() throws IOException {
    Files.write(root.resolve("wal"), new byte[8192]);
    Files.writeString(root.resolve("state.tmp"), "new");
    rename("state.tmp", "state");
    write("wal", 0, "record");
    Path wal = root.resolve("wal");
    model.complete(model.beginSync(wal, CrashModel.inode(wal), /* isDataOnly= */ true));

    assertThat(leave(CrashState.BTRFS_NAMES)).contains("the rename to state [BTRFS]");
  }

  @ParameterizedTest
  @CsvSource({
    "OLD_DATA, '', 'unsynced writes to state [XFS, BTRFS]'",
    "ZEROS, ., 'an append to state, which left zeros [EXT4, BTRFS]'"
  })
  void aFileThatIsRenamedBeforeItsSyncCanLackItsData(CrashState state, String text, String loss)
      throws IOException {
    Files.writeString(root.resolve("state"), "old");
    write("state.tmp", 0, "new");
    rename("state.tmp", "state");

    assertThat(leave(state)).containsExactly(loss);
    assertThat(read("state")).isEqualTo(text);
  }

  @Test
  void aHeaderCanSurviveWithoutThePageThatItPointsTo() throws IOException {
    Files.writeString(root.resolve("pages"), "o".repeat(2 * BLOCK_BYTES));
    write("pages", BLOCK_BYTES, "page");
    write("pages", 0, "header");

    assertThat(leave(CrashState.LAST_WRITE))
        .containsExactly("writes to pages, but not later ones [EXT4, XFS, BTRFS]");
    assertThat(read("pages")).matches("headero+");
  }

  @Test
  void aFileThatIsCreatedAndRemovedAgainExposesNothing() throws IOException {
    write("probe", 0, "x");
    model.beforeRemove(root.resolve("probe"));
    Files.delete(root.resolve("probe"));

    assertThat(model.exposure()).isEmpty();
  }

  @Test
  void removedFilesAreNotKeptWithoutLimit() throws IOException {
    for (int i = 0; i < 5; i++) {
      Path path = root.resolve("segment" + i);
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.setLength(UnsyncedEntries.MAX_BACKUP_BYTES / 2);
      }
      model.beforeRemove(path);
      Files.delete(path);
    }
    model.resolvePendingChange();

    assertThat(root.resolveSibling("n1.attic").toFile().list()).hasSizeLessThanOrEqualTo(2);
    assertThat(model.takeKeptWrites()).singleElement().asString().contains("removals");
  }

  @Test
  @Tag("nightly")
  void thePowerLossesOfARunAreAllPossibleOnOneFileSystem() throws IOException {
    for (long seed = 0; seed < 20; seed++) {
      model = new CrashModel(root, CrashRules.standard(), DataFile::new);
      SplittableRandom random = new SplittableRandom(seed);
      List<DiskLoss> losses = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        Files.writeString(root.resolve("state"), "old");
        write("state.tmp", 0, "new");
        rename("state.tmp", "state");
        losses.addAll(model.losePower(random, false));
      }
      assertThat(new DiskLosses(losses).fileSystems()).as("%s", losses).isNotEmpty();
    }
  }
}
