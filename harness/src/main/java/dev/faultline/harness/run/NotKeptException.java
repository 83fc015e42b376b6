package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Thrown when results cannot be stored in the output directory. Nothing has been started. */
public final class NotKeptException extends EnvironmentException {

  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception for a failure to write to {@code directory}.
   *
   * @param what the kind of result that was to be stored, such as {@code run}
   */
  public NotKeptException(String what, Path directory, IOException cause) {
    super(
        FullDisk.named("cannot save the %s in %s: %s".formatted(what, directory, reason(cause))),
        "Make the directory writable, free some space, or choose another directory with --out.",
        cause);
  }

  private static String reason(IOException cause) {
    return switch (cause) {
      case AccessDeniedException e -> "permission denied: " + e.getFile();
      case FileAlreadyExistsException e -> e.getFile() + " is a file, not a directory";
      case FileSystemException e when e.getReason() != null -> e.getFile() + ": " + e.getReason();
      default -> cause.toString();
    };
  }
}
