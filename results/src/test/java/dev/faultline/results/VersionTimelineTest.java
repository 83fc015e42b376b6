package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Json;
import dev.faultline.results.VersionTimeline.Period;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionTimelineTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir Path directory;

  /** Reads events of the form "SECONDS NODE old|new [REPORTED]". */
  private static VersionTimeline timeline(String... events) {
    List<Phase> phases = new ArrayList<>();
    for (String event : events) {
      String[] words = event.split(" ", -1);
      Json.Obj value =
          new Json.Obj(Map.of("node", Json.of(words[1])))
              .with("upgraded", Json.of(words[2].equals("new")))
              .with("source", Json.of("./" + words[2]));
      phases.add(
          new Phase(
              Phase.VERSION,
              Long.parseLong(words[0]) * SECOND,
              phases.size(),
              words.length > 3 ? value.with("reported", Json.of(words[3])) : value));
    }
    return VersionTimeline.of(new FaultWindows(List.of(), phases));
  }

  @Test
  void aReportedVersionCompletesThePeriodThatHasAlreadyBegun() {
    assertThat(
            timeline("1 n1 old", "2 n1 old 1.0", "5 n1 new", "7 n1 new 2.0", "9 n1 old").periods())
        .containsExactly(
            new Period("n1", false, "./old", "1.0", 0, 5 * SECOND),
            new Period("n1", true, "./new", "2.0", 5 * SECOND, 9 * SECOND),
            new Period("n1", false, "./old", null, 9 * SECOND, null));
  }

  @Test
  void summarizesAnUpgradeThatWasRolledBack() {
    assertThat(
            timeline("0 n1 old 1.0", "0 n2 old", "2 n1 new 2.0", "5 n2 new", "8 n2 old")
                .summary(10 * SECOND, List.of())
                .orElseThrow())
        .startsWith("1.0 to 2.0 on every node; n2 rolled back; mixed cluster for 5");
  }

  @Test
  void showsThatBothProgramsReportTheSameVersion() {
    assertThat(
            timeline("0 n1 old 1.0", "0 n2 old", "2 n1 new 1.0")
                .summary(3 * SECOND, List.of())
                .orElseThrow())
        .startsWith("./old (1.0) to ./new (1.0) on n1 only");
  }

  @Test
  void resultsHaveVersionsOnlyIfTheRunHadAnUpgrade() throws IOException {
    Path file = directory.resolve("results.json");
    RunResults none = RunResults.of(List.of(), List.of());
    none.with(timeline()).write(file);
    assertThat(file).content().doesNotContain("nodeVersions");
    RunResults upgraded = none.with(timeline("0 n1 old 1.0", "2 n1 new"));
    upgraded.write(file);
    assertThat(RunResults.read(file)).isEqualTo(upgraded).isNotEqualTo(none);
  }

  @Test
  void anUpgradeOfOneRoleNamesItsNodes() {
    List<NodeRole> roles =
        List.of(
            new NodeRole("db", List.of("db1"), false), new NodeRole("app", List.of("app1"), true));

    assertThat(timeline("0 app1 old", "2 app1 new").summary(3 * SECOND, roles).orElseThrow())
        .startsWith("./old to ./new on app1 only");
  }
}
