package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Thrown when results cannot be stored in the output directory. Nothing has been started. */
public final class OutputDirectoryException extends EnvironmentException {

  /**
   * Creates an exception for a failure to write to {@code directory}.
   *
   * @param resultKind the kind of result that was to be stored, such as {@code run}
   */
  public OutputDirectoryException(String resultKind, Path directory, IOException cause) {
    super(
        FullDisk.withDiagnosis(
            "cannot save the %s in %s: %s".formatted(resultKind, directory, reason(cause))),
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
