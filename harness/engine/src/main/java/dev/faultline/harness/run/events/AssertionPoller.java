package dev.faultline.harness.run.events;

import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.assertions.AssertionReader;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.loop.BlockingTasks;
import dev.faultline.harness.run.events.RunEvent.Asserted;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Polls the assertion files of a cluster's programs and copies new entries into the history.
 * Confined to the event loop.
 */
public final class AssertionPoller {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Each execution of a test command can add a file, so long runs poll less often. */
  private static final int FILES_PER_INTERVAL = 500;

  private final Map<String, Path> assertionFilesByProgram;

  private final BlockingTasks blocking;
  private final RunLog log;
  private final AssertionReader reader = new AssertionReader();
  private CompletionStage<Void> lastPoll = CompletableFuture.completedFuture(null);
  private boolean isFirstPoll = true;
  private boolean isStopped;

  /**
   * Creates a watcher that is not yet polling.
   *
   * @param assertionFilesByProgram the file to which each program appends its assertions, by
   *     program name
   */
  public AssertionPoller(
      Map<String, Path> assertionFilesByProgram, BlockingTasks blocking, RunLog log) {
    this.assertionFilesByProgram = assertionFilesByProgram;

    this.blocking = blocking;
    this.log = log;
  }

  /** Reads the files now, and then periodically until {@link #end} is called. */
  public void begin() {
    if (!assertionFilesByProgram.isEmpty() && !isStopped) {
      lastPoll = poll();
      lastPoll.whenComplete((_, _) -> log.scheduler().after(intervalNanos(), this::begin));
    }
  }

  /**
   * Stops polling and reads the files one last time. Read errors are ignored here and left to the
   * checkers.
   */
  public CompletionStage<Void> end() {
    isStopped = true;
    return assertionFilesByProgram.isEmpty()
        ? lastPoll
        : lastPoll.handle((_, _) -> poll()).thenCompose(last -> last).exceptionally(_ -> null);
  }

  private long intervalNanos() {
    return POLL_INTERVAL.toNanos() * (1 + reader.fileCount() / FILES_PER_INTERVAL);
  }

  private CompletionStage<Void> poll() {
    boolean isLast = isStopped;
    return blocking
        .call(() ->
            isLast
                ? reader.readRemaining(assertionFilesByProgram)
                : reader.readNew(assertionFilesByProgram))
        .thenAccept(this::append);
  }

  private void append(List<Assertion> reports) {
    for (Assertion assertion : reports) {
      if (assertion.outcome() == Assertion.Outcome.SETUP_COMPLETE
          && (isFirstPoll || assertion.node().equals(CommandFiles.NAME))) {
        continue; // It is recorded only if a node or service sent it after the run had begun.
      }
      log.append(new Asserted(assertion));
    }
    isFirstPoll = false;
  }
}
