package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Milliseconds to refute a counter's history with many lost answers, by its bounds and, for
 * comparison, by the search. Two seconds mean that it gave up.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(1)
public class CounterBenchmark {

  private static final int PROCESSES = 10;
  private static final long TOO_MUCH = 1_000_000_000;
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** How many operations there are. */
  @Param({"300", "20000"})
  public int operations;

  /** The share of answers that are lost. */
  @Param({"0.01", "0.1", "0.3"})
  public double lost;

  private Operations history;

  /** Makes a history in which one read in the middle answers with too much. */
  @Setup(Level.Trial)
  public void prepare() {
    Counter counter = new Counter();
    List<TimedOperation> made =
        LongHistories.of(counter, operations, PROCESSES, lost, new Random(1));
    int wrong = operations / 2;
    while (!made.get(wrong).call().f().equals(Counter.READ)) {
      wrong++;
    }
    TimedOperation read = made.get(wrong);
    Call lie = new Call(Counter.READ, Json.NULL, Json.of(TOO_MUCH), Call.Answer.OK);
    made.set(wrong, new TimedOperation(read.invocation(), read.completion(), lie));
    history = OperationEncoder.encode(counter, made);
  }

  /** Refutes by bounds. */
  @Benchmark
  public ObjectAlgorithm.Conclusion bounds() {
    return new Counter().decide(history);
  }

  /** Refutes by search. */
  @Benchmark
  public SearchResult baselineSearch() {
    Limits limits = new Limits(System.nanoTime() + PATIENCE.toNanos(), 512L << 20);
    return Search.run(history, limits);
  }
}
