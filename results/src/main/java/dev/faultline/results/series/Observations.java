package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * What the runs of one night have shown. It is stored in the night's directory. Not thread-safe.
 */
@JsonIgnoreProperties({"retests", "comparisons"})
public final class Observations {
  public static final String FILE_NAME = "series-observations.json";
  private static final int VERSION = 1;

  /** Beyond this many failures, one that resembles an earlier one is only counted. */
  private static final int MAX_SEPARATE_FAILURES = 100;

  /**
   * The coverage of a hunt at one time.
   *
   * @param coreMillis the elapsed time, multiplied by the number of runs in parallel
   * @param covered the coverage points and call sites reached, and the crash points tried
   */
  public record Progress(long coreMillis, long covered) {}

  @JsonProperty int version = VERSION;
  @JsonProperty long runs;
  @JsonProperty int replays;
  @JsonProperty SortedSet<String> sources = new TreeSet<>();
  @JsonProperty SortedSet<String> configurations = new TreeSet<>();
  @JsonProperty SortedMap<String, Long> runsByStratum = new TreeMap<>();
  @JsonProperty List<Progress> coverage = new ArrayList<>();
  @JsonProperty List<Failure> failures = new ArrayList<>();

  @JsonProperty int retestRuns;

  /** The retests of each finding up to this night, by its identifier. */
  @JsonProperty SortedMap<String, FixEvidence.Retests> fixes = new TreeMap<>();

  /** For each finding that harms more than with its kept build, a text about that. */
  @JsonProperty SortedMap<String, String> worse = new TreeMap<>();

  /** The findings whose failures had as much harm with only the needs of another finding. */
  @JsonProperty SortedSet<String> refuted = new TreeSet<>();

  /** The harms, as findings without needs, whose necessary experiments decided nothing. */
  @JsonProperty SortedSet<String> undecided = new TreeSet<>();

  /** Reads those of a night; none if an earlier release stored it. */
  public static Observations read(Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    return Files.exists(file)
        ? JsonFiles.read(file, Observations.class, VERSION)
        : new Observations();
  }

  public void write(Path directory) throws IOException {
    JsonFiles.write(directory.resolve(FILE_NAME), this);
  }

  /** Notes that the runs called {@code name} are being added. Returns false if they have been. */
  public boolean addSource(String name) {
    return sources.add(name);
  }

  /** Counts a run. See {@link Failure#stratum}, which is also empty for an inconclusive run. */
  public void addRun(String configuration, String stratum) {
    runs++;
    configurations.add(configuration);
    if (!stratum.isEmpty()) {
      runsByStratum.merge(stratum, 1L, Long::sum);
    }
  }

  public void add(Failure failure) {
    for (int i = 0; failures.size() >= MAX_SEPARATE_FAILURES && i < failures.size(); i++) {
      if (failures.get(i).resembles(failure)) {
        failures.set(i, failures.get(i).plus(failure));
        return;
      }
    }
    failures.add(failure);
  }

  /**
   * Adds those of a shard, or of a hunt in a campaign.
   *
   * @param relocate returns the present directory of one of their runs
   */
  public void add(Observations other, UnaryOperator<String> relocate) {
    runs += other.runs;
    replays += other.replays;
    sources.addAll(other.sources);
    configurations.addAll(other.configurations);
    other.runsByStratum.forEach((stratum, count) -> runsByStratum.merge(stratum, count, Long::sum));
    retestRuns += other.retestRuns;
    fixes.putAll(other.fixes);
    worse.putAll(other.worse);
    refuted.addAll(other.refuted);
    undecided.addAll(other.undecided);
    for (Failure each : other.failures) {
      String directory = each.example().directory();
      failures.add(directory == null ? each : each.storedIn(relocate.apply(directory)));
    }
    // Shards cover much the same, so their curves cannot be added.
    coverage = other.coverage.size() > coverage.size() ? other.coverage : coverage;
  }

  public void addProgress(Progress progress) {
    coverage.add(progress);
  }

  /** Adds the observations of the shard in {@code from}, and copies their runs to {@code to}. */
  public void addShard(Observations shard, Path from, Path to, UnaryOperator<String> rename)
      throws IOException {
    for (Failure failure : shard.failures) {
      Optional<Path> run = failure.directoryIn(from);
      if (run.isPresent()) {
        String name = from.toAbsolutePath().relativize(run.get().toAbsolutePath()).toString();
        new RunDirectory(run.get()).copyTo(Files.createDirectories(to.resolve(rename.apply(name))));
      }
    }
    add(shard, rename);
  }

  public void addRetests(Signature finding, FixEvidence.Retests soFar, int newRuns) {
    fixes.put(finding.id(), soFar);
    retestRuns += newRuns;
  }

  /** Records that {@code finding} has become worse, with a description for the report. */
  public void addWorse(Signature finding, String description) {
    worse.put(finding.id(), description);
  }

  public boolean isWorse(Signature finding) {
    return worse.containsKey(finding.id());
  }

  /** Notes that a finding with fewer needs has caused a failure that {@code finding} explains. */
  public void addRefuted(Signature finding) {
    refuted.add(finding.id());
  }

  /** Notes that a necessary experiment on a failure with this signature decided nothing. */
  public void addUndecided(Signature failure) {
    undecided.add(failure.with(Conditions.NONE).id());
  }

  /** Discards those notes, because a resumed night repeats its experiments. */
  public void clearUndecided() {
    undecided.clear();
  }

  /** Returns whether {@code finding} has occurred without faults that another bug may need. */
  public boolean shows(Signature finding) {
    return failures.stream()
        .anyMatch(
            each -> finding.explains(each.signature()) && finding.needs().includes(each.kinds()));
  }

  public void countReplay() {
    replays++;
  }

  public void replace(Failure old, Failure updated) {
    Collections.replaceAll(failures, old, updated);
  }

  /** Returns a live view, to which failures are only appended. */
  public List<Failure> failures() {
    return Collections.unmodifiableList(failures);
  }

  /** Returns the number of runs, without replays and retests. */
  public long runs() {
    return runs;
  }

  public int replays() {
    return replays;
  }

  public int retestRuns() {
    return retestRuns;
  }

  /** Returns the retests of a finding, including those of the earlier nights. */
  public FixEvidence.Retests retestsOf(Ledger.Entry finding) {
    return fixes.getOrDefault(finding.signature().id(), finding.fix().retests());
  }

  /** Returns the identifiers of the symptoms that have occurred only in accepted findings. */
  public Set<String> symptomsAcceptedBy(Set<String> acceptedIds) {
    Map<String, Boolean> isAccepted = new TreeMap<>();
    for (Failure failure : failures) {
      boolean accepted =
          !failure.signature().with(failure.original()).acceptedAs(acceptedIds).isEmpty();
      failure
          .symptoms()
          .forEach(each -> isAccepted.merge(each.shortName(), accepted, Boolean::logicalAnd));
    }
    isAccepted.values().removeIf(accepted -> !accepted);
    return isAccepted.keySet();
  }
}
