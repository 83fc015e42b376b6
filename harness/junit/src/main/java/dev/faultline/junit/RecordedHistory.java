package dev.faultline.junit;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryExport;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.StoredResultsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations that a test performs on any object, and checks whether they are
 * linearizable: whether each operation appears to take effect at a single instant between its
 * invocation and its return.
 *
 * <p>No cluster is required. The object may be a map in this JVM or a database client:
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
 * <p>The model defines the operation names and their arguments; {@code ./faultline list models}
 * lists all models. Keys are independent of one another. Values are integers, strings, booleans,
 * lists and maps of these, or null.
 *
 * <p>This class is thread-safe. An operation may be completed by a different thread from the one
 * that invoked it.
 */
public final class RecordedHistory {

  private final long startNanos = System.nanoTime();
  private final Instant startTime = Instant.now();
  private final List<Event> events = new ArrayList<>();

  /**
   * The logical processes that have no pending operation, by thread id. A lock must be released by
   * the process that acquired it, so a thread reuses the same process whenever possible.
   */
  private final Map<Long, Deque<Integer>> idleProcessesByThread = new HashMap<>();

  private int processCount;
  private final List<CheckResult> checkResults = new ArrayList<>();
  private final Client defaultClient = new Client(null);

  /** Appended to every assertion failure message. */
  private volatile String footer = "";

  /** An action that returns no result and may throw any exception. */
  @FunctionalInterface
  public interface Action {

    void run() throws Exception;
  }

  /**
   * Runs {@code action} and records it as the operation {@code f}, with the return value as its
   * result. If the action throws, the outcome is recorded as unknown, together with the exception,
   * which is not rethrown. Use {@link #invoke} to record a more precise outcome.
   *
   * @param f the operation name, such as {@code read}
   * @param key the key that it operates on; null if there is only one object
   * @param argument the operation's argument, or null
   * @return the value that {@code action} returned; empty if it returned null or threw
   */
  public <T> Optional<T> call(
      String f, @Nullable String key, @Nullable Object argument, Callable<T> action) {
    return defaultClient.call(f, key, argument, action);
  }

  /**
   * Runs {@code action} and records it as the operation {@code f}, which has no result, such as a
   * write. Exceptions are handled as in {@link #call}.
   *
   * @return true if the action returned normally, and so took effect
   */
  public boolean run(String f, @Nullable String key, @Nullable Object argument, Action action) {
    return defaultClient.run(f, key, argument, action);
  }

  /**
   * Records the invocation of an operation that is about to start. Report its outcome through the
   * returned object; otherwise the outcome is unknown.
   *
   * @throws IllegalArgumentException if {@code argument} has a type that a history cannot store
   */
  public Call invoke(String f, @Nullable String key, @Nullable Object argument) {
    return defaultClient.invoke(f, key, argument);
  }

  /**
   * Returns a recorder for operations sent to one node, so that violations name that node.
   *
   * @param node the node's name, such as {@code n1}
   */
  public Client on(String node) {
    return new Client(node);
  }

  /** Records the operations of a client of one node in the enclosing history. */
  public final class Client {

    private final @Nullable String node;

    private Client(@Nullable String node) {
      this.node = node;
    }

    /** Like {@link RecordedHistory#call}, for this client's node. */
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

    /** Like {@link RecordedHistory#run}, for this client's node. */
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

    /** Like {@link RecordedHistory#invoke}, for this client's node. */
    public Call invoke(String f, @Nullable String key, @Nullable Object argument) {
      Json value = JsonValues.of(argument);
      long threadId = Thread.currentThread().threadId();
      synchronized (RecordedHistory.this) {
        Integer idleProcess =
            idleProcessesByThread.computeIfAbsent(threadId, _ -> new ArrayDeque<>()).pollFirst();
        int process = idleProcess == null ? processCount++ : idleProcess;
        Event invocation = new Event(0, process, EventType.INVOKE, f, key, value, node, null, null);
        add(invocation);
        return new Call(invocation, threadId);
      }
    }
  }

  /** A pending operation. Complete it by calling exactly one of its methods, once. */
  public final class Call {

    private final Event invocation;
    private final long threadId;
    private boolean isCompleted;

    private Call(Event invocation, long threadId) {
      this.invocation = invocation;
      this.threadId = threadId;
    }

    /** Records that the operation succeeded without a result. */
    public void ok() {
      complete(invocation.ok(invocation.value()));
    }

    /** Records that the operation succeeded with {@code result}, such as the value read. */
    public void ok(@Nullable Object result) {
      complete(invocation.ok(JsonValues.of(result)));
    }

    /**
     * Records that the operation definitely did not take effect and never will. When in doubt, use
     * {@link #unknown}: a failed operation that did take effect is reported as a violation.
     */
    public void failed(String reason) {
      complete(invocation.fail(new OperationError("failed", reason, true)));
    }

    /**
     * Records that a compare-and-set failed because the current value differed from the expected
     * one. Like a read, this counts as an observation of the value.
     */
    public void refused() {
      String code = OperationError.COMPARE_FAILED;
      complete(invocation.fail(new OperationError(code, "it had another value", true)));
    }

    /**
     * Records that the outcome is unknown because of {@code cause}: the operation may have taken
     * effect, or may still do so.
     */
    public void unknown(Throwable cause) {
      if (cause instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      String code = cause.getClass().getSimpleName();
      complete(
          invocation.info(new OperationError(code, String.valueOf(cause.getMessage()), false)));
    }

    private void complete(Event completion) {
      synchronized (RecordedHistory.this) {
        if (isCompleted) {
          throw new IllegalStateException(
              "this "
                  + invocation.f()
                  + " was already completed; an operation can be completed only once");
        }
        isCompleted = true;
        add(completion);
        if (completion.type() != EventType.INFO) { // After INFO it may still be running.
          idleProcessesByThread
              .computeIfAbsent(threadId, _ -> new ArrayDeque<>())
              .addFirst(invocation.process());
        }
      }
    }
  }

  /** Appends {@code event}, stamped with the current time. */
  synchronized void add(Event event) {
    events.add(event.at(System.nanoTime() - startNanos));
  }

  /** Returns a snapshot of the history, including pending operations. */
  public synchronized History history() {
    HistoryBuilder builder = new HistoryBuilder();
    events.forEach(builder::append);
    return builder.build();
  }

  synchronized List<CheckResult> checkResults() {
    return List.copyOf(checkResults);
  }

  /** Returns the wall-clock time that corresponds to time zero of the history. */
  Instant startTime() {
    return startTime;
  }

  /**
   * Writes the history so far to {@code file}, in a format that {@code ./faultline check} reads.
   *
   * @throws IOException if the file cannot be written, or has content that this method did not
   *     write
   */
  public void write(Path file) throws IOException {
    try {
      OutputFile.of(file, OutputKind.HISTORY)
          .write(out -> HistoryExport.write(history(), HistoryExport.formatOf(file), out));
    } catch (StoredResultsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Asserts that the recorded history is linearizable.
   *
   * @param model the name of the model, such as {@code register}, {@code cas-register}, {@code
   *     queue} or {@code owned-mutex}
   * @throws AssertionError if it is not, with the operations that prove it; or if the check is
   *     inconclusive because some kind of operation never succeeded or it timed out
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

  /** Asserts that the recorded history is linearizable with respect to a custom model. */
  public void assertLinearizable(Model<?> model) {
    assertValid(new LinearizabilityChecker(model));
  }

  /** Asserts that {@code checker}, such as a transaction checker, finds the history valid. */
  public void assertValid(Checker checker) {
    History history = history();
    CheckResult result = checker.check(new Recording(history, null), Budget.standard());
    synchronized (this) {
      checkResults.add(result);
    }
    Optional<String> gap = describeGap(history);
    if (!(result.verdict() instanceof Verdict.Invalid) && gap.isPresent()) {
      throw assertionErrorWithFooter("UNKNOWN  " + gap.get());
    }
    if (!(result.verdict() instanceof Verdict.Valid)) {
      throw assertionErrorWithFooter(CheckText.of(result, history));
    }
  }

  /**
   * Asserts that a history file of another recorder satisfies the model in its mapping, as {@code
   * ./faultline check --mapping} does.
   *
   * @throws AssertionError if it does not, or if the check is inconclusive
   * @throws IOException if either file cannot be read or is malformed
   */
  public static void assertFileValid(Path history, Path mapping) throws IOException {
    HistoryFile file = HistoryFile.open(history, mapping);
    CheckResult result = file.check(new AutomaticChecker());
    if (!(result.verdict() instanceof Verdict.Valid)) {
      throw new AssertionError(CheckText.of(result, file.history()));
    }
  }

  /**
   * Names a kind of operation that never succeeded. A store that rejects every write violates
   * nothing, but must not pass the test. A refused compare-and-set counts as an answer.
   */
  static Optional<String> describeGap(History history) {
    Map<String, String> lastErrors = new LinkedHashMap<>();
    Set<String> answered = new HashSet<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) < 0 || history.type(i) != EventType.INVOKE) {
        continue;
      }
      String kind = kindOf(history.f(i), history.value(i));
      int end = history.counterpart(i);
      OperationError error = end < 0 ? null : history.error(end);
      if (end >= 0 && (error == null || error.code().equals(OperationError.COMPARE_FAILED))) {
        answered.add(kind);
      } else {
        lastErrors.put(
            kind,
            error == null
                ? ""
                : "; the last one ended with " + error.code() + ": " + error.message());
      }
    }
    lastErrors.keySet().removeAll(answered);
    if (OutcomeCounts.of(history).ok() == 0) {
      return Optional.of(
          "no operation is known to have taken effect, so nothing was tested"
              + lastErrors.values().stream().findFirst().orElse(""));
    }
    return lastErrors.entrySet().stream()
        .findFirst()
        .map(kind -> "no " + kind.getKey() + " succeeded, so it was not tested" + kind.getValue());
  }

  /**
   * Transactions that write are a separate kind, since they can fail while read-only ones succeed.
   */
  private static String kindOf(String f, Json argument) {
    boolean writes =
        f.equals("txn")
            && Members.elements(argument).stream()
                .flatMap(step -> Members.elements(step).stream().limit(1))
                .anyMatch(name -> !name.equals(Json.of("r")));
    return writes ? "writing txn" : f;
  }

  private AssertionError assertionErrorWithFooter(String message) {
    return new AssertionError(footer.isEmpty() ? message : message + "\n" + footer);
  }

  /** Sets the lines that are appended to every assertion failure message. */
  void setFailureFooter(String lines) {
    footer = lines;
  }
}
