package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.logs.LogsChecker;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A programming error that nodes logged during a hunt, and that affects no verdict. The first run
 * that had it represents it, so later ones need not be stored.
 *
 * @param kind its type and place, such as {@code NullPointerException in kv.Store.put}
 * @param summary a sentence that says where the first run logged it
 * @param lines its message and stack trace in that run
 * @param number the number of that run
 * @param runs the number of runs that logged it
 * @param storedDirectory the directory of the first run; null if it is not available
 */
public record LoggedError(
    String kind,
    String summary,
    List<String> lines,
    @JsonProperty("run") long number,
    long runs,
    @JsonProperty(value = "directory", isRequired = OptBoolean.FALSE)
        @Nullable String storedDirectory) {

  public LoggedError {
    lines = List.copyOf(lines);
  }

  /** Returns the errors that {@code run} logged. */
  static List<LoggedError> allIn(HuntedRun run) {
    return LogsChecker.toleratedErrors(run.run().results()).stream()
        .map(error -> of(error, run))
        .toList();
  }

  private static LoggedError of(Finding error, HuntedRun run) {
    return new LoggedError(
        error.about().which(),
        error.claim(),
        error.lines(),
        run.number(),
        1,
        run.storedDirectory().map(Path::toString).orElse(null));
  }

  /** Returns this error with its run stored in {@code directory}, or nowhere if that is null. */
  public LoggedError storedIn(@Nullable String directory) {
    return new LoggedError(kind, summary, lines, number, runs, directory);
  }

  /** Adds the runs of {@code later}, an error of the same kind. */
  LoggedError plus(LoggedError later) {
    return new LoggedError(kind, summary, lines, number, runs + later.runs, storedDirectory);
  }
}
