package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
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
 * A hunt on disk, so that it can go on after it was ended.
 *
 * @param seed what its runs follow from
 * @param scenario the scenario file that all runs have in common, if any
 * @param options the options that all runs have in common
 * @param part which of its runs are made here
 * @param record what came of it
 * @param leads what its next runs may follow
 */
public record HuntFile(
    Seed seed,
    Optional<Path> scenario,
    SequencedMap<ScenarioKey<?>, String> options,
    Shard part,
    HuntRecord record,
    Leads leads) {

  private static final String NAME = "hunt.json";
  private static final int VERSION = 1;

  /** The file's members. A hunt without {@code shard} is whole. */
  private record Stored(
      int version,
      String seed,
      String scenario,
      @JsonDeserialize(as = LinkedHashMap.class) SequencedMap<ScenarioKey<?>, String> options,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String shard,
      @JsonUnwrapped HuntRecord record,
      @JsonUnwrapped Leads leads) {}

  /**
   * Reads the hunt that was kept in {@code directory}.
   *
   * @throws UserError if there is none that this release understands
   */
  public static HuntFile read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    try {
      Stored hunt = JsonFiles.read(file, Stored.class, VERSION);
      return new HuntFile(
          Seed.parse(hunt.seed),
          hunt.scenario.isEmpty() ? Optional.empty() : Optional.of(Path.of(hunt.scenario)),
          hunt.options,
          hunt.shard == null ? Shard.WHOLE : Shard.parse(hunt.shard),
          hunt.record,
          hunt.leads);
    } catch (NoSuchFileException unused) {
      throw new UserError("hunt", "there is no hunt.json in " + directory);
    } catch (StoredResultsException | IllegalArgumentException e) {
      throw new UserError(file.toString(), "this hunt cannot be read (" + e.getMessage() + ")");
    }
  }

  /**
   * Returns the hunt that {@code parts} are parts of. It goes on after the last run of them all.
   *
   * @param parts by the directories in which they are kept
   * @throws StoredResultsException if they are not parts of one hunt; says why
   */
  public static HuntFile merge(Map<Path, HuntFile> parts) {
    List<HuntFile> inOrder =
        Shard.inOrder(
            parts, HuntFile::part, part -> List.of(part.seed, part.scenario, part.options));
    HuntFile first = inOrder.getFirst();
    HuntRecord whole = new HuntRecord();
    HuntFile furthest = first;
    for (HuntFile next : inOrder) {
      whole.add(next.record);
      furthest = next.record.totals().last() > furthest.record.totals().last() ? next : furthest;
    }
    return new HuntFile(
        first.seed, first.scenario, first.options, Shard.WHOLE, whole, furthest.leads);
  }

  /**
   * Has the figures of this hunt compared with those of the last one that {@code directory} keeps,
   * if its runs had the same options.
   */
  public void follow(Path directory) {
    try {
      HuntFile last = read(directory);
      if (last.scenario.equals(scenario) && unseeded(last.options).equals(unseeded(options))) {
        record.follows(last.record);
      }
    } catch (UserError | IOException unused) {
      // There is none that this release understands.
    }
  }

  private static Map<ScenarioKey<?>, String> unseeded(Map<ScenarioKey<?>, String> options) {
    Map<ScenarioKey<?>, String> unseeded = new LinkedHashMap<>(options);
    unseeded.remove(Scenario.SEED);
    return unseeded;
  }

  /** Keeps this in {@code directory}: whole, or as it was before. */
  public void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    JsonFiles.write(
        directory.resolve(NAME),
        new Stored(
            VERSION,
            seed.toString(),
            scenario.map(Path::toString).orElse(""),
            options,
            part.whole() ? null : part.toString(),
            record,
            leads));
  }
}
