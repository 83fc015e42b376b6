package dev.faultline.checkers.logs;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Finding.Severity;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.logs.LogsChecker.LogAnomaly;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the programming errors and the {@linkplain LogRules fatal lines} in one node's logs. */
final class LoggedBugScanner {

  private static final int MAX_ERRORS = 50;
  private static final int MAX_EVIDENCE_LINES = 20;
  private static final int MAX_LINE_LENGTH = 4000;

  /** How far the scanner looks ahead. A JVM prints up to 1,024 frames. */
  private static final int MAX_TRACE_LINES = 2000;

  /** The output of test commands lies among the nodes' logs. */
  private static final String COMMANDS_DIRECTORY = "commands";

  private final String node;
  private final Severity errorSeverity;
  private final List<Pattern> unmatchedFatalPatterns;
  private final Map<String, Finding> errorsByName = new LinkedHashMap<>();
  private final Map<String, String> lastNameByType = new HashMap<>();
  private final List<Finding> fatalLines = new ArrayList<>();

  /** The lines that have not been searched for programming errors yet. */
  private final List<String> pending = new ArrayList<>();

  private final List<Long> pendingLineNumbers = new ArrayList<>();

  private LoggedBugScanner(String node, LogRules rules) {
    this.node = node;
    this.errorSeverity = rules.failsOnProgrammingErrors() ? Severity.VIOLATION : Severity.WARNING;
    this.unmatchedFatalPatterns =
        new ArrayList<>(rules.fatalPatterns().stream().map(Pattern::compile).toList());
  }

  /**
   * Returns one finding for each error and fatal pattern in the logs of all nodes, violations
   * first.
   *
   * @param reported the crashes and internal errors, which are not reported again
   */
  static List<Finding> scanAll(History history, Path logDirectory, List<Finding> reported)
      throws IOException {
    Set<String> exempt = new HashSet<>(Set.of(COMMANDS_DIRECTORY));
    for (Phase phase : FaultWindows.of(history).phases()) {
      if (phase.name().equals(Phase.CORRUPTED) || phase.name().equals(Phase.REFUSED)) {
        exempt.add(Members.text(phase.value(), "node")); // Failing on damaged data is allowed.
      }
    }
    List<Finding> all = new ArrayList<>();
    for (Path directory : LogFiles.list(logDirectory, "*")) {
      String node = String.valueOf(directory.getFileName());
      if (!exempt.contains(node)) {
        LoggedBugScanner scanner = new LoggedBugScanner(node, LogRules.of(history, node));
        for (Path file : LogFiles.list(directory, "*.log")) {
          scanner.scan(file);
        }
        reported.forEach(scanner::omitCauseOf);
        all.addAll(scanner.errorsByName.values());
        all.addAll(scanner.fatalLines);
      }
    }
    all.sort(Comparator.comparing(Finding::severity));
    Map<List<String>, Finding> distinct = new LinkedHashMap<>();
    all.forEach(each -> distinct.putIfAbsent(List.of(each.kind(), each.about().which()), each));
    return List.copyOf(distinct.values());
  }

  private void scan(Path file) throws IOException {
    try (BufferedReader reader = NodeLogScanner.readerUntilShutdown(file)) {
      long number = 0;
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        number++;
        matchFatalPatterns(line, file, number);
        for (String part : unescape(line)) {
          pending.add(part.substring(0, Math.min(part.length(), MAX_LINE_LENGTH)));
          pendingLineNumbers.add(number);
        }
        if (pending.size() >= 2 * MAX_TRACE_LINES) {
          searchPending(file, pending.size() - MAX_TRACE_LINES);
        }
      }
      searchPending(file, pending.size());
    }
  }

  /** Restores the lines of a stack trace that a JSON or logfmt logger has put into one string. */
  private static List<String> unescape(String line) {
    return line.contains("\\n")
        ? line.replace("\\n", "\n").replace("\\t", "\t").replace("\\\"", "\"").lines().toList()
        : List.of(line);
  }

  private void matchFatalPatterns(String line, Path file, long number) throws IOException {
    for (var patterns = unmatchedFatalPatterns.iterator(); patterns.hasNext(); ) {
      Pattern pattern = patterns.next();
      if (contains(line, pattern)) {
        patterns.remove();
        String claim =
            "%s logged at %s:%s: %s"
                .formatted(node, file.getFileName(), number, NodeLogScanner.truncate(line.strip()));
        fatalLines.add(
            finding(
                Severity.VIOLATION,
                LogAnomaly.FATAL_LINE,
                pattern.pattern(),
                claim,
                List.of(line)));
      }
    }
  }

  private static boolean contains(String line, Pattern pattern) throws IOException {
    try {
      return pattern.matcher(line).find();
    } catch (StackOverflowError e) {
      throw new IOException(
          "a line is too long for the pattern '" + pattern + "'; avoid repeating a group", e);
    }
  }

  private void searchPending(Path file, int count) {
    for (int i = 0; i < count; i++) {
      Optional<ProgrammingError> error = ProgrammingError.at(pending.subList(i, pending.size()));
      if (error.isPresent()) {
        add(error.get(), file, i);
      }
    }
    pending.subList(0, count).clear();
    pendingLineNumbers.subList(0, count).clear();
  }

  private void add(ProgrammingError error, Path file, int index) {
    // Programs often mention an error before or after they print its stack trace.
    if (error.place().isEmpty() && lastNameByType.containsKey(error.type())) {
      return;
    }
    errorsByName.remove(error.type());
    String name = error.name();
    lastNameByType.put(error.type(), name);
    if (errorsByName.size() < MAX_ERRORS && !errorsByName.containsKey(name)) {
      String claim =
          "%s logged %s at %s:%s"
              .formatted(node, name, file.getFileName(), pendingLineNumbers.get(index));
      List<String> lines = pending.subList(index, index + error.lineCount());
      errorsByName.put(
          name, finding(errorSeverity, LogAnomaly.PROGRAMMING_ERROR, name, claim, lines));
    }
  }

  private void omitCauseOf(Finding violation) {
    if (!violation.about().nodes().contains(node)) {
      return;
    }
    String reason = violation.about().which();
    if (violation.is(LogAnomaly.INTERNAL_ERROR)) {
      errorsByName.values().removeIf(error -> error.lines().getFirst().contains(reason));
    } else {
      lastNameByType.forEach((type, name) -> {
        if (reason.contains(type)) {
          errorsByName.remove(name);
        }
      });
    }
  }

  private Finding finding(
      Severity severity, LogAnomaly kind, String name, String claim, List<String> lines) {
    List<String> evidence = new ArrayList<>(lines);
    if (evidence.size() > MAX_EVIDENCE_LINES) {
      // Java prints the message and the innermost frame first, and Python prints them last.
      int half = MAX_EVIDENCE_LINES / 2;
      evidence.subList(half, evidence.size() - half).clear();
      evidence.add(half, "…");
    }
    evidence.replaceAll(NodeLogScanner::truncate);
    return new Finding(severity, kind, kind.headline(claim), null, List.of(), evidence)
        .with(About.NOTHING.withWhich(name).withNodes(node));
  }
}
