package dev.faultline.harness.campaign;

import dev.faultline.harness.Seed;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.campaign.CampaignFile.MatrixEntry;
import dev.faultline.harness.campaign.CampaignFile.MatrixEntry.Choice;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.migration.EarlierOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A parsed and validated campaign file. Immutable.
 *
 * <p>It is a scenario file, whose keys apply to all runs, with an additional {@code matrix}. In the
 * matrix, each scenario key takes a list of values to try. A value that is itself a list needs its
 * own brackets. The matrix may also be a list of such parts.
 *
 * <pre>{@code
 * name: nightly
 * time: 6h                  # no run starts after this time
 * seeds: 3                  # random seeds per combination; or a list: [1, 2, 0x2a]
 * duration: 2m
 * matrix:
 *   - workload: [register, append]
 *     faults: [partition, [kill, pause], none]
 *   - name: simulated
 *     cluster: simulated
 *     seeds: 50
 * }</pre>
 *
 * @param time the time limit, if any
 * @param seed the seed from which the runs' seeds are derived, if specified
 * @param isBuiltIn whether it is one of Faultline's, whose faults the user has not named
 */
public record CampaignFile(
    String name,
    Optional<Duration> time,
    Optional<Seed> seed,
    List<MatrixEntry> entries,
    boolean isBuiltIn) {

  /**
   * One part of a campaign's matrix. Every combination of its choices is run with each of its
   * seeds.
   *
   * @param location its position in the file
   * @param name the prefix for the names of its combinations; empty to name them by their choices
   *     alone
   * @param axes the choices for each key that has a list of values, in file order
   * @param seeds the seed for each run of a combination; empty for a generated seed
   * @param optional whether its container runs are skipped if the engine or an image is missing
   * @param sameAnswersAs the system with which its runs compare answers, instead of running a
   *     workload
   * @param hunt the time limit, if each of its runs is a hunt
   */
  record MatrixEntry(
      String location,
      String name,
      GivenOptions commonOptions,
      List<List<Choice>> axes,
      List<Optional<Seed>> seeds,
      boolean optional,
      Optional<String> sameAnswersAs,
      Optional<Duration> hunt) {

    /**
     * One value of a key.
     *
     * @param label the label for this value in the names of combinations
     */
    record Choice(ScenarioKey<?> key, String label, GivenOptions options) {
      /**
       * Returns the text from which seeds derive, which the renaming of an option must not change.
       */
      String seedLabel() {
        return EarlierOptions.originalConfiguration(
            EarlierOptions.originalValue(key.word(), label));
      }
    }
  }

  /** The maximum number of runs per combination. */
  public static final int MAX_SEEDS = 100_000;

  /** The directory of the built-in campaigns, relative to Faultline's home directory. */
  private static final String BUILT_IN_DIRECTORY = "harness/scenarios/campaigns";

  /**
   * Reads a campaign.
   *
   * @param nameOrPath a file, or the name of a built-in campaign
   * @throws UserError if the campaign does not exist or is invalid
   * @throws IOException if it cannot be read
   */
  public static CampaignFile read(String nameOrPath) throws IOException {
    Path file = resolveCampaignPath(nameOrPath);
    CampaignFile read = new CampaignFileReader(file).parseCampaign(YamlNode.read(file));
    return new CampaignFile(
        read.name, read.time, read.seed, read.entries, !file.equals(Path.of(nameOrPath)));
  }

  /**
   * Returns a copy of this campaign that runs each combination with {@code seeds} generated seeds.
   * Hunts are long, so their number can only fall.
   */
  public CampaignFile withSeeds(int seeds) {
    List<Optional<Seed>> fresh = Collections.nCopies(seeds, Optional.empty());
    List<MatrixEntry> reseeded =
        entries.stream()
            .map(part ->
                new MatrixEntry(
                    part.location,
                    part.name,
                    part.commonOptions,
                    part.axes,
                    part.hunt.isPresent()
                        ? fresh.subList(0, Math.min(seeds, part.seeds.size()))
                        : fresh,
                    part.optional,
                    part.sameAnswersAs,
                    part.hunt))
            .toList();
    return new CampaignFile(name, time, seed, reseeded, isBuiltIn);
  }

  private static Path resolveCampaignPath(String nameOrPath) throws IOException {
    Path file = Path.of(nameOrPath);
    if (Files.exists(file)) {
      return file;
    }
    Path builtInDirectory = Path.of(System.getProperty("faultline.home", "."), BUILT_IN_DIRECTORY);
    if (Files.isRegularFile(builtInDirectory.resolve(nameOrPath + ".yaml"))) {
      return builtInDirectory.resolve(nameOrPath + ".yaml");
    }
    List<String> names = new ArrayList<>();
    if (Files.isDirectory(builtInDirectory)) {
      try (Stream<Path> files = Files.list(builtInDirectory)) {
        files
            .map(each -> each.getFileName().toString())
            .filter(each -> each.endsWith(".yaml"))
            .map(each -> each.substring(0, each.length() - ".yaml".length()))
            .sorted()
            .forEach(names::add);
      }
    }
    throw nameOrPath.matches(".*/.*|.*\\.(?i:ya?ml)")
        ? new UserError("campaign", TextFile.notFoundMessage(file))
        : new UserError(
            nameOrPath,
            "no such file or built-in campaign" + NearestName.hintWithChoices(nameOrPath, names));
  }

  /** Parses a campaign file, and reports errors with their position. */
  record CampaignFileReader(Path file) {

    private static final String NAME = Scenario.NAME.word();
    private static final String SEED = Scenario.SEED.word();
    private static final String TIME = "time";
    private static final String SEEDS = "seeds";
    private static final String OPTIONAL = "optional";
    private static final String MATRIX = "matrix";
    private static final List<String> CAMPAIGN_KEYS = List.of(NAME, TIME, SEED, SEEDS, MATRIX);

    CampaignFile parseCampaign(YamlNode node) {
      YamlNode.Mapping source = node.mapping("a campaign", List.of());
      if (source.entries().isEmpty()) {
        throw new UserError(file.toString(), "the file is empty");
      }
      List<YamlNode> matrix =
          switch (source.value(MATRIX).orElse(null)) {
            case null -> List.of(new YamlNode.Mapping(file + ":1:1", Map.of()));
            case YamlNode.Items(String _, List<YamlNode> entries) -> entries;
            case YamlNode one -> List.of(one);
          };
      boolean hasPlugins =
          Stream.concat(Stream.of(node), matrix.stream())
              .anyMatch(part ->
                  part instanceof YamlNode.Mapping(String _, var partEntries)
                      && partEntries.containsKey(ClusterSettings.PLUGIN.word()));
      GivenOptions common = GivenOptions.NONE;
      for (Map.Entry<String, YamlNode.Entry> entry : source.entries().entrySet()) {
        if (!CAMPAIGN_KEYS.contains(entry.getKey())) {
          common = common.overlaidWith(optionsOf(key(entry, hasPlugins), entry.getValue().value()));
        }
      }
      String name = source.text(NAME).map(YamlNode.Text::value).orElse(fileNameWithoutExtension());
      List<Optional<Seed>> seeds =
          source.value(SEEDS).isPresent()
              ? parseSeeds(source.value(SEEDS).get())
              : List.of(Optional.empty());
      List<MatrixEntry> entries = new ArrayList<>();
      for (YamlNode part : matrix) {
        entries.add(parseMatrixEntry(part, common, seeds, hasPlugins));
      }
      return new CampaignFile(
          parse(new YamlNode.Text(file.toString(), name), Scenario::checkedName),
          parse(source.text(TIME), HumanDuration::parse),
          parse(source.text(SEED), Seed::parse),
          List.copyOf(entries),
          /* isBuiltIn= */ false);
    }

    private static <T> Optional<T> parse(
        Optional<YamlNode.Text> source, Function<String, T> parser) {
      return source.isEmpty() ? Optional.empty() : Optional.of(parse(source.get(), parser));
    }

    private static <T> T parse(YamlNode.Text source, Function<String, T> parser) {
      try {
        return parser.apply(source.value());
      } catch (PlanException e) {
        throw new UserError(source.location(), e.messageWithRemedy());
      } catch (IllegalArgumentException e) {
        throw new UserError(source.location(), String.valueOf(e.getMessage()));
      }
    }

    /**
     * Looks up a scenario key. Unknown keys are allowed if there are plugins, whose workloads may
     * define them.
     */
    private static ScenarioKey<?> key(Map.Entry<String, YamlNode.Entry> entry, boolean hasPlugins) {
      String name = EarlierOptions.currentKey(entry.getKey());
      if (!hasPlugins && Scenario.key(name).isEmpty()) {
        Stream<String> known = Scenario.keys().stream().map(ScenarioKey::word);
        throw new UserError(
            entry.getValue().location(),
            "unknown key '%s'%s"
                .formatted(
                    name,
                    NearestName.hint(name, Stream.concat(CAMPAIGN_KEYS.stream(), known).toList())));
      }
      return Scenario.keyNamed(name);
    }

    private String fileNameWithoutExtension() {
      return file.getFileName().toString().replaceAll("\\.(?i:ya?ml)$", "");
    }

    private MatrixEntry parseMatrixEntry(
        YamlNode node,
        GivenOptions commonOptions,
        List<Optional<Seed>> defaultSeeds,
        boolean hasPlugins) {
      YamlNode.Mapping source = node.mapping("a matrix entry", List.of());
      Optional<Duration> hunt = parse(source.text(CampaignCell.HUNT), HumanDuration::parse);
      // A hunt chooses the lengths of its runs, unless its own entry sets them.
      GivenOptions fixed =
          hunt.isPresent() ? commonOptions.without(LoadSettings.DURATION) : commonOptions;
      List<List<Choice>> axes = new ArrayList<>();
      for (Map.Entry<String, YamlNode.Entry> entry : source.entries().entrySet()) {
        if (List.of(NAME, SEEDS, OPTIONAL, AnswerCells.KEY, CampaignCell.HUNT)
            .contains(entry.getKey())) {
          continue;
        }
        if (CAMPAIGN_KEYS.contains(entry.getKey())) {
          throw new UserError(
              entry.getValue().location(),
              "'" + entry.getKey() + "' applies to the whole campaign; move it out of the matrix");
        }
        ScenarioKey<?> key = key(entry, hasPlugins);
        if (entry.getValue().value() instanceof YamlNode.Items(String location, var values)) {
          axes.add(parseAxis(key, location, values));
        } else {
          fixed = fixed.overlaidWith(optionsOf(key, entry.getValue().value()));
        }
      }
      List<Optional<Seed>> seeds =
          source.value(SEEDS).isPresent()
              ? parseSeeds(source.value(SEEDS).get())
              : hunt.isPresent() ? List.of(Optional.empty()) : defaultSeeds;
      String name =
          source
              .text(NAME)
              .map(text -> toLabel(text.value()))
              .orElse(hunt.isPresent() ? CampaignCell.HUNT : "");
      boolean optional =
          parse(
                  source.text(OPTIONAL),
                  text ->
                      ScenarioKey.parseChoice(text, new Boolean[] {true, false}, String::valueOf))
              .orElse(false);
      return new MatrixEntry(
          node.location(),
          name,
          fixed,
          List.copyOf(axes),
          seeds,
          optional,
          source
              .text(AnswerCells.KEY)
              .map(YamlNode.Text::value)
              .map(system ->
                  SystemFile.isFilePath(system)
                      ? file.resolveSibling(system).toAbsolutePath().toString()
                      : system),
          hunt);
    }

    private List<Choice> parseAxis(ScenarioKey<?> key, String location, List<YamlNode> values) {
      if (values.isEmpty()) {
        throw new UserError(location, "'" + key + "' needs at least one value");
      }
      List<Choice> choices = new ArrayList<>();
      for (YamlNode value : values) {
        GivenOptions given = optionsOf(key, value);
        String label = given.text(key).map(text -> toLabel(text.replace(",", "+"))).orElse("none");
        if (label.matches("\\d.*")) {
          label = key.word() + "-" + label; // A bare number would be meaningless in a name.
        }
        choices.add(new Choice(key, label, given));
      }
      return List.copyOf(choices);
    }

    /** Converts a value to a label. A path is reduced to its file name. */
    private static String toLabel(String text) {
      return text.replaceAll("^.*/|\\.(?i:ya?ml)$", "")
          .replaceAll("[^\\p{L}\\p{M}\\p{N}_+-]+", "-")
          .replaceAll("^[+-]+|[+-]+$", "");
    }

    private GivenOptions optionsOf(ScenarioKey<?> key, YamlNode value) {
      return GivenOptions.of(key, value, file);
    }

    private static List<Optional<Seed>> parseSeeds(YamlNode value) {
      if (value instanceof YamlNode.Items(String _, List<YamlNode> items) && !items.isEmpty()) {
        return items.stream()
            .map(item ->
                item instanceof YamlNode.Text one ? one : new YamlNode.Text(item.location(), ""))
            .map(text -> Optional.of(parse(text, Seed::parse)))
            .toList();
      }
      if (value instanceof YamlNode.Text(var _, String text, var _)
          && text.matches("\\d{1,6}")
          && Integer.parseInt(text) >= 1
          && Integer.parseInt(text) <= MAX_SEEDS) {
        return Collections.nCopies(Integer.parseInt(text), Optional.empty());
      }
      throw new UserError(
          value.location(),
          "'seeds' must be a number of random seeds from 1 to 100000, or a list of seeds such as"
              + " [1, 0x2a]");
    }
  }
}
