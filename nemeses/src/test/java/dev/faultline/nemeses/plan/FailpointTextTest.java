package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailpointTextTest {

  private static FaultPlan plan(String text) {
    return new FaultPlan(
        List.of(FailpointText.parse(text).toStep("p1", Roles.single(List.of("n1", "n2")))));
  }

  @ParameterizedTest
  @CsvSource({
    "error before write, true",
    "error before create, true",
    "error before fsync, false",
    "crash before write, false"
  })
  void onlyAFailedWriteOrCreationLooksLikeAFullDisk(String text, boolean expected) {
    assertThat(plan(text).mayFillDisks()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "crash after fsync",
        "power-loss inside write:log",
        "power-loss during write:*.wal call 7",
        "stall before rename:db:Server.Defragment/backend.defrag@3fa2c1 on n2 from 1s for 5s",
        "error before create:pg_wal/N:XLogFileInit optional",
        "error during fsync:*:commit",
        "crash before send:peer@00ff00"
      })
  void survivesTheCommandLineAndAPlanFile(String text) {
    assertThat(FailpointText.parse(text)).hasToString(text);
    PlanJson json = new PlanJson();
    assertThat(json.read(json.write(plan(text)), "plan")).isEqualTo(plan(text));
    assertThat(json.read(json.writeSingleLine(plan(text)), "plan")).isEqualTo(plan(text));
  }

  @ParameterizedTest
  @CsvSource({
    "crash fsync, 'needs an action, a timing and a call site'",
    "crush after fsync, unknown action 'crush'",
    "crash at fsync, unknown timing 'at'",
    "crash after fsnyc:db, unknown call 'fsnyc'",
    "crash after fsync:db@12, is not a call site",
    "crash after fsync call 0, call must be at least 1",
    "crash after fsync call two, not the number of a call",
    "crash after fsync on, needs a value",
    "crash inside fsync, is not possible at fsync",
    "stall inside write, is not possible at write",
    "crash after fsync twice, unknown word 'twice'",
    "error after write, cannot fail after the call"
  })
  void rejectsMalformedText(String text, String message) {
    assertThatThrownBy(() -> FailpointText.parse(text))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining(message);
  }

  @Test
  void anOptionalFailpointNeedNotTakeEffect() {
    assertThat(plan("crash after fsync").requiredKinds()).containsExactly(StandardFault.FAILPOINT);
    assertThat(plan("crash after fsync optional").requiredKinds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"fault\": \"failpoint:crash\", \"timing\": \"after\" | 'site' is missing",
        "\"fault\": \"kill:all\", \"site\": \"fsync\" | apply only to failpoints"
      },
      quoteCharacter = '`')
  void rejectsAStepWithTheWrongKeys(String keys, String message) {
    String json =
        "{\"version\": 1, \"steps\": [{\"id\": \"a\", \"at\": \"0s\", \"for\": \"1s\", "
            + keys
            + "}]}";
    assertThatThrownBy(() -> new PlanJson().read(json, "plan")).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "error before lock:*:put, is not possible",
    "stall after lock:*:put, is not possible",
    "stall before lock, one function",
    "stall before access:put, one function",
    "stall before lock:0:put, a position",
    "stall before lock:*:serve/put, one function"
  })
  void refusesWhatCannotHappenAtAnInstruction(String text, String message) {
    assertThatThrownBy(() -> FailpointText.parse(text)).hasMessageContaining(message);
  }
}
