package dev.faultline.harness.simulation;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Formats a stack trace of a node as a single line. */
public final class StackText {

  private static final int MAX_FRAMES = 4;

  private StackText() {}

  /** Returns the innermost few frames that are not in the JDK. */
  public static String of(StackTraceElement[] trace) {
    return Arrays.stream(trace)
        .filter(frame -> !frame.getClassName().startsWith("java."))
        .limit(MAX_FRAMES)
        .map(frame ->
            "%s (%s:%d)"
                .formatted(frame.getMethodName(), frame.getFileName(), frame.getLineNumber()))
        .collect(Collectors.joining(", called by "));
  }
}
