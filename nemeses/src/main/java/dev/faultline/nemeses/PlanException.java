package dev.faultline.nemeses;

import dev.faultline.checkers.Labelled;
import java.util.List;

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

  /**
   * Returns the constant with this label, or throws an exception that suggests the nearest one.
   *
   * @param remedy may contain {@code %s} for the list of all labels
   */
  public static <E extends Labelled> E requireKnown(
      E[] constants, String label, String noun, String remedy) {
    List<String> labels = Labelled.labels(constants);
    return Labelled.find(constants, label)
        .orElseThrow(() ->
            new PlanException(
                "unknown " + noun + " '" + label + "'" + NearestName.hint(label, labels),
                remedy.replace("%s", String.join(", ", labels))));
  }
}
