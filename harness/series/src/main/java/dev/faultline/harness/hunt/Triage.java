package dev.faultline.harness.hunt;

import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.FindingKind;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.RunContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The violations of one run, divided into those that the user has accepted and the others. A
 * violation has the same identifier as in a campaign, so one file of accepted findings serves both.
 *
 * @param unaccepted the violations that are not accepted, the most important first
 * @param accepted the identifiers of the accepted violations
 * @param all all its violations, the most important first
 */
record Triage(List<Identity> unaccepted, List<String> accepted, List<Identity> all) {

  static final Triage NONE = new Triage(List.of(), List.of(), List.of());

  static Triage of(Scenario scenario, SimulatedRun run, Set<String> acceptedIds) {
    List<Identity> all = SystemNames.symptoms(scenario, run.results());
    if (all.isEmpty()) {
      return NONE;
    }
    Map<Identity, String> accepted =
        RunContext.of(SystemNames.of(scenario), run.history(), run.results())
            .accepted(all, acceptedIds);
    return new Triage(
        all.stream().filter(each -> !accepted.containsKey(each)).toList(),
        accepted.values().stream().distinct().toList(),
        all);
  }

  /** Returns the violation under which the run is reported, if there is any. */
  Optional<Identity> firstUnaccepted() {
    return unaccepted.stream().findFirst();
  }

  /**
   * Keeps a frequent bug from hiding a rare one in the same run. If the first violation is among
   * the {@code reported} kinds, a later one with a new symptom takes its place. Violations without
   * a symptom do not, because they are often consequences of the first.
   */
  Triage preferringNew(Set<FindingKind> reported) {
    if (firstUnaccepted().filter(first -> reported.contains(first.kind())).isEmpty()) {
      return this;
    }
    List<Identity> ordered = new ArrayList<>(unaccepted);
    ordered.sort(
        Comparator.comparing(each ->
            !each.kind().hasSymptom() || reported.stream().anyMatch(each.kind()::resembles)));
    return new Triage(ordered, accepted, all);
  }

  /** Returns whether the run has violations, and all of them are accepted. */
  boolean isAccepted() {
    return unaccepted.isEmpty() && !accepted.isEmpty();
  }
}
