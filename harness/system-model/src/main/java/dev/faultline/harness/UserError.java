package dev.faultline.harness;

/**
 * Thrown for invalid user input: an option, a scenario, a system file or a plugin. The message
 * gives the location, the problem and how to correct it.
 */
public class UserError extends RuntimeException {

  private final String location;
  private final String problem;

  /** Creates an error at {@code location}: an option, or a file with line and column. */
  public UserError(String location, String problem) {
    super(location + ": " + problem);
    this.location = location;
    this.problem = problem;
  }

  /** Creates an error for a prerequisite of a system that this machine lacks. */
  public UserError(EnvironmentException missing) {
    super(missing.getMessage(), missing);
    this.location = "";
    this.problem = String.valueOf(missing.getMessage());
  }

  /**
   * Returns the error's location: an option, or a file with line and column. Empty if it has none.
   */
  public String location() {
    return location;
  }

  /** Returns the description of the problem. */
  public String problem() {
    return problem;
  }
}
