package dev.faultline.checkers.linearizability;

/** Thrown when a history contains an operation that the model does not support. */
final class UnsupportedCallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  static final String UNKNOWN_FUNCTION = " does not support the operation ";

  private final int eventPosition;

  public UnsupportedCallException(int eventPosition, String problem) {
    super(problem + " (event " + eventPosition + ")");
    this.eventPosition = eventPosition;
  }

  public int eventPosition() {
    return eventPosition;
  }

  public static String unknownFunctionMessage(String model, Call call) {
    return "model " + model + UNKNOWN_FUNCTION + call.f();
  }
}
