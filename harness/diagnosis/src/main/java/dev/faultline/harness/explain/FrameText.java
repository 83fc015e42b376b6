package dev.faultline.harness.explain;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.util.List;
import java.util.regex.Pattern;

/** Formats stacks briefly enough for a terminal. */
final class FrameText {

  /** The packages through which Go, Java and Rust make system calls on files and sockets. */
  private static final Pattern WRAPPER =
      Pattern.compile(
          "(syscall|net|os|internal/poll|(runtime/internal|internal/runtime)/syscall[/\\w]*"
              + "|sun\\.nio|java\\.(io|net|nio)|jdk\\.internal)\\.|<?std::(sys|fs|io|net)");

  private static final Pattern THREAD_START_FUNCTION =
      Pattern.compile("_start|__libc_start\\w+|_*clone3?|start_thread|runtime\\.(goexit|main)");

  private FrameText() {}

  /** Returns a function's name without the directories of its Go package. */
  static String name(String function) {
    return function.replaceFirst("^([\\w.~-]+/)+(?=[\\w%-]+(/v\\d+)?\\.)(?!v\\d+\\.)", "");
  }

  /** Like {@link #name(String)}, but also omits the package of a Java class. */
  private static String name(StackFrame frame) {
    return frame.file().endsWith(".java")
        ? frame.function().replaceFirst("^([a-z]\\w*\\.)+(?=[A-Z].*\\.)", "")
        : name(frame.function());
  }

  /** Returns the name of the source file and the line, or an empty string if they are unknown. */
  static String position(StackFrame frame) {
    return frame.line() == 0
        ? ""
        : frame.file().substring(frame.file().lastIndexOf('/') + 1) + ":" + frame.line();
  }

  /**
   * Formats a stack, innermost frame first. Of the wrappers around a system call only the outermost
   * is kept, and the code that starts a thread is left out.
   */
  static List<String> of(List<StackFrame> stack) {
    int first = 0;
    while (first + 1 < stack.size()
        && WRAPPER.matcher(stack.get(first + 1).function()).lookingAt()) {
      first++;
    }
    return stack.stream()
        .skip(first)
        .filter(frame -> !THREAD_START_FUNCTION.matcher(frame.function()).matches())
        .map(frame -> (name(frame) + "  " + position(frame)).strip())
        .toList();
  }

  /** Formats the frames that are not {@link LibraryCode}, innermost first. */
  static List<String> ofApplication(List<StackFrame> stack) {
    return of(stack.stream().filter(frame -> !LibraryCode.contains(frame)).toList());
  }
}
