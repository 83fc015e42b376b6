package dev.faultline.junit;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryExport;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Takes down what a test does to any object, and proves or refutes that it was linearizable: as if
 * every operation had happened at one moment between its call and its return.
 *
 * <p>It needs no cluster. The object may be a map in this JVM or a client of a database:
 *
 * <pre>{@code
 * var history = new RecordedHistory();
 * // in each of several threads, on the same object:
 * history.run("write", "x", 5, () -> store.put("x", 5));
 * history.call("read", "x", null, () -> store.get("x"));
 * // when all of them are done:
 * history.assertLinearizable("register");
 * }</pre>
 *
 * <p>Functions and their arguments are those of the model; {@code ./faultline list models} has them
 * all. Keys are independent of one another. Values are numbers, text, booleans, lists and maps of
 * these, or null.
 *
 * <p>Safe for use by any number of threads. An operation may be completed by another thread than
 * the one that invoked it.
 */
public final class RecordedHistory {

  private final long startNanos = System.nanoTime();
  private final Instant begun = Instant.now();
  private final List<Event> events = new ArrayList<>();

  /**
   * The processes that wait for no answer, by the thread that they stand for. The process that
   * acquired a lock has to release it, so a thread stays the same process while it can.
   */
  private final Map<Long, Deque<Integer>> idle = new HashMap<>();

  private int processes;
  private final List<CheckResult> results = new ArrayList<>();
  private final Client anywhere = new Client(null);

  /** Ends the message of every assertion that fails. */
  private volatile String footer = "";

  /** Something that is done without a result; it may throw anything. */
  @FunctionalInterface
  public interface Action {

    void run() throws Exception;
  }

  /**
   * Performs {@code action} as the operation {@code f}, whose result is what it returns. If it
   * throws, it is not known whether it took effect, and the history says so; the exception is kept
   * there and not thrown on. Use {@link #invoke} where more is known.
   *
   * @param f what is done, such as {@code read}
   * @param key what it is done to; null if there is only one object
   * @param argument what the operation is given, or null
   * @return what {@code action} returned; empty if that was null, or if it threw
   */
  public <T> Optional<T> call(
      String f, @Nullable String key, @Nullable Object argument, Callable<T> action) {
    return anywhere.call(f, key, argument, action);
  }

  /**
   * Performs {@code action} as the operation {@code f}, which has no result, such as a write.
   * Exceptions are dealt with as {@link #call} does.
   *
   * @return whether it returned, and so took effect
   */
  public boolean run(String f, @Nullable String key, @Nullable Object argument, Action action) {
    return anywhere.run(f, key, argument, action);
  }

  /**
   * Takes down that an operation is about to begin. What becomes of it is told to the result; if
   * nothing is, it is not known whether it took effect.
   *
   * @throws IllegalArgumentException if {@code argument} is nothing that a history can hold
   */
  public Call invoke(String f, @Nullable String key, @Nullable Object argument) {
    return anywhere.invoke(f, key, argument);
  }

  /**
   * Returns what takes down operations that are sent to one node, so that a violation names it.
   *
   * @param node its name, such as {@code n1}
   */
  public Client on(String node) {
    return new Client(node);
  }

  /** Takes down the operations of a client that speaks to one node, in the same history. */
  public final class Client {

    private final @Nullable String node;

    private Client(@Nullable String node) {
      this.node = node;
    }

    /** Does what {@link RecordedHistory#call} does. */
    public <T> Optional<T> call(
        String f, @Nullable String key, @Nullable Object argument, Callable<T> action) {
      Call call = invoke(f, key, argument);
      @Nullable T result;
      try {
        result = action.call();
      } catch (Exception e) {
        call.unknown(e);
        return Optional.empty();
      }
      call.ok(result);
      return Optional.ofNullable(result);
    }

    /** Does what {@link RecordedHistory#run} does. */
    public boolean run(String f, @Nullable String key, @Nullable Object argument, Action action) {
      Call call = invoke(f, key, argument);
      try {
        action.run();
      } catch (Exception e) {
        call.unknown(e);
        return false;
      }
      call.ok();
      return true;
    }

    /** Does what {@link RecordedHistory#invoke} does. */
    public Call invoke(String f, @Nullable String key, @Nullable Object argument) {
      Json value = JsonValues.of(argument);
      long thread = Thread.currentThread().threadId();
      synchronized (RecordedHistory.this) {
        Integer waiting = idle.computeIfAbsent(thread, unused -> new ArrayDeque<>()).pollFirst();
        int process = waiting == null ? processes++ : waiting;
        Event invoked = new Event(0, process, EventType.INVOKE, f, key, value, node, null, null);
        add(invoked);
        return new Call(invoked, thread);
      }
    }
  }

  /** An operation that was invoked. Exactly one of its methods is called, once. */
  public final class Call {

    private final Event invoked;
    private final long thread;
    private boolean over;

    private Call(Event invoked, long thread) {
      this.invoked = invoked;
      this.thread = thread;
    }

    /** Says that it took effect, and had no result of its own. */
    public void ok() {
      complete(invoked.ok(invoked.value()));
    }

    /** Says that it took effect with {@code result}, such as the value that was read. */
    public void ok(@Nullable Object result) {
      complete(invoked.ok(JsonValues.of(result)));
    }

    /**
     * Says that it did not take effect, and never will. Where in doubt say {@link #unknown}: an
     * operation that took effect after all is reported as a violation.
     */
    public void failed(String why) {
      complete(invoked.fail(new OperationError("failed", why, true)));
    }

    /** Says that a compare-and-set found another value, which is an observation as a read is. */
    public void refused() {
      String code = OperationError.COMPARE_FAILED;
      complete(invoked.fail(new OperationError(code, "it had another value", true)));
    }

    /** Says that it is not known whether it took effect, or will, because of {@code why}. */
    public void unknown(Throwable why) {
      if (why instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      String code = why.getClass().getSimpleName();
      complete(invoked.info(new OperationError(code, String.valueOf(why.getMessage()), false)));
    }

    private void complete(Event completion) {
      synchronized (RecordedHistory.this) {
        if (over) {
          throw new IllegalStateException(
              "this "
                  + invoked.f()
                  + " was already completed; an operation can be completed only once");
        }
        over = true;
        add(completion);
        if (completion.type() != EventType.INFO) { // Else the process may still be at it.
          idle.computeIfAbsent(thread, unused -> new ArrayDeque<>()).addFirst(invoked.process());
        }
      }
    }
  }

  /** Appends {@code event} at the present time. */
  synchronized void add(Event event) {
    events.add(event.at(System.nanoTime() - startNanos));
  }

  /** Returns what was recorded by now; operations that are not over yet are in it. */
  public synchronized History history() {
    HistoryBuilder builder = new HistoryBuilder();
    events.forEach(builder::append);
    return builder.build();
  }

  synchronized List<CheckResult> results() {
    return List.copyOf(results);
  }

  /** Returns the time of the wall from which the history counts. */
  Instant begun() {
    return begun;
  }

  /** Writes what was recorded by now to {@code file}, for {@code ./faultline check}. */
  public void write(Path file) throws IOException {
    HistoryExport.write(history(), file);
  }

  /**
   * Requires that what was recorded is linearizable.
   *
   * @param model the name of the model, such as {@code register}, {@code cas-register}, {@code
   *     queue} or {@code owned-mutex}
   * @throws AssertionError if it is not, with the operations that prove it; or if that cannot be
   *     told, because no operation succeeded or the check ran out of time
   * @throws IllegalArgumentException if there is no such model
   */
  public void assertLinearizable(String model) {
    assertLinearizable(
        Models.named(model)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "unknown model '%s'%s Available: %s"
                        .formatted(
                            model,
                            NearestName.hint(model, Models.names()),
                            String.join(", ", Models.names())))));
  }

  /** Requires that what was recorded is linearizable with respect to a model of your own. */
  public void assertLinearizable(Model<?> model) {
    assertValid(new LinearizabilityChecker(model));
  }

  /** Requires that {@code checker}, such as one of transactions, finds nothing wrong. */
  public void assertValid(Checker checker) {
    History history = history();
    CheckResult result = checker.check(new Recording(history, null), Budget.standard());
    synchronized (this) {
      results.add(result);
    }
    if (!(result.verdict() instanceof Verdict.Invalid) && OutcomeCounts.of(history).ok() == 0) {
      // A store that answers nothing breaks no promise, and passes no test.
      throw failure(
          "UNKNOWN  no operation is known to have taken effect, so nothing was tested"
              + lastError(history));
    }
    if (!(result.verdict() instanceof Verdict.Valid)) {
      throw failure(CheckText.of(result, history));
    }
  }

  private static String lastError(History history) {
    for (int i = history.size() - 1; i >= 0; i--) {
      OperationError error = history.error(i);
      if (error != null && history.process(i) >= 0) {
        return "; the last one ended with " + error.code() + ": " + error.message();
      }
    }
    return "";
  }

  private AssertionError failure(String what) {
    return new AssertionError(footer.isEmpty() ? what : what + "\n" + footer);
  }

  /** Says with which lines the message of an assertion ends that fails. */
  void endMessagesWith(String lines) {
    footer = lines;
  }
}
