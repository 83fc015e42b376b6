package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.recovery.Liveness;
import dev.faultline.checkers.recovery.ReplicaLag;
import dev.faultline.checkers.recovery.StaleMemberList;
import dev.faultline.checkers.replicas.ReplicaReport.Conflict;
import dev.faultline.checkers.replicas.ReplicaReport.Divergence;
import dev.faultline.checkers.replicas.ReplicaReport.Sample;
import dev.faultline.checkers.replicas.RevisionOrder.Inversion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Checks the {@link ReplicaReport} of each role of a run and, for a store with revisions, the
 * {@link RevisionOrder} of all operations. Also checks the states of each {@link SampledGroup}, and
 * each {@link ReplicaLag} and {@link StaleMemberList}. See the package documentation.
 */
public final class ReplicaChecker implements Checker {

  public static final String NAME = "replicas";

  static final String AGREE = "replicas agree";
  static final String CATCH_UP = "replicas catch up";
  static final String STATES = "node states";

  private static final String COMPARED = "compared";
  private static final String NO_REPORT = "the history has no comparison of replicas";

  @Override
  public String name() {
    return NAME;
  }

  /** Returns whether {@code result} is this checker's result for a run without a comparison. */
  public static boolean isEmpty(CheckResult result) {
    return result.checker().equals(NAME)
        && result.verdict() instanceof Verdict.Unknown
        && !result.details().members().containsKey(COMPARED);
  }

  /**
   * Returns whether {@code result} is this checker's, and reports only revisions out of order. Any
   * stale read has that effect, so it adds nothing if the workload's checker has found a violation.
   */
  public static boolean isOnlyOutOfOrder(CheckResult result) {
    return result.checker().equals(NAME)
        && !result.violations().isEmpty()
        && result.violations().stream()
            .allMatch(each -> each.is(ReplicaAnomaly.DECREASED_REVISION));
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    Map<String, Integer> eventByRole = new LinkedHashMap<>();
    List<CheckOutcome> stateOutcomes = new ArrayList<>();
    List<Property> properties = new ArrayList<>();
    List<Finding> warnings = new ArrayList<>();
    for (int event = 0; event < history.size(); event++) {
      if (history.process(event) == Event.NEMESIS) {
        switch (history.f(event)) {
          case ReplicaReport.FUNCTION ->
              eventByRole.put(ReplicaReport.roleOf(history.value(event)), event);
          case SampledGroup.FUNCTION -> {
            GroupCheck group = new GroupCheck(history, SampledGroup.of(history.value(event)));
            stateOutcomes.add(group.check());
            warnings.addAll(group.warnings());
            properties.addAll(group.properties());
          }
          default -> {}
        }
      }
    }
    for (Liveness.Conclusion each : Liveness.conclusionsOf(history)) {
      if (each.value() instanceof ReplicaLag lag) {
        stateOutcomes.add(check(lag, history, each.event()));
        properties.add(lag.property(CATCH_UP));
      } else if (each.value() instanceof StaleMemberList list) {
        Finding finding =
            new FindingFactory(history)
                .violation(ReplicaAnomaly.STALE_MEMBERS, "", list::claim, each.event())
                .with(About.NOTHING.withNodes(list.node()));
        stateOutcomes.add(new CheckOutcome(List.of(finding), "", null));
      }
    }
    if (eventByRole.isEmpty() && stateOutcomes.isEmpty()) {
      return new CheckOutcome(List.of(), "", NO_REPORT).toResult(NAME, startNanos);
    }
    List<Finding> findings = new ArrayList<>();
    List<String> summaries = new ArrayList<>();
    long compared = 0;
    for (Map.Entry<String, Integer> role : eventByRole.entrySet()) {
      ReplicaReport report = ReplicaReport.of(history.value(role.getValue()));
      finding(history, role.getValue(), report).ifPresent(findings::add);
      summaries.add((role.getKey().isEmpty() ? "" : role.getKey() + ": ") + summary(report));
      report.failure().ifPresent(summaries::add);
      properties.addAll(propertiesOf(report, FaultWindows.of(history)));
      compared += report.largestAgreeingGroup();
    }
    findings.addAll(0, stateOutcomes.stream().flatMap(each -> each.findings().stream()).toList());
    stateOutcomes.forEach(each -> summaries.add(each.validSummary()));
    findings.forEach(
        each -> properties.add(Property.violated(propertyViolatedBy(each), each.claim())));
    CheckResult result =
        new CheckOutcome(findings, String.join("; ", summaries), null)
            .with(COMPARED, compared)
            .toResult(NAME, startNanos);
    return Property.attach(
        new CheckResult(
            NAME,
            result.verdict(),
            result.summary(),
            Stream.concat(findings.stream(), warnings.stream()).toList(),
            result.details(),
            result.elapsedNanos(),
            result.peakBytes()),
        mergeByName(properties));
  }

  private static CheckOutcome check(ReplicaLag lag, History history, int event) {
    if (lag.stuckNanos() == 0 || lag.excuse().isPresent()) {
      return new CheckOutcome(List.of(), lag.claim(), null);
    }
    String advice =
        lag.position() == 0
            ? "If this node holds no data, list it under 'witnesses' in the system file."
            : "If followers may defer applying entries, set 'skip-checks: [catch-up]'.";
    Finding finding =
        new FindingFactory(history)
            .violation(ReplicaAnomaly.STUCK_REPLICA, "", lag::claim, event)
            .with(About.NOTHING.withNodes(lag.node()).withEntries(lag.position()))
            .withLines(List.of(advice));
    return new CheckOutcome(List.of(finding), "", null);
  }

  private static String propertyViolatedBy(Finding finding) {
    if (finding.is(ReplicaAnomaly.TWO_LEADERS) || finding.is(ReplicaAnomaly.DECREASED_TERM)) {
      return STATES;
    }
    return finding.is(ReplicaAnomaly.STUCK_REPLICA) ? CATCH_UP : AGREE;
  }

  private static List<Property> propertiesOf(ReplicaReport report, FaultWindows faults) {
    long agreeing = report.largestAgreeingGroup();
    if (agreeing > 1) {
      return agreeing == report.latest().size()
          ? List.of(Property.held(AGREE, agreeing), Property.held(CATCH_UP, agreeing))
          : List.of(Property.held(AGREE, agreeing));
    }
    if (report.latest().size() > 1) {
      return List.of(
          Property.notShown(AGREE, Cause.RARE, "no two replicas answered from the same position"));
    }
    Cause unlessCrashed =
        faults.phase(Phase.CORRUPTED).isPresent() ? Cause.RARE : Cause.UNAVAILABLE;
    Cause cause = faults.phase(Phase.EXITED).isPresent() ? Cause.VIOLATION : unlessCrashed;
    return report.failure().stream()
        .map(failure ->
            Property.notShown(
                AGREE, cause, "not compared, because no two replicas answered; " + failure))
        .toList();
  }

  /** Keeps the most severe result of each property, and of those the one with the most evidence. */
  private static List<Property> mergeByName(List<Property> properties) {
    Comparator<Property> order =
        Comparator.comparingInt(ReplicaChecker::severity).thenComparingLong(Property::evidence);
    Map<String, Property> byName = new LinkedHashMap<>();
    properties.forEach(each -> byName.merge(each.name(), each, BinaryOperator.maxBy(order)));
    return List.copyOf(byName.values());
  }

  private static int severity(Property property) {
    return switch (property.status()) {
      case VIOLATED -> 4;
      case HELD -> 1;
      case NOT_SHOWN -> {
        if (property.cause() != Cause.RARE) {
          yield 3;
        }
        // Either hashes or data can show agreement, but every node must catch up.
        yield property.name().equals(AGREE) ? 0 : 2;
      }
    };
  }

  private static Optional<Finding> finding(History history, int event, ReplicaReport report) {
    Optional<Inversion> inversion =
        report.hasRevisions() ? RevisionOrder.firstInversion(history) : Optional.empty();
    return report
        .conflict()
        .map(conflict -> divergenceFinding(history, event, report, conflict, inversion))
        .or(() -> inversion.map(found -> inversionFinding(history, found)));
  }

  private static String summary(ReplicaReport report) {
    long agreeing = report.largestAgreeingGroup();
    if (agreeing < 2) {
      return report.hasRevisions()
          ? "revisions never decreased; no two nodes could be compared"
          : "not compared, because no two nodes answered from the same position";
    }
    List<Sample> nodes = report.latest();
    if (agreeing < nodes.size()) {
      return "%d of %d nodes have the same data; the others were still changing or lagging"
          .formatted(agreeing, nodes.size());
    }
    return "%d nodes have the same %s at %s"
        .formatted(
            agreeing,
            Plurals.of(nodes.getFirst().keys(), "key"),
            position(report, nodes.getFirst()));
  }

  private static String position(ReplicaReport report, Sample sample) {
    return (report.hasRevisions() ? "revision " : "position ") + sample.position();
  }

  private static Finding divergenceFinding(
      History history,
      int event,
      ReplicaReport report,
      Conflict conflict,
      Optional<Inversion> inversion) {
    Sample outlier = conflict.outlier();
    Sample reference = conflict.reference();
    boolean isSamePosition = outlier.position().equals(reference.position());
    ReplicaAnomaly kind =
        isSamePosition ? ReplicaAnomaly.DIVERGED_CONTENTS : ReplicaAnomaly.DIVERGED_REVISIONS;
    String claim =
        isSamePosition
            ? "%s and %s both ended at %s"
                .formatted(outlier.node(), reference.node(), position(report, outlier))
            : "%s ended at %s, and %s at %s"
                .formatted(
                    outlier.node(),
                    position(report, outlier),
                    reference.node(),
                    reference.position());
    List<String> lines = new ArrayList<>();
    for (Sample node : report.latest()) {
      lines.add(
          "%s: %s, %s, hash %s"
              .formatted(
                  node.node(),
                  position(report, node),
                  Plurals.of(node.keys(), "key"),
                  node.digest()));
    }
    About about = About.NOTHING.withNodes(outlier.node(), reference.node());
    Divergence divergence =
        report.divergence().filter(each -> !each.examples().isEmpty()).orElse(null);
    if (divergence != null) {
      about = divergence.revision() > 0 ? about.withRevisions(divergence.revision()) : about;
      for (ReplicaReport.Difference each : divergence.examples()) {
        lines.add("%s on %s: %s".formatted(each.key(), outlier.node(), each.deviant()));
        lines.add("%s on %s: %s".formatted(each.key(), reference.node(), each.reference()));
      }
    }
    inversion.ifPresent(first -> lines.add("first sign: " + describe(history, first)));
    return new FindingFactory(history)
        .violation(
            kind,
            "",
            () -> divergence == null ? claim : claim + "; " + describe(divergence),
            inversion.map(Inversion::earlier).orElse(-1),
            inversion.map(Inversion::later).orElse(event))
        .with(about)
        .withLines(lines);
  }

  private static String describe(Divergence divergence) {
    String keys =
        divergence.examples().getFirst().key()
            + (divergence.keys() > 1
                ? " and " + Plurals.of(divergence.keys() - 1, "more key")
                : "");
    if (divergence.revision() == 0) {
      return "they differ in " + keys;
    }
    return divergence.isFirst()
        ? "they first differ at revision %d, in %s".formatted(divergence.revision(), keys)
        : "they differ in %s at revision %d, the oldest that could be read"
            .formatted(keys, divergence.revision());
  }

  private static Finding inversionFinding(History history, Inversion inversion) {
    return new FindingFactory(history)
        .violation(
            ReplicaAnomaly.DECREASED_REVISION,
            "",
            () -> describe(history, inversion),
            inversion.earlier(),
            inversion.later())
        .with(
            About.NOTHING.withRevisions(
                RevisionOrder.revision(history, inversion.later()),
                RevisionOrder.revision(history, inversion.earlier())));
  }

  private static String describe(History history, Inversion inversion) {
    return "%s, after %s"
        .formatted(describe(history, inversion.later()), describe(history, inversion.earlier()));
  }

  private static String describe(History history, int event) {
    String node = history.node(event);
    return "%s's %s%s returned revision %d at %s"
        .formatted(
            history.clientName(history.process(event)),
            history.f(event),
            node == null ? "" : " through " + node,
            RevisionOrder.revision(history, event),
            Times.instant(history.timeNanos(event)));
  }
}
