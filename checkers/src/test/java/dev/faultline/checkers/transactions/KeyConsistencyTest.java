package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a model promises of single keys refutes this model, and those that imply it. */
class KeyConsistencyTest {

  private static final String[] STALE_READ = {
    "0 ok [w x 1]", "0 ok [w x 2]", "0 ok [r x 1]",
  };

  @ParameterizedTest
  @EnumSource(names = {"STRICT_SERIALIZABLE", "STRONG_SNAPSHOT_ISOLATION"})
  void aStaleReadBreaksModelsThatPromiseLinearizableRegisters(ConsistencyModel model) {
    CheckResult result = TransactionScript.registers(model, STALE_READ);
    assertThat(result.verdict().word()).isEqualTo("INVALID");
    assertThat(result.details().members())
        .containsEntry("not", Json.array(Json.of("strong-snapshot-isolation")))
        .containsEntry("alsoNot", Json.array(Json.of("strict-serializable")));
    assertThat(result.findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.events()).containsExactly(0, 1, 2, 3, 4, 5);
          assertThat(finding.lines())
              .last()
              .asString()
              .startsWith("the version order follows from strong-snapshot-isolation and stronger");
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"STRONG_SESSION_SERIALIZABLE", "STRONG_SESSION_SNAPSHOT_ISOLATION"})
  void aProcessThatSeesARegisterGoBackBreaksModelsOfSessions(ConsistencyModel model) {
    CheckResult result = TransactionScript.registers(model, STALE_READ);
    assertThat(result.details().members())
        .containsEntry("not", Json.array(Json.of("strong-session-snapshot-isolation")));
    assertThat(
            TransactionScript.registers(model, "0 ok [w x 1]", "0 ok [w x 2]", "1 ok [r x 1]")
                .verdict()
                .word())
        .isEqualTo("VALID");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"STRONG_READ_COMMITTED", "SERIALIZABLE", "SNAPSHOT_ISOLATION", "READ_COMMITTED"})
  void otherModelsAllowStaleReads(ConsistencyModel model) {
    assertThat(TransactionScript.registers(model, STALE_READ).verdict().word()).isEqualTo("VALID");
  }

  @ParameterizedTest
  @EnumSource(names = {"SERIALIZABLE", "SNAPSHOT_ISOLATION", "READ_COMMITTED"})
  void aWriteFollowsTheVersionThatItsTransactionRead(ConsistencyModel model) {
    CheckResult result =
        TransactionScript.registers(
            model,
            "0 ok [w x 1]",
            "1 ok [r x 1] [w x 2]",
            "2 ok [r x 2] [w y 5]",
            "3 ok [r y 5] [r x 1]");
    assertThat(result.verdict().word())
        .isEqualTo(model == ConsistencyModel.READ_COMMITTED ? "VALID" : "INVALID");
  }

  @Test
  void concurrentAndIndeterminateWritesMayComeInAnyOrder() {
    for (String[] history :
        new String[][] {
          {"0+ [w x 1]", "1+ [w x 2]", "0 ok [w x 1]", "1 ok [w x 2]", "0 ok [r x 1]"},
          {"0 info [w x 1]", "1 ok [w x 2]", "1 ok [r x 2]", "1 ok [r x 1]"},
          {"0 ok [w x 1]", "1 info [w x 2]", "0 ok [r x 1]"},
          {"0 ok [w x 1]", "1 fail [w x 2]", "0 ok [r x 1]"},
          {"0 ok [w x 1]", "2+ [r x nil]", "1 ok [w x 2]", "2 ok [r x 1]"},
        }) {
      assertThat(
              TransactionScript.registers(ConsistencyModel.STRICT_SERIALIZABLE, history)
                  .verdict()
                  .word())
          .as(String.join("; ", history))
          .isEqualTo("VALID");
    }
  }

  @Test
  void listsDeclaredLinearizableMustNotGoBack() {
    ConsistencyModel model = ConsistencyModel.SERIALIZABLE;
    String[] lost = {"0 ok [append x 1]", "1 ok [r x []]"};
    String[] shorter = {
      "0 ok [append x 1]", "0 ok [append x 2]", "1 ok [r x [1 2]]", "2 ok [r x [1]]"
    };
    String[] fine = {
      "0 ok [append x 1]",
      "0+ [append x 2]",
      "1 ok [r x [1 2]]",
      "2 ok [r x [1 2]]",
      "0 ok [append x 2]"
    };
    TransactionOptions vouching =
        new TransactionOptions(Set.of(model), Set.of(), true, false, false, 1);
    for (String[] history : new String[][] {lost, shorter}) {
      CheckResult result = TransactionScript.check(Workload.APPEND, vouching, history);
      assertThat(result.findings())
          .singleElement()
          .extracting(Finding::claim)
          .asString()
          .startsWith("Contradictory version order: the versions of x form a cycle: ");
      assertThat(TransactionScript.lists(model, history).verdict().word()).isEqualTo("VALID");
    }
    assertThat(TransactionScript.check(Workload.APPEND, vouching, fine).verdict().word())
        .isEqualTo("VALID");
  }

  @Test
  void aListDeclaredLinearizableCannotBecomeEmptyAgain() {
    String[] history = {"0 ok [append x 1]", "1 ok [r x []] [append x 2]", "0 ok [r x [1 2]]"};
    ConsistencyModel model = ConsistencyModel.READ_COMMITTED;
    TransactionOptions vouching =
        new TransactionOptions(Set.of(model), Set.of(), true, false, false, 1);
    assertThat(TransactionScript.check(Workload.APPEND, vouching, history).verdict().word())
        .isEqualTo("INVALID");
    assertThat(TransactionScript.lists(model, history).verdict().word()).isEqualTo("VALID");
  }

  @Test
  void aReadThatIsAskedForNeedsNoValue() {
    CheckResult result =
        TransactionScript.lists(
            ConsistencyModel.STRICT_SERIALIZABLE,
            "0 ok [append x 1]",
            "1+ [r x]",
            "1 ok [r x [1]]",
            "2+ [r x]",
            "2 info [r x]");
    assertThat(result.verdict().word()).isEqualTo("VALID");
  }
}
