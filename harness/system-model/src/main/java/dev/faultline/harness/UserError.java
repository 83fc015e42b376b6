package dev.faultline.harness;

/**
 * Thrown for invalid user input: an option, a scenario, a system file or a plugin. The message
 * gives the location, the problem and how to correct it.
 */
public class UserError extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final String where;
  private final String what;

  /**
   * Creates an error from its location {@code where} (an option, or a file with line and column)
   * and the problem {@code what}.
   */
  public UserError(String where, String what) {
    super(where + ": " + what);
    this.where = where;
    this.what = what;
  }

  /** Creates an error for a prerequisite of a system that this machine lacks. */
  public UserError(EnvironmentException missing) {
    super(missing.getMessage(), missing);
    this.where = "";
    this.what = String.valueOf(missing.getMessage());
  }

  /**
   * Returns the error's location: an option, or a file with line and column. Empty if it has none.
   */
  public String where() {
    return where;
  }

  /** Returns the description of the problem. */
  public String what() {
    return what;
  }
}
