package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes the stacks of one program's calls, and converts each distinct stack only once. Not
 * thread-safe.
 *
 * <p>Walking a stack is cheap compared with looking up its names and line numbers. The JVM leaves
 * the result of the walk in the private field {@code Throwable.backtrace}, as nested arrays of
 * classes, method numbers and bytecode indexes. These arrays are the key.
 */
final class StackCache {

  /** Recursion can produce any number of stacks. */
  private static final int MAX_STACKS = 2_000;

  private final Map<Backtrace, List<StackFrame>> stacks = new HashMap<>();
  private final Set<String> applicationClasses;
  private final Field backtraceField;

  /**
   * Creates a cache that marks the frames of {@code applicationClasses} as {@link
   * StackFrame#APPLICATION_CLASSES}.
   */
  StackCache(Set<String> applicationClasses) {
    this.applicationClasses = applicationClasses;
    try {
      backtraceField = Throwable.class.getDeclaredField("backtrace");
      backtraceField.setAccessible(true);
      backtraceField.get(new Throwable()); // Links the accessor outside the simulated threads.
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this JDK stores stack traces in another way", e);
    }
  }

  /** Returns the stack of the calling thread, innermost frame first. */
  List<StackFrame> current() {
    Throwable here = new Throwable();
    if (stacks.size() >= MAX_STACKS) {
      stacks.clear();
    }
    try {
      return stacks.computeIfAbsent(
          new Backtrace((Object[]) backtraceField.get(here)),
          _ -> JavaStacks.frames(here.getStackTrace()).stream().map(this::mark).toList());
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private StackFrame mark(StackFrame frame) {
    String className = frame.function().substring(0, frame.function().lastIndexOf('.'));
    return applicationClasses.contains(className)
        ? new StackFrame(
            frame.function(), frame.file(), frame.line(), StackFrame.APPLICATION_CLASSES, 0)
        : frame;
  }

  private static final class Backtrace {
    private final Object[] arrays;

    Backtrace(Object[] arrays) {
      this.arrays = arrays;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Backtrace that && Arrays.deepEquals(arrays, that.arrays);
    }

    @Override
    public int hashCode() {
      return hash(arrays);
    }

    /** Covers only the bytecode indexes, which suffice to spread the keys. */
    private static int hash(Object[] parts) {
      int hash = 0;
      for (Object part : parts) {
        if (part instanceof int[] indexes) {
          hash = 31 * hash + Arrays.hashCode(indexes);
        } else if (part instanceof Object[] nested) {
          hash = 31 * hash + hash(nested);
        }
      }
      return hash;
    }
  }
}
