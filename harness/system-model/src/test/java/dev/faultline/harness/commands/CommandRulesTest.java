package dev.faultline.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.commands.CommandRules.Stage;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandRulesTest {

  private static final TestCommand FIRST = command("first_a");
  private static final TestCommand OTHER_FIRST = command("first_b");
  private static final TestCommand PARALLEL = command("parallel_driver_a");
  private static final TestCommand SERIAL = command("serial_driver_a");
  private static final TestCommand SINGLETON = command("singleton_driver_a");
  private static final TestCommand ANYTIME = command("anytime_a");
  private static final TestCommand EVENTUALLY = command("eventually_a");
  private static final TestCommand FINALLY = command("finally_a");
  private static final TestCommand OTHER_FINALLY = command("finally_b");

  private final CommandRules rules =
      new CommandRules(
          List.of(
              FIRST,
              OTHER_FIRST,
              PARALLEL,
              SERIAL,
              SINGLETON,
              ANYTIME,
              EVENTUALLY,
              FINALLY,
              OTHER_FINALLY));

  private static TestCommand command(String file) {
    return TestCommand.of("main", file).orElseThrow();
  }

  @Test
  void oneFirstCommandRunsBeforeAllOthers() {
    assertThat(rules.startable()).containsExactly(FIRST, OTHER_FIRST);
    rules.markStarted(OTHER_FIRST);
    assertThat(rules.startable()).isEmpty();
    rules.markEnded(OTHER_FIRST);
    assertThat(rules.startable()).isEmpty();
  }

  @Test
  void parallelDriversRunBesideThemselves() {
    rules.enter(Stage.DRIVING);
    rules.markStarted(PARALLEL);
    rules.markStarted(PARALLEL);
    assertThat(rules.startable()).containsExactly(PARALLEL, ANYTIME);
    rules.markEnded(PARALLEL);
    assertThat(rules.isDriverRunning()).isTrue();
    rules.markEnded(PARALLEL);
    assertThat(rules.startable()).containsExactly(PARALLEL, SERIAL, ANYTIME);
  }

  @Test
  void aSerialDriverRunsBesideNoOther() {
    rules.enter(Stage.DRIVING);
    rules.markStarted(SERIAL);
    assertThat(rules.startable()).containsExactly(ANYTIME);
    rules.markEnded(SERIAL);
    assertThat(rules.startable()).containsExactly(PARALLEL, SERIAL, ANYTIME);
  }

  @Test
  void aSingletonIsTheOnlyDriverOfItsRun() {
    rules.enter(Stage.DRIVING);
    assertThat(rules.startable()).containsExactly(PARALLEL, SERIAL, SINGLETON, ANYTIME);
    rules.markStarted(SINGLETON);
    rules.markEnded(SINGLETON);
    assertThat(rules.startable()).containsExactly(ANYTIME);
  }

  @Test
  void anytimeCommandsRunBesideAllOthers() {
    rules.enter(Stage.DRIVING);
    rules.markStarted(SERIAL);
    rules.markStarted(ANYTIME);
    assertThat(rules.startable()).containsExactly(ANYTIME);
    rules.enter(Stage.DRAINING);
    assertThat(rules.startable()).isEmpty();
  }

  @Test
  void oneEventuallyCommandRunsOnceAllElseWasEnded() {
    rules.enter(Stage.DRIVING);
    rules.markStarted(PARALLEL);
    rules.enter(Stage.AFTER_FAULTS);
    assertThat(rules.startable()).isEmpty();
    rules.markEnded(PARALLEL);
    assertThat(rules.startable()).containsExactly(EVENTUALLY);
    rules.markStarted(EVENTUALLY);
    rules.markEnded(EVENTUALLY);
    assertThat(rules.startable()).isEmpty();
  }

  @Test
  void finallyCommandsRunOneAfterTheOther() {
    rules.enter(Stage.AFTER_DRIVERS);
    assertThat(rules.startable()).containsExactly(FINALLY, OTHER_FINALLY);
    rules.markStarted(FINALLY);
    assertThat(rules.startable()).isEmpty();
    rules.markEnded(FINALLY);
    assertThat(rules.startable()).containsExactly(OTHER_FINALLY);
  }

  @Test
  void aRunDoesNotGoBack() {
    rules.enter(Stage.DRIVING);
    assertThatThrownBy(() -> rules.enter(Stage.SETUP)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> rules.markStarted(FINALLY))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
