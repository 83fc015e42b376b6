package dev.faultline.harness.hunt;

import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The violations of one run, divided into those that the user has accepted and the others. A
 * violation has the same identifier as in a campaign, so one file of accepted findings serves both.
 *
 * @param unaccepted the violations that are not accepted, the most important first
 * @param accepted the identifiers of the accepted violations
 * @param warnings one for each violation that only a broad identifier accepts
 */
record Triage(List<Identity> unaccepted, List<String> accepted, List<String> warnings) {

  static final Triage NONE = new Triage(List.of(), List.of(), List.of());

  static Triage of(Scenario scenario, List<CheckResult> results, Set<String> acceptedIds) {
    String system =
        (scenario.system() instanceof SystemChoice.UserFile file
                ? file.baseName()
                : scenario.cluster().system())
            + scenario.cluster().options().deviation().map(" with "::concat).orElse("");
    List<Identity> unaccepted = new ArrayList<>();
    List<String> accepted = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (FindingKind kind : FindingKind.allIn(results)) {
      Identity violation = new Identity(system, scenario.workload(), kind);
      violation.broadAcceptanceWarning(acceptedIds).ifPresent(warnings::add);
      violation
          .acceptedAs(acceptedIds)
          .ifPresentOrElse(accepted::add, () -> unaccepted.add(violation));
    }
    return new Triage(unaccepted, accepted.stream().distinct().toList(), warnings);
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
    return new Triage(ordered, accepted, warnings);
  }

  /** Returns whether the run has violations, and all of them are accepted. */
  boolean isAccepted() {
    return unaccepted.isEmpty() && !accepted.isEmpty();
  }
}
