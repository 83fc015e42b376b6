package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link WorkerJob} ended.
 *
 * @param error why it has no result; null if it has one, or was abandoned
 * @param methodCoverage the changes to the worker's method coverage since its previous reply
 */
record WorkerReply(
    int version, Status status, @Nullable RemoteError error, Map<String, Boolean> methodCoverage) {
  /** The first three correspond to the kinds of {@link SimulationResult}. */
  enum Status {
    CHECKED,
    FAILED,
    ABANDONED,
    THREW
  }

  /** The types of exception that callers or exit codes distinguish. */
  enum ErrorKind {
    ENVIRONMENT,
    INPUT,
    IO,
    INTERNAL
  }

  /** An exception, as the two texts from which it is created again. */
  record RemoteError(ErrorKind kind, String subject, String detail) {
    static RemoteError of(Exception error) {
      return switch (error) {
        case EnvironmentException e -> new RemoteError(ErrorKind.ENVIRONMENT, e.what(), e.remedy());
        case UserError e when e.getCause() instanceof EnvironmentException cause -> of(cause);
        case UserError e -> new RemoteError(ErrorKind.INPUT, e.location(), e.problem());
        case UncheckedIOException e -> of(Objects.requireNonNull(e.getCause()));
        case IOException e -> new RemoteError(ErrorKind.IO, e.toString(), "");
        default ->
            new RemoteError(
                ErrorKind.INTERNAL, "a run was aborted", Throwables.getStackTraceAsString(error));
      };
    }

    /** Returns the exception if it concerns the environment, and otherwise throws it. */
    EnvironmentException restore() throws IOException {
      return switch (kind) {
        case ENVIRONMENT -> new EnvironmentException(subject, detail);
        case INPUT -> throw new UserError(subject, detail);
        case IO -> throw new IOException(subject);
        case INTERNAL -> throw new IllegalStateException(subject + " in a worker: " + detail);
      };
    }
  }
}
