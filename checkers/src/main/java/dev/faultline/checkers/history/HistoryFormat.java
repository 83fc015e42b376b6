package dev.faultline.checkers.history;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The supported file formats of histories. */
public enum HistoryFormat {
  /** One JSON object per line. This is Faultline's native format. */
  NDJSON("ndjson"),
  /** Any other JSON: arrays, objects that span lines, or one row per operation. */
  JSON("json"),
  /** One EDN map per event, concatenated or in one list, as Jepsen and Knossos write them. */
  EDN("edn"),
  /** Lines of Jepsen's log, or of its {@code history.txt}. */
  JEPSEN_LOG("jepsen-log"),
  /** The text format of Plume, PolySI, IsoVista and AWDIT: {@code w(key,value,session,txn)}. */
  PLUME("plume"),
  /** A table, or any other text. */
  CSV("csv");

  /** The advice for input in an unsupported format. */
  static final String SUPPORTED_FORMATS_HINT =
      "a history must be JSON, EDN (Jepsen's history.edn), a Jepsen log, a table, or lines of text";

  /**
   * Matches a JSON array of objects. EDN can start the same way, but there a colon begins a
   * keyword.
   */
  private static final Pattern JSON_ARRAY =
      Pattern.compile("(\\[\\s*)+\\{\\s*\"[^\"]*\"\\s*:([^a-zA-Z]|true|false|null)");

  private static final Pattern MULTILINE_OBJECT = Pattern.compile("\\{[ \\t\\r]*\\n");

  /** Matches the type member of an event in JSON or EDN. */
  private static final Pattern EVENT =
      Pattern.compile(
          "(\"(?i:type|event)\"\\s*:\\s*\":?|:type\\s+:)(?<type>(?i)invoke|ok|fail|info)\\b");

  /** Matches the start time in a record that describes a whole operation. */
  private static final Pattern OPERATION =
      Pattern.compile("\"(?i:(t_?)?(call|invo[kc]|start|begin|sent))[\\w-]*\"\\s*:\\s*\"?-?\\d");

  private static final Pattern EDN_VALUE =
      Pattern.compile(";|#[\\w{]|[(\\[]\\s*([{#;)\\]]|$)|\\{\\s*(:|\"[^\"]*\"\\s*[^:\\s])");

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
    if (!text.startsWith("{") && !text.isEmpty()) {
      return CSV;
    }
    boolean hasInvocations =
        EVENT
            .matcher(text)
            .results()
            .anyMatch(event -> event.group("type").equalsIgnoreCase("invoke"));
    return hasInvocations && !MULTILINE_OBJECT.matcher(text).lookingAt() ? NDJSON : JSON;
  }

  /** Returns whether the JSON or EDN {@code text} contains an event or an operation record. */
  static boolean containsEvent(String text) {
    return EVENT.matcher(text).find() || OPERATION.matcher(text).find();
  }
}
