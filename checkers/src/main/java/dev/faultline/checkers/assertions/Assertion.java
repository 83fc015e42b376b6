package dev.faultline.checkers.assertions;

import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.StoredLabels;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program's report about one of its own assertions.
 *
 * @param node the name of the node or other program that made the report
 * @param message the text of the assertion, which also identifies it
 * @param location the source location; may be empty
 * @param details data that the program attached, or JSON null
 */
public record Assertion(
    String node, Type type, String message, Outcome outcome, String location, Json details) {

  /** The function name of assertion events in a history. */
  public static final String FUNCTION = "assertion";

  /** The JSON member that holds an assertion report. */
  private static final String ASSERT = "antithesis_assert";

  /**
   * The JSON member that holds guidance: a measure of how close the program came to a condition.
   */
  private static final String GUIDANCE = "antithesis_guidance";

  /** The JSON member with which a program announces that the system is ready for test commands. */
  private static final String SETUP = "antithesis_setup";

  /** The kind of property that an assertion states. */
  public enum Type {
    /** The condition holds every time that it is evaluated. */
    ALWAYS,
    /** The condition holds at least once over many runs. */
    SOMETIMES,
    /** The code is reached at least once over many runs. */
    REACHABLE,
    /** The code is never reached. */
    UNREACHABLE,
    /** Not a property, but a measure of how close a run came to a condition. */
    GUIDANCE,
    /** Not a property, but another event in a program's output. */
    NOTICE;

    String label() {
      return StoredLabels.of(this);
    }
  }

  /** The reported outcome of an assertion. */
  public enum Outcome {
    /** The assertion failed. */
    FAILED,
    /** The assertion was reached and held. */
    REACHED,
    /** The assertion is declared and should be reached in some run, but has not been yet. */
    DECLARED,
    /** The program reported a guidance value. The details are a {@link GuidanceValue}. */
    GUIDANCE,
    /** A report may have been lost. The message gives the reason. */
    UNREADABLE,
    /** The program reported that the system is ready for test commands. */
    SETUP_COMPLETE;

    String label() {
      return StoredLabels.of(this);
    }
  }

  /**
   * Parses a line written by {@code node}. Returns empty if the line is not a report, or if the
   * assertion was not reached and is not required to be. A malformed assertion report has the
   * outcome {@link Outcome#UNREADABLE}.
   */
  public static Optional<Assertion> parse(String node, String line) {
    if (!isAssertion(line) && !line.contains(GUIDANCE) && !line.contains(SETUP)) {
      return Optional.empty();
    }
    Json root;
    try {
      root = ReportParser.parse(line);
    } catch (SyntaxException _) {
      return isAssertion(line)
          ? Optional.of(malformedReportNotice(node, "is not valid JSON", line))
          : Optional.empty();
    }
    if (!member(root, ASSERT).equals(Json.NULL)) {
      return parseAssertion(node, member(root, ASSERT), line);
    }
    if (text(member(root, SETUP), "status").equals("complete")) {
      return Optional.of(
          new Assertion(
              node, Type.NOTICE, "setup_complete", Outcome.SETUP_COMPLETE, "", Json.NULL));
    }
    Json guidance = member(root, GUIDANCE);
    return GuidanceValue.of(guidance)
        .filter(_ -> wasEvaluated(guidance) && !message(guidance).isEmpty())
        .map(guidanceValue ->
            new Assertion(
                node,
                Type.GUIDANCE,
                message(guidance),
                Outcome.GUIDANCE,
                "",
                guidanceValue.json()));
  }

  /** Returns whether {@code line} appears to be an assertion report, even a malformed one. */
  static boolean isAssertion(String line) {
    return line.contains(ASSERT);
  }

  /** Returns whether {@code line} is evaluated guidance that has no {@link GuidanceValue}. */
  static boolean isUnusableGuidance(String line) {
    try {
      return line.contains(GUIDANCE)
          && member(ReportParser.parse(line), GUIDANCE) instanceof Json.Obj guidance
          && wasEvaluated(guidance)
          && GuidanceValue.of(guidance).isEmpty();
    } catch (SyntaxException _) {
      return false; // Several reports share the line.
    }
  }

  /** Returns a notice that a report of {@code node} may have been lost. */
  static Assertion unreadable(String node, String reason, Json details) {
    return new Assertion(node, Type.NOTICE, reason, Outcome.UNREADABLE, "", details);
  }

  private static Assertion malformedReportNotice(String node, String problem, String line) {
    return unreadable(
        node, "wrote an assertion that " + problem, Json.of(ReportParser.abbreviate(line)));
  }

  /** Returns the report's message, or its id if it has no message. */
  private static String message(Json report) {
    return text(report, "message").isEmpty() ? text(report, "id") : text(report, "message");
  }

  private static boolean wasEvaluated(Json report) {
    return !member(report, "hit").equals(Json.of(false));
  }

  private static Optional<Assertion> parseAssertion(String node, Json report, String line) {
    Type type = type(report).orElse(null);
    if (type == null) {
      return Optional.of(malformedReportNotice(node, "has no known 'assert_type'", line));
    }
    if (type == Type.ALWAYS
        && wasEvaluated(report)
        && !(member(report, "condition") instanceof Json.Bool)) {
      return Optional.of(malformedReportNotice(node, "has no boolean 'condition'", line));
    }
    String message = message(report).isEmpty() ? "(no message)" : message(report);
    return outcome(report, type)
        .map(outcome ->
            new Assertion(
                node,
                type,
                message,
                outcome,
                location(member(report, "location")),
                member(report, "details")));
  }

  /** Returns the type that an SDK's report declares; empty if it is not recognized. */
  private static Optional<Type> type(Json report) {
    String assertType = text(report, "assert_type");
    if (!assertType.equalsIgnoreCase("reachability")) {
      return fromLabel(Type.values(), assertType)
          .filter(type -> type != Type.GUIDANCE && type != Type.NOTICE);
    }
    // The protocol distinguishes the two kinds by must_hit; display_type is only a label.
    String label = text(report, "display_type");
    if (member(report, "must_hit").equals(Json.of(false))
        || label.equalsIgnoreCase("unreachable")) {
      return Optional.of(Type.UNREACHABLE);
    }
    return member(report, "must_hit").equals(Json.of(true)) || label.equalsIgnoreCase("reachable")
        ? Optional.of(Type.REACHABLE)
        : Optional.empty();
  }

  /**
   * Returns the report's outcome; empty if the assertion was not reached and is not required to be.
   */
  private static Optional<Outcome> outcome(Json report, Type type) {
    boolean holds = member(report, "condition").equals(Json.of(true));
    boolean isExpected =
        type != Type.UNREACHABLE && !member(report, "must_hit").equals(Json.of(false));
    Optional<Outcome> unreached = isExpected ? Optional.of(Outcome.DECLARED) : Optional.empty();
    if (!wasEvaluated(report)) {
      return unreached;
    }
    return switch (type) {
      case ALWAYS -> Optional.of(holds ? Outcome.REACHED : Outcome.FAILED);
      case SOMETIMES -> holds ? Optional.of(Outcome.REACHED) : unreached;
      case REACHABLE -> Optional.of(Outcome.REACHED);
      case UNREACHABLE -> Optional.of(Outcome.FAILED);
      case GUIDANCE, NOTICE -> Optional.empty();
    };
  }

  /** Returns the guidance value, if this is a guidance report. */
  public Optional<GuidanceValue> guidanceValue() {
    return outcome == Outcome.GUIDANCE ? GuidanceValue.of(details) : Optional.empty();
  }

  /**
   * Formats a source location as {@code com.example.Bank.pay (Bank.java:12)}, omitting unknown
   * parts.
   */
  private static String location(Json location) {
    if (text(location, "class").equals("class") && text(location, "file").equals("file")) {
      return ""; // The Java SDK writes these placeholders when it does not know the location.
    }
    String code =
        Stream.of(text(location, "class"), text(location, "function"))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("."));
    long line = number(location, "begin_line");
    String file = text(location, "file") + (line > 0 ? ":" + line : "");
    return code.isEmpty() || file.isEmpty() ? code + file : code + " (" + file + ")";
  }

  /** Returns the value of the history event that records this report. */
  public Json.Obj json() {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("node", Json.of(node));
    members.put("type", Json.of(type.label()));
    members.put("message", Json.of(message));
    members.put("outcome", Json.of(outcome.label()));
    if (!location.isEmpty()) {
      members.put("place", Json.of(location));
    }
    if (!details.equals(Json.NULL)) {
      members.put("details", details);
    }
    return new Json.Obj(members);
  }

  /** Parses the result of {@link #json}. Returns empty for any other value. */
  public static Optional<Assertion> of(Json value) {
    Optional<Type> type = fromLabel(Type.values(), text(value, "type"));
    Optional<Outcome> outcome = fromLabel(Outcome.values(), text(value, "outcome"));
    return type.isEmpty() || outcome.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Assertion(
                text(value, "node"),
                type.get(),
                text(value, "message"),
                outcome.get(),
                text(value, "place"),
                member(value, "details")));
  }

  private static <E extends Enum<E>> Optional<E> fromLabel(E[] constants, String label) {
    return Arrays.stream(constants)
        .filter(one -> StoredLabels.of(one).equalsIgnoreCase(label))
        .findFirst();
  }
}
