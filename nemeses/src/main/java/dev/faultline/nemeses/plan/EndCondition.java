package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A condition that ends a fault before its duration has elapsed. Its string form is the one that
 * {@link #parse} accepts.
 */
public sealed interface EndCondition {

  /** Clients have had {@code count} more writes acknowledged since the fault began. */
  record Writes(int count) implements EndCondition {

    private static final Pattern PATTERN = Pattern.compile("([1-9]\\d{0,8})[ -]*writes?");

    @Override
    public String toString() {
      return count + (count == 1 ? " write" : " writes");
    }
  }

  /** There is a leader that is not one of the fault's targets. */
  record OtherLeader() implements EndCondition {

    @Override
    public String toString() {
      return "other-leader";
    }
  }

  /**
   * Parses a condition: {@code 5000 writes} or {@code other-leader}.
   *
   * @throws PlanException if {@code text} is not a condition
   */
  static EndCondition parse(String text) {
    String normalized = text.strip().toLowerCase(Locale.ROOT).replaceAll("(?<=\\d)[,_](?=\\d)", "");
    Matcher writes = Writes.PATTERN.matcher(normalized);
    if (writes.matches()) {
      return new Writes(Integer.parseInt(writes.group(1)));
    }
    if (normalized.equals(new OtherLeader().toString())) {
      return new OtherLeader();
    }
    throw new PlanException(
        "'" + text + "' is not a condition",
        "Write a number of writes, such as '5000 writes', or other-leader.");
  }
}
