package dev.faultline.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TestCommandTest {

  @ParameterizedTest
  @CsvSource({
    "first_setup, FIRST",
    "parallel_driver_transfers.sh, PARALLEL_DRIVER",
    "serial_driver_backup.py, SERIAL_DRIVER",
    "singleton_driver_traffic, SINGLETON_DRIVER",
    "anytime_balances, ANYTIME",
    "eventually_recovers, EVENTUALLY",
    "finally_validation, FINALLY",
  })
  void theNameOfAFileSaysWhenItRuns(String file, CommandKind kind) {
    assertThat(TestCommand.of("main", file)).contains(new TestCommand("main", kind, file));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"helper_functions.sh", "README", "driver_x", "first_", "finally", "x.first_y"})
  void otherFilesAreNoCommands(String file) {
    assertThat(TestCommand.of("main", file)).isEmpty();
  }

  @Test
  void theEndOfALongOutputIsKept() {
    TestCommandResult end =
        new TestCommandResult(1, "x".repeat(TestCommandResult.MAX_OUTPUT) + "the reason");
    assertThat(end.output()).hasSize(TestCommandResult.MAX_OUTPUT).endsWith("the reason");
  }
}
