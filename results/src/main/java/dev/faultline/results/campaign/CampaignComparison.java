package dev.faultline.results.campaign;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.ConfigurationTrend.CampaignTotals;
import dev.faultline.results.series.Assessment;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A campaign with the earlier ones: its findings, and the trend of each configuration. */
public final class CampaignComparison {

  private final StoredCampaign current;
  private final List<StoredCampaign> campaigns;
  private final List<ConfigurationTrend> configurationTrends;
  private final Assessment assessment;

  /** Compares the campaign {@code current} with the {@code earlier} ones, the oldest first. */
  public CampaignComparison(
      StoredCampaign current, List<StoredCampaign> earlier, Assessment assessment) {
    Campaign campaign = current.campaign();
    this.assessment = assessment;
    this.current =
        new StoredCampaign(current.directory(), campaign.withFindings(assessment.summaries()));
    this.campaigns = Stream.concat(earlier.stream(), Stream.of(this.current)).toList();
    this.configurationTrends = computeTrends();
  }

  /** Returns the current campaign, with its findings. */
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

  public Assessment assessment() {
    return assessment;
  }

  /** Returns the last stored runs of each finding that this campaign reports. */
  public List<Path> exampleRuns() {
    return assessment.findings().stream()
        .flatMap(finding -> assessment.samplesOf(finding).stream())
        .flatMap(sample ->
            campaigns.stream()
                .flatMap(each -> sample.directoryIn(each.directory().path()).stream()))
        .toList();
  }
}
