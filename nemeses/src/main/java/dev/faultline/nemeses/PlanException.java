package dev.faultline.nemeses;

/**
 * Thrown when a fault or fault plan is invalid, before anything is started. The message describes
 * the problem and its location, and {@link #remedy} suggests a fix.
 */
public final class PlanException extends RuntimeException {

  private final String remedy;

  public PlanException(String message, String remedy) {
    super(message);
    this.remedy = remedy;
  }

  /** Returns the suggested fix, as a sentence. */
  public String remedy() {
    return remedy;
  }

  /** Returns the problem followed by the suggested fix. */
  public String messageWithRemedy() {
    String problem = String.valueOf(getMessage());
    return problem + (problem.endsWith("?") ? " " : ". ") + remedy;
  }
}
