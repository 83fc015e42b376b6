package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.collect.Maps;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * The stored state of a hunt, from which it can be resumed.
 *
 * @param seed the seed from which its runs are derived
 * @param scenario the scenario file common to all runs, if any
 * @param options the options common to all runs
 * @param excluded the workloads, operations and faults that the hunt does not choose
 * @param shard the shard of the runs that is executed here
 * @param record the results so far
 * @param corpus the corpus of runs from which later runs may branch
 */
public record HuntFile(
    Seed seed,
    Optional<Path> scenario,
    SequencedMap<ScenarioKey<?>, String> options,
    List<String> excluded,
    Shard shard,
    HuntRecord record,
    Corpus corpus) {

  public static final String FILE_NAME = "hunt.json";
  private static final int VERSION = 1;

  /** The JSON structure of the file. {@code shard} is absent if the hunt is not sharded. */
  private record Stored(
      int version,
      String seed,
      String scenario,
      @JsonDeserialize(converter = StoredOptions.class)
          SequencedMap<ScenarioKey<?>, String> options,
      @JsonProperty(isRequired = OptBoolean.FALSE)
          @JsonSetter(nulls = Nulls.AS_EMPTY)
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<String> excluded,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String shard,
      @JsonUnwrapped HuntRecord record,
      @JsonUnwrapped Corpus corpus) {}

  /**
   * Reads the hunt stored in {@code directory}.
   *
   * @throws UserError if there is none, or this version cannot read it
   */
  public static HuntFile read(Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    try {
      Stored hunt = JsonFiles.read(file, Stored.class, VERSION);
      return new HuntFile(
          Seed.parse(hunt.seed),
          hunt.scenario.isEmpty() ? Optional.empty() : Optional.of(Path.of(hunt.scenario)),
          hunt.options,
          hunt.excluded,
          hunt.shard == null ? Shard.UNSHARDED : Shard.parse(hunt.shard),
          hunt.record,
          hunt.corpus);
    } catch (NoSuchFileException _) {
      throw new UserError("hunt", "there is no hunt.json in " + directory);
    } catch (StoredResultsException | IllegalArgumentException e) {
      throw new UserError(file.toString(), "this hunt cannot be read (" + e.getMessage() + ")");
    }
  }

  /**
   * Merges the shards of a hunt. The merged hunt resumes after the last run of any shard.
   *
   * @param shards the shards, by the directory in which each is stored
   * @throws StoredResultsException if they are not shards of one hunt; the message explains why
   */
  public static HuntFile merge(Map<Path, HuntFile> shards) {
    HuntRecord any = shards.values().iterator().next().record;
    boolean isSameBuild =
        shards.values().stream().allMatch(shard -> shard.record.hasSameBuildAs(any));
    List<HuntFile> inOrder =
        Shard.validateAndSort(
            shards,
            HuntFile::shard,
            shard ->
                List.of(
                    shard.seed,
                    shard.scenario,
                    isSameBuild ? shard.portableOptions() : shard.options,
                    shard.excluded));
    HuntFile first = inOrder.getFirst();
    HuntRecord merged = new HuntRecord();
    if (inOrder.size() < first.shard.shardCount()) {
      merged.recordIncompleteness(Incompleteness.MISSING_SHARDS);
    }
    HuntFile furthest = first;
    for (HuntFile next : inOrder) {
      merged.add(next.record);
      furthest =
          next.record.totals().lastRunNumber() > furthest.record.totals().lastRunNumber()
              ? next
              : furthest;
    }
    return new HuntFile(
        first.seed,
        first.scenario,
        first.options,
        first.excluded,
        Shard.UNSHARDED,
        merged,
        furthest.corpus);
  }

  private Map<ScenarioKey<?>, String> portableOptions() {
    return Maps.transformEntries(
        options, (key, text) -> Shard.withoutBuildDirectories(key.word(), text));
  }

  /**
   * Uses the previous hunt stored in {@code directory} as the baseline for this hunt's metrics, if
   * it had the same options.
   */
  public void loadBaseline(Path directory) {
    try {
      HuntFile last = read(directory);
      if (last.scenario.equals(scenario)
          && last.excluded.equals(excluded)
          && withoutSeed(last.options).equals(withoutSeed(options))) {
        record.inheritBaseline(last.record);
      }
    } catch (UserError | IOException _) {
      // There is no previous hunt that this version can read.
    }
  }

  private static Map<ScenarioKey<?>, String> withoutSeed(Map<ScenarioKey<?>, String> options) {
    Map<ScenarioKey<?>, String> withoutSeed = new LinkedHashMap<>(options);
    withoutSeed.remove(Scenario.SEED);
    return withoutSeed;
  }

  /** Writes this hunt to {@code directory} atomically. */
  public void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    JsonFiles.write(
        directory.resolve(FILE_NAME),
        new Stored(
            VERSION,
            seed.toString(),
            scenario.map(Path::toString).orElse(""),
            options,
            excluded,
            shard.unsharded() ? null : shard.toString(),
            record,
            corpus));
  }

  /** Returns this hunt without its results, so that it begins again at its first run. */
  public HuntFile restarted() {
    return new HuntFile(seed, scenario, options, excluded, shard, new HuntRecord(), new Corpus());
  }

  /** Returns the options that all runs share. */
  public ScenarioSource source() {
    return new ScenarioSource(options, scenario.orElse(null));
  }
}
