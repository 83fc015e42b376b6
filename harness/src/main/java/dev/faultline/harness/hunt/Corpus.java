package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.assertions.AssertionsChecker.Nearest;
import dev.faultline.checkers.assertions.Nearness;
import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.results.campaign.Shard;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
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
 * The corpus of a coverage-guided hunt: the runs that reached new coverage, called <em>leads</em>.
 * Later runs replay a lead up to that point and then diverge, which makes rare states common.
 *
 * <p>When runs execute in parallel, a run branches only from leads that are at least {@value
 * #BEHIND} runs older, so that it does not depend on the number of threads. It also branches only
 * from leads in its own block of {@value #BLOCK} runs, so that blocks can run on different
 * machines. Not thread-safe.
 */
public final class Corpus {

  /**
   * The number of runs in a block. Larger blocks explore deeper; smaller ones are distributed more
   * evenly over shards.
   */
  public static final int BLOCK = 512;

  /** The maximum number of runs by which the hunt may get ahead of its slowest run. */
  static final int BEHIND = 64;

  /**
   * The number of runs for which a lead remains eligible. Once no new coverage is found, all runs
   * start from new seeds.
   */
  private static final int FOLLOWED = 256;

  /**
   * A run that reached new coverage.
   *
   * @param number the run's number
   * @param options its options in addition to the common ones
   * @param atMillis the simulated time at which it reached the new coverage
   */
  record Lead(
      @JsonProperty("run") long number,
      @JsonDeserialize(as = LinkedHashMap.class) SequencedMap<ScenarioKey<?>, String> options,
      long atMillis) {}

  private final SortedSet<String> reached;

  /** For each numeric assertion, the closest that any run came to its target. */
  private final SortedMap<String, Nearness> nearest;

  /** The leads from which later runs may branch, oldest first. */
  private final Deque<Lead> leads;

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
          @Nullable Collection<String> reached,
      @JsonProperty(value = "leadsNearest", isRequired = OptBoolean.FALSE)
          @Nullable Map<String, Nearness> nearest,
      @JsonProperty(value = "leads", isRequired = OptBoolean.FALSE)
          @Nullable Collection<Lead> leads) {
    this.reached = reached == null ? new TreeSet<>() : new TreeSet<>(reached);
    this.nearest = nearest == null ? new TreeMap<>() : new TreeMap<>(nearest);
    this.leads = leads == null ? new ArrayDeque<>() : new ArrayDeque<>(leads);
  }

  /**
   * Returns the number of the next run that shard {@code part} executes after run {@code number}.
   * Pass 0 to get its first run.
   */
  public static long next(long number, Shard part) {
    long block = number / BLOCK;
    long others = Math.floorMod(part.number() - 1 - block, part.of());
    return others == 0 ? number + 1 : (block + others) * BLOCK + 1;
  }

  private static long block(long number) {
    return (number - 1) / BLOCK;
  }

  /**
   * Adds the coverage of the next run. The run becomes a lead if it reached a pair of coverage
   * points that is new in its block, or came closer to the target of a numeric assertion than all
   * earlier runs in the block.
   */
  void add(HuntedRun run) {
    if (block(run.number()) != block(run.number() - 1)) {
      reached.clear();
      nearest.clear();
      leads.clear();
    }
    long latestNanos = -1;
    for (Map.Entry<String, Long> combination : run.run().combinations().entrySet()) {
      if (reached.add(combination.getKey())) {
        latestNanos = Math.max(latestNanos, combination.getValue());
      }
    }
    for (Map.Entry<String, Nearest> entry : run.run().nearest().entrySet()) {
      Nearness now = entry.getValue().nearness();
      Nearness before = nearest.get(entry.getKey());
      if (before == null || before.compareTo(now) < 0) {
        nearest.put(entry.getKey(), now);
        latestNanos = Math.max(latestNanos, entry.getValue().atNanos());
      }
    }
    if (latestNanos >= 0) {
      leads.add(new Lead(run.number(), run.drawn(), latestNanos / 1_000_000 + 1));
    }
    leads.removeIf(lead -> isOver(lead, run.number() + 1));
  }

  private static boolean isOver(Lead lead, long number) {
    return lead.number() < number - BEHIND - FOLLOWED;
  }

  /**
   * Returns the options for a run that branches from a lead; empty if the run should start from a
   * new seed instead.
   *
   * @param number the run's number
   * @param seed the run's seed
   * @param behind the minimum age of the lead, in runs
   */
  Optional<SequencedMap<ScenarioKey<?>, String>> follow(long number, Seed seed, int behind) {
    List<Lead> old =
        leads.stream()
            .filter(lead ->
                lead.number() <= number - behind
                    && !isOver(lead, number)
                    && block(lead.number()) == block(number))
            .toList();
    RandomGenerator random = seed.fork("lead").random();
    if (old.isEmpty() || random.nextBoolean()) {
      return Optional.empty();
    }
    Lead lead = old.get(random.nextInt(old.size()));
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(lead.options());
    options.merge(
        SimulatorFaultOptions.BRANCH,
        new Branch(Duration.ofMillis(lead.atMillis()), seed).toString(),
        (before, next) -> before + "," + next);
    return Optional.of(options);
  }

  /** Returns all pairs of coverage points reached in the current block. */
  @JsonProperty
  SortedSet<String> reached() {
    return Collections.unmodifiableSortedSet(reached);
  }

  /**
   * Returns, for each numeric assertion, the closest that any run in the current block came to its
   * target.
   */
  @JsonProperty("leadsNearest")
  SortedMap<String, Nearness> nearest() {
    return Collections.unmodifiableSortedMap(nearest);
  }

  /** Returns the leads from which later runs may still branch, oldest first. */
  @JsonProperty("leads")
  Collection<Lead> open() {
    return Collections.unmodifiableCollection(leads);
  }
}
