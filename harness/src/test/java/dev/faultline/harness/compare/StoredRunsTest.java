package dev.faultline.harness.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.StoredData;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.RunResults;
import dev.faultline.results.compare.ComparedRun;
import dev.faultline.results.compare.RunStatistics;
import dev.faultline.results.compare.ServerMetrics;
import dev.faultline.results.compare.SlowdownLimits;
import dev.faultline.results.compare.SystemComparison;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs and hunts that earlier versions stored can still be compared. */
class StoredRunsTest {

  @TempDir Path scratch;

  @Test
  @Tag("nightly")
  void runsOfTheFirstReleaseCanStillBeCompared() throws Exception {
    ComparedRun.Checked good = stored("good", "run-valid");
    ComparedRun.Checked bad = stored("bad", "run-invalid");

    assertThat(List.of(good, bad))
        .allSatisfy(run ->
            assertThat(run.statistics().functions()).containsOnlyKeys("read", "write", "cas"));
    assertThat(SystemComparison.of(List.of(good, bad), SlowdownLimits.NONE).conclusion())
        .contains("good passed its only round; bad had violations in its only round.")
        .anySatisfy(said -> assertThat(said).startsWith("Only large differences in speed"));
  }

  /** They were told apart by their sentences, and had only the first violation of each key. */
  @Test
  @Tag("nightly")
  void findingsOfAnEarlierHuntHaveTodaysKinds() throws Exception {
    Path hunt = unpacked("3", "hunt");
    assertThat(HuntFile.read(hunt).record().findings())
        .extracting(HuntFinding::kind)
        .contains("linearizable: stale-read", "linearizable: false-refusal")
        .noneMatch(kind -> kind.contains("#"));
    try (Stream<Path> runs = Files.list(hunt).filter(Files::isDirectory)) {
      assertThat(runs)
          .isNotEmpty()
          .allSatisfy(run -> {
            List<CheckResult> stored =
                RunResults.read(run.resolve("results.json")).checks().stream()
                    .map(RunResults.Check::result)
                    .toList();
            assertThat(FindingKinds.allIn(stored))
                .isNotEmpty()
                .isSubsetOf(FindingKinds.allIn(Reanalysis.of(run).results()));
          });
    }
  }

  private ComparedRun.Checked stored(String system, String name) throws Exception {
    RunReport report = Reanalysis.of(unpacked("1", name));
    return new ComparedRun.Checked(
        system,
        1,
        report.directory().path(),
        report.summary(),
        report.results(),
        RunStatistics.of(report.history(), RunStatistics.expectedInterval(20, 400)),
        new ServerMetrics(0, null, null, null, null, null, null, Map.of()),
        Map.of(),
        Map.of());
  }

  private Path unpacked(String version, String name) throws Exception {
    return StoredData.unpack(version + "/" + name, scratch).resolve(name);
  }
}
