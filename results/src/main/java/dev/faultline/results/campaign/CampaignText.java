package dev.faultline.results.campaign;

import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.ConfigurationTrend.Tally;
import dev.faultline.results.series.SeriesReport;
import dev.faultline.results.text.MessageMask;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The descriptions of a campaign that terminal, Markdown and HTML reports share. */
public final class CampaignText {

  /**
   * The verdict of a campaign that is still running or was interrupted, and has found no unaccepted
   * violation.
   */
  public static final String UNFINISHED = "UNFINISHED";

  private static final DateTimeFormatter MINUTE_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int MAX_LISTED_CONFIGURATIONS = 3;
  private static final double MIN_REPORTED_SLOWDOWN = 1.25;

  private CampaignText() {}

  /** Returns the overall verdict: INVALID, UNFINISHED, VALID or UNKNOWN. */
  public static String verdict(Campaign campaign) {
    return campaign.hasOpenFinding() || Tally.of(campaign.cells()).failed() > accepted(campaign)
        ? "INVALID"
        : campaign.ended() == null
            ? UNFINISHED
            : campaign.exitCode() == ExitCode.VALID ? "VALID" : "UNKNOWN";
  }

  /** Returns the number of runs that had only accepted findings. */
  private static int accepted(Campaign campaign) {
    return (int) campaign.cells().stream().filter(campaign::accepts).count();
  }

  /** Returns how the runs ended, and what else keeps the campaign from passing. */
  static String outcome(Campaign campaign) {
    boolean hasOtherGap =
        verdict(campaign).equals("UNKNOWN") && campaign.untestedConfigurations().isEmpty();
    return describeRuns(campaign)
        + campaign.describeGap().filter(_ -> hasOtherGap).map(", but "::concat).orElse("")
        + nameSkipped(campaign);
  }

  /** Names all that did not run. A whole entry of the matrix is shortened to {@code NAME.*}. */
  private static String nameSkipped(Campaign campaign) {
    List<String> all =
        new ArrayList<>(campaign.skipped().stream().map(SkippedConfiguration::name).toList());
    long unstarted = 0;
    if (campaign.ended() != null) {
      all.addAll(campaign.untestedConfigurations());
      unstarted = campaign.shardCells().stream().filter(cell -> cell.outcome() == null).count();
    }
    Set<String> names = new LinkedHashSet<>();
    for (String name : all) {
      String entry = name.substring(0, name.indexOf('.') + 1);
      boolean isWhole =
          !entry.isEmpty()
              && all.stream().filter(other -> other.startsWith(entry)).count() > 1
              && campaign.executedConfigurations().noneMatch(other -> other.startsWith(entry));
      names.add(isWhole ? entry + "*" : name);
    }
    if (unstarted > 0) {
      names.add(NumberText.count(unstarted, "run"));
    }
    return names.isEmpty() ? "" : "; skipped " + ScreenText.joinWithAnd(List.copyOf(names));
  }

  /** Returns a sentence for each group of configurations that were skipped for one reason. */
  static List<String> describeSkipped(List<SkippedConfiguration> skipped) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    skipped.forEach(
        each -> byReason.computeIfAbsent(reason(each), _ -> new ArrayList<>()).add(each.name()));
    return byReason.entrySet().stream()
        .map(group -> configurations(group.getValue()) + ": " + group.getKey())
        .toList();
  }

  static String reason(SkippedConfiguration skipped) {
    return skipped.reason()
        + (skipped.ranBefore()
            ? ". It ran before; make it run again, remove it from the campaign file, or use another --out"
            : "");
  }

  /** Returns a one-line summary of the findings and the runs' outcomes, for a list of campaigns. */
  public static String summaryLine(Campaign campaign) {
    return (campaign.findings().isEmpty() ? "" : SeriesReport.count(campaign.findings()) + "; ")
        + outcome(campaign);
  }

  /** Returns how the runs ended: {@code 27 of 30 runs passed, 3 were inconclusive}. */
  public static String describeRuns(Campaign campaign) {
    if (!campaign.shard().unsharded() && campaign.shardCells().isEmpty()) {
      return "this shard got no runs, because there are more shards than runs";
    }
    Tally tally = Tally.of(campaign.cells());
    List<String> parts = new ArrayList<>();
    parts.add(
        tally.allPassed()
            ? tally.runs() == 1 ? "the only run passed" : "all " + tally.runs() + " runs passed"
            : tally.passed() + " of " + NumberText.count(tally.runs(), "run") + " passed");
    int accepted = accepted(campaign);
    if (tally.failed() > accepted) {
      parts.add(tally.failed() - accepted + " failed");
    }
    if (accepted > 0) {
      parts.add(accepted + " had only accepted findings");
    }
    if (tally.inconclusive() > 0) {
      parts.add(
          tally.inconclusive() + (tally.inconclusive() == 1 ? " was" : " were") + " inconclusive");
    }
    int untested = campaign.ended() == null ? 0 : campaign.untestedConfigurations().size();
    return ScreenText.joinWithAnd(parts)
        + (untested == 0
            ? ""
            : ", but " + NumberText.count(untested, "configuration") + " never ran");
  }

  /** Describes how many runs did not start, and why. Returns an empty string if all did. */
  static String describeUnstartedRuns(Campaign campaign) {
    List<CampaignCell> cells = campaign.shardCells();
    long unstarted = cells.stream().filter(cell -> cell.outcome() == null).count();
    if (unstarted == 0) {
      return "";
    }
    return "%s of %s did not start: %s"
        .formatted(
            NumberText.count(unstarted),
            NumberText.count(cells.size(), "run"),
            notStartedReason(campaign));
  }

  /** Describes the inconclusive runs that were replaced. Returns an empty string if none was. */
  static String describeReplacedRuns(Campaign campaign) {
    List<RunOutcome> replaced =
        campaign.cells().stream().flatMap(cell -> cell.replacedAttempts().stream()).toList();
    return replaced.isEmpty()
        ? ""
        : NumberText.count(replaced.size(), "inconclusive run")
            + " got another seed; the first: "
            + replaced.getFirst().headline();
  }

  /**
   * Lists the system's own assertions that should be reached in at least one run but never were.
   * Returns an empty string if there are none.
   */
  static String describeUnreachedAssertions(Campaign campaign) {
    Map<String, Boolean> reached = new TreeMap<>();
    campaign
        .outcomes()
        .forEach(outcome ->
            outcome
                .assertions()
                .forEach((message, wasReached) ->
                    reached.merge(message, wasReached, Boolean::logicalOr)));
    reached.values().removeIf(wasReached -> wasReached);
    return reached.isEmpty()
        ? ""
        : "never reached in %s: %s"
            .formatted(
                NumberText.count(campaign.outcomes().size(), "run"),
                String.join("; ", reached.keySet()));
  }

  static String notStartedReason(Campaign campaign) {
    return campaign.ended() == null
        ? "the campaign is still running, was interrupted, or is missing a shard"
        : campaign.hasUnequalShards()
            ? "the shards planned different runs"
            : "the time limit was reached" + describeSlowdown(campaign);
  }

  /** Names slow runs as the cause if some configurations never ran. */
  private static String describeSlowdown(Campaign campaign) {
    long actual = campaign.outcomes().stream().mapToLong(RunOutcome::durationNanos).sum();
    long expected =
        campaign.cells().stream()
            .filter(cell -> cell.outcome() != null)
            .mapToLong(CampaignCell::expectedNanos)
            .sum();
    double factor = (double) actual / Math.max(1, expected);
    return campaign.untestedConfigurations().isEmpty() || factor < MIN_REPORTED_SLOWDOWN
        ? ""
        : String.format(
            Locale.ROOT,
            "; runs took %.1f times their estimate, so the machine is busy or the system is slow",
            factor);
  }

  /**
   * Returns the number of inconclusive runs per reason, in the order of the cells. Reasons that
   * differ only in numbers and names are grouped under the first.
   */
  static Map<String, Integer> inconclusiveReasons(Campaign campaign) {
    Map<String, String> firstReasons = new HashMap<>();
    Map<String, Integer> reasons = new LinkedHashMap<>();
    campaign.outcomes().stream()
        .filter(outcome -> !outcome.conclusive())
        .map(RunOutcome::headline)
        .forEach(reason ->
            reasons.merge(
                firstReasons.computeIfAbsent(MessageMask.apply(reason), _ -> reason),
                1,
                Integer::sum));
    return reasons;
  }

  /**
   * Describes a run with only accepted findings: the reasons for accepting them, and the run's
   * headline.
   */
  static String accepted(Campaign campaign, CampaignCell cell) {
    return cell.context().accepted(cell.symptoms(), campaign.accepted().keySet()).values().stream()
        .map(id -> campaign.accepted().getOrDefault(id, ""))
        .distinct()
        .collect(
            Collectors.joining(
                "; ", "accepted (", "): " + Objects.requireNonNull(cell.outcome()).headline()));
  }

  /** Names the first few of {@code all} configurations, and counts the others. */
  private static String configurations(List<String> all) {
    int more = all.size() - MAX_LISTED_CONFIGURATIONS;
    return (all.size() == 1 ? "configuration " : "configurations ")
        + (more <= 1
            ? String.join(", ", all)
            : String.join(", ", all.subList(0, MAX_LISTED_CONFIGURATIONS))
                + " and "
                + more
                + " others");
  }

  /** Identifies a campaign for readers, by its start time and what was tested. */
  static String describeCampaign(StoredCampaign stored) {
    String tested = testedVersions(stored.campaign());
    return formatUtcToMinute(stored.campaign().started())
        + (tested.isEmpty() ? "" : " (" + tested + ")");
  }

  /** Returns what was tested: the user's label, or else the systems' versions. */
  static String testedVersions(Campaign campaign) {
    return campaign.label() != null
        ? campaign.label()
        : campaign.cells().stream()
            .filter(cell -> cell.outcome() != null && !cell.outcome().versions().isEmpty())
            .map(cell -> cell.system() + " " + cell.outcome().versions())
            .distinct()
            .collect(Collectors.joining(", "));
  }

  static String formatUtcToMinute(Instant instant) {
    return MINUTE_FORMAT.format(instant);
  }
}
