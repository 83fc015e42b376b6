package dev.faultline.results.campaign;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import dev.faultline.results.campaign.CampaignFinding.Status;
import dev.faultline.results.campaign.ConfigurationTrend.CampaignTotals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares a campaign with earlier ones: which findings are new, known or fixed, and the trend of
 * each configuration. Immutable.
 *
 * <p>A bug that appears in one run out of three is not fixed just because one campaign missed it.
 * It counts as fixed once enough runs of its configurations have passed to have found it with 95%
 * probability, given how often it appeared before.
 */
public final class CampaignComparison {

  private static final double MAX_MISS_PROBABILITY = 0.05;

  private final StoredCampaign current;
  private final List<StoredCampaign> campaigns;
  private final List<ConfigurationTrend> configurationTrends;
  private final List<CampaignFinding> findings;

  /**
   * Compares the campaign {@code current} with the {@code earlier} ones, which are ordered oldest
   * first.
   */
  public CampaignComparison(StoredCampaign current, List<StoredCampaign> earlier) {
    this.current = current;
    this.campaigns = Stream.concat(earlier.stream(), Stream.of(current)).toList();
    this.configurationTrends = computeTrends();
    this.findings = computeFindings();
  }

  public StoredCampaign current() {
    return current;
  }

  public List<StoredCampaign> campaigns() {
    return campaigns;
  }

  /** Returns the run totals of each campaign, in the order of {@link #campaigns}. */
  public List<CampaignTotals> totals() {
    return campaigns.stream()
        .map(stored -> CampaignTotals.of(stored, stored.campaign().cells()))
        .toList();
  }

  /** Returns the trend of each configuration in this shard, in the campaign's order. */
  public List<ConfigurationTrend> configurationTrends() {
    return configurationTrends;
  }

  private List<ConfigurationTrend> computeTrends() {
    return current.campaign().shardCells().stream()
        .collect(groupingBy(CampaignCell::configuration, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(configuration ->
            new ConfigurationTrend(
                configuration.getValue(),
                totals(configuration.getValue().getFirst()::hasSameConfiguration)))
        .toList();
  }

  /**
   * Returns each campaign's totals for the cells that match {@code cellFilter}. Earlier campaigns
   * that ran none of them are omitted.
   */
  private List<CampaignTotals> totals(Predicate<CampaignCell> cellFilter) {
    return campaigns.stream()
        .map(stored ->
            CampaignTotals.of(
                stored, stored.campaign().cells().stream().filter(cellFilter).toList()))
        .filter(campaignTotals ->
            campaignTotals.tally().runs() > 0 || campaignTotals.stored().equals(current))
        .toList();
  }

  /** Returns the findings to report, the most urgent first. */
  public List<CampaignFinding> findings() {
    return findings;
  }

  private List<CampaignFinding> computeFindings() {
    Map<Identity, Identity> renamed = new HashMap<>();
    campaigns.stream()
        .flatMap(stored -> stored.campaign().cells().stream())
        .flatMap(cell -> Identity.allIn(cell).stream())
        .forEach(identity ->
            identity.legacyIdentities().stream()
                .filter(legacy -> !legacy.equals(identity))
                .forEach(legacy -> renamed.putIfAbsent(legacy, identity)));
    // A finding is accepted by the identifier that its run has, so current ones are not renamed.
    currentIdentities().forEach(renamed::remove);
    Map<Identity, List<Occurrence>> occurrences = new LinkedHashMap<>();
    for (StoredCampaign stored : campaigns) {
      for (CampaignCell cell : stored.campaign().cells()) {
        Identity.allIn(cell).stream()
            .map(identity -> renamed.getOrDefault(identity, identity))
            .distinct()
            .forEach(identity ->
                occurrences
                    .computeIfAbsent(identity, unused -> new ArrayList<>())
                    .add(new Occurrence(stored, cell)));
      }
    }
    return occurrences.entrySet().stream()
        .flatMap(
            found -> findingIfReportable(representative(found.getKey()), found.getValue()).stream())
        .sorted(
            Comparator.comparing(CampaignFinding::status)
                .thenComparing(finding -> finding.otherMainFinding().isPresent())
                .thenComparing(Comparator.comparingInt(CampaignFinding::failingRuns).reversed()))
        .toList();
  }

  /**
   * Returns an occurrence of {@code identity} in this campaign, preferring one that is not
   * accepted. The identifier of an earlier release may accept it in only one version or workload.
   */
  private Identity representative(Identity identity) {
    return currentIdentities()
        .filter(identity::equals)
        .min(Comparator.comparing(each -> current.campaign().accepts(each)))
        .orElse(identity);
  }

  private Stream<Identity> currentIdentities() {
    return current.campaign().cells().stream().flatMap(cell -> Identity.allIn(cell).stream());
  }

  /** Returns a warning for each finding that only a broad identifier accepts. */
  List<String> broadAcceptances() {
    return currentIdentities()
        .flatMap(
            each -> each.broadAcceptanceWarning(current.campaign().accepted().keySet()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns the short names of accepted findings that appear in no campaign, with the reasons for
   * accepting them.
   */
  Map<String, String> acceptedUnseen() {
    Map<String, String> unseen = new LinkedHashMap<>(current.campaign().accepted());
    for (StoredCampaign stored : campaigns) {
      stored.campaign().cells().stream()
          .flatMap(cell -> Identity.allIn(cell).stream())
          .forEach(identity -> unseen.keySet().removeAll(identity.names()));
    }
    return unseen;
  }

  /**
   * Reports whether the main finding of a current run resembles {@code identity}, and so may be
   * another symptom of the same bug.
   */
  private boolean resemblesCurrentFinding(Identity identity) {
    return current.campaign().cells().stream()
        .flatMap(cell -> Identity.allIn(cell).stream().limit(1))
        .anyMatch(
            other -> other.hasSameSubject(identity) && other.kind().resembles(identity.kind()));
  }

  private record Occurrence(StoredCampaign stored, CampaignCell cell) {}

  /**
   * Returns the run that shows a finding best, preferring one in which it is the main finding.
   * Every finding of the current campaign has such a run, because each must be fixed or accepted. A
   * finding that is gone is reported only if it was a main finding or is accepted.
   */
  private Optional<CampaignCell> example(
      Identity identity, List<CampaignCell> failingCells, boolean isAbsentNow) {
    Predicate<CampaignCell> isMainFinding =
        cell -> Identity.allIn(cell).getFirst().equals(identity);
    Predicate<CampaignCell> isFirstUnaccepted =
        cell ->
            Identity.allIn(cell).stream()
                .filter(other -> !current.campaign().accepts(other))
                .findFirst()
                .equals(Optional.of(identity));
    Predicate<CampaignCell> fallback =
        unused -> !isAbsentNow || current.campaign().accepts(identity);
    return Stream.of(isMainFinding, isFirstUnaccepted, fallback)
        .flatMap(wanted -> failingCells.stream().filter(wanted))
        .findFirst();
  }

  private Optional<CampaignFinding> findingIfReportable(
      Identity identity, List<Occurrence> occurrences) {
    StoredCampaign last = occurrences.getLast().stored();
    List<CampaignCell> failingCells =
        occurrences.stream()
            .filter(run -> run.stored().equals(last))
            .map(Occurrence::cell)
            .toList();
    Optional<CampaignCell> example = example(identity, failingCells, !last.equals(current));
    if (example.isEmpty()) {
      return Optional.empty();
    }
    List<String> configurations =
        failingCells.stream().map(CampaignCell::configuration).distinct().toList();
    Predicate<CampaignCell> sameConfiguration =
        cell -> occurrences.stream().anyMatch(run -> run.cell().hasSameConfiguration(cell));
    int totalRuns =
        (int)
            last.campaign().cells().stream()
                .filter(
                    cell -> cell.outcome() != null && configurations.contains(cell.configuration()))
                .count();
    StoredCampaign first = occurrences.getFirst().stored();
    List<CampaignTotals> totals = totals(sameConfiguration);
    return status(
            identity,
            occurrences,
            totals(
                sameConfiguration.and(
                    cell -> !cell.hasOlderVersionThan(occurrences.getFirst().cell()))))
        .map(status ->
            new CampaignFinding(
                status,
                identity,
                example.get(),
                last,
                failingCells.size(),
                totalRuns,
                configurations,
                first,
                totals.stream()
                    .takeWhile(campaignTotals -> !campaignTotals.stored().equals(first))
                    .filter(campaignTotals -> campaignTotals.tally().allPassed())
                    .reduce((unused, later) -> later)
                    .map(CampaignTotals::stored)
                    .orElse(null),
                current.campaign().acceptanceReason(identity)));
  }

  /**
   * Returns the status of a finding, or empty if it already counted as fixed before this campaign,
   * or its configurations are no longer run. An accepted finding is reported as fixed for as long
   * as it remains accepted.
   */
  private Optional<Status> status(
      Identity identity, List<Occurrence> occurrences, List<CampaignTotals> totals) {
    StoredCampaign first = occurrences.getFirst().stored();
    StoredCampaign last = occurrences.getLast().stored();
    boolean accepted = current.campaign().accepts(identity);
    if (last.equals(current)) {
      return Optional.of(
          accepted ? Status.ACCEPTED : first.equals(current) ? Status.NEW : Status.KNOWN);
    }
    int from = campaigns.indexOf(first);
    int to = campaigns.indexOf(last);
    int totalRuns = 0;
    int runsSinceLastSeen = 0;
    for (CampaignTotals campaignTotals : totals) {
      int index = campaigns.indexOf(campaignTotals.stored());
      int conclusive = campaignTotals.tally().conclusive();
      totalRuns += index >= from && index <= to ? conclusive : 0;
      runsSinceLastSeen += index > to && index < campaigns.size() - 1 ? conclusive : 0;
    }
    int currentRuns = totals.getLast().tally().conclusive();
    // Add one to the denominator: a bug that appeared in its only run need not appear in every run.
    double failureRate = (double) occurrences.size() / (totalRuns + 1);
    if (currentRuns == 0
        || (!accepted && Math.pow(1 - failureRate, runsSinceLastSeen) < MAX_MISS_PROBABILITY)) {
      return Optional.empty();
    }
    boolean fixed =
        Math.pow(1 - failureRate, runsSinceLastSeen + currentRuns) < MAX_MISS_PROBABILITY
            && !resemblesCurrentFinding(identity);
    return Optional.of(fixed ? Status.FIXED : Status.UNSEEN);
  }
}
