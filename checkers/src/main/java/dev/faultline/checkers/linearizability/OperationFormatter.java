package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes operations, their clients and their times for the headlines of findings. */
final class OperationFormatter {

  private static final int MAX_VALUE_CHARACTERS = 120;

  /** Up to this many operations are described one by one. */
  private static final int MAX_DESCRIBED = 4;

  private final History history;
  private final Model<?> model;
  private final boolean isRegister;
  private final boolean hasTimestamps;

  /**
   * Creates a formatter for operations of {@code history}. If {@code isRegister} is true, it
   * describes them as register accesses.
   */
  public OperationFormatter(History history, Model<?> model, boolean isRegister) {
    this.history = history;
    this.model = model;
    this.isRegister = isRegister;
    this.hasTimestamps = history.hasTimes(); // Otherwise show event positions.
  }

  /** Returns, for example, {@code client 2 read k1=17 at 12.402 s}. */
  public String describe(TimedOperation operation) {
    return describeAt(operation.invocation(), verbPhrase(operation));
  }

  /**
   * Returns a clause of the form "client did at time" for {@code event}, with the verb phrase
   * {@code verbPhrase}.
   */
  public String describeAt(int event, String verbPhrase) {
    return client(event) + " " + verbPhrase + " at " + timeOf(event);
  }

  /**
   * Reports that the result of {@code blocked} is impossible together with the other operations of
   * {@code counterexample}, and describes those if they are few.
   */
  public String describeImpossible(TimedOperation blocked, List<TimedOperation> counterexample) {
    String impossible = describe(blocked) + ", which is impossible ";
    if (counterexample.size() > MAX_DESCRIBED) {
      return impossible + "in every order of these " + counterexample.size() + " operations";
    }
    String others =
        counterexample.stream()
            .filter(other -> !other.equals(blocked))
            .map(this::describe)
            .collect(Collectors.joining(" and "));
    return impossible
        + (others.isEmpty() ? "whatever the other clients did" : "given that " + others);
  }

  /**
   * Returns the value that a write to a register stored: {@code k1=8}, or {@code the write of 8}.
   */
  public String describeWrite(TimedOperation write) {
    Json value = Objects.requireNonNullElse(write.access(model).leaves(), Json.NULL);
    String key = key(write);
    if (value instanceof Json.Null) {
      return "the deletion" + (key == null ? "" : " of " + key);
    }
    return key == null
        ? "the write of " + abbreviatedJson(value)
        : key + "=" + abbreviatedJson(value);
  }

  /** Returns the key of {@code operation}, or {@code the register} if it has none. */
  public String registerName(TimedOperation operation) {
    return Objects.requireNonNullElse(key(operation), "the register");
  }

  private @Nullable String key(TimedOperation operation) {
    return history.key(operation.invocation());
  }

  /** Formats a register's value for display; null is shown as {@code empty}. */
  public static String formatContent(Json value) {
    return value instanceof Json.Null ? "empty" : abbreviatedJson(value);
  }

  public History history() {
    return history;
  }

  public String client(int event) {
    return history.clientName(history.process(event));
  }

  /** Formats the time of {@code event}, or its position if the history has no timestamps. */
  public String timeOf(int event) {
    if (history.place(event) < 0) {
      return "the start";
    }
    return hasTimestamps ? Times.instant(history.timeNanos(event)) : "#" + history.place(event);
  }

  /** Returns the time from one event to a later one. */
  public String timeBetween(int first, int second) {
    return hasTimestamps
        ? Times.duration(history.timeNanos(second) - history.timeNanos(first))
        : Plurals.of(history.place(second) - history.place(first), "event");
  }

  /** Returns, for example, {@code failed at 0.042 s with error leader-changed}. */
  public String describeFailure(TimedOperation operation) {
    OperationError error = history.error(operation.completion());
    return "failed at "
        + timeOf(operation.completion())
        + (error == null ? "" : " with error " + error.code());
  }

  public static String abbreviatedJson(Json value) {
    String text = JsonWriter.toString(value);
    return text.length() <= MAX_VALUE_CHARACTERS
        ? text
        : text.substring(0, MAX_VALUE_CHARACTERS) + "… (" + text.length() + " characters)";
  }

  private String verbPhrase(TimedOperation operation) {
    Call call = operation.call();
    RegisterAccess access = isRegister ? model.access(call) : null;
    if (access == null) {
      return describeCall(call);
    }
    if (access.refutes() != null) {
      return "was told that "
          + registerName(operation)
          + " was not "
          + formatContent(access.refutes());
    }
    if (access.leaves() == null) {
      return "read "
          + (access.needs() == null
              ? registerName(operation)
              : keyWithValue(operation, access.needs()));
    }
    return access.needs() == null
        ? "wrote " + keyWithValue(operation, access.leaves())
        : "changed %s from %s to %s"
            .formatted(
                registerName(operation),
                formatContent(access.needs()),
                formatContent(access.leaves()));
  }

  /** Returns {@code k1=8} or {@code k1 as empty}; the value alone if there is no key. */
  private String keyWithValue(TimedOperation operation, Json value) {
    if (value instanceof Json.Null) {
      return registerName(operation) + " as empty";
    }
    String key = key(operation);
    return key == null ? abbreviatedJson(value) : key + "=" + abbreviatedJson(value);
  }

  private String describeCall(Call call) {
    // If the model depends on the process, the argument only identifies the caller.
    boolean hasNoArgument = call.argument() instanceof Json.Null || model.dependsOnProcess();
    if (hasNoArgument && hasInformativeResult(call) && call.f().equals("read")) {
      return "read " + abbreviatedJson(call.result());
    }
    String phrase =
        "called " + call.f() + (hasNoArgument ? "" : " " + abbreviatedJson(call.argument()));
    // A refusal has no result to show.
    return call.answer() == Call.Answer.REFUSED
        ? phrase + " and was refused"
        : phrase + (hasInformativeResult(call) ? " and got " + abbreviatedJson(call.result()) : "");
  }

  private static boolean hasInformativeResult(Call call) {
    return call.answer() == Call.Answer.OK
        && !(call.result() instanceof Json.Null)
        && !call.result().equals(call.argument());
  }
}
