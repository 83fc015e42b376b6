package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.results.FindingKinds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * All runs of a hunt with the same kind of finding, represented by the shortest of them. Runs that
 * can happen on a real file system take precedence.
 *
 * @param kind the kind of finding; see {@link HuntedRun#kind}
 * @param isViolation true for a violation, false if the verdict was unknown
 * @param summary the finding of the shortest run, in one sentence
 * @param number the number of the shortest run
 * @param options that run's options, in addition to the common ones
 * @param events the length of that run's history
 * @param runs the number of runs with this kind of finding
 * @param storedDirectory the directory of the shortest run; null if it was not stored and must be
 *     repeated
 * @param baselineOutcome the outcome of the baseline version with the seed of one of these runs;
 *     null if it was not compared
 * @param otherRuns the earliest of the other runs, kept because different bugs can have the same
 *     symptom
 * @param ids the identifiers under which it can be accepted, each with its workload
 * @param fileSystems those on which one of its runs can happen that lost something with the power;
 *     only {@code POSIX} if there is no real one
 */
public record HuntFinding(
    String kind,
    @JsonProperty("broken") boolean isViolation,
    String summary,
    @JsonProperty("run") long number,
    @JsonDeserialize(converter = StoredOptions.class) SequencedMap<ScenarioKey<?>, String> options,
    long events,
    long runs,
    @JsonProperty(value = "kept", isRequired = OptBoolean.FALSE) @Nullable String storedDirectory,
    @JsonProperty(value = "beside", isRequired = OptBoolean.FALSE) @Nullable String baselineOutcome,
    @JsonProperty(value = "others", isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<OtherRun> otherRuns,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, String> ids,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> fileSystems) {

  private static final int MAX_OTHER_RUNS = 50;
  private static final List<String> ONLY_POSIX = List.of(FileSystemType.POSIX.label());

  /** Creates a finding with no stored run. */
  HuntFinding(
      String kind,
      boolean isViolation,
      String summary,
      long number,
      SequencedMap<ScenarioKey<?>, String> options,
      long events,
      long runs) {
    this(
        kind,
        isViolation,
        summary,
        number,
        options,
        events,
        runs,
        null,
        null,
        List.of(),
        Map.of(),
        List.of());
  }

  public HuntFinding {
    kind = FindingKinds.parse(kind).toString(); // Earlier versions stored a sentence here.
    options = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(options));
    otherRuns = List.copyOf(otherRuns);
    fileSystems = List.copyOf(fileSystems);
    ids = Collections.unmodifiableMap(new TreeMap<>(ids));
  }

  static HuntFinding of(HuntedRun run) {
    return new HuntFinding(
        run.kind(),
        run.run().verdict() instanceof Verdict.Invalid,
        run.summary(),
        run.number(),
        run.generatedOptions(),
        run.run().history().size(),
        1,
        run.storedDirectory().map(Path::toString).orElse(null),
        run.baselineOutcome().orElse(null),
        List.of(),
        run.triage()
            .firstUnaccepted()
            .map(open -> Map.of(open.shortName(), open.workloadScope()))
            .orElse(Map.of()),
        fileSystemsOf(run.diskLosses()));
  }

  private static List<String> fileSystemsOf(DiskLosses losses) {
    if (losses.losses().isEmpty()) {
      return List.of();
    }
    return losses.needsPosix()
        ? ONLY_POSIX
        : losses.fileSystems().stream().map(FileSystemType::label).toList();
  }

  /** Returns whether all of its runs lose something that ext4, XFS and btrfs would keep. */
  public boolean needsPosix() {
    return fileSystems.equals(ONLY_POSIX);
  }

  /** Returns this finding with its run stored in {@code directory}, or nowhere if that is null. */
  HuntFinding storedIn(@Nullable String directory) {
    return new HuntFinding(
        kind,
        isViolation,
        summary,
        number,
        options,
        events,
        runs,
        directory,
        baselineOutcome,
        otherRuns,
        ids,
        fileSystems);
  }

  /** Merges this finding with another of the same kind. */
  HuntFinding merge(HuntFinding other) {
    boolean isShorter =
        Comparator.comparing(HuntFinding::needsPosix)
                .thenComparingLong(HuntFinding::events)
                .thenComparingLong(HuntFinding::number)
                .compare(other, this)
            < 0;
    HuntFinding shortest = isShorter ? other : this;
    HuntFinding longer = isShorter ? this : other;
    List<OtherRun> all = new ArrayList<>(otherRuns);
    all.addAll(other.otherRuns);
    all.add(new OtherRun(longer.number, longer.summary, longer.options));
    all.sort(Comparator.comparingLong(OtherRun::number));
    Map<String, String> allIds = new TreeMap<>(ids);
    allIds.putAll(other.ids);
    return new HuntFinding(
        kind,
        isViolation,
        shortest.summary,
        shortest.number,
        shortest.options,
        shortest.events,
        runs + other.runs,
        shortest.storedDirectory,
        baselineOutcome == null ? other.baselineOutcome : baselineOutcome,
        all.subList(0, Math.min(all.size(), MAX_OTHER_RUNS)),
        allIds,
        Stream.of(FileSystemType.values())
            .map(FileSystemType::label)
            .filter(each -> fileSystems.contains(each) || other.fileSystems.contains(each))
            .filter(each -> shortest.needsPosix() || !ONLY_POSIX.contains(each))
            .toList());
  }
}
