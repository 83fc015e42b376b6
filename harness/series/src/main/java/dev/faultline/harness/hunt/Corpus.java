package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.assertions.AssertionsChecker.BestGuidance;
import dev.faultline.checkers.assertions.GuidanceValue;
import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.harness.simulation.Branch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * The corpus of a coverage-guided hunt: the runs that reached new coverage. Later runs replay an
 * entry up to that point and then diverge, which makes rare states common.
 *
 * <p>Runs are numbered by their position in their shard; see {@link RunPlanner}. The corpus starts
 * afresh with each block of {@value #BLOCK_SIZE} runs. Not thread-safe.
 */
public final class Corpus {

  /** The number of runs in a block. Larger blocks explore deeper, and smaller ones more widely. */
  static final int BLOCK_SIZE = 512;

  /** The maximum number of runs by which the hunt may get ahead of its slowest run. */
  static final int MAX_LAG_RUNS = 64;

  /**
   * The number of runs for which an entry remains eligible. Once no new coverage is found, all runs
   * start from new seeds.
   */
  private static final int ENTRY_LIFETIME_RUNS = 256;

  /**
   * A run that reached new coverage.
   *
   * @param number the run's number
   * @param options its options in addition to the common ones
   * @param atMillis the simulated time at which it reached the new coverage
   */
  record CorpusEntry(
      @JsonProperty("run") long number,
      @JsonDeserialize(converter = StoredOptions.class)
          SequencedMap<ScenarioKey<?>, String> options,
      long atMillis) {}

  private final SortedSet<String> reachedPairs;

  /** For each numeric assertion, the closest that any run came to its target. */
  private final SortedMap<String, GuidanceValue> closestApproaches;

  /** The entries from which later runs may branch, oldest first. */
  private final Deque<CorpusEntry> entries;

  /** Creates an empty corpus. */
  public Corpus() {
    this(null, null, null);
  }

  /**
   * Deserializes a corpus. Hunts stored by earlier versions have none, and resume with new seeds.
   */
  @JsonCreator
  Corpus(
      @JsonProperty(value = "reached", isRequired = OptBoolean.FALSE)
          @Nullable Collection<String> reachedPairs,
      @JsonProperty(value = "leadsNearest", isRequired = OptBoolean.FALSE)
          @Nullable Map<String, GuidanceValue> closestApproaches,
      @JsonProperty(value = "leads", isRequired = OptBoolean.FALSE)
          @Nullable Collection<CorpusEntry> entries) {
    this.reachedPairs = reachedPairs == null ? new TreeSet<>() : new TreeSet<>(reachedPairs);
    this.closestApproaches =
        closestApproaches == null ? new TreeMap<>() : new TreeMap<>(closestApproaches);
    this.entries = entries == null ? new ArrayDeque<>() : new ArrayDeque<>(entries);
  }

  /**
   * Returns the latest entries, as those of run 0. Branches are left out, or they would grow longer
   * each night.
   */
  List<CorpusEntry> entriesForNextHunt() {
    return entries.reversed().stream()
        .filter(each -> each.number > 0 && !each.options.containsKey(SimulatorFaultOptions.BRANCH))
        .limit(MAX_LAG_RUNS)
        .map(each -> new CorpusEntry(0, each.options, each.atMillis))
        .toList();
  }

  void startWith(List<CorpusEntry> inherited) {
    entries.clear();
    entries.addAll(inherited);
  }

  private static long blockIndexOf(long runNumber) {
    return (runNumber - 1) / BLOCK_SIZE;
  }

  /**
   * Adds the coverage of the next run. The run becomes an entry if it reached a pair of coverage
   * points that is new in its block, or came closer to the target of a numeric assertion than all
   * earlier runs in the block.
   */
  void add(long number, HuntedRun run) {
    if (blockIndexOf(number) != blockIndexOf(number - 1)) {
      reachedPairs.clear();
      closestApproaches.clear();
      entries.clear();
    }
    long latestNanos = -1;
    for (Map.Entry<String, Long> combination : run.run().coveragePairs().entrySet()) {
      if (reachedPairs.add(combination.getKey())) {
        latestNanos = Math.max(latestNanos, combination.getValue());
      }
    }
    for (Map.Entry<String, BestGuidance> entry : run.run().closestApproaches().entrySet()) {
      GuidanceValue now = entry.getValue().value();
      GuidanceValue before = closestApproaches.get(entry.getKey());
      if (before == null || before.compareTo(now) < 0) {
        closestApproaches.put(entry.getKey(), now);
        latestNanos = Math.max(latestNanos, entry.getValue().atNanos());
      }
    }
    if (latestNanos >= 0) {
      entries.add(new CorpusEntry(number, run.generatedOptions(), latestNanos / 1_000_000 + 1));
    }
    entries.removeIf(corpusEntry -> isExpired(corpusEntry, number + 1));
  }

  private static boolean isExpired(CorpusEntry corpusEntry, long currentRunNumber) {
    return corpusEntry.number() < currentRunNumber - MAX_LAG_RUNS - ENTRY_LIFETIME_RUNS;
  }

  /**
   * Returns the options for a run that branches from an entry; empty if the run should start from a
   * new seed instead.
   *
   * @param number the run's number
   * @param seed the run's seed
   * @param minAge the minimum age of the entry, in runs
   * @param probability that of a branch, if an entry is eligible
   */
  Optional<GivenOptions> chooseBranch(long number, Seed seed, int minAge, double probability) {
    List<CorpusEntry> eligible =
        entries.stream()
            .filter(corpusEntry ->
                corpusEntry.number() <= number - minAge
                    && !isExpired(corpusEntry, number)
                    && blockIndexOf(corpusEntry.number()) == blockIndexOf(number))
            .toList();
    RandomGenerator random = seed.fork("lead").random();
    if (eligible.isEmpty() || Integer.toUnsignedLong(random.nextInt()) >= probability * 0x1p32) {
      return Optional.empty();
    }
    CorpusEntry corpusEntry = eligible.get(random.nextInt(eligible.size()));
    GivenOptions options = GivenOptions.ofOptions(corpusEntry.options());
    List<Branch> branches = new ArrayList<>(options.value(SimulatorFaultOptions.BRANCH));
    branches.add(new Branch(Duration.ofMillis(corpusEntry.atMillis()), seed));
    return Optional.of(options.withValue(SimulatorFaultOptions.BRANCH, branches));
  }

  /** Returns all pairs of coverage points reached in the current block. */
  @JsonProperty("reached")
  SortedSet<String> reachedPairs() {
    return Collections.unmodifiableSortedSet(reachedPairs);
  }

  /**
   * Returns, for each numeric assertion, the closest that any run in the current block came to its
   * target.
   */
  @JsonProperty("leadsNearest")
  SortedMap<String, GuidanceValue> closestApproaches() {
    return Collections.unmodifiableSortedMap(closestApproaches);
  }

  /** Returns the entries from which later runs may still branch, oldest first. */
  @JsonProperty("leads")
  Collection<CorpusEntry> activeEntries() {
    return Collections.unmodifiableCollection(entries);
  }
}
