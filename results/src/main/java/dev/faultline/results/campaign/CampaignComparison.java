package dev.faultline.results.campaign;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.results.campaign.CampaignDirectory.Kept;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import dev.faultline.results.campaign.CampaignFinding.Status;
import dev.faultline.results.campaign.PlaceTrend.Night;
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

  private static final double CHANCE = 0.05;

  private final Kept now;
  private final List<Kept> all;
  private final List<PlaceTrend> places;
  private final List<CampaignFinding> findings;

  /**
   * Compares the campaign {@code now} with the {@code earlier} ones, which are ordered oldest
   * first.
   */
  public CampaignComparison(Kept now, List<Kept> earlier) {
    this.now = now;
    this.all = Stream.concat(earlier.stream(), Stream.of(now)).toList();
    this.places = trends();
    this.findings = compare();
  }

  public Kept now() {
    return now;
  }

  public List<Kept> campaigns() {
    return all;
  }

  /** Returns the run totals of each campaign, in the order of {@link #campaigns}. */
  public List<Night> nights() {
    return all.stream().map(kept -> Night.of(kept, kept.campaign().cells())).toList();
  }

  /** Returns the trend of each configuration in this shard, in the campaign's order. */
  public List<PlaceTrend> places() {
    return places;
  }

  private List<PlaceTrend> trends() {
    return now.campaign().shardCells().stream()
        .collect(groupingBy(Cell::place, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(place ->
            new PlaceTrend(
                place.getValue(), nights(place.getValue().getFirst()::hasSameConfiguration)))
        .toList();
  }

  /**
   * Returns each campaign's totals for the cells that match {@code some}. Earlier campaigns that
   * ran none of them are omitted.
   */
  private List<Night> nights(Predicate<Cell> some) {
    return all.stream()
        .map(kept -> Night.of(kept, kept.campaign().cells().stream().filter(some).toList()))
        .filter(night -> night.tally().runs() > 0 || night.kept().equals(now))
        .toList();
  }

  /** Returns the findings to report, the most urgent first. */
  public List<CampaignFinding> findings() {
    return findings;
  }

  private List<CampaignFinding> compare() {
    Map<Identity, Identity> renamed = new HashMap<>();
    all.stream()
        .flatMap(kept -> kept.campaign().cells().stream())
        .flatMap(cell -> Identity.allIn(cell).stream())
        .forEach(identity ->
            identity.earlier().stream()
                .filter(before -> !before.equals(identity))
                .forEach(before -> renamed.putIfAbsent(before, identity)));
    // A finding is accepted by the identifier that its run has, so current ones are not renamed.
    current().forEach(renamed::remove);
    Map<Identity, List<Seen>> seen = new LinkedHashMap<>();
    for (Kept kept : all) {
      for (Cell cell : kept.campaign().cells()) {
        Identity.allIn(cell).stream()
            .map(identity -> renamed.getOrDefault(identity, identity))
            .distinct()
            .forEach(identity ->
                seen.computeIfAbsent(identity, unused -> new ArrayList<>())
                    .add(new Seen(kept, cell)));
      }
    }
    return seen.entrySet().stream()
        .flatMap(found -> finding(representative(found.getKey()), found.getValue()).stream())
        .sorted(
            Comparator.comparing(CampaignFinding::status)
                .thenComparing(finding -> finding.foundWith().isPresent())
                .thenComparing(Comparator.comparingInt(CampaignFinding::runs).reversed()))
        .toList();
  }

  /**
   * Returns an occurrence of {@code identity} in this campaign, preferring one that is not
   * accepted. The identifier of an earlier release may accept it in only one version or workload.
   */
  private Identity representative(Identity identity) {
    return current()
        .filter(identity::equals)
        .min(Comparator.comparing(each -> now.campaign().accepts(each)))
        .orElse(identity);
  }

  private Stream<Identity> current() {
    return now.campaign().cells().stream().flatMap(cell -> Identity.allIn(cell).stream());
  }

  /** Returns a warning for each finding that only a broad identifier accepts. */
  List<String> broadAcceptances() {
    return current()
        .flatMap(each -> each.broadAcceptance(now.campaign().accepted().keySet()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns the short names of accepted findings that appear in no campaign, with the reasons for
   * accepting them.
   */
  Map<String, String> acceptedUnseen() {
    Map<String, String> unseen = new LinkedHashMap<>(now.campaign().accepted());
    for (Kept kept : all) {
      kept.campaign().cells().stream()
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
    return now.campaign().cells().stream()
        .flatMap(cell -> Identity.allIn(cell).stream().limit(1))
        .anyMatch(
            other -> other.hasSameSubject(identity) && other.kind().resembles(identity.kind()));
  }

  private record Seen(Kept kept, Cell cell) {}

  /**
   * Returns the run that shows a finding best, preferring one in which it is the main finding.
   * Every finding of the current campaign has such a run, because each must be fixed or accepted. A
   * finding that is gone is reported only if it was a main finding or is accepted.
   */
  private Optional<Cell> example(Identity identity, List<Cell> present, boolean gone) {
    Predicate<Cell> first = cell -> Identity.allIn(cell).getFirst().equals(identity);
    Predicate<Cell> firstOfOthers =
        cell ->
            Identity.allIn(cell).stream()
                .filter(other -> !now.campaign().accepts(other))
                .findFirst()
                .equals(Optional.of(identity));
    Predicate<Cell> any = unused -> !gone || now.campaign().accepts(identity);
    return Stream.of(first, firstOfOthers, any)
        .flatMap(wanted -> present.stream().filter(wanted))
        .findFirst();
  }

  private Optional<CampaignFinding> finding(Identity identity, List<Seen> seen) {
    Kept last = seen.getLast().kept();
    List<Cell> present =
        seen.stream().filter(run -> run.kept().equals(last)).map(Seen::cell).toList();
    Optional<Cell> example = example(identity, present, !last.equals(now));
    if (example.isEmpty()) {
      return Optional.empty();
    }
    List<String> named = present.stream().map(Cell::place).distinct().toList();
    Predicate<Cell> again =
        cell -> seen.stream().anyMatch(run -> run.cell().hasSameConfiguration(cell));
    int tried =
        (int)
            last.campaign().cells().stream()
                .filter(cell -> cell.outcome() != null && named.contains(cell.place()))
                .count();
    Kept first = seen.getFirst().kept();
    List<Night> nights = nights(again);
    return status(
            identity,
            seen,
            nights(again.and(cell -> !cell.hasOlderVersionThan(seen.getFirst().cell()))))
        .map(status ->
            new CampaignFinding(
                status,
                identity,
                example.get(),
                last,
                present.size(),
                tried,
                named,
                first,
                nights.stream()
                    .takeWhile(night -> !night.kept().equals(first))
                    .filter(night -> night.tally().good())
                    .reduce((unused, later) -> later)
                    .map(Night::kept)
                    .orElse(null),
                now.campaign().reason(identity)));
  }

  /**
   * Returns the status of a finding, or empty if it already counted as fixed before this campaign,
   * or its configurations are no longer run. An accepted finding is reported as fixed for as long
   * as it remains accepted.
   */
  private Optional<Status> status(Identity identity, List<Seen> seen, List<Night> nights) {
    Kept first = seen.getFirst().kept();
    Kept last = seen.getLast().kept();
    boolean accepted = now.campaign().accepts(identity);
    if (last.equals(now)) {
      return Optional.of(
          accepted ? Status.ACCEPTED : first.equals(now) ? Status.NEW : Status.KNOWN);
    }
    int from = all.indexOf(first);
    int to = all.indexOf(last);
    int tried = 0;
    int since = 0;
    for (Night night : nights) {
      int at = all.indexOf(night.kept());
      int decided = night.tally().decided();
      tried += at >= from && at <= to ? decided : 0;
      since += at > to && at < all.size() - 1 ? decided : 0;
    }
    int today = nights.getLast().tally().decided();
    // Add one to the denominator: a bug that appeared in its only run need not appear in every run.
    double share = (double) seen.size() / (tried + 1);
    if (today == 0 || (!accepted && Math.pow(1 - share, since) < CHANCE)) {
      return Optional.empty();
    }
    boolean fixed =
        Math.pow(1 - share, since + today) < CHANCE && !resemblesCurrentFinding(identity);
    return Optional.of(fixed ? Status.FIXED : Status.UNSEEN);
  }
}
