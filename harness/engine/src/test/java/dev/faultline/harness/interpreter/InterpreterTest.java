package dev.faultline.harness.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.workloads.client.Operation.Read;
import dev.faultline.workloads.client.Operation.Write;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which operation is recorded when, and how runs begin, go on and end. */
class InterpreterTest extends ScriptedRun {

  @Test
  void recordsEveryOperationOnItsProcessAndNode() {
    Interpreter.Result result =
        run(interpreter(5, clients(ScriptedClients.okAfter(MILLI))), WRITES.limit(100));

    assertThat(ended(EventType.OK)).isEqualTo(100);
    assertThat(result.keys()).containsExactly("x");
    assertThat(history).hasSize(200);
    assertThat(history).allMatch(event -> ("n" + (event.process() % 3 + 1)).equals(event.node()));
    assertThat(history.stream().map(Event::process).distinct()).hasSize(5);
    assertThat(history.stream().map(Event::timeNanos).toList()).isSorted();
    assertProcessesAlternate();
  }

  @Test
  void completionsComeBeforeNewInvocations() {
    // Two threads that always answer at the same moment: both answers stand before what follows.
    run(interpreter(2, clients(ScriptedClients.okAfter(MILLI))), READS.limit(20));
    for (int i = 0; i < history.size(); i += 4) {
      assertThat(history.subList(i, i + 4).stream().map(Event::type))
          .containsExactly(EventType.INVOKE, EventType.INVOKE, EventType.OK, EventType.OK);
    }
  }

  @Test
  void oneThreadShowsNoConcurrency() {
    run(interpreter(1, clients(ScriptedClients.okAfter(0))), READS.limit(50));
    for (int i = 0; i < history.size(); i++) {
      assertThat(history.get(i).type()).isEqualTo(i % 2 == 0 ? EventType.INVOKE : EventType.OK);
    }
  }

  @Test
  void anInvocationIsRecordedBeforeItIsSent() {
    List<Integer> recordedWhenSent = new ArrayList<>();
    ScriptedClients clients =
        clients((client, operation) -> {
          recordedWhenSent.add(history.size());
          return client.answer(MILLI, new Outcome.Ok(operation.value(), null));
        });
    run(interpreter(1, clients), READS.limit(3));
    assertThat(recordedWhenSent).containsExactly(1, 3, 5);
  }

  @Test
  void resultsAndMetaAreRecorded() {
    Json.Obj meta = new Json.Obj(Map.of("revision", Json.of(7)));
    ScriptedClients clients =
        clients((client, _) -> client.answer(MILLI, new Outcome.Ok(Json.of(5), meta)));
    run(interpreter(1, clients), READS.limit(1));
    assertThat(history.getFirst().value()).isEqualTo(Json.NULL);
    assertThat(completions().getFirst().value()).isEqualTo(Json.of(5));
    assertThat(completions().getFirst().meta()).isEqualTo(meta);
  }

  @Test
  void staggeredInvocationsWaitForTheirTime() {
    run(
        interpreter(10, clients(ScriptedClients.okAfter(MILLI))),
        READS.stagger(1_000).timeLimit(Duration.ofSeconds(10)));
    assertThat(ended(EventType.INVOKE)).isBetween(9_700L, 10_300L);
    assertThat(history.getLast().timeNanos()).isBetween(10_000 * MILLI, 10_001 * MILLI);
  }

  @Test
  void stopInvokesNothingMoreAndWaitsForWhatIsUnderWay() {
    Interpreter interpreter = interpreter(3, clients(ScriptedClients.okAfter(700 * MILLI)));
    CompletableFuture<Interpreter.Result> result = interpreter.run(WRITES).toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(1));
    interpreter.stop();
    scheduler.runUntilIdle();
    assertThat(result).isCompleted();
    assertThat(ended(EventType.INVOKE)).isEqualTo(6);
    assertThat(ended(EventType.OK)).isEqualTo(6);
    assertThat(history.getLast().timeNanos()).isEqualTo(1_400 * MILLI);
  }

  @Test
  void stopEndsARunThatWaitsForATimeFarAway() {
    Interpreter interpreter = interpreter(1, clients(ScriptedClients.okAfter(MILLI)));
    CompletableFuture<Interpreter.Result> result =
        interpreter.run(READS.delay(Duration.ofHours(1))).toCompletableFuture();
    scheduler.runFor(Duration.ofSeconds(1));
    interpreter.stop();
    scheduler.runFor(Duration.ofSeconds(1));
    assertThat(result).isDone();
    assertThat(ended(EventType.INVOKE)).isEqualTo(1);
  }

  @Test
  void aSecondGeneratorGoesOnWithTheSameProcesses() {
    ScriptedClients clients =
        clients((client, operation) ->
            operation instanceof Write
                ? client.answer(MILLI, new Outcome.Info(LOST))
                : client.answer(MILLI, new Outcome.Ok(operation.value(), null)));
    Interpreter interpreter = interpreter(2, clients);
    run(interpreter, Generators.eachThread(WRITES.limit(1)));
    int before = clients.opened.size();
    interpreter.renewClients();
    run(interpreter, Generators.eachThread(READS.limit(1)));

    assertThat(history).hasSize(8);
    assertThat(history.subList(4, 8)).extracting(Event::process).containsOnly(2, 3);
    assertThat(clients.opened).hasSize(before + 2);
    assertThat(clients.opened.subList(0, before)).allMatch(client -> client.closed);
  }

  @Test
  void onlyOneGeneratorRunsAtATime() {
    Interpreter interpreter = interpreter(1, clients(ScriptedClients.okAfter(MILLI)));
    CompletableFuture<Interpreter.Result> first =
        interpreter.run(READS.limit(5)).toCompletableFuture();
    CompletableFuture<Interpreter.Result> second = interpreter.run(READS).toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(first).isCompleted();
    assertThat(ended(EventType.INVOKE)).isEqualTo(5);
    assertThat(second).isCompletedExceptionally();
  }

  @Test
  void aGeneratorThatThrowsFailsTheRunOnceEverythingHasEnded() {
    Generator defective =
        Generators.sequence(
            READS.limit(2),
            Generators.draw(_ -> {
              throw new IllegalStateException("defective generator");
            }));
    CompletableFuture<Interpreter.Result> result =
        interpreter(3, clients(ScriptedClients.okAfter(MILLI)))
            .run(defective)
            .toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("defective generator");
    assertThat(history).hasSize(4);
  }

  @Test
  void aThreadThatIsBusyIsNotUsed() {
    Generator greedy =
        context ->
            new Step.Emit(
                new Invocation(context.nowNanos(), 0, new Read("x")), Generators.nothing());
    Generator twice = Generators.sequence(greedy, greedy);
    CompletableFuture<Interpreter.Result> result =
        interpreter(1, clients(ScriptedClients.okAfter(MILLI))).run(twice).toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("not free");
    assertThat(history).hasSize(2);
  }

  @Test
  void closeLetsGoOfEveryClient() {
    ScriptedClients clients = clients(ScriptedClients.okAfter(MILLI));
    Interpreter interpreter = interpreter(4, clients);
    run(interpreter, READS.limit(10));
    CompletableFuture<?> closed = interpreter.close(Duration.ofSeconds(1)).toCompletableFuture();
    scheduler.runFor(Duration.ofMillis(1));
    assertThat(closed).isDone();
    assertThat(clients.opened).hasSize(4).allMatch(client -> client.closed);
  }

  @Test
  void closeEndsARunAndOpensNothingAnyMore() {
    ScriptedClients clients = clients((client, _) -> client.answer(Long.MAX_VALUE, null));
    clients.openLatencyNanos = 100 * MILLI;
    Interpreter interpreter = interpreter(2, clients);
    CompletableFuture<Interpreter.Result> unsent = interpreter.run(WRITES).toCompletableFuture();
    scheduler.runFor(Duration.ofMillis(50));
    CompletableFuture<?> closed = interpreter.close(Duration.ofSeconds(1)).toCompletableFuture();
    CompletableFuture<Interpreter.Result> late = interpreter.run(WRITES).toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(unsent).isCompleted();
    assertThat(ended("no-client")).isEqualTo(2);
    assertThat(closed).isDone();
    assertThat(late).isCompletedExceptionally();
    assertThat(clients.opened).hasSize(2).allMatch(client -> client.closed);
    assertThat(clients.opened).allMatch(client -> client.invoked.isEmpty());
    assertProcessesAlternate();
  }

  @Test
  void closeLetsOperationsUnderWayRunIntoTheirDeadline() {
    ScriptedClients clients = clients((client, _) -> client.answer(Long.MAX_VALUE, null));
    Interpreter interpreter = interpreter(2, clients);
    CompletableFuture<Interpreter.Result> run = interpreter.run(WRITES).toCompletableFuture();
    scheduler.runFor(Duration.ofMillis(50));
    interpreter.close(Duration.ofSeconds(1));
    scheduler.runUntilIdle();
    assertThat(run).isCompleted();
    assertThat(ended(EventType.INFO)).isEqualTo(2);
    assertThat(clients.opened).hasSize(2).allMatch(client -> client.closed);
  }

  private static List<Event> chaoticRun(long seed) {
    VirtualScheduler scheduler = new VirtualScheduler();
    List<Event> history = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(seed);
    ScriptedClients clients =
        new ScriptedClients(
            scheduler,
            (client, operation) -> {
              int dice = random.nextInt(100);
              if (dice == 0) {
                throw new IllegalStateException("defect");
              }
              return client.answer(
                  dice == 1 ? Long.MAX_VALUE : random.nextLong(10 * MILLI),
                  dice < 5
                      ? new Outcome.Info(LOST)
                      : dice < 20
                          ? new Outcome.Fail(new OperationError("refused", "", true))
                          : new Outcome.Ok(operation.value(), null));
            });
    Interpreter interpreter =
        new Interpreter(
            settings(7), scheduler, from(clients), history::add, new SplittableRandom(seed));
    interpreter.run(Generators.mix(READS, WRITES).stagger(1_000).timeLimit(Duration.ofSeconds(5)));
    scheduler.runUntilIdle();
    return history;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theSameSeedGivesTheSameHistory(long seed) {
    List<Event> first = chaoticRun(seed);
    List<Event> second = chaoticRun(seed);
    assertThat(first).isEqualTo(second).hasSizeGreaterThan(1_000);
    assertThat(chaoticRun(seed + 100)).isNotEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 5, 6})
  void theHistoryIsWellFormedWithMisbehavingClients(long seed) {
    history.addAll(chaoticRun(seed));
    assertProcessesAlternate();
    assertThat(history.stream().map(Event::timeNanos).toList()).isSorted();
    assertThat(history.stream().map(Event::type).distinct()).hasSize(4);
  }
}
