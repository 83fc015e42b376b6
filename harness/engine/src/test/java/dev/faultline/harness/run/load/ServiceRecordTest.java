package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import org.junit.jupiter.api.Test;

class ServiceRecordTest {

  @Test
  void aFailureThatASuccessOvertookCanStillBeRepeated() {
    Operation read = new Operation.Read("k");
    Outcome timeout = new Outcome.Fail(new OperationError("timeout", "no answer", false));
    FinishedOperation overtaken = new FinishedOperation("n1", "n1", read, timeout, 1, 4);
    ServiceRecord record = new ServiceRecord("read");

    record.succeeded(
        new FinishedOperation("n1", "n1", read, new Outcome.Ok(Json.NULL, null), 2, 3));
    record.failed(overtaken);
    record.requireReliability();

    assertThat(record.isUnreliable()).isTrue();
    assertThat(record.lastFailure()).isEqualTo(overtaken);
  }
}
