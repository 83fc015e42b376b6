package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.transactions.GoldenData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks histories with known verdicts. {@link GoldenData} locates them. */
@Tag("nightly")
class KnownVerdictsTest {

  private static final Budget BUDGET = new Budget(Duration.ofSeconds(60), 512 << 20);

  /** Of some of these histories Knossos says that they are fine, because nothing is wrong. */
  private static final List<Verdict> TELL_NOTHING =
      List.of(Verdict.unknown("the history contains no client operations"), Report.NOTHING_TESTED);

  @Test
  void decidesOurOwnHistories() throws IOException {
    assertVerdicts(GoldenData.OWN.resolve("expected.csv"), 18);
  }

  @Test
  void agreesWithPorcupine() throws IOException {
    assertVerdicts(GoldenData.thirdParty("linearizability/expected.csv"), 70);
  }

  private static void assertVerdicts(Path table, int minRows) throws IOException {
    List<String> rows = Files.readAllLines(table);
    assertThat(rows).hasSizeGreaterThan(minRows);
    for (String row : rows.subList(1, rows.size())) {
      String[] columns = row.split(",", 5);
      CheckResult result = check(table.resolveSibling(columns[0]), columns[1]);
      assertThat(result.verdict().word()).as(row).isEqualToIgnoringCase(columns[3]);
    }
  }

  @Test
  void agreesWithKnossos() throws IOException {
    Path directory = GoldenData.thirdParty("linearizability");
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory.resolve("knossos"))) {
      files = found.filter(file -> file.toString().endsWith(".edn")).toList();
    }
    assertThat(files).hasSizeGreaterThan(50);
    for (Path file : files) {
      Path place = directory.relativize(file);
      String model = place.getName(1).toString();
      boolean good = place.getName(2).toString().equals("good");
      // Some of these registers begin with nil and some with 0; the files do not tell which.
      List<Verdict> verdicts =
          List.of(check(file, model).verdict(), check(file, model + "=0").verdict());
      if (!TELL_NOTHING.contains(verdicts.getFirst())) {
        assertThat(verdicts)
            .as(file::toString)
            .contains(good ? Verdict.valid() : Verdict.invalid());
      }
    }
  }

  private static CheckResult check(Path file, String model) throws IOException {
    Recording recording = new Recording(HistoryImport.read(file, Optional.empty()), null);
    return new LinearizabilityChecker(Models.named(model).orElseThrow()).check(recording, BUDGET);
  }
}
