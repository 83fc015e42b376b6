package dev.faultline.checkers.commands;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.ClientHistories;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.logs.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the histories that test commands recorded. Files that share a key are parts of one
 * history, and are merged. Unrelated files are checked separately, so they can have different
 * models.
 */
final class RecordedHistories {

  /** Added to the name of a history, this gives the name of its mapping. */
  private static final String MAPPING_SUFFIX = ".map.yaml";

  private static final String NO_KEY = "";
  private static final int MAX_EVIDENCE_OPERATIONS = 100;
  private static final int MAX_VALUE_LENGTH = 200;

  /** Files that are connected by shared keys. */
  private record Group(SortedMap<Path, History> files, Set<String> keys) {}

  private final long startNanos = System.nanoTime();
  private final Budget budget;
  private final List<Group> groups = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private final List<String> unknownReasons = new ArrayList<>();
  private final List<Path> emptyFiles = new ArrayList<>();
  private final boolean commandWasStopped;

  /**
   * Reads and checks all histories below {@code logs}.
   *
   * @param commandWasStopped whether a command was stopped, and so may have lost buffered output
   */
  RecordedHistories(@Nullable Path logs, boolean commandWasStopped, Budget budget) {
    this.budget = budget;
    this.commandWasStopped = commandWasStopped;
    try {
      for (Path program : LogFiles.list(logs, "*")) {
        for (Path file : LogFiles.list(program.resolve(CommandsChecker.HISTORIES), "*")) {
          readAndGroupBySharedKeys(file);
        }
      }
      for (Group group : groups) {
        check(group);
      }
    } catch (IOException e) {
      unknownReasons.addFirst(
          "a history that a test command recorded cannot be read: " + e.getMessage());
    }
    if (groups.isEmpty() && !emptyFiles.isEmpty()) {
      unknownReasons.add("the histories that test commands recorded are empty");
    }
  }

  int fileCount() {
    return groups.stream().mapToInt(group -> group.files.size()).sum();
  }

  List<Finding> findings() {
    return findings;
  }

  /** Returns why a history has no verdict. */
  Optional<String> unknownReason() {
    return unknownReasons.stream().findFirst();
  }

  private void readAndGroupBySharedKeys(Path file) throws IOException {
    if (file.toString().endsWith(MAPPING_SUFFIX)) {
      return;
    }
    if (Files.size(file) == 0) {
      emptyFiles.add(file);
      return;
    }
    Path mapping = file.resolveSibling(file.getFileName() + MAPPING_SUFFIX);
    History history =
        (Files.exists(mapping) ? HistoryFile.open(file, mapping) : HistoryFile.open(file))
            .history();
    Group joined = new Group(new TreeMap<>(Map.of(file, history)), keysOf(history));
    for (Iterator<Group> others = groups.iterator(); others.hasNext(); ) {
      Group other = others.next();
      if (!Collections.disjoint(other.keys, joined.keys)) {
        others.remove();
        other.files.putAll(joined.files);
        other.keys.addAll(joined.keys);
        joined = other;
      }
    }
    groups.add(joined);
  }

  /**
   * Includes the keys of micro-operations, such as {@code ["r", "x", 1]} and {@code ["poll", {"x":
   * []}]}.
   */
  private static Set<String> keysOf(History history) {
    Set<String> keys = new HashSet<>();
    for (int i = 0; i < history.size(); i++) {
      String key = history.key(i);
      if (key != null) {
        keys.add(key);
      } else if (history.value(i) instanceof Json.Array(var steps)) {
        for (Json step : steps) {
          if (step instanceof Json.Array(var parts)
              && parts.size() > 1
              && parts.getFirst() instanceof Json.Text) {
            switch (parts.get(1)) {
              case Json.Obj(var members) -> keys.addAll(members.keySet());
              case Json.Text(String name) -> keys.add(name);
              default -> keys.add(JsonWriter.toString(parts.get(1)));
            }
          }
        }
      }
    }
    if (keys.isEmpty()) {
      keys.add(NO_KEY);
    }
    return keys;
  }

  /**
   * Checks the group's merged history, and records a finding or the reason why there is no verdict.
   */
  private void check(Group group) throws IOException {
    int others = group.files.size() - 1;
    String name =
        group.files.firstKey().getFileName()
            + (others == 0 ? "" : " and " + Plurals.of(others, "other file"));
    History history =
        others == 0
            ? group.files.firstEntry().getValue()
            : ClientHistories.merge(group.files, Optional.empty());
    CheckResult result = check(history);
    if (result.verdict() instanceof Verdict.Unknown(String reason)) {
      unknownReasons.add(name + ": " + reason);
    } else if (result.verdict() instanceof Verdict.Invalid) {
      Finding first =
          result.violations().stream()
              .findFirst()
              .orElseGet(() ->
                  new Finding(
                      Finding.Severity.VIOLATION,
                      result.checker(),
                      result.summary(),
                      null,
                      About.NOTHING,
                      List.of(),
                      List.of()));
      ambiguity(group, history, first)
          .ifPresentOrElse(
              ambiguity ->
                  unknownReasons.add(
                      "%s: %s (otherwise the result would be: %s)"
                          .formatted(name, ambiguity, first.claim())),
              () -> findings.add(finding(others == 0 ? name + ": " : "", history, first)));
    }
  }

  private CheckResult check(History history) {
    Duration left = budget.time().minusNanos(System.nanoTime() - startNanos);
    return new AutomaticChecker()
        .check(history, new Budget(left.isNegative() ? Duration.ZERO : left, budget.memoryBytes()));
  }

  /** Returns why {@code violation} may be an artifact of how the files were recorded. */
  private Optional<String> ambiguity(Group group, History history, Finding violation) {
    Collection<History> parts = group.files.values();
    boolean isMerged = parts.size() > 1;
    if (commandWasStopped
        && (!emptyFiles.isEmpty() || (isMerged && parts.stream().anyMatch(History::isCutOff)))) {
      return Optional.of(
          "a stopped command left an empty or truncated history, so writes may be missing; flush each event");
    }
    if (isMerged && dependsOnTie(history, violation)) {
      return Optional.of(
          "the timestamps are too coarse to order the operations; record nanoseconds");
    }
    if (isMerged
        && group.keys.contains(NO_KEY)
        && parts.stream().allMatch(part -> check(part).verdict() instanceof Verdict.Valid)) {
      return Optional.of("the files may describe different objects; give each operation a key");
    }
    return Optional.empty();
  }

  /**
   * Returns whether a completion in the evidence precedes another client's invocation at the same
   * time.
   */
  private static boolean dependsOnTie(History history, Finding violation) {
    Map<Long, Set<Integer>> completed = new HashMap<>();
    for (int event : violation.events()) {
      Set<Integer> processes =
          completed.computeIfAbsent(history.timeNanos(event), _ -> new HashSet<>());
      if (history.type(event) != EventType.INVOKE) {
        processes.add(history.process(event));
      } else if (processes.stream().anyMatch(process -> process != history.process(event))) {
        return true;
      }
    }
    return false;
  }

  /**
   * The operations become lines of text, because a finding's events refer to the run's own history.
   */
  private static Finding finding(String fileNamePrefix, History history, Finding violation) {
    Finding.Kind kind = CommandsChecker.Failure.INVALID_HISTORY;
    List<String> lines = new ArrayList<>(violation.lines());
    violation.events().stream()
        .filter(event -> history.process(event) >= 0)
        .map(event -> history.type(event) == EventType.INVOKE ? event : history.counterpart(event))
        .distinct()
        .sorted()
        .limit(MAX_EVIDENCE_OPERATIONS)
        .forEach(invocation -> lines.add(describeOperation(history, invocation, violation)));
    String former = violation.about().formerly();
    return new Finding(
            Finding.Severity.VIOLATION,
            kind,
            kind.headline(fileNamePrefix + violation.claim()),
            null,
            List.of(),
            lines)
        .with(
            About.NOTHING
                .withWhich(violation.kind())
                .withFormerly(former.isEmpty() ? "" : kind.word() + ": " + former));
  }

  private static String describeOperation(History history, int invocation, Finding violation) {
    FindingFactory findingFactory = new FindingFactory(history);
    int last = Math.max(invocation, history.counterpart(invocation));
    boolean isOk = history.type(last) == EventType.OK;
    boolean isKnown = isOk || history.type(last) == EventType.FAIL;
    Json argument = history.value(invocation);
    boolean hasResult =
        isOk && (argument instanceof Json.Null || !argument.equals(history.value(last)));
    return "%s – %s %s: %s%s%s %s%s"
        .formatted(
            findingFactory.timeOf(invocation),
            isKnown ? findingFactory.timeOf(last) : "?",
            findingFactory.client(invocation),
            (history.f(invocation) + " " + findingFactory.key(invocation)).strip(),
            argument instanceof Json.Null ? "" : " " + abbreviate(argument),
            hasResult ? " → " + abbreviate(history.value(last)) : "",
            isOk ? "ok" : isKnown ? "failed" : "unknown",
            Objects.equals(violation.impossibleEvent(), last) ? " <- impossible result" : "");
  }

  private static String abbreviate(Json value) {
    String text = JsonWriter.toString(value);
    return text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "…";
  }
}
