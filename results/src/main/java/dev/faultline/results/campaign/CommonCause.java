package dev.faultline.results.campaign;

import dev.faultline.results.FindingKind;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Describes what all failed runs of a campaign have in common. One bug can have many symptoms, and
 * it helps to know, for example, that five findings occur only in runs with kills.
 */
final class CommonCause {

  private CommonCause() {}

  /**
   * Returns the result of {@link #of} as a complete sentence, or an empty string if that is empty.
   */
  static String sentence(Campaign campaign) {
    String cause = of(campaign);
    if (cause.isEmpty()) {
      return "";
    }
    return hasOneFailedRun(campaign)
        ? cause.substring(0, 1).toUpperCase(Locale.ROOT) + cause.substring(1) + "."
        : "Common factor: " + cause + ".";
  }

  /** Reports whether exactly one run failed. */
  static boolean hasOneFailedRun(Campaign campaign) {
    return failedOrPassedCells(campaign, true).size() == 1;
  }

  /**
   * Returns a clause that describes what the failed runs have in common, or an empty string if
   * nothing distinguishes them.
   */
  static String of(Campaign campaign) {
    List<CampaignCell> failed = failedOrPassedCells(campaign, true);
    if (failed.isEmpty()) {
      return "";
    }
    Set<String> bugs = new LinkedHashSet<>();
    failed.forEach(cell -> bugs.add(cell.deviation() == null ? "" : cell.deviation()));
    if (bugs.size() == 1 && !bugs.contains("")) {
      return "the bug '%s' was injected on purpose".formatted(bugs.iterator().next())
          + (failed.size() == 1 ? "" : " in all failed runs");
    }
    if (failed.size() < 2) {
      return "";
    }
    String subject = "all " + NumberText.count(failed.size()) + " failed runs";
    Set<String> sharedFailures = attributesSharedByAll(failed, CommonCause::nodeFailures);
    if (!sharedFailures.isEmpty()) {
      return subject + " have the same finding (" + sharedFailures.iterator().next() + ")";
    }
    List<CampaignCell> passed = failedOrPassedCells(campaign, false);
    Set<String> traits = attributesSharedByAll(failed, CommonCause::traits);
    passed.forEach(cell -> traits.removeAll(traits(cell)));
    return passed.isEmpty() || traits.isEmpty()
        ? ""
        : "%s have %s, unlike the %s that passed"
            .formatted(
                subject,
                ScreenText.joinWithAnd(List.copyOf(traits)),
                NumberText.count(passed.size()));
  }

  private static List<CampaignCell> failedOrPassedCells(Campaign campaign, boolean selectFailed) {
    return campaign.cells().stream()
        .filter(cell -> {
          RunOutcome outcome = cell.outcome();
          return outcome != null && (selectFailed ? outcome.failed() : outcome.passed());
        })
        .toList();
  }

  /** Returns the attributes in which configurations can differ. */
  private static List<String> traits(CampaignCell cell) {
    List<String> traits = new ArrayList<>();
    cell.faults().forEach(fault -> traits.add("the fault " + fault));
    traits.add("the system " + cell.describeSystem());
    traits.add("the workload " + cell.workload());
    traits.add(cell.cluster() + " clusters");
    traits.add(NumberText.count(cell.nodes(), "node"));
    return traits;
  }

  /**
   * Returns the titles of the run's crashes, invariant violations and internal errors, as the nodes
   * reported them.
   */
  private static List<String> nodeFailures(CampaignCell cell) {
    return Objects.requireNonNull(cell.outcome()).kinds().stream()
        .filter(kind -> kind.checker().equals("logs"))
        .map(FindingKind::title)
        .toList();
  }

  private static Set<String> attributesSharedByAll(
      List<CampaignCell> cells, Function<CampaignCell, List<String>> attributesOf) {
    Set<String> shared = new LinkedHashSet<>(attributesOf.apply(cells.getFirst()));
    cells.forEach(cell -> shared.retainAll(attributesOf.apply(cell)));
    return shared;
  }
}
