package dev.faultline.checkers.history;

import java.io.IOException;
import java.nio.file.Path;

/** Signals a history that does not fit in the memory of this process. */
public final class HistoryTooLargeException extends IOException {

  private static final long serialVersionUID = 1L;

  private static final int MEGABYTE_BITS = 20;

  HistoryTooLargeException(Path file, OutOfMemoryError cause) {
    super(
        file
            + " does not fit in the "
            + (Runtime.getRuntime().maxMemory() >> MEGABYTE_BITS)
            + " MB heap",
        cause);
  }
}
