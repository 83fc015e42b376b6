package dev.faultline.results.campaign;

import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.RunContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Presents stored campaigns, also those of earlier releases, as the nights of a series. */
public final class CampaignSeries {
  private CampaignSeries() {}

  public static Night night(Campaign campaign) {
    Campaign.Inputs inputs = campaign.inputs();
    return Night.of(
        campaign.started(),
        Objects.requireNonNullElse(campaign.label(), ""),
        inputs == null ? campaign.started().toString() : inputs.buildChecksum(),
        campaign.cells().stream()
            .map(cell -> cell.options().getOrDefault("arguments", ""))
            .distinct()
            .sorted()
            .collect(Collectors.joining("\n")));
  }

  /** Returns the stored observations of a campaign, with the runs that have finished since. */
  public static Observations observations(StoredCampaign stored) throws IOException {
    return addRuns(Observations.read(stored.directory().path()), stored);
  }

  /** Adds the finished runs of a campaign that {@code all} lacks, and returns that. */
  public static Observations addRuns(Observations all, StoredCampaign stored) throws IOException {
    return addRuns(all, stored, Map.of(), Map.of());
  }

  private static Observations addRuns(
      Observations all,
      StoredCampaign stored,
      Map<String, String> systemsByFile,
      Map<FindingKind, FindingKind> renamed)
      throws IOException {
    for (CampaignCell cell : stored.campaign().cells()) {
      RunOutcome outcome = cell.outcome();
      if (outcome == null || !all.addSource(cell.name())) {
        continue;
      }
      if (cell.hunts() && outcome.directory() != null) {
        Path hunt = stored.directory().path().resolve(outcome.directory());
        all.add(Observations.read(hunt), run -> outcome.directory() + "/" + run);
        continue;
      }
      RunContext context = cell.context();
      if (outcome.context() == null) {
        String system = systemsByFile.getOrDefault(cell.describeSystem(), context.system());
        context = RunContext.of(system, context.conditions());
      }
      String key = configurationKey(cell, context.system());
      all.addRun(key, outcome.conclusive() ? key : "");
      List<Identity> symptoms =
          cell.symptoms().stream()
              .map(each ->
                  new Identity(
                      each.system(),
                      each.workload(),
                      renamed.getOrDefault(each.kind(), each.kind())))
              .toList();
      Failure.allIn(
              context,
              symptoms,
              key,
              1,
              Reproducer.of(key, Map.of("seed", cell.seed())),
              outcome.headline())
          .forEach(each -> all.add(each.storedIn(outcome.directory())));
    }
    return all;
  }

  /** See {@link Reproducer#configurationKey}. The length of a hunt does not change its runs. */
  public static String configurationKey(CampaignCell cell, String system) {
    Map<String, String> options = new TreeMap<>(cell.options());
    options.remove(CampaignCell.HUNT);
    return Reproducer.configurationKey(cell.configuration(), system, options);
  }

  /**
   * Rebuilds the ledger from the {@code earlier} campaigns, oldest first. Damaged ones are left
   * out.
   */
  public static Ledger ledger(List<StoredCampaign> earlier, Campaign current) throws IOException {
    // Earlier releases named a system after its file.
    Map<String, String> systemsByFile = new TreeMap<>();
    current.cells().stream()
        .filter(cell -> cell.outcome() != null && cell.outcome().context() != null)
        .forEach(cell -> systemsByFile.put(cell.describeSystem(), cell.context().system()));
    Map<FindingKind, FindingKind> renamed = renamedKinds(earlier, current);
    Ledger ledger = Ledger.EMPTY;
    for (StoredCampaign each :
        earlier.subList(Math.max(0, earlier.size() - Ledger.MAX_NIGHTS), earlier.size())) {
      try {
        ledger =
            new Assessment(
                    ledger,
                    night(each.campaign()),
                    addRuns(
                        Observations.read(each.directory().path()), each, systemsByFile, renamed),
                    each.campaign().accepted())
                .ledger();
      } catch (StoredResultsException _) {
        // Its findings are then reported as new.
      }
    }
    return ledger;
  }

  /**
   * Maps the broader kinds that earlier releases stored to the first precise one that has occurred
   * since.
   */
  private static Map<FindingKind, FindingKind> renamedKinds(
      List<StoredCampaign> earlier, Campaign current) {
    Map<FindingKind, FindingKind> renamed = new HashMap<>();
    Stream.concat(earlier.stream().map(StoredCampaign::campaign), Stream.of(current))
        .flatMap(each -> each.outcomes().stream())
        .flatMap(each -> each.kinds().stream())
        .forEach(kind ->
            FindingKinds.earlierNames(kind).stream()
                .map(name -> FindingKinds.named(kind.checker(), name))
                .filter(former -> !former.equals(kind))
                .forEach(former -> renamed.putIfAbsent(former, kind)));
    current.outcomes().forEach(outcome -> outcome.kinds().forEach(renamed::remove));
    return renamed;
  }
}
