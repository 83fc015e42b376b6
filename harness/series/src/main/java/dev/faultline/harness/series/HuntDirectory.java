package dev.faultline.harness.series;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.hunt.Corpus;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.HostSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.results.LockFile;
import dev.faultline.results.campaign.Shard;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The directory in which a hunt is stored. */
public record HuntDirectory(Path out) {

  /** Keys that mean nothing in a simulation. */
  public static final List<ScenarioKey<?>> REAL_CLUSTER_KEYS =
      Stream.of(
              HostSettings.KEYS,
              ChaosSettings.KEYS,
              List.<ScenarioKey<?>>of(ClusterSettings.CLUSTER))
          .flatMap(List::stream)
          .toList();

  private static final String ONLY_SIMULATED =
      "hunts always run in simulation; for many runs on real nodes, use 'campaign'";

  /**
   * Returns a hunt that has no runs yet. Its costs are compared with those of the stored one.
   *
   * @param excluded the names of what it must not choose
   * @throws UserError if an option needs real nodes
   */
  public HuntFile newHunt(ScenarioSource source, List<String> excluded, Shard shard)
      throws IOException {
    var options = simulatedOptions(source.overrides());
    GivenOptions given = new ScenarioSource(options, source.file()).load();
    HuntFile hunt =
        new HuntFile(
            given.text(Scenario.SEED).isPresent() ? Scenario.resolve(given).seed() : Seed.fresh(),
            Optional.ofNullable(source.file()),
            options,
            excluded.stream().map(String::strip).distinct().toList(),
            shard,
            new HuntRecord(),
            new Corpus());
    hunt.loadBaseline(out);
    return hunt;
  }

  /** Returns the options as a hunt stores them, and rejects those that need real nodes. */
  public static SequencedMap<ScenarioKey<?>, String> simulatedOptions(
      Map<ScenarioKey<?>, String> given) {
    var real = GivenOptions.ofOptions(Maps.filterKeys(given, REAL_CLUSTER_KEYS::contains));
    ClusterKind cluster = Scenario.resolve(real).cluster().kind();
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(given);
    if (options.remove(ClusterSettings.CLUSTER) != null && cluster != ClusterKind.SIMULATED) {
      throw new UserError("--cluster " + cluster.label(), ONLY_SIMULATED);
    }
    for (ScenarioKey<?> key : options.keySet()) {
      if (HostSettings.KEYS.contains(key) || key.equals(ClusterSettings.LINKS)) {
        throw new UserError("--" + key.word(), ONLY_SIMULATED);
      }
    }
    options.replaceAll(SecretReferences::conceal);
    return options;
  }

  /** Returns the options that repeat a run of the stored hunt. */
  public ScenarioSource findRun(long number, Consumer<String> notes) throws IOException {
    HuntFile hunt = HuntFile.read(out);
    var generated =
        new RunIndex(out)
            .find(number)
            .orElseThrow(() ->
                new UserError(
                    "--rerun",
                    "the hunt in %s has not recorded run %d; its last run is %d"
                        .formatted(out, number, hunt.record().totals().lastRunNumber())));
    GivenOptions given = hunt.source().load();
    if (hunt.record().differsFrom(Hunt.fingerprint(given, hunt.excluded(), hunt.seed()))) {
      notes.accept("the build or the scenario has changed since the hunt, so this run may differ");
    }
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>(hunt.options());
    options.putAll(generated);
    return new ScenarioSource(options, hunt.source().file());
  }

  /** Keeps two hunts from overwriting each other's hunt.json. */
  Closeable lock() throws EnvironmentException {
    try {
      return LockFile.tryLock(Files.createDirectories(out).resolve(".hunt.lock"))
          .orElseThrow(() ->
              new EnvironmentException(
                  "another hunt is running in " + out,
                  "Wait for it to finish, or choose another directory with --out."));
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
  }

  /**
   * Saves the hunt before any run starts, so that an unwritable directory does not lose hours of
   * results.
   */
  void save(HuntFile hunt) throws EnvironmentException {
    try {
      hunt.write(out);
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
  }
}
