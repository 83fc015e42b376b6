package dev.faultline.checkers.history;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Signals a malformed history file. The message gives the position, the problem and a suggested
 * fix.
 */
public final class HistoryFormatException extends IOException {

  private static final long serialVersionUID = 1L;

  private boolean needsMapping;

  /**
   * Creates an exception for a position in the file.
   *
   * @param line the line number, starting at 1
   * @param column the character within the line, starting at 1
   */
  HistoryFormatException(Path file, long line, int column, String problem, String remedy) {
    super("%s:%s:%s: %s; %s".formatted(file, line, column, problem, remedy));
  }

  /** Creates an exception for the file as a whole. */
  HistoryFormatException(Path file, String problem, String remedy) {
    super("%s: %s; %s".formatted(file, problem, remedy));
  }

  HistoryFormatException needingMapping(boolean isUnknownLayout) {
    needsMapping = isUnknownLayout;
    return this;
  }

  /** Returns whether the file has an unknown layout, for which {@link MappingProposal} helps. */
  public boolean needsMapping() {
    return needsMapping;
  }
}
