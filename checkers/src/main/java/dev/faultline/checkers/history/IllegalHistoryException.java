package dev.faultline.checkers.history;

/** Signals an event that cannot follow the events before it. */
public final class IllegalHistoryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final String member;
  private final String problem;
  private final String remedy;
  private boolean needsMapping;

  IllegalHistoryException(String member, String problem, String remedy) {
    super(problem);
    this.member = member;
    this.problem = problem;
    this.remedy = remedy;
  }

  /** Marks this as the error of a layout that is unknown, rather than malformed. */
  IllegalHistoryException needingMapping() {
    needsMapping = true;
    return this;
  }

  boolean needsMapping() {
    return needsMapping;
  }

  public String problem() {
    return problem;
  }

  /** Returns the name of the offending member of the event, such as {@code time}. */
  public String member() {
    return member;
  }

  public String remedy() {
    return remedy;
  }
}
