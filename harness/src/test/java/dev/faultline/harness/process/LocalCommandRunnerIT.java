package dev.faultline.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCommandRunnerIT {

  @TempDir private Path directory;
  private Path folder;
  private Path logs;
  private RunLedger ledger;
  private LocalCommandRunner commands;

  @BeforeEach
  void open() throws IOException {
    folder = Files.createDirectory(directory.resolve("tests"));
    logs = directory.resolve("logs");
    ledger = RunLedger.open(directory.resolve("state"), "run");
    commands = new LocalCommandRunner(folder, Map.of("FAULTLINE_NODES", "n1,n2"), logs, ledger);
  }

  @AfterEach
  void close() throws IOException {
    commands.close();
    ledger.close();
  }

  @Test
  void commandsLieInTheFolderOrInOneForEachTemplate() throws IOException {
    write("anytime_b", "");
    write("other/anytime_a", "");
    write("README", "");
    Files.writeString(folder.resolve("anytime_b.sql"), "");
    assertThat(result(commands.list()))
        .extracting(TestCommand::toString)
        .containsExactly("anytime_b", "other/anytime_a");
  }

  @Test
  void aCommandGetsItsDirectoryAndEnvironment() throws IOException {
    write("t/anytime_a", "echo $FAULTLINE_NODES $FAULTLINE_SEED $(basename $PWD) >&2; exit 3");
    TestCommandResult end = result(start("t", "anytime_a").onExit());
    assertThat(end).isEqualTo(new TestCommandResult(3, "n1,n2 7 t\n"));
    assertThat(logs.resolve("commands").resolve("anytime_a-1.log")).hasContent("n1,n2 7 t");
  }

  @Test
  void assertionsAndHistoriesOfACommandAreStored() throws IOException {
    write("anytime_a", "echo x > $ANTITHESIS_SDK_LOCAL_OUTPUT; echo y > $FAULTLINE_HISTORIES/h");
    assertThat(result(start("", "anytime_a").onExit()).exitCode()).isZero();
    assertThat(commands.assertions().resolveSibling("assertions-command-1.jsonl"))
        .hasContent("x\n\n");
    assertThat(logs.resolve("commands/histories/h")).hasContent("y");
    assertThat(logs.resolve("commands").resolve("anytime_a-1.log")).doesNotExist();
  }

  @Tag("nightly")
  @Test
  void aCommandIsEndedWithAllThatItHasStarted() throws IOException {
    write("anytime_a", "sleep 100 & echo $! > child; wait");
    RunningCommand running = start("", "anytime_a");
    Path child = folder.resolve("child");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(child) && !Files.readString(child).isBlank());
    running.cancel();
    assertThat(result(running.onExit()).exitCode()).isEqualTo(137);
    long pid = Long.parseLong(Files.readString(child).strip());
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());
  }

  private RunningCommand start(String template, String file) {
    return commands.start(
        TestCommand.of(template, file).orElseThrow(), Map.of("FAULTLINE_SEED", "7"));
  }

  private void write(String name, String script) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
