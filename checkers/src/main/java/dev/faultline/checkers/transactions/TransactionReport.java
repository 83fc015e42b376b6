package dev.faultline.checkers.transactions;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Explanations;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import dev.faultline.checkers.transactions.search.Level;
import dev.faultline.checkers.transactions.search.Refutation;
import dev.faultline.checkers.transactions.search.Schedule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts an analysis to a check result with human-readable findings and machine-readable details.
 */
final class TransactionReport {

  /** The name of the result detail that lists the forbidden anomalies found. */
  static final String FORBIDDEN = "anomalies";

  /** The name of the result detail that lists the allowed anomalies found. */
  static final String ALLOWED = "allowedAnomalies";

  /** The largest order that is spelled out, in addition to the list of invocations. */
  private static final int MAX_ORDER_LINES = 50;

  /** Anomalies whose first transaction is the one with the impossible read. */
  private static final Set<Anomaly> READ_ANOMALIES =
      EnumSet.of(
          Anomaly.INTERNAL,
          Anomaly.FUTURE_READ,
          Anomaly.G1A,
          Anomaly.G1B,
          Anomaly.G1,
          Anomaly.PREDICATE_READ_MISS,
          Anomaly.DUPLICATE_ELEMENTS,
          Anomaly.INCOMPATIBLE_ORDER,
          Anomaly.GARBAGE_READ);

  private final TransactionAnalysis analysis;
  private final TransactionOptions options;
  private final TransactionText formatter;
  private final Set<Anomaly> violations;
  private final Map<Anomaly, List<Finding>> findings = new LinkedHashMap<>();

  private final Map<Finding, String> svgByFinding = new HashMap<>();

  TransactionReport(TransactionAnalysis analysis, TransactionOptions options) {
    this.analysis = analysis;
    this.options = options;
    this.formatter = new TransactionText(analysis.transactions);
    this.violations = analysis.violations();
    addNonCycleFindings();
    addCycleFindings();
    addRefutationFinding();
  }

  private void addNonCycleFindings() {
    for (AnomalyCollector.Instance each : analysis.nonCycleAnomalyExamples()) {
      addFinding(
          each.anomaly(),
          headline(each.anomaly(), each.commonName(), each.text()),
          each.key(),
          each.transactions(),
          List.of(),
          offendingTransaction(each));
    }
  }

  private void addCycleFindings() {
    List<Cycle> cycles = new ArrayList<>();
    analysis.counts.keySet().forEach(anomaly -> cycles.addAll(analysis.cycles(anomaly)));
    for (Cycle cycle : cycles) {
      CycleExplainer explainer = new CycleExplainer(analysis.dependencies, cycle);
      addFindingWithEvidence(
          cycle.anomaly(),
          explainer.members(),
          () ->
              new Evidence(
                  headline(cycle.anomaly(), CommonName.of(explainer), explainer.sentence()),
                  explainer.proof(),
                  explainer.staleReader(),
                  CycleDiagram.render(explainer)));
    }
  }

  private void addRefutationFinding() {
    Refutation refutation = analysis.refutation();
    if (refutation == null) {
      return;
    }
    Anomaly anomaly = refutation.anomaly();
    RefutationExplainer explainer = new RefutationExplainer(analysis.dependencies, refutation);
    addFindingWithEvidence(
        anomaly,
        refutation.members(),
        () -> {
          String name = explainer.commonName();
          return new Evidence(
              headline(anomaly, name, explainer.sentence()),
              explainer.proof(),
              explainer.staleReader(),
              explainer.diagram(name == null ? anomaly.title() : anomaly.titled(name)));
        });
  }

  private record Evidence(
      String claim,
      List<String> proof,
      @Nullable Integer offendingTransaction,
      @Nullable String diagram) {}

  private void addFindingWithEvidence(
      Anomaly anomaly, List<Integer> involvedTransactions, Supplier<Evidence> explanation) {
    Evidence evidence =
        Explanations.explainOrFallback(
            explanation, failure -> new Evidence(anomaly.headline(failure), List.of(), null, null));
    Finding finding =
        addFinding(
            anomaly,
            evidence.claim,
            null,
            involvedTransactions,
            evidence.proof,
            evidence.offendingTransaction);
    if (evidence.diagram != null) {
      svgByFinding.put(finding, evidence.diagram);
    }
  }

  private Finding addFinding(
      Anomaly anomaly,
      String claim,
      @Nullable String key,
      List<Integer> involvedTransactions,
      List<String> proof,
      @Nullable Integer offendingTransaction) {
    List<String> lines =
        new ArrayList<>(Explanations.lines(() -> formatter.legend(involvedTransactions)));
    lines.addAll(proof);
    lines.addAll(guaranteeNote());
    if (analysis.transactions.isPresumedEmpty
        && (anomaly == Anomaly.GARBAGE_READ
            || ModelLattice.implied(anomaly).contains(Anomaly.G1C_REALTIME))) {
      lines.add("the database is taken to start empty; if it did not, use --initial-state");
    }
    if (analysis.isOneOfSeveralMatchings()) {
      lines.add(
          "some elements were appended more than once; every other way to match them with their appends has a violation too");
    }
    Finding finding =
        new Finding(
                violations.contains(anomaly)
                    ? Finding.Severity.VIOLATION
                    : Finding.Severity.WARNING,
                anomaly,
                claim,
                key,
                formatter.sortedEventIndexesOf(involvedTransactions),
                lines)
            .withImpossibleEvent(
                offendingTransaction == null
                    ? null
                    : formatter.sortedEventIndexesOf(List.of(offendingTransaction)).getLast());
    findings.computeIfAbsent(anomaly, _ -> new ArrayList<>()).add(finding);
    return finding;
  }

  private static String headline(Anomaly anomaly, @Nullable String commonName, String sentence) {
    return commonName == null
        ? anomaly.headline(sentence)
        : anomaly.titled(commonName) + ": " + sentence;
  }

  /** Returns the transaction with the impossible result, or null if no single one has it. */
  private static @Nullable Integer offendingTransaction(AnomalyCollector.Instance found) {
    if (found.anomaly() == Anomaly.LOST_UPDATE || found.anomaly() == Anomaly.DIRTY_UPDATE) {
      return found.transactions().getLast();
    }
    boolean isRead = found.commonName() != null || READ_ANOMALIES.contains(found.anomaly());
    return isRead ? found.transactions().getFirst() : null;
  }

  /**
   * Returns a line that explains the version order if it was inferred from a model's per-key
   * guarantee, or an empty list otherwise.
   */
  private List<String> guaranteeNote() {
    KeyConsistency guarantee = analysis.guarantee;
    return guarantee == null
        ? List.of()
        : List.of(
            "the version order follows from %s and stronger models, under which each register is %s"
                .formatted(guarantee.weakestImplyingModel().word(), guarantee.label()));
  }

  CheckResult result(String checkerName, long startNanos, boolean showsOrder) {
    Verdict verdict = analysis.verdict();
    return new CheckResult(
        checkerName,
        verdict,
        summary(verdict),
        sortedFindings(),
        details(verdict, showsOrder),
        System.nanoTime() - startNanos,
        analysis.transactions.sizeBytes());
  }

  private List<Finding> sortedFindings() {
    return findings.values().stream()
        .flatMap(List::stream)
        .sorted(
            Comparator.<Finding>comparingInt(
                    finding -> finding.severity() == Finding.Severity.VIOLATION ? 0 : 1)
                .thenComparingInt(finding -> finding.events().size()))
        .toList();
  }

  private String summary(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Invalid() ->
          "%s. Found %s%s"
              .formatted(
                  sortedFindings().getFirst().claim(),
                  violations.stream()
                      .map(each -> each.word() + " × " + analysis.counts.get(each))
                      .collect(Collectors.joining(", ")),
                  ruledOutModelsSuffix());
      case Verdict.Unknown(String reason) -> reason;
      case Verdict.Valid() ->
          String.format(
              Locale.ROOT,
              "%s: %s, %s%s%s",
              describeCheckedModels(),
              Plurals.of(analysis.transactions.count(), "transaction"),
              Plurals.of(analysis.graph.edges(), "dependency", "dependencies"),
              preloadedKeysNote(),
              ignoredSessionsNote());
    };
  }

  private String ruledOutModelsSuffix() {
    List<ConsistencyModel> models = analysis.ruledOutModels().weakest();
    return models.isEmpty() ? "" : ", which rules out " + joinNames(models);
  }

  private String preloadedKeysNote() {
    long keys = analysis.transactions.versions.preloadedKeyCount();
    return keys == 0
        ? ""
        : "; " + Plurals.of(keys, "key") + " already had a value when the history began";
  }

  /** Warns users of Plume, PolySI and AWDIT, whose models of the same names include sessions. */
  private String ignoredSessionsNote() {
    boolean checksSessions =
        options.models().stream()
            .anyMatch(model ->
                ModelLattice.implies(model, ConsistencyModel.STRONG_SESSION_READ_UNCOMMITTED));
    return analysis.transactions.hasOnlySessionOrder && !checksSessions
        ? "; session order was not checked, which takes a strong-session-… model"
        : "";
  }

  /**
   * Adds the order of a valid history: the index of each transaction's invocation in commit order
   * and, under snapshot isolation, the number of commits in its snapshot.
   */
  private void addOrder(Map<String, Json> details) {
    OrderCheck.Witness witness = analysis.witness();
    if (witness == null) {
      return;
    }
    Schedule schedule = witness.schedule();
    details.put(
        "orders",
        new Json.Obj(
            Map.of("", mapSchedule(schedule, index -> Json.of(invocation(schedule, index))))));
    if (witness.level().reads() == Level.Reads.SNAPSHOT) {
      details.put("snapshots", mapSchedule(schedule, index -> Json.of(schedule.snapshot(index))));
    }
    if (schedule.size() <= MAX_ORDER_LINES) {
      details.put(
          TransactionChecker.ORDER_LINES,
          mapSchedule(schedule, index -> Json.of(describeScheduledTransaction(schedule, index))));
    }
  }

  private static Json mapSchedule(Schedule schedule, IntFunction<Json> value) {
    return new Json.Array(IntStream.range(0, schedule.size()).mapToObj(value).toList());
  }

  private int invocation(Schedule schedule, int index) {
    return analysis.transactions.get(schedule.transaction(index)).invocation();
  }

  private String describeScheduledTransaction(Schedule schedule, int index) {
    int snapshot = schedule.snapshot(index);
    String line = formatter.describe(schedule.transaction(index));
    if (snapshot == index) {
      return line;
    }
    return line + ", snapshot before #" + invocation(schedule, snapshot) + " commits";
  }

  private String describeCheckedModels() {
    return options.models().isEmpty()
        ? "none of " + options.anomalies().stream().map(Anomaly::word).sorted().toList()
        : joinNames(options.models().stream().sorted().toList());
  }

  private static String joinNames(List<ConsistencyModel> models) {
    return models.stream().map(ConsistencyModel::word).collect(Collectors.joining(", "));
  }

  private Json.Obj details(Verdict verdict, boolean showsOrder) {
    Map<String, Json> details = new LinkedHashMap<>();
    details.put("workload", Json.of(analysis.transactions.workload.word()));
    details.put("models", modelNamesJson(options.models().stream().sorted().toList()));
    details.put("transactions", Json.of(analysis.transactions.count()));
    details.put("dependencies", Json.of(analysis.graph.edges()));
    details.put("components", Json.of(analysis.cyclicComponentCount()));
    details.put(FORBIDDEN, anomaliesJson(true));
    details.put(ALLOWED, anomaliesJson(false));
    if (verdict instanceof Verdict.Invalid) {
      details.put(CheckResult.VIOLATION_COUNT, analysis.violationCounts(violations));
    }
    ModelLattice.RuledOut excluded =
        verdict instanceof Verdict.Valid
            ? new ModelLattice.RuledOut(List.of(), List.of())
            : analysis.ruledOutModels();
    details.put("not", modelNamesJson(excluded.weakest()));
    details.put("alsoNot", modelNamesJson(excluded.stronger()));
    details.put(
        "problems", stringArrayJson(analysis.transactions.problems.formatReportedProblems()));
    Integer cutOffAfter = analysis.transactions.cutOffAfter();
    if (cutOffAfter != null) {
      details.put(TransactionChecker.CUT_OFF_AFTER, Json.of(cutOffAfter));
    }
    if (showsOrder && verdict instanceof Verdict.Valid) {
      addOrder(details);
    }
    return new Json.Obj(details);
  }

  private Json anomaliesJson(boolean forbidden) {
    Map<String, Json> members = new LinkedHashMap<>();
    analysis.counts.forEach((anomaly, count) -> {
      if (violations.contains(anomaly) == forbidden) {
        Map<String, Json> each = new LinkedHashMap<>();
        each.put("count", Json.of(count));
        each.put(
            "examples",
            new Json.Array(
                findings.getOrDefault(anomaly, List.of()).stream()
                    .map(this::findingJson)
                    .toList()));
        members.put(anomaly.word(), new Json.Obj(each));
      }
    });
    return new Json.Obj(members);
  }

  private Json findingJson(Finding finding) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put(
        "events",
        new Json.Array(finding.events().stream().<Json>map(e -> Json.of((long) e)).toList()));
    members.put("claim", Json.of(finding.claim()));
    members.put("lines", stringArrayJson(finding.lines()));
    String diagram = svgByFinding.get(finding);
    if (diagram != null) {
      members.put("svg", Json.of(diagram));
    }
    return new Json.Obj(members);
  }

  private static Json modelNamesJson(List<ConsistencyModel> models) {
    return stringArrayJson(models.stream().map(ConsistencyModel::word).toList());
  }

  private static Json stringArrayJson(List<String> strings) {
    return new Json.Array(strings.stream().<Json>map(Json::of).toList());
  }
}
