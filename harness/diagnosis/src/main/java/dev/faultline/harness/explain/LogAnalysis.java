package dev.faultline.harness.explain;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.checkers.logs.CrashMessage;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.explain.Explanation.DistinctiveLine;
import dev.faultline.results.explain.Explanation.LogLine;
import dev.faultline.results.explain.Explanation.Logs;
import dev.faultline.results.explain.Explanation.Panic;
import dev.faultline.results.page.NodeLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects the log lines that explain a violation: panics, lines that are typical of failing runs,
 * and the last lines of the node at fault. Lines are compared with their numbers masked.
 */
final class LogAnalysis {

  private static final int MAX_READ_LINES = 50_000;
  private static final int MAX_DISTINCTIVE_LINES = 8;
  private static final int MAX_RECENT_LINES = 8;
  private static final int MAX_OPERATION_LINES = 20;
  private static final int MAX_PANICS = 2;
  private static final int MAX_PANIC_LINES = 30;
  private static final int MAX_LINE_LENGTH = 400;

  /** By how much the share of failing runs with a line must exceed that of passing runs. */
  private static final double MIN_DIFFERENCE = 0.5;

  /** How far a line's timestamp may lie after the violation, since a fault can shift clocks. */
  private static final long TOLERANCE_NANOS = 10_000_000;

  /** The first line of an error that may have ended the program, although it is not a panic. */
  private static final Pattern FATAL = Pattern.compile("(PANIC|FATAL)\\b|Traceback \\(most recent");

  /** A frame of a Java stack trace. */
  private static final Pattern JAVA_FRAME = Pattern.compile("\\s+at \\S+\\(.*\\).*");

  /** The masked lines of some runs, each counted once per run. */
  private static final class Sample {
    final Multiset<String> lines = HashMultiset.create(); // Never iterated.
    int runs;

    void add(List<LogLine> log) {
      runs++;
      log.stream().map(line -> FindingMatcher.mask(line.text())).distinct().forEach(lines::add);
    }

    double shareOfRunsWith(String maskedLine) {
      return (double) lines.count(maskedLine) / runs;
    }
  }

  private final List<String> nodes;
  private final WallClockAnchor clock;
  private final long violationNanos;

  /** The explained run's lines up to its violation, in time order. */
  private final List<LogLine> lines;

  private final Sample failing = new Sample();
  private final Sample passingBranches = new Sample();
  private final Sample passingWithoutFault = new Sample();

  /**
   * Reads the logs of the explained run from {@code directory}.
   *
   * @param endAtViolation whether they have no lines from after the violation. Otherwise such lines
   *     are recognized by their timestamps.
   */
  LogAnalysis(
      Path directory,
      boolean endAtViolation,
      List<String> nodes,
      WallClockAnchor clock,
      long violationNanos)
      throws IOException {
    this.nodes = nodes;
    this.clock = clock;
    this.violationNanos = violationNanos;
    this.lines =
        readLinesAroundViolation(directory).stream()
            .filter(line ->
                endAtViolation
                    || line.nanos() == null
                    || line.nanos() <= violationNanos + TOLERANCE_NANOS)
            .toList();
    failing.add(lines);
  }

  private List<LogLine> readLinesAroundViolation(Path directory) throws IOException {
    return new NodeLogs(directory, clock)
        .around(nodes, violationNanos, MAX_READ_LINES).lines().stream()
            .map(line ->
                new LogLine(
                    line.at() == null ? null : Long.valueOf(line.at() * 1_000),
                    line.node(),
                    line.text().substring(0, Math.min(line.text().length(), MAX_LINE_LENGTH))))
            .toList();
  }

  /** Adds the logs of a variation of the run. */
  void addRun(Path directory, boolean hasFailed, boolean lacksFault) throws IOException {
    (hasFailed ? failing : lacksFault ? passingWithoutFault : passingBranches)
        .add(readLinesAroundViolation(directory));
  }

  /**
   * Returns the selected lines.
   *
   * @param suspectNodes the nodes whose last lines matter most; if empty, all nodes
   * @param haveCrashed whether the violation is that they crashed
   */
  Logs select(List<String> suspectNodes, boolean haveCrashed) {
    // Runs that lack a fault also lack the routine lines about it, so branches are the better
    // control.
    Sample passing = passingBranches.runs > 0 ? passingBranches : passingWithoutFault;
    List<Panic> panics =
        nodes.stream()
            .sorted(Comparator.comparing(node -> !suspectNodes.contains(node)))
            .flatMap(node -> lastPanic(node, haveCrashed && suspectNodes.contains(node)).stream())
            .limit(MAX_PANICS)
            .toList();
    return new Logs(
        panics,
        failing.runs,
        lines.isEmpty() ? 0 : passing.runs,
        distinctive(passing, panics),
        lastLinesWithoutPanics(suspectNodes, panics));
  }

  /** Returns the last lines of {@code failedNodes}, as one text. */
  String lastLines(List<String> failedNodes) {
    return lastLinesWithoutPanics(failedNodes, List.of()).stream()
        .map(LogLine::text)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns what {@code callers} logged during an operation, and what they logged later about its
   * unique argument. Stack traces keep only the application's frames.
   */
  List<LogLine> about(DamagedOperation operation, Identifiers identifiers, List<String> callers) {
    return LibraryCode.removeFrames(lines).stream()
        .filter(line -> callers.contains(line.node()) && !line.text().isBlank())
        .filter(line ->
            line.nanos() == null || line.nanos() >= operation.startNanos() - TOLERANCE_NANOS)
        .filter(line ->
            (line.nanos() != null && line.nanos() <= operation.endNanos() + TOLERANCE_NANOS)
                || identifiers.occurIn(line.text()))
        .limit(MAX_OPERATION_LINES)
        .toList();
  }

  /** Returns the exceptions in the logs of a variation of the run. */
  List<LoggedException> exceptionsIn(Path directory) throws IOException {
    return exceptionsAmong(readLinesAroundViolation(directory));
  }

  private List<LoggedException> exceptionsAmong(List<LogLine> log) {
    return nodes.stream()
        .flatMap(node ->
            LoggedException.allIn(log.stream().filter(line -> line.node().equals(node)).toList())
                .stream())
        .toList();
  }

  /**
   * Returns an exception of any node that names the damaged operation, or is one of those that the
   * decisive fault {@code caused}. One with frames of the application is preferred.
   */
  Optional<Panic> exceptionAbout(Identifiers identifiers, List<LoggedException> caused) {
    List<Panic> effects = caused.stream().map(LoggedException::toReported).toList();
    Predicate<LoggedException> isEffect = each -> effects.contains(each.toReported());
    Predicate<LoggedException> namesOperation =
        each -> identifiers.occurIn(each.context() + " " + each.message());
    return exceptionsAmong(lines).stream()
        .filter(isEffect.or(namesOperation))
        .max(
            Comparator.comparing(namesOperation::test)
                .thenComparing(isEffect::test)
                .thenComparing(each -> !each.frames().isEmpty()))
        .map(LoggedException::toReported);
  }

  private List<LogLine> linesOf(String node) {
    return lines.stream().filter(line -> line.node().equals(node)).toList();
  }

  /**
   * Returns a node's last panic. One panic can have several lines that look like its first. Java
   * servers usually log the exception that stops them like any other, so for a node that crashed
   * without a panic, this is its last exception.
   */
  private Optional<Panic> lastPanic(String node, boolean hasCrashed) {
    List<LogLine> nodeLines = linesOf(node);
    int first = -1;
    for (int i = 0; i < nodeLines.size(); i++) {
      boolean continuesPanic = first >= 0 && hasSameTime(nodeLines.get(first), nodeLines.get(i));
      if (!continuesPanic && beginsPanic(nodeLines.get(i).text())) {
        first = i;
      }
    }
    if (first < 0 && hasCrashed) {
      first = lastException(nodeLines);
    }
    if (first < 0) {
      return Optional.empty();
    }
    LogLine head = nodeLines.get(first);
    return Optional.of(
        new Panic(
            node,
            nodeLines.subList(first, nodeLines.size()).stream()
                .takeWhile(line -> hasSameTime(head, line))
                .map(LogLine::text)
                .filter(text -> !text.isBlank())
                .limit(MAX_PANIC_LINES)
                .toList()));
  }

  /** Returns the index of the first line of the last Java stack trace; -1 if there is none. */
  private static int lastException(List<LogLine> log) {
    for (int i = log.size() - 2; i >= 0; i--) {
      String text = log.get(i).text();
      boolean isInsideTrace =
          text.stripLeading().length() < text.length() || text.startsWith("Caused by");
      if (!isInsideTrace && JAVA_FRAME.matcher(log.get(i + 1).text()).matches()) {
        return i;
      }
    }
    return -1;
  }

  /** Lines without a timestamp, such as those of a stack trace, have that of the previous line. */
  private static boolean hasSameTime(LogLine one, LogLine other) {
    return Objects.equals(one.nanos(), other.nanos());
  }

  /** Returns the lines that occur much more often in failing runs than in {@code passing} ones. */
  private List<DistinctiveLine> distinctive(Sample passing, List<Panic> panics) {
    if (passing.runs == 0) {
      return List.of();
    }
    Map<String, LogLine> lastOfEach = new LinkedHashMap<>();
    for (LogLine line : withoutPanics(lines, panics).reversed()) {
      lastOfEach.putIfAbsent(FindingMatcher.mask(line.text()), line);
    }
    return lastOfEach.entrySet().stream()
        .filter(each ->
            failing.shareOfRunsWith(each.getKey()) - passing.shareOfRunsWith(each.getKey())
                >= MIN_DIFFERENCE)
        .sorted(
            Comparator.comparingDouble(each ->
                passing.shareOfRunsWith(each.getKey()) - failing.shareOfRunsWith(each.getKey())))
        .limit(MAX_DISTINCTIVE_LINES)
        .map(each ->
            new DistinctiveLine(
                each.getValue(),
                failing.lines.count(each.getKey()),
                passing.lines.count(each.getKey())))
        .toList();
  }

  private List<LogLine> lastLinesWithoutPanics(List<String> suspectNodes, List<Panic> panics) {
    List<LogLine> nodeLines =
        withoutPanics(lines, panics).stream()
            .filter(line -> suspectNodes.isEmpty() || suspectNodes.contains(line.node()))
            .toList();
    return nodeLines.subList(Math.max(0, nodeLines.size() - MAX_RECENT_LINES), nodeLines.size());
  }

  /**
   * Removes blank lines, libraries' frames, and each shown panic with the rest of its stack trace.
   */
  private static List<LogLine> withoutPanics(List<LogLine> all, List<Panic> panics) {
    List<LogLine> remaining = new ArrayList<>();
    Map<String, LogLine> heads = new LinkedHashMap<>();
    for (LogLine line : all) {
      if (panics.stream()
          .anyMatch(panic ->
              panic.node().equals(line.node()) && panic.lines().getFirst().equals(line.text()))) {
        heads.put(line.node(), line);
      }
      LogLine head = heads.get(line.node());
      if (!line.text().isBlank() && (head == null || !hasSameTime(head, line))) {
        remaining.add(line);
      }
    }
    return LibraryCode.removeFrames(remaining);
  }

  private static boolean beginsPanic(String line) {
    return CrashMessage.panicIn(line).isPresent() || FATAL.matcher(line).lookingAt();
  }
}
