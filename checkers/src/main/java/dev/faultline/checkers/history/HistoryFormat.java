package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The supported file formats of histories. */
public enum HistoryFormat {
  /** One JSON object per line. This is Faultline's native format. */
  NDJSON("ndjson"),
  /** JSON in other layouts: one array, multi-line objects, or Porcupine's operation records. */
  JSON("json"),
  /** One EDN map per event, concatenated or in one list, as Jepsen and Knossos write them. */
  EDN("edn"),
  /** Lines of Jepsen's log, or of its {@code history.txt}. */
  JEPSEN_LOG("jepsen-log"),
  /** The text format of Plume, PolySI, IsoVista and AWDIT: {@code w(key,value,session,txn)}. */
  PLUME("plume");

  /** The advice for input in an unsupported format. */
  static final String SUPPORTED_FORMATS_HINT =
      "a history must be NDJSON (one JSON object per line), JSON, EDN (Jepsen's history.edn), a"
          + " Jepsen log, or a table with a header such as process,type,f,key,value";

  /**
   * Matches a JSON array of objects. EDN can start the same way, but there a colon begins a
   * keyword.
   */
  private static final Pattern JSON_ARRAY =
      Pattern.compile("\\[\\s*\\{\\s*\"[^\"]*\"\\s*:([^a-zA-Z]|true|false|null)");

  private static final Pattern MULTILINE_OBJECT = Pattern.compile("\\{[ \\t\\r]*\\n");

  /** Matches the type member of an event in JSON or EDN. */
  private static final Pattern EVENT =
      Pattern.compile(
          "(\"(?i:type|event)\"\\s*:\\s*\":?|:type\\s+:)(?<type>(?i)invoke|ok|fail|info)\\b");

  /** Matches the start time in a record that describes a whole operation. */
  private static final Pattern OPERATION =
      Pattern.compile("\"(?i:(t_?)?(call|invo[kc]|start|begin|sent))[\\w-]*\"\\s*:\\s*\"?-?\\d");

  /**
   * Matches an invocation. This distinguishes events, which may also have a start time, from
   * operation records.
   */
  private static final Pattern INVOCATION =
      Pattern.compile("\"\\s*:\\s*\" ?:?invoke\\b", Pattern.CASE_INSENSITIVE);

  private static final Pattern CLIENT_OPERATION_MEMBER =
      Pattern.compile("\"(?i:client|process|input|op|f\")");

  /** Matches the name of a JSON or EDN member, and its value if that is a word. */
  private static final Pattern MEMBER =
      Pattern.compile("(?:\"([\\w-]++)\"\\s*+:|:([\\w-]++)\\s)\\s*+(?:[\":]++([\\w-]++))?");

  private static final Pattern EDN_VALUE =
      Pattern.compile("[;(\\[#]|\\{\\s*(:|\"[^\"]*\"\\s*[^:\\s])");

  /** Matches the start of JSON or EDN data, even if the data quotes log lines. */
  static final Pattern DATA = Pattern.compile("\\s*(\\{|[(\\[]\\s*[{#;])");

  private final String label;

  HistoryFormat(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  public static Optional<HistoryFormat> fromLabel(String label) {
    return Arrays.stream(values()).filter(format -> format.label.equals(label)).findFirst();
  }

  public static List<String> labels() {
    return Arrays.stream(values()).map(HistoryFormat::label).toList();
  }

  /**
   * Detects the format of a file.
   *
   * @param beginning the file's first characters
   */
  static HistoryFormat detect(String beginning) {
    String text = beginning.stripLeading();
    if (JSON_ARRAY.matcher(text).lookingAt()) {
      return JSON;
    }
    if (PlumeHistory.matchesStart(text)) {
      return PLUME;
    }
    if (JepsenLog.matchesStart(text)) {
      return JEPSEN_LOG;
    }
    if (EDN_VALUE.matcher(text).lookingAt()) {
      return EDN;
    }
    boolean json =
        MULTILINE_OBJECT.matcher(text).lookingAt()
            || (OPERATION.matcher(text).find() && !INVOCATION.matcher(text).find())
            || hasOnlyCompletions(text)
            || (text.indexOf('\r') >= 0 && text.indexOf('\n') < 0); // Classic Mac OS line endings.
    return text.startsWith("{") && json ? JSON : NDJSON;
  }

  /** Returns whether {@code text} has ok or fail completions, but no invocations. */
  private static boolean hasOnlyCompletions(String text) {
    Matcher event = EVENT.matcher(text);
    boolean hasCompletion = false;
    while (event.find()) {
      if (event.group("type").equalsIgnoreCase("invoke")) {
        return false;
      }
      hasCompletion |= !event.group("type").equalsIgnoreCase("info");
    }
    return hasCompletion;
  }

  /** Returns whether the JSON or EDN {@code text} contains an event or an operation record. */
  static boolean containsEvent(String text) {
    return EVENT.matcher(text).find() || OPERATION.matcher(text).find();
  }

  /** Also accepts other names for the type of an event, if {@code text} names a client. */
  static boolean containsClientEvent(String text) {
    return containsEvent(text)
        || hasClientAnd(
            text,
            (name, word) ->
                EventMember.TYPE.rank(name) >= 0
                    && EventMember.OUTCOME.rank(name) < 0
                    && EventMember.TYPE.accepts(Json.of(word)));
  }

  /** Also accepts a client with a known function, which in a log could be any request. */
  static boolean containsOperation(String text) {
    return containsClientEvent(text)
        || hasClientAnd(
            text, (unused, word) -> Synonyms.names().contains(Synonyms.canonical(word)));
  }

  /** Returns whether the event {@code text} has a member with its time. */
  static boolean containsTime(String text) {
    return MEMBER
        .matcher(text)
        .results()
        .map(member -> Objects.requireNonNullElse(member.group(1), member.group(2)))
        .anyMatch(name -> EventMember.TIME.rank(name) >= 0 || EventMember.CALL.rank(name) >= 0);
  }

  private static boolean hasClientAnd(String text, BiPredicate<String, String> isWanted) {
    boolean hasClient = false;
    boolean hasWanted = false;
    for (Matcher member = MEMBER.matcher(text); member.find(); ) {
      String name = Objects.requireNonNullElse(member.group(1), member.group(2));
      hasClient |= EventMember.PROCESS.rank(name) >= 0 && EventMember.ID.rank(name) < 0;
      hasWanted |= member.group(3) != null && isWanted.test(name, member.group(3));
    }
    return hasClient && hasWanted;
  }

  /**
   * Returns whether the JSON or EDN {@code text} contains a client's invocation or an operation
   * record.
   */
  static boolean containsCall(String text) {
    return EVENT
            .matcher(text)
            .results()
            .anyMatch(event -> event.group("type").equalsIgnoreCase("invoke"))
        || (OPERATION.matcher(text).find() && CLIENT_OPERATION_MEMBER.matcher(text).find())
        || (!containsEvent(text) && containsOperation(text));
  }
}
