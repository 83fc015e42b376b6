package dev.faultline.results.series;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds bugs that hide behind a known finding, because they have its harm and need its faults and
 * more.
 *
 * <p>An extra fault can also just help the known bug. So a failure that needs one starts a finding
 * only if such failures were much rarer with an earlier build.
 */
final class HiddenFindings {
  private static final int MAX_EXAMINED_FAILURES = 30;
  private static final double MIN_INCREASE = 2;

  /** The share that marks a fault as helping the known bug. No night can exceed it. */
  private static final double HELPS = 2;

  /** A failure that had {@code extra} faults, which no finding that explains it needs. */
  private record Suspect(Failure failure, Signature finding, Conditions extra) {}

  private final Ledger earlier;
  private final Night night;
  private final Observations observed;
  private final List<Suspect> suspects = new ArrayList<>();

  HiddenFindings(Ledger earlier, Night night, Observations observed) {
    this.earlier = earlier;
    this.night = night;
    this.observed = observed;
    List<Signature> known =
        earlier
            .unfixed()
            .filter(each -> earlier.hiding(each).isEmpty())
            .map(Ledger.Entry::signature)
            .toList();
    Map<Signature, List<Failure>> groups = Grouping.of(observed.failures, known);
    groups.forEach((finding, failures) -> {
      for (Failure failure : failures) {
        Conditions extra =
            groups.keySet().stream()
                .filter(each -> each.explains(failure.signature()))
                .map(Signature::needs)
                .reduce(failure.signature().needs().kinds(), Conditions::minus);
        if (!finding.harm().namesCause()
            && finding.hasSameHarm(failure.signature())
            && !extra.names().isEmpty()) {
          suspects.add(new Suspect(failure, finding, extra));
        }
      }
    });
    suspects.sort(
        Comparator.comparing((Suspect each) -> each.failure.runs() == 0)
            .thenComparingInt(each -> each.extra.names().size()));
  }

  /** Returns the comparison to continue or to begin. */
  Optional<FaultComparison> next(Predicate<Reproducer> canRun) {
    return suspects.stream()
        .filter(each ->
            earlier.entry(each.finding).isPresent() && canRun.test(each.failure.reproducer()))
        .filter(each ->
            each.failure.runs() > 0
                || earlier
                    .unfixed()
                    .anyMatch(entry ->
                        earlier.hiding(entry).isPresent()
                            && entry.signature().explains(each.failure.signature())))
        .limit(MAX_EXAMINED_FAILURES)
        .flatMap(this::openComparisons)
        .findFirst();
  }

  private Stream<FaultComparison> openComparisons(Suspect suspect) {
    boolean isExplained =
        proven(suspect).names().isEmpty()
            && suspects.stream()
                .anyMatch(other ->
                    other.finding.equals(suspect.finding)
                        && !proven(other).names().isEmpty()
                        && suspect.extra.includes(proven(other)));
    List<String> kinds =
        suspect.extra.names().stream()
            .filter(kind -> earlierShare(suspect.finding, kind) < HELPS && mayNeed(suspect, kind))
            .toList();
    if (isExplained || kinds.isEmpty()) {
      return Stream.empty();
    }
    // Usually, one replay shows that all of them are incidental.
    Stream<Conditions> all =
        comparisons(suspect).findAny().isEmpty()
            ? Stream.of(new Conditions(kinds))
            : Stream.empty();
    return Stream.concat(all, kinds.stream().map(kind -> new Conditions(List.of(kind))))
        .map(leftOut ->
            comparisons(suspect)
                .filter(each -> each.leftOut().equals(leftOut))
                .findFirst()
                .orElse(
                    new FaultComparison(
                        suspect.finding, suspect.failure.reproducer(), leftOut, 0, 0, false)))
        .filter(each -> !each.showsNeed() && !each.isAbandoned());
  }

  private Stream<FaultComparison> comparisons(Suspect suspect) {
    return observed.comparisons.stream()
        .filter(each -> each.finding().equals(suspect.finding) && each.isAbout(suspect.failure));
  }

  private Conditions proven(Suspect suspect) {
    return comparisons(suspect)
        .filter(FaultComparison::showsNeed)
        .map(FaultComparison::leftOut)
        .reduce(Conditions.NONE, Conditions::plus)
        .intersection(suspect.extra);
  }

  private boolean mayNeed(Suspect suspect, String kind) {
    return suspect.extra.names().contains(kind)
        && comparisons(suspect)
            .noneMatch(each -> each.recurred() && each.leftOut().names().contains(kind));
  }

  /** Returns whether {@code failure} has been shown to need an extra fault. */
  boolean isProof(Failure failure) {
    return observed.comparisons.stream()
        .anyMatch(each -> each.showsNeed() && each.isAbout(failure));
  }

  /** Returns the hidden findings that this night has shown, each with the finding that hid it. */
  Map<Signature, Signature> shown() {
    Map<Signature, Signature> shown = new LinkedHashMap<>();
    for (Suspect suspect : suspects) {
      Conditions proven = proven(suspect);
      if (proven.names().stream().anyMatch(kind -> isNewNeed(suspect.finding, kind))) {
        Signature hidden =
            earlier
                .unfixed()
                .map(Ledger.Entry::signature)
                .filter(each ->
                    each.explains(suspect.failure.signature())
                        && !each.needs().intersection(proven).names().isEmpty())
                .findFirst()
                .orElse(suspect.finding.with(suspect.finding.needs().plus(proven)));
        shown.put(hidden, suspect.finding);
      }
    }
    return shown;
  }

  private boolean isNewNeed(Signature finding, String kind) {
    return earlier.entry(finding).stream()
            .anyMatch(each -> !each.firstBad().build().equals(night.build()))
        && (hasOwnFinding(finding, kind)
            || share(finding, kind) >= MIN_INCREASE * earlierShare(finding, kind));
  }

  private boolean hasOwnFinding(Signature finding, String kind) {
    return earlier
        .unfixed()
        .anyMatch(each ->
            earlier.hiding(each).equals(Optional.of(finding))
                && each.signature().needs().names().contains(kind));
  }

  /**
   * Returns whether the failures that match {@code entry} belong to the finding that hides it,
   * unless it is {@link #shown}. It stays present until comparisons say otherwise, and then absent
   * until they show it again.
   */
  boolean isRuledOut(Ledger.Entry entry) {
    if (earlier.hiding(entry).isEmpty() || entry.fix().badBuilds().contains(night.build())) {
      return false;
    }
    List<FaultComparison> made =
        suspects.stream()
            .filter(each -> entry.signature().explains(each.failure.signature()))
            .flatMap(this::comparisons)
            .toList();
    return !entry.lastBad().equals(earlier.nights().getLast())
        || (!made.isEmpty()
            && made.stream().allMatch(each -> each.isAbandoned() || each.score() == 0));
  }

  /** Returns the {@link Ledger.Entry#extraFaults} of {@code finding} after this night. */
  Map<String, Double> extraFaults(Signature finding) {
    Optional<Ledger.Entry> known = earlier.entry(finding);
    Map<String, Double> shares =
        new TreeMap<>(known.map(Ledger.Entry::extraFaults).orElse(Map.of()));
    shares.replaceAll(
        (kind, share) -> share < HELPS ? Math.min(share, share(finding, kind)) : HELPS);
    for (Suspect suspect :
        suspects.stream().filter(each -> each.finding.equals(finding)).toList()) {
      if (known.isEmpty()) {
        suspect
            .extra
            .names()
            .forEach(kind -> shares.computeIfAbsent(kind, _ -> share(finding, kind)));
      }
      proven(suspect).names().stream()
          .filter(kind -> !isNewNeed(finding, kind))
          .forEach(kind -> shares.put(kind, HELPS));
    }
    return shares;
  }

  private double earlierShare(Signature finding, String kind) {
    return earlier.entry(finding).map(each -> each.extraFaults().get(kind)).orElse(0.0);
  }

  private double share(Signature finding, String kind) {
    return new Rate(
            suspects.stream()
                .filter(each -> each.finding.equals(finding) && mayNeed(each, kind))
                .mapToLong(each -> each.failure.runs())
                .sum(),
            observed.runs)
        .fraction();
  }
}
