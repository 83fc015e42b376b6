package dev.faultline.harness.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiagnosisTest {

  @TempDir Path directory;
  private final List<String> events = new ArrayList<>();

  private void event(String members) {
    events.add(
        "{\"index\":%d,\"time\":%d,%s}"
            .formatted(events.size(), (events.size() + 1) * 1_000_000L, members));
  }

  private void operation(String node, String f, String argument, String outcome) {
    String common = "\"process\":0,\"f\":\"%s\",\"key\":\"k\",\"node\":\"%s\",".formatted(f, node);
    event(common + "\"type\":\"invoke\",\"value\":" + argument);
    event(common + outcome);
  }

  private void write(String node, int value) {
    operation(node, "write", "" + value, "\"type\":\"ok\",\"value\":" + value);
  }

  private void read(String node, String value) {
    operation(node, "read", "null", "\"type\":\"ok\",\"value\":" + value);
  }

  private void refused(String f, String argument) {
    operation(
        "n1",
        f,
        argument,
        "\"type\":\"fail\",\"value\":"
            + argument
            + ",\"error\":{\"code\":\"http-501\",\"message\":\"HTTP 501\",\"definite\":true}");
  }

  private void wipe() {
    for (String f : List.of("start", "stop")) {
      event(
          "\"process\":\"nemesis\",\"type\":\"info\",\"f\":\""
              + f
              + "\",\"value\":{\"id\":\"wipe\",\"fault\":\"kill\",\"targets\":[\"n1\"],\"effect\":\"effective\"}");
    }
  }

  private Diagnosis diagnose(ControlRun control) throws IOException {
    History history = HistoryReader.read(Files.write(directory.resolve("history.ndjson"), events));
    CheckResult result = new AutomaticChecker().check(history, Budget.standard());
    return Diagnosis.of(control, result.verdict(), history, List.of(result));
  }

  private void assertFails(ControlRun control, String advice) throws IOException {
    Diagnosis diagnosis = diagnose(control);
    assertThat(diagnosis.passed()).isFalse();
    assertThat(diagnosis.advice()).anyMatch(sentence -> sentence.contains(advice));
  }

  @Test
  void aReplicatedRegisterPassesWithoutFaults() throws IOException {
    write("n1", 1);
    read("n2", "1");
    assertThat(diagnose(ControlRun.NO_FAULTS)).isEqualTo(new Diagnosis(true, List.of()));
  }

  @Test
  void namesAnOperationThatNeverSucceedsAndItsError() throws IOException {
    write("n1", 1);
    refused("read", "null");
    assertThat(diagnose(ControlRun.NO_FAULTS).advice())
        .singleElement()
        .asString()
        .startsWith("No 'read' succeeded (HTTP 501)");
  }

  @Test
  void recognizesReadsThatMissEveryWrite() throws IOException {
    write("n1", 1);
    read("n1", "null");
    assertFails(ControlRun.NO_FAULTS, "use the same key");
  }

  @Test
  void recognizesNodesThatDoNotFormACluster() throws IOException {
    write("n1", 1);
    write("n2", 2);
    read("n1", "1");
    operation("n2", "cas", "[2,3]", "\"type\":\"ok\",\"value\":[2,3]");
    read("n2", "3");
    assertFails(ControlRun.NO_FAULTS, "do not form one cluster");
  }

  @Test
  void recognizesValuesThatNobodyWrote() throws IOException {
    write("n1", 1);
    read("n1", "200");
    assertFails(ControlRun.NO_FAULTS, "'value' points to");
  }

  @Test
  void recognizesAnErrorThatIsWronglyCalledDefinite() throws IOException {
    write("n1", 1);
    refused("write", "2");
    read("n1", "2");
    assertFails(ControlRun.NO_FAULTS, "Remove that response from 'failed'");
  }

  @Test
  void aLossThatTheWorkloadNoticesPasses() throws IOException {
    write("n1", 1);
    wipe();
    read("n1", "null");
    assertThat(diagnose(ControlRun.DATA_LOSS)).isEqualTo(new Diagnosis(true, List.of()));
  }

  @Test
  void dataThatSurvivesTheWipeIsStoredElsewhere() throws IOException {
    write("n1", 1);
    wipe();
    read("n1", "1");
    assertFails(ControlRun.DATA_LOSS, "outside {data}");
  }

  @Test
  void aViolationBeforeTheWipeDoesNotCount() throws IOException {
    write("n1", 2);
    read("n1", "7");
    write("n1", 1);
    wipe();
    read("n1", "1");
    assertFails(ControlRun.DATA_LOSS, "before the wipe");
  }
}
