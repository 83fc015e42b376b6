package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks Hermitage's schedules and the test histories of AWDIT and IsoVista. Each line of {@code
 * isolation/expected.tsv} names a history, a model and the published verdict.
 */
class PublishedHistoriesTest {

  @Test
  void verdictsAreThePublishedOnes() throws IOException {
    Path table = GoldenData.thirdParty("isolation/expected.tsv");
    List<String> rows = Files.readAllLines(table);
    List<String> different = new ArrayList<>();
    for (String row : rows) {
      String[] cells = row.split("\t", -1);
      Path file = table.resolveSibling(cells[0]);
      TransactionOptions options =
          TransactionOptions.of(ConsistencyModel.named(cells[1]).orElseThrow());
      CheckResult result =
          new TransactionChecker(Workload.WR, options)
              .check(HistoryImport.read(file, Optional.empty()), Budget.standard());
      if (!result.verdict().word().equals(cells[2])) {
        different.add(row + ": " + result.summary());
      }
    }
    assertThat(rows).isNotEmpty();
    assertThat(different).isEmpty();
  }
}
