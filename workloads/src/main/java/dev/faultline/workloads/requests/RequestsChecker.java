package dev.faultline.workloads.requests;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks each group against the {@link StoreModel}, and all groups against the {@link
 * RevisionBounds}.
 */
final class RequestsChecker implements Checker {

  private final Checker groups = new LinearizabilityChecker(new StoreModel().asModel());

  @Override
  public String name() {
    return groups.name();
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public Finding classify(Finding finding, History history) {
    return RequestSymptoms.classify(finding, history);
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    CheckResult result = groups.check(recording, budget);
    List<Finding> findings = new ArrayList<>();
    try {
      result.findings().forEach(each -> findings.add(WrongFields.addTo(each, recording.history())));
      findings.addAll(RevisionBounds.check(recording.history()));
    } catch (IllegalArgumentException malformedRequest) {
      return result; // The model has reported it.
    }
    if (findings.isEmpty()) {
      return result;
    }
    String claim = findings.getFirst().claim();
    return new CheckResult(
        name(),
        Verdict.invalid(),
        result.findings().isEmpty()
            ? claim
            : result.summary().replace(result.findings().getFirst().claim(), claim),
        findings,
        result.details(),
        result.elapsedNanos(),
        result.peakBytes());
  }
}
