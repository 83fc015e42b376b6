package dev.faultline.harness.loop;

import dev.faultline.harness.EnvironmentException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Thrown if a run cannot get to its end. It has the stacks that this JVM's threads had then. */
public final class StuckRunException extends EnvironmentException {

  private final StringBuilder stacks = new StringBuilder();

  /** Creates the exception, and takes the stacks. */
  public StuckRunException(String reason) {
    super(reason, "The same seed with 'run' stores the stacks.");
    Thread.getAllStackTraces().entrySet().stream()
        .filter(each -> each.getValue().length > 0)
        .sorted(Comparator.comparing(each -> each.getKey().getName()))
        .forEach(each ->
            addStack(
                "Faultline's thread \""
                    + each.getKey().getName()
                    + "\": "
                    + each.getKey().getState(),
                List.of(each.getValue())));
  }

  /** Adds a thread's stack, before the earlier ones. */
  public void addStack(String title, List<?> frames) {
    stacks.insert(
        0,
        frames.stream()
            .map(frame -> "    " + frame + "\n")
            .collect(Collectors.joining("", title + "\n", "\n")));
  }

  /** Returns all stacks as text. */
  public String stacks() {
    return stacks.toString();
  }
}
