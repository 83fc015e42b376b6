package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the per-key results of one check. Thread-safe. */
final class Report {

  /** The verdict on a history in which every operation failed or is indeterminate. */
  static final Verdict.Unknown NOTHING_TESTED =
      new Verdict.Unknown("no operation is known to have succeeded, so nothing was tested");

  /**
   * The maximum number of violations to shrink and explain. Further violating keys are only
   * counted.
   */
  private static final int MAX_EXPLAINED_KEYS = 5;

  private final String checkerName;
  private final Model<?> model;
  private final LongSupplier clock;
  private final long startNanos;

  /**
   * The violations selected for explanation, by rank. A value is empty until its finding is ready.
   */
  private final TreeMap<Long, Optional<Finding>> explanations = new TreeMap<>();

  /** The number of operations that shrinking left of each of these violations, by rank. */
  private final Map<Long, Integer> keptOperations = new HashMap<>();

  private final List<Finding> lostMessageFindings = new ArrayList<>();
  private int keyCount;
  private @Nullable String unusedArgument;
  private @Nullable String unusedResult;
  private long operationCount;
  private boolean anyOperationCompleted;
  private long redeliveries;
  private int violatingKeyCount;
  private final Map<String, Long> harmByKind = new TreeMap<>();
  private final Map<ObjectAnomaly, Map.Entry<Long, Supplier<Optional<Finding>>>> exampleByHarm =
      new TreeMap<>();
  private int undecidedKeyCount;
  private @Nullable String firstUnknownReason;
  private long totalStatesExplored;
  private long peakBytes;

  private final Map<String, Json> linearizationsByKey = new TreeMap<>();
  private final List<Json> keysWithoutOrder = new ArrayList<>();
  private @Nullable UnsupportedCallException unsupportedCall;

  Report(String checkerName, Model<?> model, LongSupplier clock) {
    this.checkerName = checkerName;
    this.model = model;
    this.clock = clock;
    startNanos = clock.getAsLong();
  }

  long startNanos() {
    return startNanos;
  }

  synchronized void markOperationCompleted() {
    anyOperationCompleted = true;
  }

  synchronized void addResult(KeyResult key) {
    keyCount++;
    operationCount += key.operationCount();
    totalStatesExplored += key.result().states();
    peakBytes = Math.max(peakBytes, key.result().peakBytes());
    switch (key.result()) {
      case SearchResult.Linearizable _ -> {}
      case SearchResult.NotLinearizable _ -> violatingKeyCount++;
      case SearchResult.BudgetExceeded exceeded -> addUnknown(budgetExceededReason(key, exceeded));
    }
  }

  /** Adds a harm to {@code count} operations of the invalid key with this {@code rank}. */
  synchronized void addHarm(
      ObjectAnomaly kind, long count, Supplier<Optional<Finding>> example, long rank) {
    harmByKind.merge(kind.word(), count, Long::sum);
    exampleByHarm.merge(
        kind, Map.entry(rank, example), BinaryOperator.minBy(Map.Entry.comparingByKey()));
  }

  /** Where operations are not counted, the explained keys are a sample of the invalid ones. */
  private Json violationCounts() {
    List<Finding> sample = firstViolations();
    Map<String, Long> counts = new TreeMap<>();
    sample.forEach(each -> counts.merge(each.kind(), (long) violatingKeyCount, Long::sum));
    counts.replaceAll((_, keys) -> Math.ceilDiv(keys, sample.size()));
    harmByKind.forEach((kind, count) -> counts.merge(kind, count, Math::max));
    Map<String, Json> members = new LinkedHashMap<>();
    counts.forEach((kind, count) -> members.put(kind, Json.of(count)));
    return new Json.Obj(members);
  }

  synchronized void addRedeliveries(long redeliveredCount) {
    redeliveries += redeliveredCount;
  }

  /**
   * Registers a violation and returns whether to explain it, that is, whether its {@code rank} is
   * among the lowest so far. A later violation with a lower rank can evict it, so the final
   * selection does not depend on thread scheduling.
   */
  synchronized boolean selectForExplanation(long rank) {
    explanations.put(rank, Optional.empty());
    if (explanations.size() > MAX_EXPLAINED_KEYS) {
      explanations.remove(explanations.lastKey());
    }
    return explanations.containsKey(rank);
  }

  synchronized void addExplanation(Finding finding, long rank) {
    explanations.replace(rank, Optional.of(finding));
  }

  /** Returns the first violations of some keys, and an example of each harm that those lack. */
  synchronized List<Finding> findings() {
    List<Finding> all = new ArrayList<>(firstViolations());
    exampleByHarm.forEach((harm, example) -> {
      Set<ObjectAnomaly> kinds =
          harm == ObjectAnomaly.LOST_WRITE ? ObjectAnomaly.LOSSES : Set.of(harm);
      if (all.stream()
          .noneMatch(each -> kinds.stream().anyMatch(kind -> kind.word().equals(each.kind())))) {
        example.getValue().get().ifPresent(all::add);
      }
    });
    return all;
  }

  /** Those with the fewest events are first. Ties go to the one whose last event is earliest. */
  private List<Finding> firstViolations() {
    return Stream.concat(
            explanations.values().stream().flatMap(Optional::stream), lostMessageFindings.stream())
        .sorted(
            Comparator.<Finding>comparingInt(finding -> finding.events().size())
                .thenComparing(finding -> finding.events().getLast()))
        .toList();
  }

  /**
   * Records a lost message, which is a violation even though the key's operations are linearizable.
   */
  synchronized void lost(Finding finding) {
    violatingKeyCount++;
    lostMessageFindings.add(finding);
  }

  synchronized void ordered(@Nullable String key, int[] invocations) {
    Json order =
        new Json.Array(
            Arrays.stream(invocations).mapToObj(position -> Json.of((long) position)).toList());
    linearizationsByKey.put(key == null ? "" : key, order);
  }

  /**
   * Records that {@code key} is linearizable, but that no linearization could be produced for the
   * output.
   */
  synchronized void orderNotFound(@Nullable String key) {
    keysWithoutOrder.add(Json.of(key == null ? "" : key));
  }

  synchronized void addShrinkStats(long rank, int keptCount, long statesExplored) {
    keptOperations.put(rank, keptCount);
    totalStatesExplored += statesExplored;
  }

  synchronized void addUnknown(String reason) {
    undecidedKeyCount++;
    if (firstUnknownReason == null) {
      firstUnknownReason = reason;
    }
  }

  synchronized void addUnsupportedCall(UnsupportedCallException problem) {
    if (unsupportedCall == null || problem.eventPosition() < unsupportedCall.eventPosition()) {
      unsupportedCall = problem;
    }
  }

  synchronized void addUnused(UnusedValues values) {
    unusedArgument = unusedArgument == null ? values.unusedArgument : unusedArgument;
    unusedResult = unusedResult == null ? values.unusedResult : unusedResult;
  }

  synchronized CheckResult result() {
    CheckResult result = resultOfKeys();
    return unusedArgument == null || unsupportedCall != null
        ? result
        : result.doubted(new Doubt(unusedArgument, true));
  }

  private CheckResult resultOfKeys() {
    if (violatingKeyCount > 0) {
      String others =
          violatingKeyCount == 1
              ? ""
              : String.format(Locale.ROOT, "; %d keys have violations", violatingKeyCount);
      String unsupportedNote =
          unsupportedCall == null ? "" : "; also, " + unsupportedCall.getMessage();
      return result(
          Verdict.invalid(), firstViolations().getFirst().claim() + others + unsupportedNote);
    }
    if (unsupportedCall != null) {
      String problem = String.valueOf(unsupportedCall.getMessage());
      return result(Verdict.unknown(problem), problem);
    }
    if (unusedResult != null) {
      return result(Verdict.unknown(unusedResult), unusedResult);
    }
    if (firstUnknownReason != null) {
      String others =
          undecidedKeyCount == 1
              ? ""
              : String.format(Locale.ROOT, " (%d keys are undecided)", undecidedKeyCount);
      return result(Verdict.unknown(firstUnknownReason + others), firstUnknownReason + others);
    }
    if (!anyOperationCompleted) {
      return result(NOTHING_TESTED, NOTHING_TESTED.reason());
    }
    return result(
        Verdict.valid(),
        (model instanceof Bank ? "constant total as " : "linearizable as ")
            + (model instanceof BuiltInModel<?> builtIn ? builtIn.description() : model.name())
            + ": "
            + Plurals.of(operationCount, "operation")
            + " on "
            + Plurals.of(keyCount, "key")
            + (redeliveries == 0
                ? ""
                : "; "
                    + Plurals.of(redeliveries, "value")
                    + " redelivered, which the model allows"));
  }

  synchronized CheckResult result(Verdict verdict, String summary) {
    Map<String, Json> details = new LinkedHashMap<>();
    details.put("model", Json.of(model.name()));
    details.put("keys", Json.of(keyCount));
    details.put("operations", Json.of(operationCount));
    details.put("statesExplored", Json.of(totalStatesExplored));
    details.put("invalidKeys", Json.of(violatingKeyCount));
    details.put("unknownKeys", Json.of(undecidedKeyCount));
    keptOperations.keySet().retainAll(explanations.keySet());
    details.put(
        "keptOperations", Json.of(keptOperations.values().stream().mapToInt(count -> count).sum()));

    if (violatingKeyCount > 0) {
      details.put(CheckResult.VIOLATION_COUNT, violationCounts());
    }
    if (redeliveries > 0) {
      details.put("redeliveries", Json.of(redeliveries));
    }
    if (!linearizationsByKey.isEmpty()) {
      details.put("orders", new Json.Obj(linearizationsByKey));
    }
    if (!keysWithoutOrder.isEmpty()) {
      details.put("keysWithoutOrder", new Json.Array(List.copyOf(keysWithoutOrder)));
    }
    return new CheckResult(
        checkerName,
        verdict,
        summary,
        findings(),
        new Json.Obj(details),
        clock.getAsLong() - startNanos,
        peakBytes);
  }

  private String budgetExceededReason(KeyResult key, SearchResult.BudgetExceeded result) {
    return String.format(
        Locale.ROOT,
        "%sthe search ran out of %s after %s and %,d states, having ordered the first %,d of %,d"
            + " operations; give the check more %s, or use fewer operations per key",
        key.key() == null ? "" : key.key() + ": ",
        result.outOfMemory() ? "memory" : "time",
        Times.duration(clock.getAsLong() - startNanos),
        result.states(),
        result.completionsPassed(),
        key.operationCount(),
        result.outOfMemory() ? "memory" : "time");
  }

  /** The search result for one key. The key is null if the workload does not use keys. */
  record KeyResult(@Nullable String key, int operationCount, SearchResult result) {}
}
