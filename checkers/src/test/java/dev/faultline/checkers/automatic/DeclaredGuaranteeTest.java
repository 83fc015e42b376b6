package dev.faultline.checkers.automatic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeclaredGuaranteeTest {

  private static final String ENTRY = "2025-03-04 10:00:00,000{GMT}\tINFO\t[runner] jepsen.core: ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -w append --consistency-models read-committed,read-atomic | append | read-committed read-atomic
          --workload=wr --isolation repeatable-read --expected-consistency-model snapshot-isolation | wr | snapshot-isolation
          --isolation serializable --workload append | append | serializable
          """)
  void readsTheCommandLine(String options, String workload, String models) {
    String log = ENTRY + "Command line:\nlein run test " + options + "\n" + ENTRY + "-w other\n";
    assertThat(DeclaredGuarantee.parse(log))
        .isEqualTo(new DeclaredGuarantee(workload, List.of(models.split(" ", -1))));
  }

  @Test
  void theOptionMapTakesPrecedence() {
    String log =
        ENTRY
            + "Command line:\nlein run test-all -w wr --isolation serializable\n"
            + ENTRY
            + "Running test:\n{:args []\n :expected-consistency-model nil\n"
            + " :consistency-models (:read-committed)\n :workload :append\n :name \"x\"}\n";
    assertThat(DeclaredGuarantee.parse(log))
        .isEqualTo(new DeclaredGuarantee("append", List.of("read-committed")));
  }

  @Test
  void anEventuallyConsistentWorkloadSelectsItsModel() {
    History history = new Script().did(0, "add", "1").did(1, "read", "null", "[1]").history();
    List<String> unknownModel = List.of("no-such-model");
    assertThat(new DeclaredGuarantee("g-set", unknownModel).recognise(history).candidateNames())
        .containsExactly("g-set");
    assertThat(new DeclaredGuarantee("set", List.of()).recognise(history).candidateNames())
        .containsExactly("set", "g-set");
  }

  @Test
  void transactionsAreNotCheckedAgainstAGuessedModel() {
    History history = new Script().key(null).did(0, "txn", "[[\"append\",1,1]]").history();
    assertThatThrownBy(() -> new DeclaredGuarantee("", List.of("odd")).recognise(history))
        .hasMessage("jepsen.log names the unknown consistency model 'odd'");
  }
}
