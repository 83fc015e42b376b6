package dev.faultline.harness.scenario;

import dev.faultline.nemeses.NearestName;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.coordination.ExclusiveResourceWorkload;
import dev.faultline.workloads.log.LogWorkload;
import dev.faultline.workloads.objects.StoredObjects;
import dev.faultline.workloads.register.RegisterWorkload;
import dev.faultline.workloads.register.WriteOnceWorkload;
import dev.faultline.workloads.requests.RequestsWorkload;
import dev.faultline.workloads.revisions.DiscoveryWorkload;
import dev.faultline.workloads.revisions.WatchWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import dev.faultline.workloads.transaction.LongForkWorkload;
import dev.faultline.workloads.transaction.TransactionWorkload;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The built-in workloads and their options. A {@link WorkloadCatalog} also includes custom
 * workloads.
 */
public final class Workloads {

  public static final List<WorkloadFactory> ALL =
      Stream.of(
              List.of(RegisterWorkload.FACTORY, WriteOnceWorkload.FACTORY),
              TransactionWorkload.FACTORIES,
              LongForkWorkload.FACTORIES,
              StoredObjects.FACTORIES,
              LogWorkload.FACTORIES,
              List.of(
                  WatchWorkload.FACTORY, WatchWorkload.CONFIGURATION, DiscoveryWorkload.FACTORY),
              List.of(
                  ExclusiveResourceWorkload.LOCK,
                  ExclusiveResourceWorkload.FENCED_LOCK,
                  ExclusiveResourceWorkload.ELECTION),
              List.of(RequestsWorkload.FACTORY))
          .flatMap(List::stream)
          .toList();

  public static final ScenarioKey<String> WORKLOAD =
      new ScenarioKey<>(
          "workload",
          "NAME",
          RegisterWorkload.FACTORY.name(),
          "Operations that the clients run. See 'list workloads'.",
          (given, all) ->
              all.text(LoadSettings.COMMANDS).isPresent() && all.text(workloadKey()).isEmpty()
                  ? CommandsWorkload.NAME
                  : NearestName.matchNormalized(given.text(), names()).orElse(given.text()),
          name -> name);

  /** The scenario key of every built-in workload option, by name. */
  private static final Map<String, ScenarioKey<?>> OPTIONS = new TreeMap<>();

  static {
    ALL.stream()
        .flatMap(workload -> workload.options().stream())
        .forEach(option -> OPTIONS.computeIfAbsent(option.name(), _ -> key(option, ALL)));
  }

  private Workloads() {}

  private static ScenarioKey<String> workloadKey() {
    return WORKLOAD;
  }

  private static List<String> names() {
    return ALL.stream().map(WorkloadFactory::name).toList();
  }

  /** Returns whether a built-in workload has {@code option}. */
  static boolean have(Option<?> option) {
    return ALL.stream().anyMatch(workload -> workload.options().contains(option));
  }

  /** Returns the key that selects the workload, followed by the keys of all workload options. */
  static Stream<ScenarioKey<?>> keys() {
    return Stream.concat(Stream.of(WORKLOAD), options().stream());
  }

  /** Returns the key of an option of a built-in workload. */
  public static <T> ScenarioKey<T> keyOf(Option<T> option) {
    return key(option, ALL);
  }

  /** Returns the keys of all workload options. */
  public static List<ScenarioKey<?>> options() {
    return List.copyOf(OPTIONS.values());
  }

  /**
   * Returns the scenario key for {@code option}. It is reported as ignored if the selected workload
   * is in {@code workloads} and lacks the option.
   */
  static <T> ScenarioKey<T> key(Option<T> option, List<WorkloadFactory> workloads) {
    return ScenarioKey.of(option)
        .unusedWhen(scenario ->
            Scenario.reasonIf(
                Stream.concat(workloads.stream(), Stream.of(RulesWorkload.PLACEHOLDER_FACTORY))
                    .filter(workload -> workload.name().equals(scenario.workload()))
                    .anyMatch(workload -> !workload.options().contains(option)),
                option.unused()));
  }
}
