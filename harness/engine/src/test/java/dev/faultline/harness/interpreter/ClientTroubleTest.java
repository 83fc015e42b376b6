package dev.faultline.harness.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.interpreter.ScriptedClients.ScriptedClient;
import dev.faultline.workloads.client.Operation.Read;
import dev.faultline.workloads.client.Operation.Write;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What becomes of operations whose client hangs, fails, or cannot be had. */
class ClientTroubleTest extends ScriptedRun {

  @Test
  void aRoamingClientGoesOnWithTheNextNodeAfterTrouble() {
    InterpreterSettings roaming =
        new InterpreterSettings(
            List.of("n1", "n2", "n3"), 1, Duration.ofSeconds(5), ClientRouting.ROAMING);
    Outcome refused = new Outcome.Fail(new OperationError("not-leader", "", true));
    ScriptedClients clients =
        clients((client, operation) ->
            client.node.equals("n3")
                ? client.answer(MILLI, new Outcome.Ok(operation.value(), null))
                : client.answer(
                    MILLI, client.node.equals("n1") ? refused : new Outcome.Info(LOST)));
    Interpreter interpreter = interpreter(roaming, clients);
    run(interpreter, WRITES.limit(4));
    assertThat(history)
        .extracting(Event::node)
        .containsExactly("n1", "n1", "n2", "n2", "n3", "n3", "n3", "n3");
    interpreter.renewClients();
    run(interpreter, READS.limit(2));
    assertThat(history.subList(8, 12)).extracting(Event::node).containsOnly("n1");
  }

  @Test
  void anIndeterminateOperationRetiresItsProcessAndItsClient() {
    ScriptedClients clients =
        clients((client, operation) ->
            client.number == 0
                ? client.answer(MILLI, new Outcome.Info(LOST))
                : client.answer(MILLI, new Outcome.Ok(operation.value(), null)));
    run(interpreter(3, clients), WRITES.limit(12));

    assertThat(ended(EventType.INFO)).isEqualTo(1);
    assertThat(clients.opened).hasSize(4);
    ScriptedClient first = clients.opened.getFirst();
    assertThat(first.closed).isTrue();
    assertThat(first.invoked).hasSize(1);
    assertThat(clients.opened.get(3).node).isEqualTo(first.node);
    assertThat(clients.opened.stream().filter(client -> client.closed)).hasSize(1);
    Event info = history.stream().filter(e -> e.type() == EventType.INFO).findFirst().orElseThrow();
    List<Integer> later =
        history.subList(history.indexOf(info) + 1, history.size()).stream()
            .map(Event::process)
            .distinct()
            .toList();
    assertThat(later).contains(info.process() + 3).doesNotContain(info.process());
  }

  @Test
  void aHungClientDoesNotHangTheRun() {
    ScriptedClients clients =
        clients((client, operation) ->
            client.node.equals("n1")
                ? client.answer(Long.MAX_VALUE, null)
                : client.answer(MILLI, new Outcome.Ok(operation.value(), null)));
    run(interpreter(3, clients), Generators.mix(READS, WRITES).timeLimit(Duration.ofSeconds(10)));

    assertThat(ended("harness-deadline")).isEqualTo(5);
    assertThat(ended(EventType.OK)).isGreaterThan(15_000);
    assertThat(scheduler.nowNanos()).isEqualTo(Duration.ofSeconds(10).toNanos());
    assertProcessesAlternate();
  }

  @Test
  void theDeadlineOfAWriteIsInfoAndOfAReadFail() {
    ScriptedClients clients = clients((client, _) -> client.answer(Long.MAX_VALUE, null));
    Generator both =
        Generators.phases(Generators.of(new Read("x")), Generators.of(new Write("x", 1)));
    run(interpreter(1, clients), Generators.sequence(both, READS.limit(1)));

    assertThat(completions())
        .extracting(Event::type)
        .containsExactly(EventType.FAIL, EventType.INFO, EventType.FAIL);
    assertThat(completions())
        .allSatisfy(event ->
            assertThat(event.error())
                .extracting("code", "definite")
                .containsExactly("harness-deadline", false));
    // The read's process goes on, the write's does not; each has a fresh client.
    assertThat(completions()).extracting(Event::process).containsExactly(0, 0, 1);
    assertThat(clients.opened).hasSize(4);
    assertThat(clients.opened.subList(0, 3)).allMatch(client -> client.closed);
    assertThat(completions().getFirst().timeNanos()).isEqualTo(Duration.ofSeconds(2).toNanos());
  }

  @Test
  void lateAnswersAreIgnored() {
    ScriptedClients clients =
        clients((client, operation) ->
            client.answer(3_000 * MILLI, new Outcome.Ok(operation.value(), null)));
    run(interpreter(1, clients), WRITES.limit(2));
    assertThat(completions()).extracting(Event::type).containsOnly(EventType.INFO);
    assertThat(history).hasSize(4);
  }

  @Test
  void aClientThatCannotBeOpenedFailsItsOperationForCertain() {
    ScriptedClients clients = clients(ScriptedClients.okAfter(MILLI));
    clients.refuseOpens = 3; // ahead of the first operation, and for two operations
    run(interpreter(1, clients), WRITES.delay(Duration.ofMillis(10)).limit(4));

    assertThat(completions())
        .extracting(Event::type)
        .containsExactly(EventType.FAIL, EventType.FAIL, EventType.OK, EventType.OK);
    Event first = completions().getFirst();
    assertThat(first.error()).extracting("code", "definite").containsExactly("no-client", true);
    assertThat(completions()).extracting(Event::process).containsOnly(0);
    assertThat(ended("no-client")).isEqualTo(2);
  }

  @Test
  void aClientThatOpensTooSlowlyFailsItsOperationInTime() {
    ScriptedClients clients = clients(ScriptedClients.okAfter(MILLI));
    clients.openLatencyNanos = 7_000 * MILLI;
    run(interpreter(1, clients), WRITES.limit(2));

    assertThat(completions())
        .extracting(Event::timeNanos)
        .containsExactly(5_000 * MILLI, 10_100 * MILLI); // with the rest after the first
    assertThat(completions()).extracting(Event::type).containsOnly(EventType.FAIL);
    // What was opened too late is let go, never used.
    assertThat(clients.opened).allMatch(client -> client.closed && client.invoked.isEmpty());
  }

  @Test
  void aThreadWhoseOperationWasTurnedAwayRests() {
    ScriptedClients clients =
        clients((client, _) ->
            client.answer(
                MILLI,
                new Outcome.Fail(new OperationError("not-connected", "no connection", true))));
    run(interpreter(1, clients), WRITES.limit(3));

    List<Long> invoked =
        history.stream()
            .filter(event -> event.type() == EventType.INVOKE)
            .map(Event::timeNanos)
            .toList();
    assertThat(invoked).containsExactly(0L, 101 * MILLI, 202 * MILLI);
  }

  @Test
  void aRefusedComparisonIsAnAnswerAndNoReasonToRest() {
    ScriptedClients clients =
        clients((client, _) ->
            client.answer(
                MILLI,
                new Outcome.Fail(
                    new OperationError(OperationError.COMPARE_FAILED, "another", true))));
    run(interpreter(1, clients), WRITES.limit(3));

    assertThat(completions())
        .extracting(Event::timeNanos)
        .containsExactly(MILLI, 2 * MILLI, 3 * MILLI);
  }

  @Test
  void aClientThatOpensSlowlyIsWaitedFor() {
    ScriptedClients clients = clients(ScriptedClients.okAfter(MILLI));
    clients.openLatencyNanos = 400 * MILLI;
    run(interpreter(2, clients), WRITES.limit(10));
    assertThat(ended(EventType.OK)).isEqualTo(10);
    assertThat(clients.opened).hasSize(2);
  }

  @Test
  void aClientThatThrowsIsDefective() {
    ScriptedClients clients =
        clients((client, _) ->
            switch (client.number) {
              case 0 -> throw new IllegalArgumentException("oops");
              case 1 -> CompletableFuture.failedFuture(new IllegalStateException("later"));
              default -> client.answer(MILLI, null);
            });
    run(interpreter(1, clients), WRITES.limit(3));

    assertThat(completions()).extracting(Event::type).containsOnly(EventType.INFO);
    assertThat(completions())
        .allSatisfy(
            event -> assertThat(event.error()).extracting("code").isEqualTo("client-defect"));
    assertThat(completions()).extracting(Event::process).containsExactly(0, 1, 2);
    assertThat(String.valueOf(completions().getFirst().error())).contains("oops");
  }

  @Test
  void aFailureWithoutProofIsTakenForInfoUnlessItIsARead() {
    ScriptedClients clients = clients((client, _) -> client.answer(MILLI, new Outcome.Fail(LOST)));

    run(interpreter(1, clients), Generators.phases(WRITES.limit(1), READS.limit(1)));
    assertThat(completions())
        .extracting(Event::type)
        .containsExactly(EventType.INFO, EventType.FAIL);
    assertThat(ended("client-defect")).isEqualTo(1);
    assertThat(String.valueOf(completions().getFirst().error())).contains("write").contains("lost");
  }
}
