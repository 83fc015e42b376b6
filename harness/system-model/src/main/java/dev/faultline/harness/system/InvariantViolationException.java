package dev.faultline.harness.system;

import dev.faultline.checkers.About;
import java.util.List;

/**
 * Thrown when the nodes of a simulated cluster violate an internal safety invariant, which clients
 * cannot observe. It stops the node that detected the violation, and its message becomes the text
 * of the finding.
 */
public final class InvariantViolationException extends RuntimeException {

  private final transient About about;
  private final transient List<NodeEvent> events;

  /** Creates an exception with structured details but no supporting events. */
  public InvariantViolationException(SafetyInvariant invariant, String violation, About subject) {
    this(invariant, violation, subject, List.of());
  }

  /**
   * Creates an exception with structured details and supporting events.
   *
   * @param violation a description of what was observed instead
   * @param subject the nodes, terms, entries and key values that the check observed
   * @param events the node events that prove the violation, as reported to {@link NodeWatch}
   */
  public InvariantViolationException(
      SafetyInvariant invariant,
      String violation,
      About subject,
      List<? extends NodeEvent> events) {
    super(invariant.text() + ", but " + violation);
    this.about = subject.withWhich(invariant.word());
    this.events = List.copyOf(events);
  }

  /**
   * Returns the structured subject of the violation; {@link About#which} identifies the invariant.
   */
  public About about() {
    return about;
  }

  /** Returns the events that prove the violation; may be empty. */
  public List<NodeEvent> events() {
    return events;
  }
}
