package dev.faultline.harness.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.interpreter.ScriptedClients.Script;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.workloads.client.Operation.Read;
import dev.faultline.workloads.client.Operation.Write;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Runs generators with clients that do as they are told, and keeps the history. */
abstract class ScriptedRun {

  static final long MILLI = 1_000_000;
  static final Generator READS = Generators.draw(_ -> new Read("x"));
  static final Generator WRITES =
      Generators.draw(context -> new Write("x", context.random().nextInt(1_000)));
  static final OperationError LOST = new OperationError("lost", "", false);

  final VirtualScheduler scheduler = new VirtualScheduler();
  final List<Event> history = new ArrayList<>();

  static InterpreterSettings settings(int concurrency) {
    return new InterpreterSettings(
        List.of("n1", "n2", "n3"), concurrency, Duration.ofSeconds(5), ClientRouting.PINNED);
  }

  Interpreter interpreter(int concurrency, ScriptedClients clients) {
    return interpreter(settings(concurrency), clients);
  }

  Interpreter interpreter(InterpreterSettings settings, ScriptedClients clients) {
    return new Interpreter(
        settings, scheduler, from(clients), history::add, new SplittableRandom(42));
  }

  static IntFunction<ClientSource> from(ScriptedClients clients) {
    ClientSource source = new ClientSource(clients, Duration.ofSeconds(2));
    return _ -> source;
  }

  long ended(EventType type) {
    return history.stream().filter(event -> event.type() == type).count();
  }

  long ended(String errorCode) {
    return completions().stream()
        .map(Event::error)
        .filter(error -> error != null && error.code().equals(errorCode))
        .count();
  }

  ScriptedClients clients(Script script) {
    return new ScriptedClients(scheduler, script);
  }

  Interpreter.Result run(Interpreter interpreter, Generator generator) {
    CompletableFuture<Interpreter.Result> result = interpreter.run(generator).toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(result).isDone();
    return result.join();
  }

  List<Event> completions() {
    return history.stream().filter(event -> event.type() != EventType.INVOKE).toList();
  }

  /** Every process invokes, completes, invokes…, and does nothing after an info. */
  void assertProcessesAlternate() {
    Set<Integer> underWay = new HashSet<>();
    Set<Integer> retired = new HashSet<>();
    for (Event event : history) {
      assertThat(retired).doesNotContain(event.process());
      if (event.type() == EventType.INVOKE) {
        assertThat(underWay.add(event.process())).isTrue();
      } else {
        assertThat(underWay.remove(event.process())).isTrue();
      }
      if (event.type() == EventType.INFO) {
        retired.add(event.process());
      }
    }
    assertThat(underWay).isEmpty();
  }
}
