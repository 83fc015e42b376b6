package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.JsonFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What the runs of one night have shown. It is stored in the night's directory. Not thread-safe.
 */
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
  @JsonProperty SortedMap<String, Retests> retests = new TreeMap<>();
  @JsonProperty List<Progress> coverage = new ArrayList<>();
  @JsonProperty List<Failure> failures = new ArrayList<>();

  @JsonProperty(isRequired = OptBoolean.FALSE)
  List<FaultComparison> comparisons = new ArrayList<>();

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

  /** Adds those of a shard, or of a hunt in a campaign. */
  public void add(Observations other) {
    runs += other.runs;
    replays += other.replays;
    sources.addAll(other.sources);
    configurations.addAll(other.configurations);
    other.runsByStratum.forEach((stratum, count) -> runsByStratum.merge(stratum, count, Long::sum));
    other.retests.forEach((id, each) -> retests.merge(id, each, Retests::plus));
    failures.addAll(other.failures);
    comparisons.addAll(other.comparisons);
    // Shards cover much the same, so their curves cannot be added.
    coverage = other.coverage.size() > coverage.size() ? other.coverage : coverage;
  }

  public void addProgress(Progress progress) {
    coverage.add(progress);
  }

  public void addRetest(Signature finding, Retests result) {
    retests.merge(finding.id(), result, Retests::plus);
  }

  public void countReplay() {
    replays++;
  }

  public void replace(Failure old, Failure updated) {
    failures.set(failures.indexOf(old), updated);
  }

  public void replace(FaultComparison old, FaultComparison updated) {
    comparisons.remove(old);
    comparisons.add(updated);
  }

  public int comparisonRuns(Predicate<Reproducer> isCounted) {
    return comparisons.stream()
        .filter(each -> isCounted.test(each.run()))
        .mapToInt(FaultComparison::runs)
        .sum();
  }

  public List<Failure> failures() {
    return List.copyOf(failures);
  }

  /** Returns the number of runs, without replays and retests. */
  public long runs() {
    return runs;
  }

  public int replays() {
    return replays;
  }

  /** Includes the {@link #comparisonRuns}. */
  public int retestRuns() {
    return comparisonRuns(_ -> true) + retests.values().stream().mapToInt(Retests::runs).sum();
  }

  Retests retestsOf(Signature finding) {
    return retests.getOrDefault(finding.id(), Retests.NONE);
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
