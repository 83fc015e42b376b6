package dev.faultline.harness.hunt;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.ScenarioImages;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.programs.RoleContainers;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.Variants.Setting;
import dev.faultline.harness.system.Variants.SnapshotRule;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses a value for each of the {@linkplain Variants variants} that a system declares and this
 * version of its program accepts.
 *
 * @param settings the usable settings, each with the one name that the program accepts
 * @param snapshotRule the first usable rule, if there is any
 * @param profile the weights and timings that the system declares
 */
record SystemVariants(
    List<Setting> settings, Optional<SnapshotRule> snapshotRule, HuntProfile profile)
    implements Modifier {

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Returns the variants of the system of {@code scenario}, without the arguments that it sets.
   * With an upgrade, both versions must accept a flag.
   *
   * @throws UserError if a variant is not a valid run option
   */
  static SystemVariants of(Scenario scenario) {
    if (scenario.upgrade().target().isEmpty()) {
      return of(scenario, Optional.empty());
    }
    try (RunSetup setup = RunSetup.of(scenario)) {
      return of(scenario, setup.request().upgrade());
    }
  }

  private static SystemVariants of(Scenario scenario, Optional<Upgrade> upgrade) {
    return RunSetup.querySystem(
        scenario,
        system -> {
          ImageResolver images = ScenarioImages.of(scenario);
          Map<String, Boolean> probed = new HashMap<>();
          SystemOptions options = scenario.cluster().options();
          Predicate<String> isAccepted =
              flag ->
                  accepts(system, options, images, flag)
                      && upgrade.stream()
                          .allMatch(next -> accepts(next.system(), next.options(), images, flag));
          return of(
              system.huntVariants(),
              options.arguments(),
              flag -> probed.computeIfAbsent(flag, isAccepted::test));
        });
  }

  /**
   * Returns the usable variants among {@code declared}.
   *
   * @param given the arguments that the user has given
   * @param isAccepted tests whether the program accepts an argument of the form {@code name=value}
   */
  static SystemVariants of(Variants declared, List<String> given, Predicate<String> isAccepted) {
    List<String> givenNames = given.stream().map(SystemVariants::name).toList();
    List<Setting> settings = new ArrayList<>();
    for (Setting setting : declared.settings()) {
      if (!setting.isArgument()) {
        validateRunOptionValues(setting);
        settings.add(setting);
      } else if (setting.names().stream().noneMatch(givenNames::contains)) {
        setting.names().stream()
            .filter(name ->
                nonDefaultValues(setting)
                    .limit(1)
                    .anyMatch(value -> isAccepted.test(name + "=" + value)))
            .findFirst()
            .ifPresent(name ->
                settings.add(new Setting(List.of(name), setting.values(), true, setting.where())));
      }
    }
    return new SystemVariants(
        settings,
        declared.snapshotRules().stream()
            .filter(rule -> rule.arguments().stream().allMatch(isAccepted))
            .findFirst(),
        declared.profile());
  }

  private static Stream<String> nonDefaultValues(Setting setting) {
    return setting.values().stream().filter(value -> !value.equals(Variants.DEFAULT));
  }

  /**
   * Returns whether the run option {@code key} may have a value: it is a variant, or there are
   * none.
   */
  boolean allows(ScenarioKey<?> key, String value) {
    return settings.stream()
        .filter(setting -> !setting.isArgument() && requireScenarioKey(setting).equals(key))
        .allMatch(setting -> setting.values().contains(value));
  }

  /** Returns the part of an argument before its value. */
  static String name(String argument) {
    return argument.split("=", 2)[0];
  }

  private static ScenarioKey<?> requireScenarioKey(Setting setting) {
    String name = setting.names().getFirst();
    return Scenario.key(name)
        .orElseThrow(() ->
            new UserError(
                setting.where(),
                "the variant '%s' is neither one of the file's options nor a run option%s; a flag of the program starts with a dash"
                    .formatted(
                        name,
                        NearestName.hint(
                            name, Scenario.keys().stream().map(ScenarioKey::word).toList()))));
  }

  private static void validateRunOptionValues(Setting setting) {
    ScenarioKey<?> key = requireScenarioKey(setting);
    for (String value : nonDefaultValues(setting).toList()) {
      try {
        var _ = Scenario.resolve(GivenOptions.NONE.with(key, value));
      } catch (UserError e) {
        throw new UserError(setting.where(), e.problem());
      }
    }
  }

  /** Runs the program with {@code argument} and the system's probe, if that is a flag. */
  private static boolean accepts(
      SystemDescription system, SystemOptions options, ImageResolver images, String argument) {
    List<String> probe = system.huntVariants().probe();
    if (probe.isEmpty() || !argument.startsWith("-")) {
      return true;
    }
    List<String> command = new ArrayList<>(List.of(argument));
    command.addAll(probe);
    String node = system.exampleLayout().clientNodes().getFirst();
    boolean usesImage = system.simulatedImageOf(node, options).isPresent();
    try {
      if (usesImage) {
        return new RoleContainers(system, options, images)
            .succeedsWith(node, command, PROBE_TIMEOUT);
      }
      command.addFirst(
          system
              .process(NodeProvisioning.placeholderAddresses(system, List.of("n1")), options)
              .words()
              .getFirst());

      return new ExternalCommand(command, PROBE_TIMEOUT).run().exitCode() == 0;
    } catch (EnvironmentException e) {
      if (usesImage) {
        throw new UserError(e);
      }
      return false; // The program is missing, which preparing the first run reports.
    } catch (IOException e) {
      throw new UserError(
          "variant-probe", "the probe for " + argument + " failed: " + e.getMessage());
    }
  }

  /** Returns whether runs get {@link Themes}. Linux programs do even without a profile. */
  boolean usesThemes(boolean isLinuxProgram) {
    return isLinuxProgram
        || !profile.themes().isEmpty()
        || profile.shortElectionTimeout().isPresent();
  }

  /** Returns the run options that are variants. */
  List<ScenarioKey<?>> keys() {
    return settings.stream()
        .filter(setting -> !setting.isArgument())
        .<ScenarioKey<?>>map(SystemVariants::requireScenarioKey)
        .toList();
  }

  /** Returns the variants that {@code other} has too. */
  SystemVariants inCommonWith(SystemVariants other) {
    return new SystemVariants(
        settings.stream()
            .filter(setting ->
                other.settings.stream().anyMatch(each -> each.names().equals(setting.names())))
            .toList(),
        snapshotRule.filter(_ -> snapshotRule.equals(other.snapshotRule)),
        profile);
  }

  @Override
  public void apply(RunDraft run) {
    for (Setting setting : settings) {
      String name = setting.names().getFirst();
      String value = RunDraft.pickOne(setting.values(), run.random("variant " + name));
      if (value.equals(Variants.DEFAULT)) {
        continue;
      }
      if (setting.isArgument()) {
        run.addArgument(name + "=" + value);
      } else {
        run.pinText(requireScenarioKey(setting), value);
      }
    }
  }

  /** Returns the variants among a run's generated options, each as {@code name=value}. */
  List<String> variantsIn(Map<ScenarioKey<?>, String> options, List<String> arguments) {
    List<String> names =
        Stream.concat(
                settings.stream().map(setting -> setting.names().getFirst()),
                snapshotRule.stream()
                    .flatMap(rule -> rule.arguments().stream())
                    .map(SystemVariants::name))
            .toList();
    return Stream.concat(
            keys().stream()
                .filter(options::containsKey)
                .map(key -> key.word() + "=" + options.get(key)),
            arguments.stream().filter(argument -> names.contains(name(argument))))
        .toList();
  }
}
