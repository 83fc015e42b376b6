package dev.faultline.harness;

/**
 * Thrown when the machine lacks something that the run needs. Anything that was already started has
 * been stopped.
 */
public class EnvironmentException extends Exception {

  private final String what;
  private final String remedy;

  /** Creates an exception from a description of the problem and a suggested remedy. */
  public EnvironmentException(String what, String remedy) {
    super(what + "\n  " + remedy);
    this.what = what;
    this.remedy = remedy;
  }

  /** Creates an exception from a description of the problem, a suggested remedy and a cause. */
  public EnvironmentException(String what, String remedy, Throwable cause) {
    super(what + "\n  " + remedy, cause);
    this.what = what;
    this.remedy = remedy;
  }

  /** Returns the description of the problem. */
  public String what() {
    return what;
  }

  /** Returns the suggested remedy. */
  public String remedy() {
    return remedy;
  }
}
