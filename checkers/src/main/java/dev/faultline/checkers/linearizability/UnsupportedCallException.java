package dev.faultline.checkers.linearizability;

/** Thrown when a history contains an operation that the model does not support. */
final class UnsupportedCallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int position;

  public UnsupportedCallException(int position, String problem) {
    super(problem + " (event " + position + ")");
    this.position = position;
  }

  public int position() {
    return position;
  }

  public static String unknownFunction(String model, Call call) {
    return "model " + model + " does not support the operation " + call.f();
  }
}
