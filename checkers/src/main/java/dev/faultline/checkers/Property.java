package dev.faultline.checkers;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Something that a run must show, and whether it did. A run is VALID if all its required properties
 * held. Immutable.
 *
 * @param name identifies the property in all runs, such as {@code recovery} or {@code fault kill}
 * @param evidence the number of observations that support it, such as successful operations; if it
 *     was not shown, the number of failed attempts
 * @param cause why it was not shown; null for any other status
 * @param detail a clause for people; may be empty if the property held
 */
public record Property(
    String name, Status status, long evidence, @Nullable Cause cause, String detail) {

  /** This many failed attempts without a success, in one run or in a series, are not chance. */
  public static final int MIN_CONCLUSIVE_ATTEMPTS = 50;

  /** The weight of a run whose attempts are not counted, so that ten runs are conclusive. */
  private static final int ATTEMPTS_PER_RUN = MIN_CONCLUSIVE_ATTEMPTS / 10;

  /** The key in the details of a {@link CheckResult} under which it lists its properties. */
  private static final String DETAILS_KEY = "properties";

  /** The details that count a checker's evidence, in order of preference. */
  private static final List<String> EVIDENCE_KEYS =
      List.of("operations", "transactions", "answers", "compared", "succeeded");

  /** The outcome of a property. */
  public enum Status implements Labelled {
    HELD,
    VIOLATED,
    NOT_SHOWN
  }

  public Property {
    if ((status == Status.NOT_SHOWN) != (cause != null)) {
      throw new IllegalArgumentException("a property has a cause if and only if it was not shown");
    }
  }

  public static Property held(String name, long evidence) {
    return new Property(name, Status.HELD, evidence, null, "");
  }

  public static Property violated(String name, String detail) {
    return new Property(name, Status.VIOLATED, 0, null, detail);
  }

  public static Property notShown(String name, Cause cause, String detail) {
    return new Property(
        name, Status.NOT_SHOWN, cause == Cause.RARE ? ATTEMPTS_PER_RUN : 0, cause, detail);
  }

  /** Returns a property that {@code failedAttempts} may all have missed by chance. */
  public static Property rare(String name, long failedAttempts, String detail) {
    return new Property(name, Status.NOT_SHOWN, failedAttempts, Cause.RARE, detail);
  }

  /** Returns the verdict of a run that has only this property. */
  public Verdict verdict() {
    return switch (status) {
      case HELD -> Verdict.valid();
      case VIOLATED -> Verdict.invalid();
      case NOT_SHOWN ->
          cause == Cause.RARE || cause == Cause.UNCHECKED
              ? Verdict.valid()
              : Verdict.unknown(detail);
    };
  }

  /** Returns {@code result} with its list of properties, and the verdict that follows from them. */
  public static CheckResult attach(CheckResult result, List<Property> properties) {
    Verdict verdict =
        properties.stream().map(Property::verdict).reduce(result.verdict(), Verdict::and);
    return new CheckResult(
        result.checker(),
        verdict,
        !verdict.equals(result.verdict()) && verdict instanceof Verdict.Unknown(String reason)
            ? reason
            : result.summary(),
        result.findings(),
        result
            .details()
            .with(DETAILS_KEY, new Json.Array(properties.stream().map(Property::json).toList())),
        result.elapsedNanos(),
        result.peakBytes());
  }

  /** Returns {@code result} with {@code more} properties after those that it has. */
  public static CheckResult add(CheckResult result, List<Property> more) {
    return more.isEmpty()
        ? result
        : attach(result, Stream.concat(allIn(result).stream(), more.stream()).toList());
  }

  /** Returns {@code result} with {@code cause} if it is UNKNOWN, and otherwise unchanged. */
  public static CheckResult withCause(CheckResult result, Cause cause) {
    return result.verdict() instanceof Verdict.Unknown(String reason)
        ? attach(result, List.of(notShown(result.checker(), cause, reason)))
        : result;
  }

  /**
   * Returns the properties of {@code result}. A checker that lists none, such as a plugin's, has
   * one property with its own name. So has a result whose list does not account for its verdict.
   */
  public static List<Property> allIn(CheckResult result) {
    List<Property> listed =
        Members.elements(result.details(), DETAILS_KEY).stream().map(Property::of).toList();
    Verdict implied = listed.stream().map(Property::verdict).reduce(Verdict.valid(), Verdict::and);
    if (areListedIn(result) && implied.getClass() == result.verdict().getClass()) {
      return listed;
    }
    String name = result.displayName().equals("logs") ? "no crash" : result.displayName();
    return List.of(
        switch (result.verdict()) {
          case Verdict.Valid() ->
              new Property(name, Status.HELD, evidenceIn(result), null, result.summary());
          case Verdict.Invalid() -> violated(name, result.summary());
          case Verdict.Unknown(String reason) ->
              notShown(
                  name,
                  result.details().members().containsKey(CheckResult.MISSING_EVIDENCE)
                      ? Cause.UNREADABLE
                      : Cause.UNDECIDED,
                  reason);
        });
  }

  /** Returns whether {@code result} lists its properties. Those of earlier releases do not. */
  public static boolean areListedIn(CheckResult result) {
    return result.details().members().containsKey(DETAILS_KEY);
  }

  private static long evidenceIn(CheckResult result) {
    return EVIDENCE_KEYS.stream()
        .filter(result.details().members()::containsKey)
        .mapToLong(key -> Members.number(result.details(), key))
        .findFirst()
        .orElse(1);
  }

  /** Returns the stored form. */
  public Json json() {
    Json.Obj stored =
        new Json.Obj(Map.of("name", Json.of(name)))
            .with("status", Json.of(status.label()))
            .with("evidence", Json.of(evidence));
    stored = cause == null ? stored : stored.with("cause", Json.of(cause.label()));
    return detail.isEmpty() ? stored : stored.with("detail", Json.of(detail));
  }

  /** Reads the form that {@link #json} returns. An unknown status counts as not shown. */
  public static Property of(Json stored) {
    Status status =
        switch (Members.text(stored, "status")) {
          case "held" -> Status.HELD;
          case "violated" -> Status.VIOLATED;
          default -> Status.NOT_SHOWN;
        };
    return new Property(
        Members.text(stored, "name"),
        status,
        Members.number(stored, "evidence"),
        status == Status.NOT_SHOWN ? Cause.ofLabel(Members.text(stored, "cause")) : null,
        Members.text(stored, "detail"));
  }
}
