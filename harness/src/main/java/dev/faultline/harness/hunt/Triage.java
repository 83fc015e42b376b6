package dev.faultline.harness.hunt;

import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The violations of one run, divided into those that the user has accepted and the others. A
 * violation has the same identifier as in a campaign, so one file of accepted findings serves both.
 *
 * @param open the most important violation that is not accepted, if there is any
 * @param accepted the identifiers of the accepted violations
 */
record Triage(Optional<Identity> open, List<String> accepted) {

  static final Triage NONE = new Triage(Optional.empty(), List.of());

  static Triage of(Scenario scenario, List<CheckResult> results, Set<String> acceptedIds) {
    String system =
        (scenario.system() instanceof SystemChoice.UserFile file
                ? file.baseName()
                : scenario.cluster().system())
            + scenario.cluster().options().deviation().map(" with "::concat).orElse("");
    List<Identity> open = new ArrayList<>();
    List<String> accepted = new ArrayList<>();
    for (FindingKind kind : FindingKind.allIn(results)) {
      Identity violation = new Identity(system, scenario.workload(), kind);
      violation.names().stream()
          .filter(acceptedIds::contains)
          .findFirst()
          .ifPresentOrElse(accepted::add, () -> open.add(violation));
    }
    return new Triage(open.stream().findFirst(), accepted);
  }

  /** Returns whether the run has violations, and all of them are accepted. */
  boolean isAccepted() {
    return open.isEmpty() && !accepted.isEmpty();
  }
}
