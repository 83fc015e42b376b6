package dev.faultline.harness.hunt;

import com.google.common.collect.Sets;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.fault.FaultSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Randomly generates the scenario options of a hunt's runs. A bug often needs more than the right
 * timing: for example few nodes, a light load, short election timeouts, small requests, or a single
 * kind of fault.
 *
 * @param given the options common to all runs, from the user or the system file
 * @param faults the faults to choose from: the option text for each kind
 * @param variants the system's configuration variants; empty for unmodified servers
 * @param workloads the workloads to choose from: the option names of each, by workload name
 */
public record ScenarioGenerator(
    GivenOptions given,
    Map<String, String> faults,
    List<String> variants,
    boolean changesMembers,
    SortedMap<String, Set<String>> workloads) {

  private static final List<String> FAULTS =
      List.of("partition", "kill", "pause", "slow", "lossy", "reset", "disconnect");
  private static final String FAULTS_OF_ONE_NODE = "kill,pause";

  /**
   * Network faults, which are available in simulation even for a system whose processes connect
   * directly.
   */
  private static final List<String> FAULTS_OF_LINKS =
      List.of("partition", "slow", "lossy", "reset", "disconnect");

  /** The node count from which a system is assumed to support larger clusters too. */
  private static final int REPLICATED = 3;

  private static final String MEMBER = "member";
  private static final String STALL = "disk:stall-leader";

  /** One in this many runs also changes the membership, if the system supports that. */
  private static final int MEMBER_CHANGES_IN = 6;

  /**
   * The workloads, repeated according to their weight. Registers find most consensus bugs fastest,
   * but bugs in deletions, watches, leases and locks need the other workloads.
   */
  private static final List<String> WORKLOADS =
      Stream.concat(
              Collections.nCopies(8, "register").stream(),
              Stream.of(
                  "append", "append", "watch", "watch", "discovery", "lock", "election", "queue"))
          .toList();

  private static final List<SimulatorFault> OF_JAVA_SERVERS =
      List.of(SimulatorFault.ABSENCE, SimulatorFault.BLACKOUT, SimulatorFault.STATICS);

  private static final List<SimulatorFault> OF_THE_BUNDLED_SERVER =
      List.of(
          SimulatorFault.SILENCE,
          SimulatorFault.BLACKOUT,
          SimulatorFault.OPERATORS,
          SimulatorFault.COUPS);

  /**
   * The workload that exercises etcd's entire API. If supported, it is used in one of {@code
   * REQUESTS_IN} runs.
   */
  private static final String REQUESTS = "requests";

  private static final int REQUESTS_IN = 8;

  /** One in this many runs is a {@linkplain #prolong long} one. */
  private static final int LONG_ONE_IN = 24;

  /** The workloads whose clients rely on leases. */
  private static final List<String> OF_LEASES = List.of("discovery", "election", "lock");

  private static final ScenarioKey<?> BOOKMARKS = Scenario.key("bookmarks").orElseThrow();
  private static final ScenarioKey<?> KEYS_AT_ONCE = Scenario.key("keys").orElseThrow();
  private static final ScenarioKey<?> KEY_LENGTH = Scenario.key("ops-per-key").orElseThrow();
  private static final ScenarioKey<?> READER_SHARE = Scenario.key("readers").orElseThrow();
  private static final ScenarioKey<?> LOCKING = Scenario.key("locking").orElseThrow();

  /**
   * The option for lock holders that stall beyond their lease. Such clients violate lock guarantees
   * on their own.
   */
  private static final ScenarioKey<?> SLEEPERS = Scenario.key("sleepers").orElseThrow();

  /** Returns whether a hunt chooses the value of {@code key} for each run, unless it is given. */
  public static boolean varies(ScenarioKey<?> key) {
    return List.of(
            ClusterSettings.NODES,
            ClusterSettings.ELECTION,
            ClusterSettings.HEARTBEAT,
            LoadSettings.CONCURRENCY,
            LoadSettings.CLIENTS,
            LoadSettings.RATE,
            LoadSettings.DURATION,
            LoadSettings.TIMEOUT,
            FaultSettings.FAULTS,
            FaultSettings.EVERY,
            FaultSettings.FOR,
            Workloads.WORKLOAD,
            SimulatorFaultOptions.WITH,
            BOOKMARKS,
            KEYS_AT_ONCE,
            KEY_LENGTH,
            READER_SHARE,
            LOCKING)
        .contains(key);
  }

  /** Creates a generator for runs that have the options {@code asked} in common. */
  public static ScenarioGenerator of(GivenOptions asked) {
    Scenario scenario = Scenario.resolve(asked);
    GivenOptions ofSystem = GivenOptions.NONE.withDefaultsOf(scenario.system());
    Map<String, String> faults = faults(scenario, ofSystem);
    ofSystem =
        faults.isEmpty()
            ? ofSystem.with(FaultSettings.FAULTS, "none")
            : ofSystem.without(FaultSettings.FAULTS); // Each run gets a random subset.
    if (scenario.cluster().nodes() >= REPLICATED) {
      ofSystem = ofSystem.without(ClusterSettings.NODES);
    }
    GivenOptions given = ofSystem.overlaidWith(asked);
    List<String> variants =
        RunSetup.isSimulatedInProcess(scenario)
            ? RunSetup.askSimulator(scenario, Simulator::variants)
            : List.of();
    GivenOptions simulated = asked.with(ClusterSettings.CLUSTER, "simulated");
    boolean changesMembers =
        isPossible(asked, Scenario.resolve(simulated.with(FaultSettings.FAULTS, MEMBER)));
    SortedMap<String, Set<String>> workloads = new TreeMap<>();
    if (given.text(Workloads.WORKLOAD).isEmpty()) {
      for (String workload : Sets.union(new TreeSet<>(WORKLOADS), Set.of(REQUESTS))) {
        Scenario with = Scenario.resolve(simulated.with(Workloads.WORKLOAD, workload));
        if (isPossible(asked, with)) {
          workloads.put(workload, WorkloadCatalog.optionsOf(with));
        }
      }
    }
    workloads.put(scenario.workload(), WorkloadCatalog.optionsOf(scenario));
    // Hunts of Java servers spend their runs on the optional simulator faults instead.
    if (!faults.isEmpty()
        && RunSetup.hasSimulator(scenario, each -> each.platform() == Platform.LINUX_SIMULATOR)
        && isPossible(asked, Scenario.resolve(simulated.with(FaultSettings.FAULTS, STALL)))) {
      faults.put(STALL, STALL);
    }
    return new ScenarioGenerator(given, faults, variants, changesMembers, workloads);
  }

  /**
   * Returns a generator restricted to the faults that {@code other} supports too, so that two
   * systems get the same runs.
   */
  public ScenarioGenerator inCommonWith(ScenarioGenerator other) {
    Map<String, String> common = new LinkedHashMap<>(faults);
    if (!other.faults.containsKey(STALL)) {
      common.remove(STALL);
    }
    return new ScenarioGenerator(
        given, common, variants, changesMembers && other.changesMembers, workloads);
  }

  /**
   * Returns the fault kinds that runs of the system may use: all, unless its system file lists
   * some. A store without persistence or replication would otherwise appear to be broken.
   */
  private static Map<String, String> faults(Scenario scenario, GivenOptions ofSystem) {
    Map<String, String> faults = new LinkedHashMap<>();
    if (!ofSystem.options().containsKey(FaultSettings.FAULTS)) {
      FAULTS.forEach(kind -> faults.put(kind, kind));
      return faults;
    }
    for (FaultSpec fault : scenario.faults().kinds()) {
      faults.merge(fault.kind().word(), fault.toString(), (one, other) -> one + "," + other);
    }
    if (!faults.isEmpty()
        && RunSetup.ask(scenario, system -> system.peerRouting() == PeerRouting.DIRECT)) {
      FAULTS_OF_LINKS.forEach(kind -> faults.putIfAbsent(kind, kind));
    }
    return faults;
  }

  /** Returns the allowed faults among {@code drawn}, or all allowed faults if that leaves none. */
  private String possible(String drawn) {
    String left =
        Stream.of(drawn.split(","))
            .map(kind -> kind.equals(MEMBER) ? kind : faults.getOrDefault(kind, ""))
            .filter(kind -> !kind.isEmpty())
            .collect(Collectors.joining(","));
    return left.isEmpty() ? String.join(",", faults.values()) : left;
  }

  /**
   * Returns whether the scenario {@code with} uses all given options and the system supports it.
   */
  private static boolean isPossible(GivenOptions given, Scenario with) {
    List<ScenarioKey<?>> specified =
        Scenario.keys().stream().filter(key -> given.text(key).isPresent()).toList();
    if (!with.unused(specified).isEmpty()) {
      return false;
    }
    try {
      RunSetup.of(with).close();
      return true;
    } catch (UserError unused) {
      return false;
    }
  }

  /** Returns the generated options for the run with {@code seed}, in display order. */
  public SequencedMap<ScenarioKey<?>, String> draw(Seed seed) {
    RandomGenerator random = seed.fork("scenario").random();
    SequencedMap<ScenarioKey<?>, String> drawn = new LinkedHashMap<>();
    drawn.put(ClusterSettings.NODES, one(List.of("3", "3", "5"), random));
    drawn.put(LoadSettings.CONCURRENCY, one(List.of("2n", "4n", "6n"), random));
    drawn.put(LoadSettings.CLIENTS, one(List.of("pinned", "pinned", "roaming"), random));
    drawn.put(LoadSettings.RATE, one(List.of("50", "200", "400", "1000"), random));
    drawn.put(LoadSettings.DURATION, one(List.of("10s", "20s", "30s"), random));
    drawn.put(ClusterSettings.ELECTION, one(List.of("200ms", "500ms", "1s", "2s"), random));
    drawn.put(FaultSettings.FAULTS, String.join(",", some(FAULTS, random)));
    drawn.put(FaultSettings.EVERY, one(List.of("1s", "2s", "4s", "8s"), random));
    drawn.put(FaultSettings.FOR, one(List.of("100ms", "500ms", "1s", "3s"), random));
    drawn.put(READER_SHARE, one(List.of("0", "50", "50", "90"), random));
    drawn.put(ClusterSettings.ARGUMENTS, variants.isEmpty() ? "" : one(variants, random));
    // Heartbeats per election timeout; the system requires at least five.
    int heartbeats = one(List.of(5, 10, 10, 25), random);
    int keys = one(List.of(1, 4, 4, 12), random);
    drawn.put(Workloads.WORKLOAD, one(WORKLOADS, random));
    if (workloads.containsKey(REQUESTS) && seed.fork(REQUESTS).random().nextInt(REQUESTS_IN) == 0) {
      drawn.put(Workloads.WORKLOAD, REQUESTS);
    }
    boolean isLong = !variants.isEmpty() && random.nextInt(LONG_ONE_IN) == 0;
    if (variants.isEmpty()) {
      narrow(drawn, random);
      trustLeases(drawn, seed.fork("leases").random());
    } else if (isLong) {
      prolong(drawn);
    }
    if (changesMembers && seed.fork("members").random().nextInt(MEMBER_CHANGES_IN) == 0) {
      drawn.merge(FaultSettings.FAULTS, MEMBER, (others, member) -> others + "," + member);
    }
    // Some clients wait until the server times out, and so receive its error.
    drawn.put(LoadSettings.TIMEOUT, one(List.of("1s", "1s", "1s", "10s"), random));
    drawn.put(LOCKING, one(List.of("service", "recipe"), random));
    drawn.put(SLEEPERS, "0");
    if (!workloads.containsKey(drawn.get(Workloads.WORKLOAD))) {
      drawn.remove(Workloads.WORKLOAD);
    }
    // Given options take precedence. Values were drawn for them anyway, so that setting one option
    // does not change the others.
    drawn.keySet().removeIf(key -> given.text(key).isPresent());
    // The remaining options must be consistent with the given and the generated ones.
    Scenario scenario =
        Scenario.resolve(
            given
                .overlaidWith(GivenOptions.ofOptions(drawn))
                .with(ClusterSettings.CLUSTER, "simulated"));
    fitTimes(scenario.cluster().options(), heartbeats, drawn);
    fitKeys(scenario.load().concurrency(), keys, drawn);
    if (scenario.cluster().nodes() == 1) {
      drawn.computeIfPresent(FaultSettings.FAULTS, (unused, unused2) -> FAULTS_OF_ONE_NODE);
    }
    drawn.computeIfPresent(FaultSettings.FAULTS, (unused, kinds) -> possible(kinds));
    drawn.keySet().removeIf(key -> !scenario.unused(List.of(key)).isEmpty());
    Set<String> ofWorkload = Objects.requireNonNull(workloads.get(scenario.workload()));
    for (ScenarioKey<?> key :
        List.of(BOOKMARKS, KEYS_AT_ONCE, KEY_LENGTH, READER_SHARE, LOCKING, SLEEPERS)) {
      if (!ofWorkload.contains(key.word())) {
        drawn.remove(key);
      }
    }
    // Linux programs get disk stalls, but support none of the optional simulator faults.
    if (!faults.containsKey(STALL) && given.text(SimulatorFaultOptions.WITH).isEmpty()) {
      drawn.put(SimulatorFaultOptions.WITH, askedFor(seed.fork("asked for").random(), isLong));
    }
    drawn.values().removeIf(String::isEmpty);
    drawn.putFirst(ClusterSettings.CLUSTER, "simulated"); // Overrides a scenario file.
    drawn.putLast(Scenario.SEED, seed.toString());
    return drawn;
  }

  /**
   * Configures a run of several minutes with few restarts, because leaks take time to show and a
   * crash resets them. Heartbeats are slow, since they would otherwise dominate the cost of such a
   * run.
   */
  private static void prolong(Map<ScenarioKey<?>, String> drawn) {
    drawn.put(LoadSettings.DURATION, "5m");
    drawn.put(LoadSettings.RATE, "100");
    drawn.put(ClusterSettings.ELECTION, "2s");
    drawn.put(FaultSettings.FAULTS, "partition,pause,slow");
    drawn.put(FaultSettings.EVERY, "30s");
    drawn.put(FaultSettings.FOR, "3s");
    drawn.put(SimulatorFaultOptions.WITHOUT, "flicker,outage,decay");
  }

  /**
   * Narrows the options to those that most bugs in unmodified servers need, since their runs cost a
   * thousand times as much as others. Nodes are restarted and stay down long enough to miss
   * updates. Most clusters are large enough to lose two nodes at once. Keys are retired early,
   * because the next write would hide that the previous one was lost.
   */
  private static void narrow(Map<ScenarioKey<?>, String> drawn, RandomGenerator random) {
    drawn.put(ClusterSettings.NODES, one(List.of("3", "5", "5", "5"), random));
    drawn.put(LoadSettings.RATE, one(List.of("200", "400"), random));
    drawn.put(LoadSettings.DURATION, one(List.of("10s", "20s"), random));
    drawn.put(KEY_LENGTH, one(List.of("10", "20", "150"), random));
    drawn.put(FaultSettings.EVERY, one(List.of("1s", "2s", "4s"), random));
    drawn.put(FaultSettings.FOR, one(List.of("1s", "2s"), random));
    drawn.put(
        FaultSettings.FAULTS, one(List.of("kill", "kill", "kill,pause", "kill,partition"), random));
  }

  /**
   * Randomly chooses the optional simulator faults. Each is more likely for Java servers, which get
   * few runs.
   */
  private String askedFor(RandomGenerator random, boolean isLong) {
    List<SimulatorFault> all = variants.isEmpty() ? OF_JAVA_SERVERS : OF_THE_BUNDLED_SERVER;
    int oneIn = variants.isEmpty() ? 2 : 4;
    return all.stream()
        .filter(unused -> random.nextInt(oneIn) == 0)
        .filter(fault -> fault != SimulatorFault.OPERATORS || changesMembers)
        .filter(fault -> fault == SimulatorFault.SILENCE || !isLong)
        .map(SimulatorFault::storedWord)
        .collect(Collectors.joining(","));
  }

  /**
   * Makes half of the runs of a system with leases target them: the leader stalls for longer than a
   * lease lasts, another node takes over, and then the old leader continues.
   */
  private void trustLeases(Map<ScenarioKey<?>, String> drawn, RandomGenerator random) {
    // Often off, because a wrong progress notification to a watcher would mask other bugs.
    drawn.put(BOOKMARKS, one(List.of("yes", "no", "no"), random));
    List<String> possible = OF_LEASES.stream().filter(name -> workloads.containsKey(name)).toList();
    if (possible.isEmpty() || !faults.containsKey(STALL) || random.nextBoolean()) {
      return;
    }
    drawn.put(Workloads.WORKLOAD, one(possible, random));
    drawn.put(ClusterSettings.NODES, "3");
    drawn.put(ClusterSettings.ELECTION, one(List.of("500ms", "1s"), random));
    drawn.put(LoadSettings.CONCURRENCY, "2n");
    drawn.put(LoadSettings.RATE, "100");
    drawn.put(LoadSettings.DURATION, "20s");
    drawn.put(FaultSettings.FAULTS, one(List.of(STALL, STALL, STALL + ",pause"), random));
    drawn.put(FaultSettings.EVERY, "8s");
    drawn.put(FaultSettings.FOR, "5s");
  }

  private void fitTimes(SystemOptions times, int heartbeats, Map<ScenarioKey<?>, String> drawn) {
    if (given.text(ClusterSettings.HEARTBEAT).isEmpty()) {
      Duration heartbeat = times.electionTimeout().dividedBy(heartbeats);
      drawn.put(ClusterSettings.HEARTBEAT, Math.max(1, heartbeat.toMillis()) + "ms");
    } else if (given.text(ClusterSettings.ELECTION).isEmpty()) {
      Duration least = times.heartbeat().multipliedBy(heartbeats);
      if (times.electionTimeout().compareTo(least) < 0) {
        drawn.put(ClusterSettings.ELECTION, least.toMillis() + "ms");
      }
    }
  }

  /**
   * Makes the number of concurrent keys fit the number of clients, since each active key needs a
   * client.
   */
  private void fitKeys(int concurrency, int keys, Map<ScenarioKey<?>, String> drawn) {
    Optional<String> specified = given.text(KEYS_AT_ONCE);
    if (specified.isEmpty()) {
      drawn.put(KEYS_AT_ONCE, Integer.toString(Math.min(keys, concurrency)));
    } else if (specified.get().matches("\\d{1,9}")
        && Integer.parseInt(specified.get()) > concurrency) {
      drawn.computeIfPresent(LoadSettings.CONCURRENCY, (unused, unused2) -> specified.get());
    }
  }

  private static <T> T one(List<T> of, RandomGenerator random) {
    return of.get(random.nextInt(of.size()));
  }

  /**
   * Returns a non-empty random subset, in which each element is included with probability one half.
   */
  private static List<String> some(List<String> of, RandomGenerator random) {
    List<String> chosen = new ArrayList<>();
    for (String candidate : of) {
      if (random.nextBoolean()) {
        chosen.add(candidate);
      }
    }
    return chosen.isEmpty() ? List.of(one(of, random)) : chosen;
  }
}
