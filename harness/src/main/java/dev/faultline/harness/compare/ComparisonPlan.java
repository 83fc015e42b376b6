package dev.faultline.harness.compare;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.hunt.ScenarioDrawer;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A comparison with everything decided, and nothing started: every system gets runs of one
 * scenario, with the same seeds and faults.
 *
 * @param drawer draws what rounds differ in, if servers are simulated as they are released: only
 *     their promises can be compared then, so that each round is one that a hunt would make
 */
public record ComparisonPlan(
    SequencedMap<String, ComparedSystem> systems,
    GivenOptions options,
    Seed seed,
    Optional<ScenarioDrawer> drawer) {

  private static final String WARM_UP = "10s";
  private static final ScenarioKey<?> SLEEPERS = Scenario.key("sleepers").orElseThrow();

  /**
   * Plans a comparison, and refuses one that cannot be made before anything is started.
   *
   * @param systems the systems, at least two
   * @param options the scenario, without its system; its seed is what the seeds of the rounds are
   *     forked from
   * @throws UserError if a scenario is wrong, two systems bear one name, or there is no way to give
   *     all systems the same faults
   */
  public static ComparisonPlan of(List<ComparedSystem> systems, GivenOptions options) {
    GivenOptions shared = shared(systems, options);
    List<Scenario> scenarios =
        systems.stream().map(system -> Scenario.resolve(system.in(shared))).toList();
    LinkBackend links =
        Preparation.commonLinks(scenarios)
            .orElseThrow(() ->
                new UserError(
                    "systems",
                    systems.stream().map(ComparedSystem::system).toList()
                        + " support no common --links mode, so they cannot be given the same faults"));
    Seed seed = scenarios.getFirst().seed();
    GivenOptions all =
        shared.with(ClusterSettings.LINKS, links.word()).with(Scenario.SEED, seed.toString());
    return new ComparisonPlan(
        named(systems, all, links), all, seed, drawer(systems, options, scenarios));
  }

  /** Returns what draws runs that all systems can have; nothing if none is as it was released. */
  private static Optional<ScenarioDrawer> drawer(
      List<ComparedSystem> systems, GivenOptions options, List<Scenario> scenarios) {
    int first = 0;
    while (first < systems.size() && !isAsReleased(scenarios.get(first))) {
      first++;
    }
    if (first == systems.size()) {
      return Optional.empty();
    }
    ScenarioDrawer drawer = drawer(systems.get(first), options, scenarios.get(first));
    for (int i = 0; i < systems.size(); i++) {
      if (i != first) {
        drawer = drawer.inCommonWith(drawer(systems.get(i), options, scenarios.get(i)));
      }
    }
    return Optional.of(drawer);
  }

  private static boolean isAsReleased(Scenario scenario) {
    return Preparation.ask(
        scenario, system -> UnmodifiedServers.areIn(scenario.cluster().kind(), system));
  }

  /** Nodes and faults that only a system's file asks for are drawn too; the workload stays. */
  private static ScenarioDrawer drawer(
      ComparedSystem system, GivenOptions options, Scenario scenario) {
    return ScenarioDrawer.of(system.in(options).with(Workloads.WORKLOAD, scenario.workload()));
  }

  public boolean areHunted() {
    return drawer.isPresent();
  }

  /**
   * Adds to {@code options} what the systems' files say of runs, the first before the others, so
   * that it holds for all. Holders of locks do not sleep unless that is asked for: what they would
   * break then is no system's fault.
   */
  private static GivenOptions shared(List<ComparedSystem> systems, GivenOptions options) {
    GivenOptions shared = options;
    for (ComparedSystem system : systems) {
      shared = shared.overThoseOf(system.system());
    }
    boolean mayBeAsleep =
        WorkloadCatalog.optionsOf(Scenario.resolve(systems.getFirst().in(shared)))
            .contains(SLEEPERS.word());
    return mayBeAsleep && shared.text(SLEEPERS).isEmpty() ? shared.with(SLEEPERS, "0") : shared;
  }

  /** Returns the systems by the names that they get, if all can suffer the same faults. */
  private static SequencedMap<String, ComparedSystem> named(
      List<ComparedSystem> systems, GivenOptions options, LinkBackend links) {
    SequencedMap<String, ComparedSystem> named = new LinkedHashMap<>();
    Map<FaultKind, List<Variant>> common = Map.of();
    for (ComparedSystem compared : systems) {
      Scenario scenario = Scenario.resolve(compared.in(options));
      try (Preparation preparation = Preparation.of(scenario)) {
        SystemUnderTest system = preparation.request().system();
        String name = compared.nameBeside(system.name());
        if (named.put(name, compared) != null) {
          throw new UserError(
              "--systems",
              "two systems are named '%s'; give them different names, such as old=%s,new=%s"
                  .formatted(name, compared.system(), compared.system()));
        }
        checkProgram(name, scenario.cluster());
        Map<FaultKind, List<Variant>> faults = faults(scenario, links, preparation.request());
        if (named.size() == 1) {
          common = faults;
        } else if (!common.equals(faults)) {
          throw new UserError(
              "systems",
              "%s and %s do not support the same faults, so their fault plans would differ"
                  .formatted(named.firstEntry().getKey(), name));
        }
      }
    }
    return named;
  }

  /** Returns what a system can suffer of each kind that was asked for. */
  private static Map<FaultKind, List<Variant>> faults(
      Scenario scenario, LinkBackend links, RunRequest request) {
    SupportedFaults supported = request.supportedFaults(links);
    Map<FaultKind, List<Variant>> faults = new LinkedHashMap<>();
    scenario
        .faults()
        .kinds()
        .forEach(asked -> faults.put(asked.kind(), supported.variants(asked.kind())));
    return faults;
  }

  /** Refuses a program that is not there now, and not when all others have run for minutes. */
  private static void checkProgram(String name, ClusterSettings cluster) {
    Optional<String> program =
        cluster.kind() == ClusterKind.PROCESS ? cluster.options().program() : Optional.empty();
    if (program.isPresent() && !Files.exists(Path.of(program.get()))) {
      throw new UserError(
          "--systems", "the program " + program.get() + " for " + name + " was not found");
    }
  }

  public List<String> names() {
    return List.copyOf(systems.keySet());
  }

  /** Returns what to call the whole comparison: the scenario's name if it has one, or theirs. */
  public String name() {
    return options
        .text(Scenario.NAME)
        .orElseGet(() -> String.join("-", names()).replaceAll("[^A-Za-z0-9._+-]", "-"));
  }

  /**
   * Returns the systems in the order in which they run in {@code round}: each time another one is
   * first, so that none has the machine always as another left it.
   */
  List<String> order(int round) {
    List<String> order = new ArrayList<>(systems.keySet());
    Collections.rotate(order, round - 1);
    return order;
  }

  /**
   * Prepares a short run that is not compared. Clients and proxies are slowest in the first run of
   * a JVM, which would always be that of the first system.
   */
  Preparation warmUp(Path runs) {
    Map<ScenarioKey<?>, String> own = new HashMap<>();
    own.put(Scenario.SEED, seed.fork("warm-up").toString());
    own.put(Scenario.NAME, "warm-up");
    own.put(LoadSettings.DURATION, WARM_UP);
    own.put(FaultSettings.FAULTS, "none");
    own.put(FaultSettings.PLAN, "");
    return prepare(systems.firstEntry().getKey(), own, runs);
  }

  Preparation run(int round, String system, Path runs) {
    Seed ofRound = seed.fork("round " + round);
    Map<ScenarioKey<?>, String> own = new HashMap<>();
    if (drawer.isPresent()) {
      own.putAll(drawer.get().draw(ofRound));
    }
    own.put(Scenario.SEED, ofRound.toString());
    own.put(Scenario.NAME, system.replaceAll("[^A-Za-z0-9._+-]", "-"));
    return prepare(system, own, runs);
  }

  private Preparation prepare(String system, Map<ScenarioKey<?>, String> own, Path runs) {
    Scenario scenario =
        Scenario.resolve(
            Objects.requireNonNull(systems.get(system), system)
                .in(options)
                .overlaidWith(GivenOptions.ofOptions(own)));
    return Preparation.of(scenario, runs, List.of());
  }
}
