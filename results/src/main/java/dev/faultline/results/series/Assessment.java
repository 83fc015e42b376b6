package dev.faultline.results.series;

import dev.faultline.results.series.Ledger.Entry;
import dev.faultline.results.series.SeriesFinding.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares one night with the earlier ones, and decides what is new, worse and fixed. */
public final class Assessment {
  private static final int MAX_SAMPLES = 3;

  /** A build is called good only if earlier nights would miss such a bug less often than this. */
  private static final double MAX_CHANCE_OF_MISS = 0.05;

  final Ledger earlier;
  final Night night;
  final Observations observations;
  final HiddenFindings hidden;
  private final Map<Signature, Signature> hiddenBy;
  private final Map<String, String> accepted;
  private final Map<Signature, List<Failure>> groups;

  /** The accepted findings that explain a failure of this night. */
  private final List<Signature> acceptedFindings;

  /** For a finding that may or may not be present, the one that explains all of its failures. */
  private final Map<Signature, Signature> maskedBy = new HashMap<>();

  private final List<Entry> entries = new ArrayList<>();
  private final List<SeriesFinding> findings = new ArrayList<>();

  /** Assesses a night. {@code accepted} has the reason for each accepted identifier. */
  public Assessment(
      Ledger earlier, Night night, Observations observations, Map<String, String> accepted) {
    this.earlier = earlier;
    this.night = night;
    this.observations = observations;
    this.accepted = accepted;
    this.acceptedFindings =
        observations.failures.stream()
            .map(each -> each.signature().with(each.original()))
            .distinct()
            .flatMap(each -> each.acceptedAs(accepted.keySet()).stream())
            .distinct()
            .toList();
    this.hidden = new HiddenFindings(earlier, night, observations);
    this.hiddenBy = hidden.shown();
    Set<Signature> known = new LinkedHashSet<>(acceptedFindings);
    earlier.unfixed().map(Entry::signature).forEach(known::add);
    earlier.unfixed().filter(hidden::isRuledOut).map(Entry::signature).forEach(known::remove);
    known.addAll(hiddenBy.keySet());
    this.groups = Grouping.of(observations.failures, List.copyOf(known));
    earlier.unfixed().forEach(this::mergeIfMasked);
    groups.forEach((signature, failures) ->
        addPresent(
            signature,
            failures.stream()
                .sorted(
                    Comparator.comparing(Failure::needsPosix)
                        .thenComparing(each -> !hidden.isProof(each))
                        .thenComparing(each -> !each.signature().hasSameHarm(signature))
                        .thenComparingInt(each -> each.signature().needs().kinds().names().size())
                        .thenComparingInt(each -> each.original().names().size()))
                .toList()));
    earlier.entries().stream()
        .filter(each -> !groups.containsKey(each.signature()))
        .forEach(this::addAbsent);
    findings.sort(
        Comparator.comparing(SeriesFinding::status)
            .thenComparing(SeriesFinding::needsPosix)
            .thenComparingLong(each -> -each.rates().getLast().failures()));
  }

  /** Returns the findings to report, the most urgent first. */
  public List<SeriesFinding> findings() {
    return Collections.unmodifiableList(findings);
  }

  /** Returns the findings that fail the night. */
  public List<SeriesFinding> openFindings() {
    return findings.stream().filter(each -> each.status().isOpen()).toList();
  }

  public List<SeriesFinding.Summary> summaries() {
    return findings.stream().map(SeriesFinding::summary).toList();
  }

  /** Returns the failures with which a finding is retested. They may be from an earlier night. */
  public List<Failure> samplesOf(SeriesFinding finding) {
    return ledger().entry(finding.signature()).map(Entry::samples).orElse(List.of());
  }

  /**
   * Returns the ledger for the next night. A night without a run is no evidence about its build,
   * and is left out.
   */
  public Ledger ledger() {
    if (observations.runs == 0
        && observations.retestRuns() == 0
        && observations.failures.isEmpty()) {
      return earlier;
    }
    return new Ledger(
        Ledger.appendNight(earlier.nights(), night),
        List.copyOf(observations.configurations),
        entries.stream().limit(Ledger.MAX_ENTRIES).toList());
  }

  /** Returns the accepted identifiers that belong to no finding of the series. */
  List<String> unusedAcceptances() {
    Set<String> unused = new TreeSet<>(accepted.keySet());
    for (Entry entry : entries) {
      unused.remove(entry.signature().id());
      IntStream.range(0, entry.baseline().raises())
          .forEach(raises ->
              unused.remove(new Baseline(Map.of(), 0, raises).raiseId(entry.signature())));
    }
    Stream.concat(
            observations.failures.stream(),
            entries.stream().flatMap(each -> each.samples().stream()))
        .flatMap(each -> each.symptoms().stream())
        .forEach(each -> each.names().forEach(unused::remove));
    return List.copyOf(unused);
  }

  /**
   * Returns whether another finding than {@code finding} can have caused the run of {@code
   * failure}.
   */
  public boolean isAmbiguous(Failure failure, Signature finding) {
    return groups.keySet().stream()
        .anyMatch(
            other -> !other.equals(finding) && other.explains(finding.with(failure.original())));
  }

  /**
   * Failures do not show that a new build still has a bug, if one that needs fewer faults explains
   * them. {@link HiddenFindings} decides for those that must fail the night on their own.
   */
  private void mergeIfMasked(Entry entry) {
    Signature finding = entry.signature();
    List<Failure> failures = groups.get(finding);
    if (failures == null
        || hiddenBy.containsKey(finding)
        || (entry.needsOwnId() && !accepted.containsKey(finding.id()))
        || entry.fix().badBuilds().contains(night.build())) {
      return;
    }
    groups.keySet().stream()
        .filter(other -> other.hasSameHarm(finding) && other.needs().isWeakerThan(finding.needs()))
        .findFirst()
        .ifPresent(weaker -> {
          maskedBy.put(finding, weaker);
          groups.remove(finding);
          groups.merge(
              weaker,
              failures,
              (own, added) -> Stream.concat(own.stream(), added.stream()).distinct().toList());
        });
  }

  private void addPresent(Signature signature, List<Failure> failures) {
    Optional<Entry> known =
        earlier.unfixed().filter(each -> each.signature().equals(signature)).findFirst();
    Entry entry = known.orElseGet(() -> newEntry(signature, failures));
    Optional<String> acceptance = acceptance(entry, failures);
    Map<String, Rate> rates = rates(signature, /* countsAmbiguous= */ true);
    Optional<String> increase =
        entry
            .baseline()
            .increase(rates(signature, /* countsAmbiguous= */ false))
            .filter(_ -> !entry.firstBad().build().equals(night.build()));
    String raiseId = entry.baseline().raiseId(signature);
    Baseline baseline = entry.baseline();
    if (accepted.containsKey(raiseId)) {
      baseline = baseline.raisedTo(rates);
      increase = Optional.empty();
    } else if (increase.isPresent() && acceptance.isEmpty()) {
      baseline =
          new Baseline(rates, 1, baseline.raises()); // Whoever accepts it has seen this rate.
    } else if (increase.isEmpty() && (known.isEmpty() || !hasOpenSibling(signature))) {
      baseline = baseline.plus(rates);
    }
    Entry updated = withFailures(entry, baseline, failures);
    entries.add(updated);

    Optional<Signature> stronger =
        Stream.concat(earlier.unfixed().map(Entry::signature), acceptedFindings.stream())
            .filter(other ->
                other.hasSameHarm(signature) && signature.needs().isWeakerThan(other.needs()))
            .findFirst();
    if (increase.isPresent()) {
      report(
          Status.WORSE,
          updated,
          acceptance.isPresent() ? raiseId : signature.id(),
          increase.get(),
          failures);
    } else if (acceptance.isPresent()) {
      report(Status.ACCEPTED, updated, signature.id(), "accepted: " + acceptance.get(), failures);
    } else if (known.isEmpty() && stronger.isPresent() && !hadHarmWithThisBuild(signature)) {
      report(
          Status.WORSE,
          updated,
          signature.id(),
          "%s needed %s; %s"
              .formatted(
                  stronger.get().id(), stronger.get().needs().describe(), describeBuilds(updated)),
          failures);
    } else {
      report(
          known.isPresent() ? Status.KNOWN : Status.NEW,
          updated,
          signature.id(),
          Optional.ofNullable(hiddenBy.get(signature))
                  .map(other ->
                      "needs %s, unlike %s; "
                          .formatted(signature.needs().minus(other.needs()).describe(), other.id()))
                  .orElse("")
              + describeBuilds(updated)
              + known.map(this::describeAbsence).orElse(""),
          failures);
    }
  }

  private Entry withFailures(Entry entry, Baseline baseline, List<Failure> failures) {
    Signature signature = entry.signature();
    List<Failure> samples =
        failures.stream()
            .filter(each ->
                each.runs() > 0
                    && each.reproducer().canBeVaried()
                    && each.signature().hasSameHarm(signature))
            .limit(MAX_SAMPLES)
            .toList();
    boolean keepsSamples =
        samples.isEmpty()
            || (entry.fix().hasUsefulSamples()
                && entry.samples().stream().allMatch(this::wasTested));
    FixEvidence fix = keepsSamples ? entry.fix() : entry.fix().forOtherSamples();
    return new Entry(
        signature,
        entry.lastGood(),
        entry.firstBad(),
        night,
        Ledger.appendNight(
            entry.rates(),
            new Rate(failures.stream().mapToLong(Failure::runs).sum(), observations.runs)),
        baseline,
        fix.after(night.build(), true, observations.retestsOf(signature)),
        entry.needsOwnId(),
        entry.tried(),
        hidden.extraFaults(signature),
        keepsSamples ? entry.samples() : samples);
  }

  private boolean wasTested(Failure sample) {
    return observations.configurations.contains(sample.reproducer().configuration());
  }

  private Entry newEntry(Signature signature, List<Failure> failures) {
    List<Entry> siblings =
        earlier.entries().stream().filter(each -> each.signature().hasSameHarm(signature)).toList();
    boolean exceedsEarlierNights =
        !siblings.isEmpty()
            && !hadHarmWithThisBuild(signature)
            && failures.stream()
                .anyMatch(each ->
                    each.runs() > 0
                        && each.acceptedBySymptoms(accepted.keySet()).isPresent()
                        && siblings.stream().noneMatch(other -> hasShown(other, each)));
    boolean wasTested =
        failures.stream()
            .anyMatch(each ->
                each.runs() > 0
                    && earlier.configurations().contains(each.reproducer().configuration()));
    int unexplained =
        failures.stream()
            .filter(each ->
                earlier
                    .unfixed()
                    .noneMatch(
                        other -> other.signature().explains(signature.with(each.original()))))
            .mapToInt(Failure::runs)
            .sum();
    double chanceOfMiss = Math.pow(earlier.nights().size() + 1, -unexplained);
    Night lastGood =
        earlier.nights().reversed().stream()
            .filter(each ->
                wasTested
                    && chanceOfMiss <= MAX_CHANCE_OF_MISS
                    && !each.build().equals(night.build()))
            .findFirst()
            .orElse(null);
    return new Entry(
        signature,
        lastGood,
        night,
        night,
        List.of(),
        Baseline.NONE,
        FixEvidence.NONE,
        exceedsEarlierNights || hiddenBy.containsKey(signature),
        failures.stream().map(Failure::tried).reduce(Conditions.NONE, Conditions::plus),
        Map.of(),
        failures.subList(0, 1));
  }

  /**
   * Returns whether a finding has occurred with the faults of {@code failure}, or in its
   * configuration of a campaign.
   */
  private static boolean hasShown(Entry finding, Failure failure) {
    return failure.original().includes(finding.signature().needs())
        || finding
                .baseline()
                .rates()
                .getOrDefault(failure.reproducer().configuration(), Rate.NONE)
                .failures()
            > 0;
  }

  /** A build cannot be worse than itself. */
  private boolean hadHarmWithThisBuild(Signature signature) {
    return earlier
        .unfixed()
        .anyMatch(each ->
            each.signature().hasSameHarm(signature)
                && each.firstBad().build().equals(night.build()));
  }

  private boolean hasOpenSibling(Signature signature) {
    return groups.keySet().stream()
        .anyMatch(other ->
            other.hasSameHarm(signature)
                && !other.equals(signature)
                && !acceptedFindings.contains(other));
  }

  /** Returns a reason, if all {@code failures} are accepted. */
  private Optional<String> acceptance(Entry entry, List<Failure> failures) {
    List<String> ids =
        failures.stream()
            .flatMap(failure ->
                acceptedFindings.stream()
                    .filter(each -> each.explains(failure.signature()))
                    .map(Signature::id)
                    .findFirst()
                    .or(() -> failure.acceptedBySymptoms(accepted.keySet()))
                    .stream())
            .toList();
    return Optional.ofNullable(accepted.get(entry.signature().id()))
        .or(() ->
            !entry.needsOwnId() && ids.size() == failures.size()
                ? Optional.ofNullable(accepted.get(ids.getFirst()))
                : Optional.empty());
  }

  private Map<String, Rate> rates(Signature signature, boolean countsAmbiguous) {
    Map<String, Rate> rates = new TreeMap<>();
    observations.runsByStratum.forEach((stratum, runs) -> rates.put(stratum, new Rate(0, runs)));
    for (Failure each : observations.failures) {
      if (signature.explains(each.signature().with(each.original()))
          && (countsAmbiguous || !isAmbiguous(each, signature))) {
        rates.computeIfPresent(each.stratum(), (_, rate) -> rate.plus(new Rate(each.runs(), 0)));
      }
    }
    return rates;
  }

  private void addAbsent(Entry entry) {
    Signature signature = entry.signature();
    boolean isAccepted = acceptance(entry, entry.samples()).isPresent();
    if (!isAccepted && (entry.fix().showsFix() || !earlier.nights().contains(entry.lastBad()))) {
      return;
    }
    boolean wasTested = entry.samples().stream().anyMatch(this::wasTested);
    // A failure that may be its own resets the passes.
    Retests masked = new Retests(0, Rate.NONE, 0, maskedBy.containsKey(signature));
    FixEvidence fix =
        entry.fix().after(night.build(), false, observations.retestsOf(signature).plus(masked));
    Entry updated =
        new Entry(
            signature,
            entry.lastGood(),
            entry.firstBad(),
            entry.lastBad(),
            Ledger.appendNight(entry.rates(), new Rate(0, wasTested ? observations.runs : 0)),
            entry.baseline(),
            fix,
            entry.needsOwnId(),
            entry.tried(),
            entry.extraFaults(),
            entry.samples());
    entries.add(updated);
    if (wasTested) {
      String reason =
          "last bad %s; %s%s"
              .formatted(
                  entry.lastBad().describeBuild(),
                  Optional.ofNullable(maskedBy.get(signature))
                      .map(other -> other.id() + " may be hiding it")
                      .orElseGet(() -> fix.describe(night.build())),
                  isAccepted && fix.showsFix() ? "; remove it from accepted.yaml" : "");
      report(
          fix.showsFix() ? Status.FIXED : Status.NOT_SEEN,
          updated,
          signature.id(),
          reason,
          List.of());
    }
  }

  private void report(
      Status status, Entry entry, String acceptingId, String reason, List<Failure> failures) {
    findings.add(
        new SeriesFinding(status, entry.signature(), acceptingId, reason, entry.rates(), failures));
  }

  private String describeAbsence(Entry entry) {
    Night previous = earlier.nights().getLast();
    return entry.fix().badBuilds().contains(previous.build())
        ? ""
        : "; not seen in " + previous.describeBuild();
  }

  private static String describeBuilds(Entry entry) {
    Night good = entry.lastGood();
    return (good == null
            ? "first seen in build "
            : "last good " + good.describeBuild() + ", first bad ")
        + entry.firstBad().describeBuild();
  }
}
