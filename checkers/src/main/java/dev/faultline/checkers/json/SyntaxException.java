package dev.faultline.checkers.json;

import org.jspecify.annotations.Nullable;

/** Signals malformed text, with the position, the problem and optionally a suggested fix. */
public final class SyntaxException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final long line;
  private final int column;
  private final String problem;
  private final @Nullable String remedy;

  /**
   * Creates an exception.
   *
   * @param line the line within the text, starting at 1
   * @param column the character within the line, starting at 1
   * @param remedy the suggested fix or the expected input; null if the problem already makes it
   *     clear
   */
  public SyntaxException(long line, int column, String problem, @Nullable String remedy) {
    super(
        "line %s, column %s: %s%s"
            .formatted(line, column, problem, remedy == null ? "" : "; " + remedy));
    this.line = line;
    this.column = column;
    this.problem = problem;
    this.remedy = remedy;
  }

  public long line() {
    return line;
  }

  public int column() {
    return column;
  }

  public String problem() {
    return problem;
  }

  /** Returns the suggested fix, or {@code fallback} if there is none. */
  public String remedyOr(String fallback) {
    return remedy == null ? fallback : remedy;
  }
}
