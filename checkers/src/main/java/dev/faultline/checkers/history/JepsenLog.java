package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads operations from Jepsen's log output and from its {@code history.txt}. These are the
 * supported layouts, oldest first. A tab and an error may follow the value.
 *
 * <pre>{@code
 * INFO  jepsen.util - 2  :invoke  :cas   [2 4]
 * INFO [2018-02-04 22:13:53,085] jepsen worker 2 - jepsen.util 2  :invoke  :cas  [2 4]
 * 2022-07-28 07:53:02,859{GMT}  INFO  [jepsen worker 2] jepsen.util: 2  :invoke  :cas  [2 4]
 * 2026-01-02 10:00:00,081{GMT}  INFO  [jepsen worker 2] jepsen.print: 2  :invoke  :cas  [2 4]
 * 2  :invoke  :cas  [2 4]
 *    7  2 invoke cas [2 4]
 * }</pre>
 *
 * <p>The first layout is interpreted as Porcupine does: a compare-and-set that failed without an
 * error observed a different value, and a read that failed or timed out carries no information. In
 * the other layouts a failed operation did not take effect, as in {@code history.edn}.
 *
 * <p>Other lines are skipped, including build and JVM output before the first operation. An
 * operation line with an unknown type is an error, so that a misspelled invocation is not lost. Log
 * timestamps record when a line was written, and are ignored.
 */
final class JepsenLog extends Rows {

  private static final String OPERATION_REGEX =
      "(?<process>\\S+)\\s+:(?<type>\\S+)\\s+:?(?<f>\\S+)\\s+(?<value>\\S.*)";

  private static final Pattern LOG_LINE =
      Pattern.compile(".*?\\bjepsen\\.(util|print):?\\s+(?<old>- )?\\s*" + OPERATION_REGEX);

  private static final String EVENT_TYPE_REGEX = "(invoke|ok|fail|info)";

  /** Matches a line of a listing, which may be numbered, and may lack colons or the value. */
  private static final Pattern LISTING_LINE =
      Pattern.compile(
          "\\s*(\\d+[:.]?\\s+)??(?<process>\\S+)\\s+(:(?!nemesis\\s)|(?="
              + EVENT_TYPE_REGEX
              + "\\s))"
              + "(?<type>\\S+)\\s+:?(?<f>\\S+)\\s*(?<value>.*)");

  private static final Pattern LISTING_START =
      Pattern.compile(
          "(\\S+\\t:"
              + EVENT_TYPE_REGEX
              + "\\t\\S+\\t|\\s*(\\d+[:.]?\\s+)?(\\d+[ \\t]+:?invoke|:?nemesis[ \\t]+:?info)[ \\t]).*",
          Pattern.DOTALL);

  /** Finds a client's operation in a line of any layout. */
  private static final Pattern ANY_OPERATION =
      Pattern.compile(
          "(^|\\s)\\d+\\s+(:"
              + EVENT_TYPE_REGEX
              + "\\s+:|"
              + EVENT_TYPE_REGEX
              + "\\s+(read|write|cas|txn)\\b)");

  /** Matches the first line of a log, which need not be an operation. */
  private static final Pattern LOG_START =
      Pattern.compile("[^{\\[(#;\\n][^\\n]{0,60}?\\b(INFO|WARN|ERROR|DEBUG)\\b.*", Pattern.DOTALL);

  private static final byte[] LOGGER_NAME_PREFIX = "jepsen.".getBytes(StandardCharsets.US_ASCII);

  /** Matches ANSI color escape sequences. */
  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]*m");

  private static final List<String> TYPES = List.of("invoke", "ok", "fail", "info");

  private static final Json COMPARE_FAILED_ERROR =
      Json.array(Json.of(OperationError.COMPARE_FAILED), Json.of("another value was there"));
  private static final Json TIMED_OUT = Json.array(Json.of("timed-out"), Json.of("no answer"));

  private final LineInput lines;
  private final EdnTypes types = new EdnTypes(ambiguities);
  private final KeyNames keys = new KeyNames();
  private boolean isListing;
  private boolean hasOperations;
  private int column = 1;

  JepsenLog(HistoryInput in) {
    super(in);
    lines = new LineInput(in);
  }

  /**
   * Returns whether a file that starts with {@code beginning} is a Jepsen log or a {@code
   * history.txt}. The text may contain color codes.
   */
  static boolean matchesStart(String beginning) {
    String text = stripColors(beginning);
    return text.startsWith("INFO")
        || text.startsWith("WARN")
        || LISTING_START.matcher(text).matches()
        || LOG_START.matcher(text).matches();
  }

  /**
   * Returns whether any line of {@code file} is a logged operation. Returns false at once if {@code
   * beginning}, the start of the file, is JSON or EDN.
   */
  static boolean hasLoggedOperations(Path file, String beginning) throws IOException {
    if (HistoryFormat.DATA.matcher(beginning).lookingAt()) {
      return false;
    }
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput lines = new LineInput(in);
      while (lines.next()) {
        if (lines.contains(LOGGER_NAME_PREFIX)) {
          Matcher logged = LOG_LINE.matcher(stripColors(lines.text().stripTrailing()));
          if (logged.matches() && TYPES.contains(logged.group("type"))) {
            return true;
          }
        }
      }
      return false;
    }
  }

  @Override
  @Nullable Map<String, Json> read() throws IOException {
    // Skip a truncated last line, because its value may be incomplete.
    while (lines.next() && (lines.isTerminated() || !in.isTruncated())) {
      String line = stripColors(lines.text().stripTrailing());
      isListing |= !hasOperations && LISTING_START.matcher(line).matches();
      Matcher matcher = (isListing ? LISTING_LINE : LOG_LINE).matcher(line);
      if (matcher.matches() && !isOkReadWithoutValue(matcher)) {
        hasOperations = true;
        return eventOf(matcher);
      }
      if (ANY_OPERATION.matcher(line).find() || matcher.matches()) {
        isTorn = !lines.isTerminated();
        if (!isTorn) {
          ambiguities.addUnchecked(
              "line " + line() + ", an operation that is incomplete or has another layout");
        }
      }
    }
    if (!hasOperations) {
      throw new HistoryFormatException(
              in.file,
              "the log contains no operations",
              "expected INFO  jepsen.util - 0 :invoke :read nil, or a mapping")
          .needingMapping(true);
    }
    return null;
  }

  @Override
  long line() {
    return lines.line();
  }

  @Override
  int column() {
    return column;
  }

  private static boolean isOkReadWithoutValue(Matcher line) {
    return line.group("value").isEmpty()
        && line.group("type").equals("ok")
        && List.of("read", "txn", "dequeue", "pop", "drain")
            .contains(Synonyms.canonical(line.group("f")));
  }

  private static String stripColors(String text) {
    return text.indexOf('\u001b') < 0 ? text : COLOUR.matcher(text).replaceAll("");
  }

  private Map<String, Json> eventOf(Matcher matcher) throws IOException {
    if (!TYPES.contains(matcher.group("type"))) {
      throw lines.malformed(
          in.file,
          matcher.start("type"),
          "unknown type :" + matcher.group("type"),
          "it must be :invoke, :ok, :fail or :info");
    }
    String value = matcher.group("value");
    int tab = value.indexOf('\t');
    String argument = tab < 0 ? value : value.substring(0, tab);
    if (argument.indexOf('\ufffd') >= 0) {
      // Only the value is checked: the error after it may quote raw bytes from a server.
      throw HistoryInput.notUtf8(in.file);
    }
    Map<String, Json> map = new HashMap<>();
    EdnReader edn = new EdnReader(new StringReader(argument), keys);
    try {
      Json read = edn.next();
      map.put("value", read == null ? Json.NULL : read);
    } catch (SyntaxException e) {
      throw toFilePosition(matcher, e);
    }
    map.put("process", parseEdnOrText(matcher.group("process")));
    map.put("type", Json.of(matcher.group("type")));
    map.put("f", Json.of(matcher.group("f")));
    if (tab >= 0) {
      map.put("error", parseEdnOrText(value.substring(tab).strip()));
    } else if (!isListing && matcher.group("old") != null) {
      applyPorcupineSemantics(map);
    }
    Map<String, SyntaxException> literalErrors = new HashMap<>();
    edn.literalErrors()
        .values()
        .forEach(error -> literalErrors.putIfAbsent("value", toFilePosition(matcher, error)));
    column = matcher.start("process") + 1;
    Map<String, Json> event = types.checked(map, edn, literalErrors);
    if (List.of("invoke", "ok").contains(matcher.group("type"))
        && !matcher.group("process").endsWith(HistoryLines.NEMESIS)
        && hasTrailingText(edn)) {
      ambiguities.addUnchecked("the text after the value in line " + line());
    }
    return event;
  }

  private static boolean hasTrailingText(EdnReader edn) throws IOException {
    try {
      return edn.next() != null;
    } catch (SyntaxException _) {
      return true;
    }
  }

  /** Converts the position of a syntax error in the value to a position in the file. */
  private SyntaxException toFilePosition(Matcher matcher, SyntaxException e) {
    return new SyntaxException(
        line(), matcher.start("value") + e.column(), e.problem(), e.remedyOr(""));
  }

  /**
   * Marks a failed compare-and-set as a failed comparison, and any other fail or info event as an
   * indeterminate timeout.
   */
  private static void applyPorcupineSemantics(Map<String, Json> map) {
    boolean failed = Json.of("fail").equals(map.get("type"));
    if (failed && Json.of("cas").equals(map.get("f"))) {
      map.put("error", COMPARE_FAILED_ERROR);
    } else if (failed || Json.of("info").equals(map.get("type"))) {
      map.put("type", Json.of("info"));
      map.put("error", TIMED_OUT);
    }
  }

  /** Parses a process or an error as EDN, or as a plain string if it is not valid EDN. */
  private static Json parseEdnOrText(String text) throws IOException {
    try {
      Json value = new EdnReader(new StringReader(text)).next();
      return value == null ? Json.of(text) : value;
    } catch (SyntaxException _) {
      return Json.of(text);
    }
  }
}
