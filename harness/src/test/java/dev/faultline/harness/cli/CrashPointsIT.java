package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crashes the correct log-structured store of the bug benchmark, and mutants of it. */
@Tag("nightly")
@Tag("deterministic")
class CrashPointsIT {
  private static final Path PROGRAMS = Path.of("lab/bugs");

  /** The emptied log is synced, which on ext4 and XFS also commits the rename of the snapshot. */
  private static final String NO_DIRECTORY_SYNC = "--break-sync=skip:fsync:.:compact";

  @TempDir private static Path store;
  @TempDir private Path directory;

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    install("c-log", store);
  }

  private static void install(String program, Path target)
      throws IOException, InterruptedException {
    for (String name : List.of("store.c", "system.yaml", "bugs.yaml", "install")) {
      Files.copy(PROGRAMS.resolve(program).resolve(name), target.resolve(name));
    }
    assertThat(new ProcessBuilder("sh", "install").directory(target.toFile()).start().waitFor())
        .isZero();
  }

  private Ran execute(String command, String... options) {
    List<String> words = new ArrayList<>(List.of(command, "--seed=1", "--out=" + directory));
    words.add("--system=" + store.resolve("system.yaml"));
    words.addAll(List.of(options));
    return CommandLineFixture.run(words.toArray(String[]::new));
  }

  private Ran hunt(String option) {
    return execute(
        "hunt",
        "--runs=12",
        "--threads=1",
        "--until-found",
        "--regressions=" + regressions(),
        option);
  }

  private Path regressions() {
    return directory.resolve("regressions.txt");
  }

  private Ran run(String... options) {
    List<String> words = new ArrayList<>(List.of("--cluster=simulated", "--faults=none"));
    words.addAll(List.of("--workload=ordered-list", "--duration=3s", "--rate=100"));
    words.addAll(List.of("--arguments=max-log-bytes=64", "--without=loss,delay,stall,power-loss"));
    words.addAll(List.of(options));
    return execute("run", words.toArray(String[]::new));
  }

  @Test
  void theCorrectStoreSurvivesItsCrashPoints() {
    Ran ran = hunt("--disk-model=all");

    assertThat(ran.status()).as(ran.out()).isZero();
    assertThat(ran.out()).containsPattern("crash points: \\d\\d+ of \\d+ tried");
  }

  @Test
  void aHuntFindsASyncThatIsMissingInTheRecovery() {
    Ran ran = hunt("--break-sync=skip:fsync:log:recover");

    assertThat(ran.status()).as(ran.out()).isOne();
    assertThat(ran.out()).containsIgnoringWhitespaces("unsynced writes to log");
    assertThat(regressions()).as("the program is correct").doesNotExist();
  }

  @Test
  @Tag("scheduled")
  void aHuntFindsAFileThatTheFirstStartNeverSyncs() {
    Ran ran = hunt("--program=" + store.resolve("bin/unsynced-format-file"));

    assertThat(ran.status()).as(ran.out()).isOne();
    assertThat(ran.out()).containsIgnoringWhitespaces("unknown data format");
  }

  @Test
  @Tag("scheduled")
  void peersDoNotHideAWriteThatARestartedNodeAcknowledgedWithoutASync(@TempDir Path quorum)
      throws IOException, InterruptedException {
    install("c-quorum", quorum);

    Ran ran =
        CommandLineFixture.run(
            "hunt",
            "--system=" + quorum.resolve("system.yaml"),
            "--break-sync=skip:fsync:log:recover",
            "--seed=1",
            "--runs=20",
            "--threads=1",
            "--until-found",
            "--out=" + directory);

    assertThat(ran.status()).as(ran.out()).isOne();
    assertThat(ran.out()).containsIgnoringWhitespaces("unsynced writes to log");
  }

  @Test
  void aHuntThatNeverReachesTheBrokenSyncIsInconclusive() {
    Ran ran = execute("hunt", "--runs=1", "--threads=1", "--break-sync=skip:fsync:nothing");

    assertThat(ran.status()).as(ran.out()).isEqualTo(2);
    assertThat(ran.out()).containsIgnoringWhitespaces("no run reached the sync");
  }

  @Test
  void aHuntPassesIfTheBrokenSyncIsRedundant() {
    Ran ran = execute("hunt", "--runs=2", "--threads=1", "--break-sync=skip:fsync:.:recover");

    assertThat(ran.status()).as(ran.out()).isZero();
  }

  @Test
  void aRegressionKeepsItsDiskModel() throws IOException {
    Ran ran = hunt("--program=" + store.resolve("bin/rename-before-sync"));

    assertThat(ran.status()).as(ran.out()).isOne();
    assertThat(regressions()).content().contains("--disk-model all");
  }

  @Test
  void onExt4AFileThatWasRenamedBeforeItsSyncIsFullOfZeros() {
    Ran ran =
        run(
            "--break-sync=postpone:fsync:snapshot.tmp",
            "--failpoint=power-loss after rename leaving old-data call 3 then check",
            "--disk-model=ext4");

    assertThat(ran.status()).as(ran.out()).isOne();
    assertThat(ran.out())
        .containsIgnoringWhitespaces("which left zeros. This run can happen on ext4");
  }

  @Test
  void aFindingNamesItsFileSystemAndDoesNotOccurOnAnother() {
    String failpoint =
        "--failpoint=power-loss after fsync:log:compact leaving btrfs-names then check";

    Ran any = run(NO_DIRECTORY_SYNC, failpoint);
    Ran explained =
        CommandLineFixture.run(
            "explain", "latest", "--no-shrink", "--time-limit=1s", "--out=" + directory);
    Ran ext4 = run(NO_DIRECTORY_SYNC, failpoint, "--disk-model=ext4");

    assertThat(any.status()).as(any.out() + any.err()).isOne();
    assertThat(any.out())
        .containsIgnoringWhitespaces("the rename to snapshot. This run can happen on btrfs.");
    assertThat(explained.out()).containsIgnoringWhitespaces("This run can happen on btrfs.");
    assertThat(ext4.status()).as(ext4.out()).isZero();
  }
}
