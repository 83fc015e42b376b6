package dev.faultline.results.series;

import dev.faultline.results.series.Ledger.Entry;
import dev.faultline.results.series.SeriesFinding.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
  private final Map<String, String> accepted;
  private final Map<Signature, List<Failure>> groups;

  /** The accepted findings that explain a failure of this night. */
  private final List<Signature> acceptedFindings;

  private final List<Entry> entries = new ArrayList<>();
  private final List<SeriesFinding> findings = new ArrayList<>();

  /** Assesses a night. {@code accepted} has the reason for each accepted identifier. */
  public Assessment(
      Ledger stored, Night night, Observations observations, Map<String, String> accepted) {
    this.earlier = stored.withAccepted(accepted.keySet());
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
    Set<Signature> known = new LinkedHashSet<>(acceptedFindings);
    earlier.unfixed().map(Entry::signature).forEach(known::add);
    earlier
        .unfixed()
        .filter(each -> observations.retestsOf(each).showFix() || isMasked(each))
        .forEach(each -> known.remove(each.signature()));
    this.groups = Grouping.of(observations.failures, List.copyOf(known));
    groups.forEach((signature, failures) ->
        addPresent(
            signature,
            failures.stream()
                .sorted(
                    Comparator.comparing(Failure::needsPosix)
                        .thenComparing(each -> !each.signature().hasSameHarm(signature))
                        .thenComparingInt(each -> each.kinds().names().size())
                        .thenComparing(each -> each.basis() == null)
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

  /** Returns whether only unfinished experiments keep the night from passing. */
  public boolean isUndecided() {
    return !findings.isEmpty() && findings.getFirst().status() == Status.UNDECIDED;
  }

  /** Returns the identifiers that accept the open findings with the symptom {@code kind}. */
  public List<String> idsOf(String kind) {
    return openFindings().stream()
        .filter(finding ->
            finding.failures().stream()
                .flatMap(failure -> failure.symptoms().stream())
                .anyMatch(symptom -> symptom.kind().toString().equals(kind)))
        .map(SeriesFinding::acceptingId)
        .toList();
  }

  public List<SeriesFinding.Summary> summaries() {
    return findings.stream().map(SeriesFinding::summary).toList();
  }

  /** Returns the latest failures of a finding. They may be from an earlier night. */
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

  /** Returns whether {@code acceptedId} names no faults, as in an earlier release. */
  boolean isOfSymptom(String acceptedId) {
    return acceptedFindings.stream().noneMatch(each -> each.id().equals(acceptedId));
  }

  /** Returns the accepted identifiers that belong to no finding of the series. */
  List<String> unusedAcceptances() {
    Set<String> unused = new TreeSet<>(accepted.keySet());
    findings.forEach(each -> unused.remove(each.acceptingId()));
    for (Entry entry : entries) {
      unused.remove(entry.signature().id());
      IntStream.range(0, entry.baseline().raises())
          .forEach(raises -> unused.remove(Baseline.storedId(entry.signature(), raises)));
      entry.levels().forEach(it -> it.baseline().idOf(it.signature()).ifPresent(unused::remove));
    }
    Stream.concat(
            observations.failures.stream(),
            entries.stream().flatMap(each -> each.samples().stream()))
        .flatMap(each -> each.symptoms().stream())
        .distinct()
        .forEach(each -> {
          each.names().forEach(unused::remove);
          each.acceptedAs(accepted.keySet()).ifPresent(unused::remove);
        });
    return List.copyOf(unused);
  }

  /**
   * Returns whether another finding than {@code finding} can have caused the run of {@code
   * failure}.
   */
  private boolean isAmbiguous(Failure failure, Signature finding) {
    return groups.keySet().stream()
        .anyMatch(
            other -> !other.equals(finding) && other.explains(finding.with(failure.original())));
  }

  /**
   * Returns a finding that can have caused every failure of {@code finding}. An open one takes
   * those of an accepted finding only in a night that has shown it.
   */
  private Optional<Signature> hiding(Signature finding) {
    return Stream.concat(
            earlier
                .unfixed()
                .map(Entry::signature)
                .filter(other ->
                    accepted.containsKey(other.id()) || !accepted.containsKey(finding.id())),
            observations.failures.stream().map(each -> each.signature().with(each.kinds())))
        .filter(other -> other.hides(finding))
        .findFirst();
  }

  /**
   * Failures do not show that a new build still has a bug, if one that needs fewer faults explains
   * them. Only an experiment does. Once that has separated the two, the bug stays present until
   * another refutes it.
   */
  private boolean isMasked(Entry entry) {
    Signature finding = entry.signature();
    boolean isUnrefuted =
        entry.lastBad().equals(earlier.nights().getLast())
            && !observations.refuted.contains(finding.id());
    boolean hasWeakerFailure =
        observations.failures.stream().anyMatch(each -> each.signature().hides(finding));
    return hiding(finding).isPresent()
        && !entry.fix().badBuilds().contains(night.build())
        && !(isUnrefuted && (entry.needsOwnId() || !hasWeakerFailure));
  }

  private void addPresent(Signature signature, List<Failure> failures) {
    // If a fixed finding is still accepted when it returns, it must be no worse than before.
    Optional<Entry> known =
        earlier
            .entry(signature)
            .filter(
                each -> !each.fix().retests().showFix() || acceptance(each, failures).isPresent());
    Entry entry = known.orElseGet(() -> newEntry(signature, failures));
    Optional<String> acceptance = acceptance(entry, failures);
    Map<String, Rate> rates = rates(signature, /* countsAmbiguous= */ true);
    String worseId = Baseline.worseId(signature, night.build());
    Optional<String> increase =
        entry
            .baseline()
            .increase(rates(signature, /* countsAmbiguous= */ false))
            .or(() -> Optional.ofNullable(observations.worse.get(signature.id())))
            .filter(_ -> !entry.firstBad().build().equals(night.build()))
            .filter(_ -> !accepted.containsKey(worseId));
    boolean isUndecided = observations.undecided.contains(signature.with(Conditions.NONE).id());
    Baseline baseline = entry.baseline();
    // The state may lack the night that printed an identifier.
    Optional<String> forgottenId =
        Stream.of(worseId, Baseline.storedId(signature, baseline.raises()))
            .filter(accepted::containsKey)
            .filter(id -> entry.levels().noneMatch(it -> id.equals(it.baseline().acceptingId())))
            .findFirst();
    boolean isRebased = forgottenId.isPresent() || (increase.isPresent() && acceptance.isEmpty());
    if (forgottenId.isPresent()) {
      baseline = baseline.raised(forgottenId.get()).plus(rates, failures);
      increase = Optional.empty();
    } else if (increase.isPresent() && acceptance.isEmpty()) {
      // A user who accepts the finding later has seen this rate.
      baseline = baseline.emptied().plus(rates, failures);
    } else if (increase.isPresent()) {
      baseline =
          baseline.withWorse(
              new Baseline.Level(
                  entry.keptBuild() == null ? null : night.build(),
                  baseline.raised(worseId).plus(rates, failures)));
    } else if (known.isEmpty() || !(isUndecided || hasOpenSibling(signature))) {
      baseline = baseline.plus(rates, failures);
    }
    Entry updated = withFailures(entry, baseline, isRebased, failures);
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
          acceptance.isPresent() ? worseId : signature.id(),
          increase.get(),
          failures);
    } else if (acceptance.isPresent()) {
      String reason =
          isUndecided
              ? "accepted, but this build may have a worse or another bug"
              : "accepted: " + accepted.get(acceptance.get());
      report(
          isUndecided ? Status.UNDECIDED : Status.ACCEPTED,
          updated,
          acceptance.get(),
          reason,
          failures);
    } else if (known.isEmpty() && stronger.isPresent() && !hadHarmWithThisBuild(signature)) {
      report(
          Status.WORSE,
          updated,
          signature.id(),
          "the harm of %s, which needs %s; %s"
              .formatted(
                  stronger.get().id(), stronger.get().needs().describe(), describeBuilds(updated)),
          failures);
    } else {
      report(
          known.isPresent() ? Status.KNOWN : Status.NEW,
          updated,
          signature.id(),
          hiding(signature)
                  .map(other ->
                      "needs %s, unlike %s; "
                          .formatted(signature.needs().minus(other.needs()).describe(), other.id()))
                  .orElse("")
              + describeBuilds(updated)
              + known.map(this::describeAbsence).orElse(""),
          failures);
    }
  }

  /** If it {@code isRebased}, later nights are compared with this one. */
  private Entry withFailures(
      Entry entry, Baseline baseline, boolean isRebased, List<Failure> failures) {
    Signature signature = entry.signature();
    boolean canKeep =
        !signature.harm().comparesAnswers()
            && failures.stream().anyMatch(each -> !each.reproducer().configuration().isEmpty());
    List<Failure> samples =
        failures.stream().filter(each -> each.runs() > 0).limit(MAX_SAMPLES).toList();
    boolean keepsThisBuild = canKeep && (isRebased || entry.keptBuild() == null);
    FixProgress progress =
        keepsThisBuild ? FixProgress.NONE : observations.retestsOf(entry).progress();
    return new Entry(
        signature,
        entry.lastGood(),
        entry.firstBad(),
        night,
        Ledger.appendNight(
            entry.rates(),
            new Rate(failures.stream().mapToLong(Failure::runs).sum(), observations.runs)),
        baseline,
        entry.fix().seenIn(night.build(), progress),
        entry.needsOwnId(),
        entry.isReplayed()
            || failures.stream()
                .anyMatch(each -> each.basis() != null && each.basis() != Failure.Basis.COMPARED),
        keepsThisBuild ? night.build() : entry.keptBuild(),
        samples.isEmpty() ? entry.samples() : samples);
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
    // Only an experiment can have separated it from that one, whose identifier covers its runs.
    boolean isHiddenByOther =
        Stream.of(
                acceptedFindings.stream(),
                groups.keySet().stream(),
                earlier.unfixed().map(Entry::signature))
            .flatMap(others -> others)
            .anyMatch(other -> other.hides(signature));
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
        exceedsEarlierNights || isHiddenByOther,
        /* isReplayed= */ false,
        /* keptBuild= */ null,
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

  /** Returns the identifier that accepts all {@code failures}, if one does. */
  private Optional<String> acceptance(Entry entry, List<Failure> failures) {
    List<String> ids =
        failures.stream()
            .flatMap(failure ->
                acceptedFindings.stream()
                    .filter(each -> each.explains(failure.signature()))
                    // Replays have shown that this finding needs more faults, so it is another.
                    .filter(each -> !(entry.isReplayed() && each.hides(entry.signature())))
                    .map(Signature::id)
                    .findFirst()
                    .or(() -> acceptanceBySymptoms(failure))
                    .stream())
            .toList();
    return Optional.of(entry.signature().id())
        .filter(accepted::containsKey)
        .or(() ->
            ids.stream()
                .findFirst()
                .filter(_ -> !entry.needsOwnId() && ids.size() == failures.size()));
  }

  /** A replay may show its harm by another symptom, so it is also accepted if all such runs are. */
  private Optional<String> acceptanceBySymptoms(Failure failure) {
    List<Optional<String>> ofRuns =
        observations.failures.stream()
            .filter(each -> failure.runs() == 0 && each.runs() > 0)
            .filter(each -> each.signature().hasSameHarm(failure.signature()))
            .map(each -> each.acceptedBySymptoms(accepted.keySet()))
            .toList();
    return ofRuns.isEmpty() || ofRuns.contains(Optional.<String>empty())
        ? failure.acceptedBySymptoms(accepted.keySet())
        : ofRuns.getFirst();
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
    boolean wasTested = entry.samples().stream().anyMatch(this::wasTested);
    // Without a stored run, nothing but its absence can show that a finding is gone.
    boolean hasExpired =
        entry.keptBuild() == null && wasTested && !earlier.nights().contains(entry.lastBad());
    if (!isAccepted && (entry.fix().retests().showFix() || hasExpired)) {
      return;
    }
    FixEvidence.Retests retests = observations.retestsOf(entry);
    Entry updated =
        new Entry(
            signature,
            entry.lastGood(),
            entry.firstBad(),
            entry.lastBad(),
            Ledger.appendNight(entry.rates(), new Rate(0, wasTested ? observations.runs : 0)),
            entry.baseline(),
            new FixEvidence(entry.fix().badBuilds(), retests),
            entry.needsOwnId(),
            entry.isReplayed(),
            entry.keptBuild(),
            entry.samples());
    entries.add(updated);
    String evidence =
        groups.keySet().stream()
            .filter(other -> other.hides(signature) && !retests.showFix())
            .map(other -> other.id() + " may be hiding it")
            .findFirst()
            .orElse(
                entry.fix().badBuilds().contains(night.build())
                    ? "this build has had it before"
                    : retests.conclusion());
    if (wasTested || !isAccepted || retests.showFix()) {
      String reason =
          "last bad %s; %s%s%s"
              .formatted(
                  entry.lastBad().describeBuild(),
                  wasTested ? "" : "its configuration did not run; ",
                  evidence,
                  isAccepted && retests.showFix() ? "; remove it from accepted.yaml" : "");
      Status status = retests.showFix() ? Status.FIXED : Status.NOT_SEEN;
      report(status, updated, signature.id(), reason, List.of());
    }
  }

  private void report(
      Status status, Entry entry, String acceptingId, String reason, List<Failure> failures) {
    Signature signature = entry.signature();
    String title = signature.title(entry.isReplayed());
    findings.add(
        new SeriesFinding(status, signature, title, acceptingId, reason, entry.rates(), failures));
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
