package dev.faultline.harness.campaign;

import com.google.common.collect.Comparators;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.campaign.CampaignCell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Estimates how long the runs of a campaign take, and shortens them to fit a time limit. */
public final class CampaignTime {

  /**
   * The minimum duration of a shortened run. Shorter runs leave no time for faults and recovery.
   */
  private static final Duration MIN_DURATION = Duration.ofSeconds(10);

  /** A shorter hunt of a large program may end before its first run. */
  private static final Duration MIN_HUNT = Duration.ofSeconds(30);

  /** With less time, the faults overlap or end before their effects are seen. */
  private static final Duration MIN_DURATION_PER_FAULT = Duration.ofSeconds(3);

  /**
   * The share of the time for the first run of every configuration. The rest absorbs errors of the
   * estimates, and runs that are replaced.
   */
  private static final double FIRST_ROUND_SHARE = 0.8;

  private CampaignTime() {}

  /** Returns the first run of each configuration. */
  static List<CampaignCell> firstRound(List<CampaignCell> cells) {
    return cells.stream().filter(cell -> cell.repetition() == 1).toList();
  }

  /** Estimates the time that one run of each configuration takes, one after another. */
  public static Duration estimateFirstRound(List<CampaignCell> cells) {
    return Duration.ofNanos(
        firstRound(cells).stream().mapToLong(CampaignCell::expectedNanos).sum());
  }

  /**
   * Estimates the real time that a run takes, including startup, healing, final reads and checking.
   */
  static Duration estimate(ClusterKind kind, Duration workloadDuration) {
    return switch (kind) {
      case PROCESS -> workloadDuration.plusSeconds(15);
      case DOCKER, SSH, EXISTING -> workloadDuration.plusSeconds(30);
      case SIMULATED -> workloadDuration.dividedBy(10).plusSeconds(1);
    };
  }

  /**
   * Returns {@code cells} with their durations scaled down to fit into {@code time}, as far as
   * possible. No run is shortened to less than ten seconds, or three for each of its faults.
   */
  public static List<CampaignCell> shortenToFit(List<CampaignCell> cells, Duration time) {
    long totalNanos = cells.stream().mapToLong(CampaignCell::expectedNanos).sum();
    double factor = (double) time.toNanos() / Math.max(1, totalNanos);
    if (factor >= 1) {
      return cells;
    }
    // Starting and checking a run do not get shorter.
    long overhead =
        firstRound(cells).stream()
            .mapToLong(cell ->
                estimate(CampaignRunner.scenario(cell).cluster().kind(), Duration.ZERO).toNanos())
            .sum();
    factor =
        Math.min(
            factor,
            (time.toNanos() * FIRST_ROUND_SHARE - overhead)
                / Math.max(1, estimateFirstRound(cells).toNanos() - overhead));
    List<CampaignCell> shorter = new ArrayList<>();
    for (CampaignCell cell : cells) {
      Map<String, String> options = new LinkedHashMap<>(cell.options());
      if (cell.hunts()) {
        Duration whole = Duration.ofNanos(cell.expectedNanos());
        Duration limit =
            Comparators.min(
                whole,
                Comparators.max(
                    MIN_HUNT, Duration.ofSeconds(Math.round(whole.toSeconds() * factor))));
        options.put(CampaignCell.HUNT, HumanDuration.format(limit));
        shorter.add(cell.with(options, limit.toNanos()));
        continue;
      }
      Scenario scenario = CampaignRunner.scenario(cell);
      Duration planned = scenario.load().duration();
      Duration scaled = Duration.ofSeconds(Math.round(planned.toSeconds() * factor));
      Duration duration =
          Collections.max(
              List.of(
                  scaled, MIN_DURATION, MIN_DURATION_PER_FAULT.multipliedBy(cell.faults().size())));
      if (duration.compareTo(planned) < 0) {
        options.put(LoadSettings.DURATION.word(), HumanDuration.format(duration));
      }
      Duration effective = duration.compareTo(planned) < 0 ? duration : planned;
      shorter.add(cell.with(options, estimate(scenario.cluster().kind(), effective).toNanos()));
    }
    return shorter;
  }
}
