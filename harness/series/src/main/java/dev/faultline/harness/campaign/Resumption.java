package dev.faultline.harness.campaign;

import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.series.Ledger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Decides whether {@code --resume} may continue a stored campaign. */
public final class Resumption {

  private Resumption() {}

  /**
   * Returns the last campaign in {@code campaignsDirectory} with the name and shard of {@code
   * planned}, if it is unfinished and tests the same thing.
   *
   * @param isSeedGiven whether the user chose the seed, which must then be the same too
   * @param notes receives the reason for not resuming
   */
  public static Optional<StoredCampaign> find(
      Campaign planned, boolean isSeedGiven, Path campaignsDirectory, Consumer<String> notes)
      throws IOException {
    Optional<StoredCampaign> last =
        CampaignDirectory.earlierCampaigns(planned, campaignsDirectory, Ledger.MAX_NIGHTS, _ -> {})
            .reversed()
            .stream()
            .filter(stored -> stored.campaign().shard().equals(planned.shard()))
            .findFirst()
            .filter(stored -> stored.campaign().ended() == null);
    if (last.isEmpty()) {
      notes.accept("no unfinished campaign in " + campaignsDirectory + "; starting a new one");
      return last;
    }
    Optional<String> difference = describeDifference(last.get().campaign(), planned, isSeedGiven);
    difference.ifPresent(description ->
        notes.accept("the unfinished campaign has " + description + "; starting a new one"));
    if (difference.isEmpty() && last.get().campaign().inputs() == null) {
      notes.accept(
          "an earlier release began this campaign, and did not record which build it tests");
    }
    return last.filter(_ -> difference.isEmpty());
  }

  private static Optional<String> describeDifference(
      Campaign stored, Campaign planned, boolean isSeedGiven) {
    Campaign.Inputs before = stored.inputs();
    Campaign.Inputs now = Objects.requireNonNull(planned.inputs());
    if (planned.label() != null && !planned.label().equals(stored.label())) {
      return Optional.of("another label");
    }
    if (isSeedGiven && !Objects.equals(stored.seed(), planned.seed())) {
      return Optional.of("another seed");
    }
    if (before == null
        ? !optionsByCellName(stored).equals(optionsByCellName(planned))
        : !before.configurationChecksum().equals(now.configurationChecksum())) {
      return Optional.of("other configurations or options");
    }
    return before == null || before.buildChecksum().equals(now.buildChecksum())
        ? Optional.empty()
        : Optional.of("another build");
  }

  private static Map<String, Map<String, String>> optionsByCellName(Campaign campaign) {
    Map<String, Map<String, String>> byCell = new TreeMap<>();
    campaign.cells().forEach(cell -> byCell.put(cell.name(), cell.options()));
    return byCell;
  }
}
