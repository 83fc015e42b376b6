package dev.faultline.checkers.transactions;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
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
  static final String BROKEN = "anomalies";

  /** The name of the result detail that lists the allowed anomalies found. */
  static final String ALLOWED = "allowedAnomalies";

  /** The largest order that is spelled out, in addition to the list of invocations. */
  private static final int MAX_ORDER_LINES = 50;

  /** Anomalies whose first transaction is the one with the impossible read. */
  private static final Set<Anomaly> WRONG_READS =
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
  private final TransactionText labels;
  private final Set<Anomaly> broken;
  private final Map<Anomaly, List<Finding>> findings = new LinkedHashMap<>();

  private final Map<Finding, String> diagrams = new HashMap<>();

  TransactionReport(TransactionAnalysis analysis, TransactionOptions options) {
    this.analysis = analysis;
    this.options = options;
    this.labels = new TransactionText(analysis.transactions);
    this.broken = analysis.broken();
    explainInstances();
    explainCycles();
    explainRefutation();
  }

  private void explainInstances() {
    for (AnomalyCollector.Found each : analysis.instances()) {
      add(
          each.anomaly(),
          headline(each.anomaly(), each.commonName(), each.text()),
          each.key(),
          each.transactions(),
          List.of(),
          culprit(each));
    }
  }

  private void explainCycles() {
    List<Cycle> cycles = new ArrayList<>();
    analysis.counts.keySet().forEach(anomaly -> cycles.addAll(analysis.cycles(anomaly)));
    for (Cycle cycle : cycles) {
      CycleExplainer story = new CycleExplainer(analysis.dependencies, cycle);
      addExplained(
          cycle.anomaly(),
          story.members(),
          () ->
              new Evidence(
                  headline(cycle.anomaly(), CommonName.of(story), story.sentence()),
                  story.proof(),
                  story.staleReader(),
                  CycleDiagram.of(story)));
    }
  }

  private void explainRefutation() {
    Refutation refutation = analysis.refutation();
    if (refutation == null) {
      return;
    }
    Anomaly anomaly = refutation.anomaly();
    RefutationExplainer explainer = new RefutationExplainer(analysis.dependencies, refutation);
    addExplained(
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
      String claim, List<String> proof, @Nullable Integer culprit, @Nullable String diagram) {}

  private void addExplained(
      Anomaly anomaly, List<Integer> members, Supplier<Evidence> explanation) {
    Evidence evidence =
        Explanations.attempt(
            explanation, failure -> new Evidence(anomaly.headline(failure), List.of(), null, null));
    Finding finding = add(anomaly, evidence.claim, null, members, evidence.proof, evidence.culprit);
    if (evidence.diagram != null) {
      diagrams.put(finding, evidence.diagram);
    }
  }

  private Finding add(
      Anomaly anomaly,
      String claim,
      @Nullable String key,
      List<Integer> members,
      List<String> proof,
      @Nullable Integer culprit) {
    List<String> lines =
        new ArrayList<>(
            Explanations.<List<String>>attempt(() -> labels.introduce(members), List::of));
    lines.addAll(proof);
    lines.addAll(promise());
    if (analysis.isOneOfSeveralMatchings()) {
      lines.add(
          "some elements were appended more than once; every other way to match them with their appends has a violation too");
    }
    Finding finding =
        new Finding(
                broken.contains(anomaly) ? Finding.Severity.VIOLATION : Finding.Severity.WARNING,
                anomaly,
                claim,
                key,
                labels.events(members),
                lines)
            .withImpossibleEvent(
                culprit == null ? null : labels.events(List.of(culprit)).getLast());
    findings.computeIfAbsent(anomaly, unused -> new ArrayList<>()).add(finding);
    return finding;
  }

  private static String headline(Anomaly anomaly, @Nullable String commonName, String sentence) {
    return commonName == null
        ? anomaly.headline(sentence)
        : anomaly.titled(commonName) + ": " + sentence;
  }

  /** Returns the transaction with the impossible result, or null if no single one has it. */
  private static @Nullable Integer culprit(AnomalyCollector.Found found) {
    if (found.anomaly() == Anomaly.LOST_UPDATE || found.anomaly() == Anomaly.DIRTY_UPDATE) {
      return found.transactions().getLast();
    }
    boolean isRead = found.commonName() != null || WRONG_READS.contains(found.anomaly());
    return isRead ? found.transactions().getFirst() : null;
  }

  /**
   * Returns a line that explains the version order if it was inferred from a model's per-key
   * guarantee, or an empty list otherwise.
   */
  private List<String> promise() {
    KeyConsistency promise = analysis.promise;
    return promise == null
        ? List.of()
        : List.of(
            "the version order follows from %s and stronger models, under which each register is %s"
                .formatted(promise.weakest().word(), promise.word()));
  }

  CheckResult result(String checker, long startNanos) {
    return result(checker, startNanos, /* showsOrder= */ false);
  }

  CheckResult result(String checker, long startNanos, boolean showsOrder) {
    Verdict verdict = analysis.verdict();
    return new CheckResult(
        checker,
        verdict,
        summary(verdict),
        ordered(),
        details(verdict, showsOrder),
        System.nanoTime() - startNanos,
        analysis.transactions.sizeBytes());
  }

  private List<Finding> ordered() {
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
                  ordered().getFirst().claim(),
                  broken.stream()
                      .map(each -> each.word() + " × " + analysis.counts.get(each))
                      .collect(Collectors.joining(", ")),
                  ruledOut());
      case Verdict.Unknown(String reason) -> reason;
      case Verdict.Valid() ->
          String.format(
              Locale.ROOT,
              "%s: %s, %s%s%s",
              promised(),
              Counted.of(analysis.transactions.count(), "transaction"),
              Counted.of(analysis.graph.edges(), "dependency", "dependencies"),
              heldBefore(),
              ignoredSessions());
    };
  }

  private String ruledOut() {
    List<ConsistencyModel> models = analysis.impossible().not();
    return models.isEmpty() ? "" : ", which rules out " + words(models);
  }

  private String heldBefore() {
    long keys = analysis.transactions.versions.heldBefore();
    return keys == 0
        ? ""
        : "; " + Counted.of(keys, "key") + " already had a value when the history began";
  }

  /** Warns users of Plume, PolySI and AWDIT, whose models of the same names include sessions. */
  private String ignoredSessions() {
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
        new Json.Obj(Map.of("", each(schedule, place -> Json.of(invocation(schedule, place))))));
    if (witness.level().reads() == Level.Reads.SNAPSHOT) {
      details.put("snapshots", each(schedule, place -> Json.of(schedule.snapshot(place))));
    }
    if (schedule.size() <= MAX_ORDER_LINES) {
      details.put(
          TransactionChecker.ORDER_LINES,
          each(schedule, place -> Json.of(orderLine(schedule, place))));
    }
  }

  private static Json each(Schedule schedule, IntFunction<Json> value) {
    return new Json.Array(IntStream.range(0, schedule.size()).mapToObj(value).toList());
  }

  private int invocation(Schedule schedule, int place) {
    return analysis.transactions.get(schedule.transaction(place)).invocation();
  }

  private String orderLine(Schedule schedule, int place) {
    int snapshot = schedule.snapshot(place);
    String line = labels.describe(schedule.transaction(place));
    if (snapshot == place) {
      return line;
    }
    return line + ", snapshot before #" + invocation(schedule, snapshot) + " commits";
  }

  private String promised() {
    return options.models().isEmpty()
        ? "none of " + options.anomalies().stream().map(Anomaly::word).sorted().toList()
        : words(options.models().stream().sorted().toList());
  }

  private static String words(List<ConsistencyModel> models) {
    return models.stream().map(ConsistencyModel::word).collect(Collectors.joining(", "));
  }

  private Json.Obj details(Verdict verdict, boolean showsOrder) {
    Map<String, Json> details = new LinkedHashMap<>();
    details.put("workload", Json.of(analysis.transactions.workload.word()));
    details.put("models", names(options.models().stream().sorted().toList()));
    details.put("transactions", Json.of(analysis.transactions.count()));
    details.put("dependencies", Json.of(analysis.graph.edges()));
    details.put("components", Json.of(analysis.components()));
    details.put(BROKEN, anomalies(true));
    details.put(ALLOWED, anomalies(false));
    ModelLattice.Impossible impossible =
        verdict instanceof Verdict.Valid
            ? new ModelLattice.Impossible(List.of(), List.of())
            : analysis.impossible();
    details.put("not", names(impossible.not()));
    details.put("alsoNot", names(impossible.alsoNot()));
    details.put("problems", texts(analysis.transactions.problems.lines()));
    Integer cutOffAfter = analysis.transactions.cutOffAfter();
    if (cutOffAfter != null) {
      details.put(TransactionChecker.CUT_OFF_AFTER, Json.of(cutOffAfter));
    }
    if (showsOrder && verdict instanceof Verdict.Valid) {
      addOrder(details);
    }
    return new Json.Obj(details);
  }

  private Json anomalies(boolean forbidden) {
    Map<String, Json> members = new LinkedHashMap<>();
    analysis.counts.forEach((anomaly, count) -> {
      if (broken.contains(anomaly) == forbidden) {
        Map<String, Json> each = new LinkedHashMap<>();
        each.put("count", Json.of(count));
        each.put(
            "examples",
            new Json.Array(
                findings.getOrDefault(anomaly, List.of()).stream().map(this::example).toList()));
        members.put(anomaly.word(), new Json.Obj(each));
      }
    });
    return new Json.Obj(members);
  }

  private Json example(Finding finding) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put(
        "events",
        new Json.Array(finding.events().stream().<Json>map(e -> Json.of((long) e)).toList()));
    members.put("claim", Json.of(finding.claim()));
    members.put("lines", texts(finding.lines()));
    String diagram = diagrams.get(finding);
    if (diagram != null) {
      members.put("svg", Json.of(diagram));
    }
    return new Json.Obj(members);
  }

  private static Json names(List<ConsistencyModel> models) {
    return texts(models.stream().map(ConsistencyModel::word).toList());
  }

  private static Json texts(List<String> words) {
    return new Json.Array(words.stream().<Json>map(Json::of).toList());
  }
}
