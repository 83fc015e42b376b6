package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of lists in the shapes in which programs record them. */
class RecordedReadsTest {

  @TempDir Path directory;

  @Test
  void nilIsAListWithoutElements() throws IOException {
    CheckResult result =
        check(
            """
            {:process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}
            {:process 0, :type :ok, :f :txn, :value [[:append 1 1]]}
            {:process 1, :type :invoke, :f :txn, :value [[:r 1 nil]]}
            {:process 1, :type :ok, :f :txn, :value [[:r 1 nil]]}
            """);
    assertThat(result.verdict().word()).isEqualTo("INVALID");
    Sentences.check(Anomaly.G_SINGLE_ITEM_REALTIME, result);
  }

  @Test
  void anInvocationMayOmitTheValuesOfReads() throws IOException {
    String withNil =
        """
        {:process 1, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
        {:process 1, :type :ok, :f :txn, :value [[:r :x [1]] [:append :y 1]]}
        {:process 2, :type :invoke, :f :txn, :value [[:r :y nil]]}
        {:process 2, :type :ok, :f :txn, :value [[:r :y [1]]]}
        {:process 2, :type :invoke, :f :txn, :value [[:append :x 1]]}
        {:process 2, :type :ok, :f :txn, :value [[:append :x 1]]}
        """;
    CheckResult result = check(withNil.replace(" nil]", "]"));
    assertThat(result.verdict().word()).isEqualTo("INVALID");
    assertThat(result.findings()).isEqualTo(check(withNil).findings());
  }

  private CheckResult check(String edn) throws IOException {
    Path file = Files.writeString(directory.resolve("history.edn"), edn);
    return new TransactionChecker(Workload.APPEND, TransactionOptions.standard())
        .check(new Recording(HistoryImport.read(file, Optional.empty()), null), Budget.standard());
  }
}
