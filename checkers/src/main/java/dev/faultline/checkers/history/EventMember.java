package dev.faultline.checkers.history;

import dev.faultline.checkers.compat.StoredLabels;
import dev.faultline.checkers.json.Json;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The meanings that a member (field) of an event can have, each with the names that recorders use
 * for it.
 *
 * <p>This single table applies to JSON events, EDN events and records of whole operations. Names
 * are matched ignoring case and all characters except letters and digits. Each list is in order of
 * priority: if an event has several of its names, the first one wins.
 */
public enum EventMember {
  /** The process that performed the operation. */
  PROCESS(
      "process proc processid p client clientid worker workerid thread threadid session actor id"),
  /** The event type: an invocation, or the kind of completion. */
  TYPE("type eventtype event kind stage phase action state status outcome"),
  /** The function. */
  F(
      "f function fn func op optype opname operation operationtype action method command cmd verb"
          + " kind type event"),
  /**
   * The key of the accessed object. Several such members, such as topic and partition, form a
   * composite key.
   */
  KEY(
      "key k keyname path topic partition register reg object obj variable var row resource lock"
          + " lockname queue queuename account znode"),
  /** The argument of an invocation, or the result of a completion. */
  VALUE(
      "value val v argument arg args arguments input param params payload data element elem item"
          + " body delta request ops mops txn transaction operations"),
  /** The start time, in a record of a whole operation. */
  CALL("call called start started begin invoke invoked invocation sent"),
  /** The end time, in a record of a whole operation. */
  RETURN(
      "end ended finish finished complete completed completion return returned ret response resp done"),
  /** The result of the operation. */
  RESULT(
      "answer result results ret returned return output out outputs response"
          + " resp reply res got observed read balances"),
  /** Whether the operation succeeded: {@code true} or {@code false}. */
  SUCCESS(
      "success succeeded ok applied swapped committed acquired updated changed done granted accepted"
          + " exchanged"),
  /** Whether the outcome is unknown, as after a timeout: {@code true} or {@code false}. */
  UNKNOWN("unknown indeterminate timedout timeout"),
  /** The expected value of a compare-and-set. */
  OLD("old from expected expect compare prev"),
  /** The new value of a compare-and-set. */
  NEW("new to next swap desired"),
  /** The timestamp of the event. */
  TIME("time t ts timestamp timens timenanos nanos nanotime timeunixnano at datetime date"),
  /** The node that received the request. */
  NODE("node server replica endpoint"),
  /** The error that the operation returned. */
  ERROR("error err errorcode errormessage errmsg exception failure reason"),
  /** An identifier shared by the invocation and completion of one operation. */
  ID("id opid operationid requestid reqid callid uuid i seq"),
  /** Metadata that the system returned with the value. */
  META("meta"),
  /** The sequence number of the event. */
  INDEX("index"),
  /** A member that is ignored because it cannot affect a verdict. */
  IGNORED(
      "host hostname addr address ip port pid threadname debug clock localtime latency duration"
          + " elapsed rtt took retry retries attempt attempts link via trace traceid span spanid"
          + " correlationid log logger level line seed run runid test testid rebalancelog"
          + " faultlinekey faultlinedoubt faultlineempty ofvalid metadata final tries term leader"),
  /**
   * How the operation ended, in a word such as {@code ok}, {@code timeout} or {@code not-found}.
   */
  OUTCOME("outcome status statuscode code cas"),
  /** Whether the key existed: {@code true} or {@code false}. */
  FOUND("found exists exist existed present");

  /** The members whose contents the checkers compare. */
  static final List<EventMember> KEYS_AND_VALUES = List.of(KEY, VALUE, RESULT, OLD, NEW);

  /**
   * Names of annotations. They are ignored unless the operation's argument or result is otherwise
   * missing.
   */
  private static final List<String> ANNOTATION_NAMES =
      List.of(
          "comment",
          "comments",
          "note",
          "notes",
          "message",
          "msg",
          "text",
          "size",
          "bytes",
          "extvalue");

  /** Meanings for which additional matching members can safely be ignored. */
  private static final Set<EventMember> DUPLICATES_ALLOWED =
      EnumSet.of(PROCESS, NODE, ID, META, INDEX, IGNORED);

  /** Matches the normalized names of measurements. */
  private static final Pattern DURATION =
      Pattern.compile(
          ".*latency.*|(duration|elapsed|rtt|took)(ns|us|ms|s|nanos|micros|millis|seconds)?");

  // The parts of compound names, such as input_val, expected_value and cas_applied.
  private static final Pattern INPUT_QUALIFIERS =
      Pattern.compile("^(input|in|arg|write|written|put)");
  private static final Pattern VALUE_QUALIFIERS = Pattern.compile("^cas|(?<=.)val(ue)?$");
  private static final Pattern OUTPUT_QUALIFIERS =
      Pattern.compile("^(cas|is|was|output|out|result|resp|read|got)");

  private static final Pattern DESCRIPTION =
      Pattern.compile("served.*|.*(host|hostname|addr|uuid|debug|nodeid|serverid)");

  /** Matches what follows the event in the normalized name of a time, as in {@code startedatms}. */
  private static final Pattern TIME_SUFFIX =
      Pattern.compile(
          "(at|time|ts|timestamp|tick|seq)?(unix|mono)?(ns|nanos?|us|micros|ms|millis|s|secs?)?");

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
  private final List<String> names;

  EventMember(String names) {
    this.names = List.of(names.split(" ", -1));
  }

  /**
   * Returns the lower-case name of this meaning. For the components of an event, it is also the
   * member's name in Faultline's format.
   */
  public String label() {
    return StoredLabels.of(this);
  }

  /** Returns the meaning with the lower-case name {@code label}, if there is one. */
  public static Optional<EventMember> fromLabel(String label) {
    return Arrays.stream(values()).filter(member -> member.label().equals(label)).findFirst();
  }

  /** Returns the lower-case names of all meanings. */
  public static List<String> labels() {
    return Arrays.stream(values()).map(EventMember::label).toList();
  }

  /**
   * Returns the priority of {@code name} for this meaning, where 0 is the highest, or -1 if it does
   * not match.
   */
  int rank(String name) {
    String normalized = normalize(name);
    for (int i = 0; (this == CALL || this == RETURN || this == TIME) && i < names.size(); i++) {
      String stem = names.get(i);
      if (normalized.length() > stem.length()
          && (normalized.equals("t" + stem)
              || (normalized.startsWith(stem)
                  && TIME_SUFFIX.matcher(normalized.substring(stem.length())).matches()))) {
        return 1; // Unlike "return", "return_ns" cannot be a result.
      }
    }
    int exact = names.indexOf(normalized);
    Pattern qualifiers =
        switch (this) {
          case VALUE -> INPUT_QUALIFIERS;
          case RESULT, OLD, NEW -> VALUE_QUALIFIERS;
          case SUCCESS, UNKNOWN, FOUND, OUTCOME, ERROR -> OUTPUT_QUALIFIERS;
          default -> null;
        };
    return exact < 0
            && qualifiers != null
            && names.contains(qualifiers.matcher(normalized).replaceAll(""))
        ? names.size()
        : exact;
  }

  static String normalize(String name) {
    StringBuilder normalized = new StringBuilder();
    for (char c : name.toLowerCase(Locale.ROOT).toCharArray()) {
      if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
        normalized.append(c);
      }
    }
    return normalized.toString();
  }

  /** Returns whether {@code value} is valid for a member with this meaning. */
  boolean accepts(Json value) {
    return switch (this) {
      case TYPE -> ReportedOutcome.of(value) != null;
      case F -> value instanceof Json.Text;
      case PROCESS, KEY, NODE -> value instanceof Json.Text || value instanceof Json.Int;
      case SUCCESS, UNKNOWN -> value instanceof Json.Bool;
      case FOUND -> value instanceof Json.Bool || value instanceof Json.Int;
      case TIME, CALL, RETURN -> TimeScale.toNanos(value, false).isPresent();
      default -> true;
    };
  }

  /**
   * Returns whether {@code name} denotes an annotation, which might hold the value if the event has
   * none.
   */
  static boolean isAnnotation(String name) {
    return ANNOTATION_NAMES.contains(normalize(name));
  }

  /**
   * Returns whether a member called {@code name} that has no other meaning cannot affect a verdict.
   */
  static boolean isMetadata(String name) {
    return isDuration(name)
        || DESCRIPTION.matcher(normalize(name)).matches()
        || DUPLICATES_ALLOWED.stream().anyMatch(each -> each.rank(name) >= 0);
  }

  static boolean isDuration(String name) {
    return DURATION.matcher(normalize(name)).matches();
  }
}
