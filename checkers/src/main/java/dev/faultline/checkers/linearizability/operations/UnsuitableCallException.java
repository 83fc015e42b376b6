package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.linearizability.Call;

/** Thrown when a history contains an operation that the model does not support. */
public final class UnsuitableCallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int place;

  public UnsuitableCallException(int place, String problem) {
    super(problem + " (event " + place + ")");
    this.place = place;
  }

  public int place() {
    return place;
  }

  public static String unknownFunction(String model, Call call) {
    return "model " + model + " does not support the operation " + call.f();
  }
}
