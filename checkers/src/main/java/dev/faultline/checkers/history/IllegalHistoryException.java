package dev.faultline.checkers.history;

/** Signals an event that cannot follow the events before it. */
public final class IllegalHistoryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final String member;
  private final String problem;
  private final String remedy;

  IllegalHistoryException(String member, String problem, String remedy) {
    super(problem);
    this.member = member;
    this.problem = problem;
    this.remedy = remedy;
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
