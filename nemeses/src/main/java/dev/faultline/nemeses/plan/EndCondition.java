package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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

  /** Another step starts. */
  record StepStarted(String step) implements EndCondition {
    private static final Pattern PATTERN = Pattern.compile("(.+) started");

    @Override
    public String toString() {
      return step + " started";
    }
  }

  /** A protocol event occurs at the first target of {@code step}, or anywhere if that is null. */
  record Observed(ProtocolEvent event, @Nullable String step) implements EndCondition {
    private static final Pattern PATTERN = Pattern.compile("(?:@(.+) )?(\\w+)");

    @Override
    public String toString() {
      return (step == null ? "" : "@" + step + " ") + event.label();
    }
  }

  /** Returns the id of the step that this condition refers to, or null. */
  default @Nullable String step() {
    return null;
  }

  /**
   * Parses a condition, such as {@code 5000 writes}, {@code other-leader}, {@code f2 started} or
   * {@code elected}.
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
    Matcher started = StepStarted.PATTERN.matcher(text.strip());
    if (started.matches()) {
      return new StepStarted(started.group(1));
    }
    Matcher observed = Observed.PATTERN.matcher(text.strip());
    Optional<ProtocolEvent> event =
        observed.matches() ? ProtocolEvent.fromLabel(observed.group(2)) : Optional.empty();
    if (event.isPresent()) {
      return new Observed(event.get(), observed.group(1));
    }
    throw new PlanException(
        "'" + text + "' is not a condition",
        "Write a number of writes, such as '5000 writes', or other-leader.");
  }
}
