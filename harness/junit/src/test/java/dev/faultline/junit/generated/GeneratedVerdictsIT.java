package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the exit codes of all commands with what generated stores really did. A command must not
 * pass if a client met a lasting failure or a provably wrong answer, and must pass if the store did
 * not misbehave.
 *
 * <p>The system properties {@code verdicts.seed}, {@code verdicts.cases}, {@code verdicts.upgrades}
 * and {@code verdicts.restarts} set the first seed and the numbers of cases. The regular expression
 * {@code verdicts.only} selects simulated stores by their workload and {@link Behavior}.
 */
@Tag("nightly")
class GeneratedVerdictsIT {
  private static final long FIRST_SEED = Long.getLong("verdicts.seed", 1);
  private static final Pattern ONLY = Pattern.compile(System.getProperty("verdicts.only", ""));

  private final List<String> wrongAnswers = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void simulatedStoresGetTheRightVerdict() throws IOException {
    int cases = Integer.getInteger("verdicts.cases", 50);
    for (long seed = FIRST_SEED; seed < FIRST_SEED + cases; seed++) {
      Path files = directory.resolve("case-" + seed);
      GeneratedCase generated = new GeneratedCase(seed, files);
      if (!ONLY.matcher(generated.toString()).find()) {
        continue;
      }
      Files.createDirectory(files);
      int wrongBefore = wrongAnswers.size();
      count(generated, generated.execute(), generated.truth(), generated.output());

      if (wrongAnswers.size() == wrongBefore) {
        FileTree.delete(files);
      }
    }
    assertAllRight();
  }

  /** One store has only two clients, one sells out, and one misses even the long timeout. */
  @ParameterizedTest
  @ValueSource(longs = {61_270_090, 72_910_567, 6_660_159})
  void lateAnswersAreNotHangs(long seed) throws IOException {
    GeneratedCase generated = new GeneratedCase(seed, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {93_450_394, 77_420_151})
  void aNodeThatStopsAnsweringARareQueryIsNotTakenForAFollower(long seed) throws IOException {
    GeneratedCase generated = new GeneratedCase(seed, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @Test
  void aFormerLeaderIsNotBlamedWhileNoClientAsksItsSuccessor() throws IOException {
    GeneratedCase generated = new GeneratedCase(88_530_208, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  /**
   * Roaming clients leave the node; mostly final reads hang; all clients hang across a fault; the
   * hangs begin only as the workload ends.
   */
  @ParameterizedTest
  @ValueSource(longs = {48_120_033, 48_120_160, 49_121_624, 94_610_024})
  void hangsThatAreEasyToMissAreReported(long seed) throws IOException {
    GeneratedCase generated = new GeneratedCase(seed, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @Test
  void requestsThatStillHangAtTheEndOfTheCheckAreReported() throws IOException {
    GeneratedCase generated = new GeneratedCase(70_130_151, directory);

    assertThat(generated.execute()).as(generated::output).isNotZero();
  }

  @Test
  void aRejectionThatOvertakesTheLastSuccessIsNotBlamedOnTheNextFault() throws IOException {
    GeneratedCase generated = new GeneratedCase(91_231_399, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @Test
  void anOutageIsNotForgottenWhileTheLoadIsATrickle() throws IOException {
    GeneratedCase generated = new GeneratedCase(92_411_885, directory);

    assertThat(generated.execute()).as(generated::output).isNotZero();
  }

  /** In the second store, a burst is too short to be more than one incident. */
  @ParameterizedTest
  @ValueSource(longs = {91_230_837, 60_610_154})
  void hangsThatComeInBurstsAreReported(long seed) throws IOException {
    GeneratedCase generated = new GeneratedCase(seed, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {27_111_453, 27_111_965})
  void aFollowerThatGetsOnlyWritesIsNotOut(long seed) throws IOException {
    GeneratedCase generated = new GeneratedCase(seed, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @Test
  void aRequestThatHangsShowsOnlyTheMomentOfItsArrival() throws IOException {
    GeneratedCase generated = new GeneratedCase(50_108_028, directory);
    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @Test
  void twoLongStreaksAmongHundredsOfRandomRefusalsAreNoOutage() throws IOException {
    GeneratedCase generated = new GeneratedCase(88_530_375, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @Test
  void failedComparisonsDoNotMakeRefusalsLookUsual() throws IOException {
    GeneratedCase generated = new GeneratedCase(94_610_228, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @Test
  void aRareKindIsShedLikeAllOthers() throws IOException {
    GeneratedCase generated = new GeneratedCase(27_113_587, directory);

    assertThat(generated.execute()).as(generated::output).isZero();
  }

  @Test
  void theFailuresOfAValueDoNotMakeFailuresLookUsual() throws IOException {
    GeneratedCase generated = new GeneratedCase(18_010_308, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @Test
  void transactionsThatHangOnPopularKeysAreReported() throws IOException {
    GeneratedCase generated = new GeneratedCase(936_123, directory);

    assertThat(generated.execute()).as(generated::output).isNotZero();
  }

  @Test
  void anOutageThatOnlyARetestMeetsPreventsAConfirmation() throws IOException {
    GeneratedCase generated = new GeneratedCase(81_230_165, directory);

    assertThat(generated.execute()).as(generated::output).isEqualTo(2);
  }

  @Test
  void upgradedStoresGetTheRightVerdict() throws IOException {
    int cases = Integer.getInteger("verdicts.upgrades", 2);
    for (long seed = FIRST_SEED; seed < FIRST_SEED + cases; seed++) {
      UpgradeCase upgrade = new UpgradeCase(seed, Files.createTempDirectory(directory, "case"));
      count(upgrade, upgrade.execute(), upgrade.truth(), upgrade.output());
    }
    assertAllRight();
  }

  @Test
  @EnabledOnJre(value = JRE.JAVA_25, disabledReason = "the simulator requires Java 25")
  void noRestartHidesALossOfData() throws IOException, InterruptedException {
    int cases = Integer.getInteger("verdicts.restarts", RestartCase.Story.values().length);
    for (long seed = FIRST_SEED; seed < FIRST_SEED + cases; seed++) {
      RestartCase store =
          new RestartCase(seed, Files.createDirectory(directory.resolve("" + seed)));
      if (ONLY.matcher(store.toString()).find()) {
        int exitCode = store.execute();
        counts.merge(store.expectedExitCode() == 0 ? "must pass" : "must fail", 1, Integer::sum);
        if (exitCode != store.expectedExitCode()) {
          wrongAnswers.add(store + ": exit code " + exitCode);
          System.out.println(wrongAnswers.getLast() + "\n" + store.output().indent(4));
        }
      }
    }
    assertAllRight();
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSES_ROLLBACK", "CRASHES_AFTER_ROLLBACK", "CRASHES_IN_SHUTDOWN"})
  void aCrashWithAnOrdinaryExitCodeFailsAnUpgrade(Exit exit) throws IOException {
    long seed =
        LongStream.iterate(1, each -> each + 1)
            .filter(each -> Exit.of(each) == exit && Behavior.isRolledBack(each))
            .filter(each -> Behavior.of(each, true).what() == Behavior.What.NOTHING)
            .filter(each -> Behavior.of(each, true).oddities().isEmpty())
            .findFirst()
            .orElseThrow();
    UpgradeCase upgrade = new UpgradeCase(seed, directory);

    assertThat(upgrade.execute())
        .as(upgrade::output)
        .isEqualTo(exit == Exit.REFUSES_ROLLBACK ? 0 : 1);
  }

  private void count(Object generated, int exitCode, Truth truth, String output) {
    String expected = truth.failure().isEmpty() ? "may pass or fail" : "must fail";
    counts.merge(truth.hasMisbehaved() ? expected : "must pass", 1, Integer::sum);
    truth
        .objection(exitCode)
        .ifPresent(objection -> {
          wrongAnswers.add(generated + ": " + objection);
          System.out.println(wrongAnswers.getLast() + "\n" + output.indent(4));
        });
  }

  private void assertAllRight() {
    System.out.println(wrongAnswers.size() + " wrong answers; cases: " + counts);
    assertThat(wrongAnswers).isEmpty();
  }
}
