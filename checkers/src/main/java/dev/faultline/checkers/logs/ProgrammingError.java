package dev.faultline.checkers.logs;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A logged error that indicates a bug, unlike the I/O errors and timeouts that faults cause.
 *
 * <p>Messages contain keys and values, so only the type and the place identify an error. They feed
 * the identifiers of findings. The patterns tolerate a logger's prefix on every line.
 *
 * @param type as the log spells it, such as {@code NullPointerException}
 * @param place the innermost function outside the runtime, or a source line; empty if unknown
 * @param lineCount the number of lines in the report
 */
record ProgrammingError(String type, String place, int lineCount) {

  /** Matches the Java throwables that indicate a bug. */
  static final String JAVA_TYPES =
      "java\\.(?:lang|util)\\.(?<type>(?:IllegalState|NullPointer|ClassCast|Arithmetic"
          + "|NoSuchElement|(?:Array|String)?IndexOutOfBounds|NegativeArraySize"
          + "|ConcurrentModification|Match)Exception|AssertionError|StackOverflowError)";

  /**
   * Matches the message of an {@code IllegalStateException} that is an ordinary rejection rather
   * than a bug. Many programs throw one while they have no leader, are starting or are shutting
   * down.
   */
  static final String REFUSAL_WORDS =
      "leader|quorum|member|clos|shut|stop|start|ready|availab|connect|time";

  /** The most lines between the beginning of a message and its stack trace. */
  private static final int MAX_MESSAGE_LINES = 6;

  /**
   * Every report begins with a line that has one of these, which spares most lines the patterns.
   */
  private static final List<String> WORDS =
      List.of(
          "java.lang.",
          "java.util.",
          "Error",
          "runtime error: ",
          "interface conversion: ",
          "nil map",
          " channel",
          "DATA RACE",
          "Traceback (",
          "Sanitizer: ",
          "Assertion ",
          "panicked at ");

  private static final Pattern JAVA = Pattern.compile(JAVA_TYPES + "(?=[:\"]|\\s*$)");
  private static final Pattern JAVA_FRAME =
      Pattern.compile("\\sat (?:[^\\s(]*/)?([\\w$]+\\.[\\w$.<>-]+)\\(");
  private static final Pattern JAVA_TRACE =
      Pattern.compile("\\sat \\S+\\(|\\s\\.\\.\\. \\d+ |\\sSuppressed: |\\tCaused by: ");
  private static final Pattern JAVA_LIBRARY =
      Pattern.compile(
          "^(?:javax?|jdk|sun|kotlin|scala)\\.|com\\.google\\.common\\."
              + "|\\.(?:Preconditions|Assert|Assertions|Validate)\\.");
  private static final Pattern JAVA_LAMBDA = Pattern.compile("lambda\\$(\\w+)\\$\\d+");

  /** Unlike responses, logs also have the exceptions of requests that a client has given up. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "IllegalStateException.*(?i:" + REFUSAL_WORDS + "|cancel|terminat|interrupt)");

  private static final Pattern ANY_ERROR =
      Pattern.compile("(?:Exception|Error)(?:[:\"]| \\[|\\s*$)|panic|DATA RACE");

  private static final Pattern GO =
      Pattern.compile(
          "runtime error: (?:invalid memory address or )?(nil pointer dereference"
              + "|(?:index|slice bounds) out of range|integer divide by zero|makeslice)"
              + "|interface conversion(?=: )|assignment to entry in nil map"
              + "|(?:send on|close of) (?:closed|nil) channel|(?<=WARNING: )DATA RACE");
  private static final Pattern GO_SOURCE = Pattern.compile("(?:\\t| {4})\\S+\\.(?:go|s):\\d+");
  private static final Pattern GO_FUNCTION =
      Pattern.compile("(?:^|[\\s/\"])([\\w.()*\\[\\]%-]+?)(?:\\([^()]*\\))?$");
  private static final Pattern GO_LIBRARY =
      Pattern.compile("^(?:runtime|debug|sync|atomic|maps|reflect)\\.");

  private static final Pattern PYTHON_FRAME =
      Pattern.compile("  File \"(?:[^\"]*/)?(?<file>[^\"/]*)\", line \\d+, in (?<name>\\S+)");
  private static final Pattern PYTHON_LIBRARY =
      Pattern.compile("/lib/python[\\d.]+/(?!\\w+-packages)");
  private static final Pattern PYTHON =
      Pattern.compile(
          "(?:Type|Attribute|Name|UnboundLocal|Index|Key|ZeroDivision|Assertion|Recursion)Error\\b");

  /** The function {@code fetch} reports network errors as a {@code TypeError}. */
  private static final Pattern JAVASCRIPT =
      Pattern.compile(
          "(?<![\\w.])((?:Type|Reference|Range|Assertion)Error)(?: \\[\\w+])?: "
              + "(?!fetch failed|terminated)");

  private static final Pattern JAVASCRIPT_FRAME =
      Pattern.compile(
          " {4}at (?:async |new )?(?:(\\S+) (?:\\[.*] )?\\()?(?:file:)?/(?:[^:]*/)?([^/:]+):\\d");

  /** Reports that give their type and place in their first line. */
  private static final List<Pattern> ONE_LINE =
      List.of(
          Pattern.compile(
              "SUMMARY: (?!Undefined)(?<type>\\w+Sanitizer(?:: (?:data race|[A-Za-z-]+))?)"
                  + "(?:.* in (?<place>[A-Za-z_][\\w:~]*))?"),
          Pattern.compile(
              "(?<![\\w.-])(?<place>[\\w.-]+:\\d+):\\d+: (?<type>runtime error): "), // UBSan
          Pattern.compile(
              "(?<![\\w.-])(?<place>[\\w-]+\\.[ch]\\w*:\\d+): .*(?<type>Assertion) [`'].*' failed"),
          Pattern.compile(
              "(?<type>Assertion) failed: .* \\(\\S+: (?<place>\\S+): \\d+\\)")); // musl

  private static final Pattern RUST = Pattern.compile("panicked at (?:'.*', )?(\\S+\\.rs:\\d+)");
  private static final Pattern RUST_BUG =
      Pattern.compile(
          "assertion |out of (?:bounds|range)|`None` value|attempt to |entered unreachable code");

  /** Returns the type and the place, such as {@code NullPointerException in kv.Store.put}. */
  String name() {
    return place.isEmpty() ? type : type + " in " + place;
  }

  /** Returns the error whose report begins with the first of {@code lines}, if there is one. */
  static Optional<ProgrammingError> at(List<String> lines) {
    for (String word : WORDS) {
      if (lines.getFirst().contains(word)) {
        return inJava(lines)
            .or(() -> inGo(lines))
            .or(() -> inPython(lines))
            .or(() -> inJavaScript(lines))
            .or(() -> inRust(lines))
            .or(() -> inOneLine(lines.getFirst()));
      }
    }
    return Optional.empty();
  }

  private static Optional<ProgrammingError> inJava(List<String> lines) {
    Matcher thrown = JAVA.matcher(lines.getFirst());
    if (!thrown.find() || REFUSAL.matcher(lines.getFirst()).find()) {
      return Optional.empty();
    }
    String type = thrown.group("type");
    List<String> frames = new ArrayList<>();
    int end = startOfTrace(lines, JAVA_FRAME);
    for (; matches(lines, end, JAVA_TRACE); end++) {
      Matcher frame = JAVA_FRAME.matcher(lines.get(end));
      if (frame.find() && !JAVA_LIBRARY.matcher(frame.group(1)).find()) {
        frames.add(JAVA_LAMBDA.matcher(frame.group(1)).replaceAll("$1"));
      }
    }
    // Only the root cause counts: a wrapper of an I/O error is no bug.
    boolean isWrapper = end < lines.size() && lines.get(end).contains("Caused by: ");
    return isWrapper || (frames.isEmpty() && type.equals("IllegalStateException"))
        ? Optional.empty()
        : Optional.of(of(type, frames, end));
  }

  private static Optional<ProgrammingError> inGo(List<String> lines) {
    Matcher panic = GO.matcher(lines.getFirst());
    if (!panic.find()) {
      return Optional.empty();
    }
    List<String> frames = new ArrayList<>();
    int end = 1;
    // A frame is a function on one line, and its source file on the next.
    for (int i = startOfTrace(lines, GO_SOURCE); matches(lines, i, GO_SOURCE); i += 2) {
      Matcher function = GO_FUNCTION.matcher(lines.get(i - 1));
      String name = function.find() ? function.group(1) : "";
      if (name.equals("panic") || name.equals("runtime.gopanic")) {
        frames.clear(); // The frames above it have recovered from the panic.
      } else if (name.contains(".") && !GO_LIBRARY.matcher(name).find()) {
        frames.add(name);
      }
      end = i + 1;
    }
    return Optional.of(of(Objects.requireNonNullElse(panic.group(1), panic.group()), frames, end));
  }

  private static Optional<ProgrammingError> inPython(List<String> lines) {
    if (!lines.getFirst().contains("Traceback (") || !matches(lines, 1, PYTHON_FRAME)) {
      return Optional.empty();
    }
    int margin = lines.get(1).indexOf("  File \"");
    List<String> frames = new ArrayList<>();
    int last = 1;
    for (; last < lines.size() - 1 && lines.get(last).startsWith(" ", margin); last++) {
      Matcher frame = PYTHON_FRAME.matcher(lines.get(last));
      if (frame.find() && !PYTHON_LIBRARY.matcher(frame.group()).find()) {
        frames.add(frame.group("name") + " (" + frame.group("file") + ")");
      }
    }
    Matcher raised = PYTHON.matcher(lines.get(last));
    if (!raised.find() || raised.start() != margin) {
      return Optional.empty();
    }
    // It is idiomatic to try a lookup and to catch its failure.
    boolean isCaughtLookup =
        raised.group().matches("(Key|Index|Attribute)Error")
            && last + 2 < lines.size()
            && lines.get(last + 2).contains("above exception");
    return isCaughtLookup
        ? Optional.empty()
        : Optional.of(of(raised.group(), frames.reversed(), last + 1));
  }

  private static Optional<ProgrammingError> inJavaScript(List<String> lines) {
    Matcher thrown = JAVASCRIPT.matcher(lines.getFirst());
    if (!thrown.find() || lines.size() == 1) {
      return Optional.empty();
    }
    int start = startOfTrace(lines, JAVASCRIPT_FRAME);
    Matcher frame = JAVASCRIPT_FRAME.matcher(lines.get(start));
    if (!frame.find()) {
      return Optional.empty();
    }
    String place = Objects.requireNonNullElse(frame.group(1), frame.group(2));
    return Optional.of(new ProgrammingError(thrown.group(1), place, start + 1));
  }

  /** Since Rust 1.73, the message of a panic has a line of its own. */
  private static Optional<ProgrammingError> inRust(List<String> lines) {
    Matcher panic = RUST.matcher(lines.getFirst());
    int message = lines.getFirst().endsWith(":") ? 1 : 0;
    return panic.find() && matches(lines, message, RUST_BUG)
        ? Optional.of(new ProgrammingError("panic", panic.group(1), message + 1))
        : Optional.empty();
  }

  private static Optional<ProgrammingError> inOneLine(String line) {
    return ONE_LINE.stream()
        .map(format -> format.matcher(line))
        .filter(Matcher::find)
        .findFirst()
        .map(report ->
            new ProgrammingError(
                report.group("type"), Objects.requireNonNullElse(report.group("place"), ""), 1));
  }

  /** A stack can overflow in any function, so a recursive one identifies the error. */
  private static ProgrammingError of(String type, List<String> innermostFirst, int lineCount) {
    Optional<String> place =
        type.equals("StackOverflowError") || type.equals("RecursionError")
            ? innermostFirst.stream()
                .distinct()
                .filter(frame -> Collections.frequency(innermostFirst, frame) > 2)
                .min(String::compareTo)
            : innermostFirst.stream().findFirst();
    return new ProgrammingError(type, place.orElse(""), lineCount);
  }

  /** Returns the index of the first frame, or 1 if none follows before the next error. */
  private static int startOfTrace(List<String> lines, Pattern frame) {
    for (int i = 1; i <= MAX_MESSAGE_LINES; i++) {
      if (matches(lines, i, frame)) {
        return i;
      }
      boolean isGoFunction = matches(lines, i + 1, GO_SOURCE);
      if (!isGoFunction && (matches(lines, i, ANY_ERROR) || matches(lines, i, GO))) {
        break;
      }
    }
    return 1;
  }

  private static boolean matches(List<String> lines, int index, Pattern pattern) {
    return index < lines.size() && pattern.matcher(lines.get(index)).find();
  }
}
