package dev.faultline.harness.system.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How clients treat processes that hang, exit or violate the protocol. */
class ProgramClientTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String UNKNOWN = "'type':'error','code':13";

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<FakeProcess> processes = new ArrayList<>();
  private final ProgramPool pool =
      new ProgramPool(
          new ClientProgram(
              _ -> Launch.of(List.of()),
              Path.of(""),
              List.of(ProgramWorkload.REGISTER),
              Map.of(),
              false),
          ProgramWorkload.REGISTER,
          Map.of("n1", Launch.of(List.of())),
          new FakeLauncher(),
          scheduler);
  private Client client = open();

  @BeforeEach
  void startOneProcess() {
    var _ = pool.start(1, TIMEOUT);
    processes.getFirst().reply("'type':'init_ok'");
  }

  private Client open() {
    return new ProgramDriver(pool)
        .clientsWithPrefix("", TIMEOUT)
        .open("n1")
        .toCompletableFuture()
        .join();
  }

  private CompletableFuture<Outcome> write() {
    return client.invoke(new Operation.Write("k", 1)).toCompletableFuture();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hangOrExitIsIndeterminateAndRestartsTheProgram(boolean exits) {
    CompletableFuture<Outcome> lost = write();
    processes.getFirst().print("{'bo");
    if (exits) {
      processes.getFirst().listener.onExit(1);
    }
    scheduler.runFor(TIMEOUT);
    CompletableFuture<Outcome> next = write();
    processes.getFirst().print("late\n");
    processes.get(1).reply("'type':'init_ok'");
    scheduler.runFor(Duration.ofMillis(1));
    processes.get(1).reply("'type':'write_ok'");

    assertThat(lost.resultNow()).isInstanceOf(Outcome.Info.class);
    assertThat(processes.getFirst().isKilled).isTrue();
    assertThat(next.resultNow()).isInstanceOf(Outcome.Ok.class);
    assertThat(pool.fatalError()).isNotDone();
  }

  @Test
  void operationThatFailedDuringASlowStartIsNeverSent() {
    processes.getFirst().listener.onExit(1);
    CompletableFuture<Outcome> unsent = write();
    scheduler.runFor(TIMEOUT);
    processes.get(1).reply("'type':'init_ok'");
    scheduler.runFor(TIMEOUT);

    assertThat(ClientErrors.isDefect(((Outcome.Fail) unsent.resultNow()).error().code())).isTrue();
    assertThat(processes.get(1).requests).isEqualTo(1);
    assertThat(processes.get(1).isKilled).isFalse();
  }

  @Test
  void restartReplacesProcessesAndToleratesAFailedStart() {
    var _ = write();
    processes.getFirst().reply("'type':'write_ok'");

    CompletionStage<Void> restarted = pool.restart(2);
    processes.get(1).listener.onExit(1);
    assertThat(restarted).isNotDone();
    processes.get(2).reply("'type':'init_ok'");
    CompletableFuture<Outcome> next = write();
    processes.get(2).reply("'type':'write_ok'");

    assertThat(restarted).isCompleted();
    assertThat(processes.getFirst().isKilled).isTrue();
    assertThat(next.resultNow()).isInstanceOf(Outcome.Ok.class);
  }

  @Test
  void processOutlivesItsClientsUntilItKeepsFailing() {
    scheduler.runFor(TIMEOUT);
    for (int i = 0; i < 3; i++) {
      assertThat(processes.getFirst().isKilled).isFalse();
      var _ = write();
      processes.getFirst().reply(UNKNOWN);
      client.close();
      client = open();
    }

    assertThat(processes).singleElement().matches(process -> process.isKilled);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "connected",
        "[]",
        "{'body':{'type':'write_ok'}}",
        "{'body':{'type':'write_ok','in_reply_to':1}}",
        "{'body':{'type':'read_ok','in_reply_to':2}}",
        "{'body':{'type':'error','code':'x','in_reply_to':2}}",
        "{'body':{'type':'error','code':10,'in_reply_to':2}}"
      })
  void protocolViolationQuotesTheLineAndProvesNothing(String line) {
    CompletableFuture<Outcome> outcome = write();
    processes.getFirst().print(line + "\n");

    assertThat(outcome.resultNow()).isInstanceOf(Outcome.Info.class);
    assertThat(pool.fatalError().toCompletableFuture().resultNow())
        .endsWith(line.replace('\'', '"'));
    assertThat(write().resultNow()).isInstanceOf(Outcome.Fail.class);
    assertThat(processes).hasSize(1);
  }

  @Tag("nightly")
  @Test
  void oversizedLineIsQuotedInPart() {
    processes.getFirst().print("x".repeat(ProgramConnection.MAX_LINE_BYTES + 1));

    assertThat(pool.fatalError().toCompletableFuture().resultNow())
        .contains("more than 16 MiB: xxx")
        .hasSizeLessThan(300);
  }

  private static final class FakeProcess implements ClientLauncher.Handle {
    final ClientLauncher.Listener listener;
    int requests;
    boolean isKilled;

    FakeProcess(ClientLauncher.Listener listener) {
      this.listener = listener;
    }

    void print(String text) {
      listener.onOutput(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    void reply(String fields) {
      print("{'body':{" + fields);
      print(",'in_reply_to':" + requests + "}}\n");
    }

    @Override
    public void write(byte[] bytes) {
      requests++;
    }

    @Override
    public void kill() {
      isKilled = true;
    }
  }

  private final class FakeLauncher implements ClientLauncher {
    @Override
    public Handle start(Launch launch, Path directory, Listener listener) {
      processes.add(new FakeProcess(listener));
      return processes.getLast();
    }

    @Override
    public Path log() {
      return Path.of("unused");
    }

    @Override
    public Optional<TlsFiles> tls() {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }

  @Test
  void anErrorWithoutACodeIsATimeout() {
    CompletableFuture<Outcome> outcome = write();
    processes.getFirst().reply("'type':'error'");

    assertThat(outcome.resultNow()).isInstanceOf(Outcome.Info.class).asString().contains("timeout");
    assertThat(pool.fatalError().toCompletableFuture()).isNotDone();
  }
}
