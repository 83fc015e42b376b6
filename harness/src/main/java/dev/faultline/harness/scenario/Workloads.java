package dev.faultline.harness.scenario;

import dev.faultline.nemeses.NearestName;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.coordination.CustodyWorkload;
import dev.faultline.workloads.log.LogWorkload;
import dev.faultline.workloads.objects.StoredObjects;
import dev.faultline.workloads.register.RegisterWorkload;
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

/** Our own workloads, with all their options; a {@link WorkloadCatalog} has those of users too. */
public final class Workloads {

  public static final List<WorkloadFactory> ALL =
      Stream.of(
              List.of(RegisterWorkload.FACTORY),
              TransactionWorkload.FACTORIES,
              LongForkWorkload.FACTORIES,
              StoredObjects.FACTORIES,
              LogWorkload.FACTORIES,
              List.of(
                  WatchWorkload.FACTORY, WatchWorkload.CONFIGURATION, DiscoveryWorkload.FACTORY),
              List.of(CustodyWorkload.LOCK, CustodyWorkload.FENCED_LOCK, CustodyWorkload.ELECTION),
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
              all.text(LoadSettings.COMMANDS).isPresent() && all.text(workload()).isEmpty()
                  ? CommandsWorkload.NAME
                  : NearestName.spelled(given.text(), names()).orElse(given.text()),
          name -> name);

  /** The key of each option that any workload has, by its name. */
  private static final Map<String, ScenarioKey<?>> OPTIONS = new TreeMap<>();

  static {
    ALL.stream()
        .flatMap(workload -> workload.options().stream())
        .forEach(option -> OPTIONS.computeIfAbsent(option.name(), unused -> key(option, ALL)));
  }

  private Workloads() {}

  private static ScenarioKey<String> workload() {
    return WORKLOAD;
  }

  private static List<String> names() {
    return ALL.stream().map(WorkloadFactory::name).toList();
  }

  /** Tells whether {@code option} is one that workloads of ours have. */
  static boolean have(Option<?> option) {
    return ALL.stream().anyMatch(workload -> workload.options().contains(option));
  }

  /** Returns the key that chooses the workload, and those of all options. */
  static Stream<ScenarioKey<?>> keys() {
    return Stream.concat(Stream.of(WORKLOAD), options().stream());
  }

  /** Returns the keys that only some workloads have. */
  static List<ScenarioKey<?>> options() {
    return List.copyOf(OPTIONS.values());
  }

  /** Returns the key of {@code option}, which one of {@code among} may have, or several. */
  static <T> ScenarioKey<T> key(Option<T> option, List<WorkloadFactory> among) {
    return ScenarioKey.of(option)
        .unusedWhere(scenario ->
            Scenario.reason(
                Stream.concat(among.stream(), Stream.of(RulesWorkload.UNSAID))
                    .filter(workload -> workload.name().equals(scenario.workload()))
                    .anyMatch(workload -> !workload.options().contains(option)),
                option.unused()));
  }
}
