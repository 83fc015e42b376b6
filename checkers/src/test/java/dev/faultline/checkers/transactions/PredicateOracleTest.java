package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticTransactionChecker;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.search.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the checker with brute force, from the text of a file to the rendered evidence. Run more
 * histories with {@code -Doracle.histories=100000}.
 */
class PredicateOracleTest {
  private static final int HISTORIES = Integer.getInteger("oracle.histories", 200);
  private static final int MODELS_PER_HISTORY = 2;

  private static final List<ConsistencyModel> MODELS =
      Stream.concat(
              Stream.of(Level.values()).map(Level::model),
              Stream.of(ConsistencyModel.REPEATABLE_READ))
          .toList();

  /** The models for which the oracle knows lists. */
  private static final List<ConsistencyModel> STRONG =
      MODELS.subList(MODELS.indexOf(ConsistencyModel.SNAPSHOT_ISOLATION), MODELS.size() - 1);

  @Test
  @Tag("nightly")
  void verdictsAgreeWithBruteForce(@TempDir Path directory) throws IOException {
    Map<String, Integer> counts = new TreeMap<>();
    for (int seed = 0; seed < HISTORIES; seed++) {
      RandomRows rows = new RandomRows(seed);
      boolean edn = seed % 5 == 0;
      String text = rows.text(edn, Arrays.stream(rows.initial).anyMatch(value -> value != 0));
      History history = read(directory.resolve(edn ? "history.edn" : "history.ndjson"), text);
      List<ConsistencyModel> models = rows.lists ? STRONG : MODELS;
      for (int i = 0; i < MODELS_PER_HISTORY; i++) {
        ConsistencyModel model = models.get((seed + 5 * i) % models.size());
        CheckResult result = check(history, model, InitialState.EMPTY);
        String context =
            "seed " + seed + ", " + model.word() + ": " + result.summary() + "\n" + text;
        counts.merge(result.verdict().word(), 1, Integer::sum);
        assertThat(result.verdict() instanceof Verdict.Invalid)
            .as(() -> context)
            .isEqualTo(!BruteForceRows.allows(model.word(), rows));
        if (!rows.lists) {
          CheckResult limited =
              new TransactionChecker(Workload.WR, TransactionOptions.of(model))
                  .withInitialState(InitialState.EMPTY)
                  .check(
                      new Recording(history, null),
                      Budget.standard(),
                      new ScanWindow(0, 0, Set.of()));
          assertThat(limited.verdict().word())
              .as(() -> "with every scan limited: " + limited.summary() + "; " + context)
              .isIn(
                  result.verdict() instanceof Verdict.Unknown
                      ? List.of("UNKNOWN", "VALID")
                      : List.of(result.verdict().word()));
        }
        if (result.verdict() instanceof Verdict.Unknown(String reason)) {
          assertThat(reason)
              .as(() -> context)
              .containsAnyOf("nothing was tested", "read succeeded");
        }
        for (Finding finding : result.findings()) {
          assertThat(finding.claim() + finding.lines())
              .as(() -> context)
              .doesNotContain("bug in Faultline", "reached its limit", "T0");
        }
        for (ConsistencyModel other : models) {
          if (Members.elements(result.details(), "not").contains(Json.of(other.word()))) {
            assertThat(BruteForceRows.allows(other.word(), rows))
                .as(() -> "ruled out " + other + ", " + context)
                .isFalse();
          }
        }
      }
    }
    System.out.println(counts);
    assertThat(counts.get("VALID")).isGreaterThan(HISTORIES / 4);
    assertThat(counts.get("INVALID")).isGreaterThan(HISTORIES / 4);
  }

  @Test
  void anUnknownInitialStateNeverMakesAValidHistoryInvalid(@TempDir Path directory)
      throws IOException {
    for (int seed = 0; seed < HISTORIES / 4; seed++) {
      RandomRows rows = new RandomRows(seed);
      ConsistencyModel model = MODELS.get(seed % MODELS.size());
      if (!rows.lists && BruteForceRows.allows(model.word(), rows)) {
        String text = rows.text(false, false);
        CheckResult result =
            check(read(directory.resolve("history.ndjson"), text), model, InitialState.ANY);
        assertThat(result.violations()).as(() -> model + "\n" + text).isEmpty();
      }
    }
  }

  private static History read(Path file, String text) throws IOException {
    Files.deleteIfExists(file); // Some file systems flush a file that is truncated and rewritten.
    return HistoryImport.read(Files.writeString(file, text), Optional.empty());
  }

  private static CheckResult check(History history, ConsistencyModel model, InitialState initial) {
    return new AutomaticTransactionChecker(workload ->
        new TransactionChecker(workload, TransactionOptions.of(model)).withInitialState(initial))
        .check(history, Budget.standard());
  }
}
