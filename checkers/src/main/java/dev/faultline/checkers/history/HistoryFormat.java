package dev.faultline.checkers.history;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The formats in which histories come. */
public enum HistoryFormat {
  /** One JSON object a line: this project's own. */
  NDJSON("ndjson"),
  /** JSON in other layouts: one array, objects over several lines, or operations by Porcupine. */
  JSON("json"),
  /** One EDN map an operation, one after the other or in one list: Jepsen's, Knossos's. */
  EDN("edn"),
  /** Lines of Jepsen's log, or of its {@code history.txt}. */
  JEPSEN_LOG("jepsen-log");

  /** What to tell those who have something else. */
  static final String KNOWN =
      "a history must be NDJSON (one JSON object per line), JSON, EDN (Jepsen's history.edn), a"
          + " Jepsen log, or a table with a header such as process,type,f,key,value";

  /**
   * A list of objects in JSON. To EDN, which begins in the same way, the colons would be part of
   * what follows them.
   */
  private static final Pattern JSON_ARRAY =
      Pattern.compile("\\[\\s*\\{\\s*\"[^\"]*\"\\s*:([^a-zA-Z]|true|false|null)");

  private static final Pattern OVER_SEVERAL_LINES = Pattern.compile("\\{[ \\t\\r]*\\n");

  /** An event in JSON or EDN: what of an operation it is. */
  private static final Pattern EVENT =
      Pattern.compile(
          "(\"(?i:type|event)\"\\s*:\\s*\":?|:type\\s+:)(?<type>(?i)invoke|ok|fail|info)\\b");

  /** An operation that is told as a whole: when it was called. */
  private static final Pattern OPERATION =
      Pattern.compile("\"(?i:call|invoke|start|begin)\\w*\"\\s*:\\s*\"?-?\\d");

  /** What only an event has, which may tell when something was called, too. */
  private static final Pattern INVOCATION =
      Pattern.compile("\"\\s*:\\s*\" ?:?invoke\\b", Pattern.CASE_INSENSITIVE);

  private static final Pattern EDN_VALUE =
      Pattern.compile("[;(\\[#]|\\{\\s*(:|\"[^\"]*\"\\s*[^:\\s])");

  /** The beginning of what is JSON or EDN, also if it quotes a log. */
  static final Pattern DATA = Pattern.compile("\\s*(\\{|[(\\[]\\s*[{#;])");

  private final String word;

  HistoryFormat(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  public static Optional<HistoryFormat> named(String word) {
    return Arrays.stream(values()).filter(format -> format.word.equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(HistoryFormat::word).toList();
  }

  /**
   * Tells which format a file has.
   *
   * @param beginning its first characters
   */
  static HistoryFormat of(String beginning) {
    String text = beginning.stripLeading();
    if (JSON_ARRAY.matcher(text).lookingAt()) {
      return JSON;
    }
    if (JepsenLog.isAt(text)) {
      return JEPSEN_LOG;
    }
    if (EDN_VALUE.matcher(text).lookingAt()) {
      return EDN;
    }
    boolean json =
        OVER_SEVERAL_LINES.matcher(text).lookingAt()
            || (OPERATION.matcher(text).find() && !INVOCATION.matcher(text).find())
            || endsAreAlone(text)
            || (text.indexOf('\r') >= 0 && text.indexOf('\n') < 0); // Lines as old Macs end them.
    return text.startsWith("{") && json ? JSON : NDJSON;
  }

  /** Tells whether operations end in {@code text} of which none begins. */
  private static boolean endsAreAlone(String text) {
    Matcher event = EVENT.matcher(text);
    boolean anyEnds = false;
    while (event.find()) {
      if (event.group("type").equalsIgnoreCase("invoke")) {
        return false;
      }
      anyEnds |= !event.group("type").equalsIgnoreCase("info");
    }
    return anyEnds;
  }

  /** Tells whether there is an event or an operation in {@code text}, which is JSON or EDN. */
  static boolean isTold(String text) {
    return EVENT.matcher(text).find() || OPERATION.matcher(text).find();
  }
}
