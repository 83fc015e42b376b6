package dev.faultline.harness.hunt;

import com.google.common.collect.Sets;
import dev.faultline.harness.FileTree;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The run directories of a hunt. It keeps the shortest run of each kind of finding, and the first
 * run with each logged error.
 */
public record KeptRuns(HuntRecord record) {

  /**
   * Adds a run to the record, and deletes the directories that it no longer names. Returns whether
   * the run is the first with its kind of finding.
   */
  public boolean add(HuntedRun run) throws IOException {
    Set<String> candidates = directories();
    run.storedDirectory().map(Path::toString).ifPresent(candidates::add);
    boolean isFirst = record.add(run);
    for (String directory : Sets.difference(candidates, directories())) {
      delete(new RunDirectory(Path.of(directory)));
    }
    if (run.storedDirectory().isPresent()
        && !run.run().foundNothing()
        && !run.triage().isAccepted()) {
      makeLatest(
          HuntFinding.of(run).kind()); // 'latest' may point to a run that has just been deleted.
    }
    return isFirst;
  }

  private Set<String> directories() {
    return Stream.concat(
            record.findings().stream().map(HuntFinding::storedDirectory),
            record.loggedErrors().stream().map(LoggedError::storedDirectory))
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void delete(RunDirectory run) throws IOException {
    // The path may come from an edited hunt.json, so check that it is a run directory.
    if (Files.exists(run.planJson()) && Files.exists(run.scenarioYaml())) {
      FileTree.delete(run.path());
    }
  }

  private void makeLatest(String kind) throws IOException {
    for (HuntFinding finding : record.findings()) {
      if (finding.kind().equals(kind) && finding.storedDirectory() != null) {
        RunDirectory stored = new RunDirectory(Path.of(finding.storedDirectory()));
        if (Files.exists(stored.historyNdjson())) {
          stored.makeLatest();
        }
      }
    }
  }

  /**
   * Copies the stored run of each finding and logged error of a merged hunt into {@code out}. A
   * shard recorded a path on its own machine, so the run is looked up by name in the shard's
   * directory.
   */
  public void copyFrom(Map<Path, HuntFile> shards, Path out) throws IOException {
    for (HuntFinding finding : List.copyOf(record.findings())) {
      record.replace(
          finding.storedIn(copyRun(finding.number(), finding.storedDirectory(), shards, out)));
    }
    for (LoggedError error : record.loggedErrors()) {
      record.replace(error.storedIn(copyRun(error.number(), error.storedDirectory(), shards, out)));
    }
  }

  /** Returns the directory of the copy, or null if no shard has the run. */
  private static @Nullable String copyRun(
      long number, @Nullable String stored, Map<Path, HuntFile> shards, Path out)
      throws IOException {
    if (stored == null) {
      return null;
    }
    String name = String.valueOf(Path.of(stored).getFileName());
    for (Map.Entry<Path, HuntFile> shard : shards.entrySet()) {
      RunDirectory source = new RunDirectory(shard.getKey().resolve(name));
      HuntRecord results = shard.getValue().record();
      boolean ranIt =
          results.findings().stream().anyMatch(finding -> finding.number() == number)
              || results.loggedErrors().stream().anyMatch(error -> error.number() == number);
      if (ranIt && Files.exists(source.scenarioYaml())) {
        Path copy = out.resolve(name + "-shard-" + shard.getValue().shard().number());
        source.copyTo(copy);
        return copy.toString();
      }
    }
    return null;
  }
}
