package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.nemeses.fault.StandardFault.CORRUPT;
import static dev.faultline.nemeses.fault.StandardFault.DISCONNECT;
import static dev.faultline.nemeses.fault.StandardFault.DISK;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.LOSSY;
import static dev.faultline.nemeses.fault.StandardFault.MEMBER;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static dev.faultline.nemeses.fault.StandardFault.RESET;
import static dev.faultline.nemeses.fault.StandardFault.SLOW;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.Variants.SnapshotRule;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.workloads.revisions.WatchStyle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The workloads, faults and settings that a hunt of one system may choose from.
 *
 * @param given the options common to all runs, from the user or the system file
 * @param faults the faults that the system should tolerate: those of each kind
 * @param faultsDisabled whether the system file disables faults, and the user has chosen none
 *     either
 * @param diskFaults the disk faults that it should tolerate in addition
 * @param tuningArguments the tuning arguments of an in-process server; empty for other systems
 * @param arguments the program arguments among the given options
 * @param variants the configurations that the system declares
 * @param maintenance its maintenance operations that work in simulation
 * @param isLinuxProgram whether the nodes run in the simulator for Linux programs
 * @param sequences the fault sequences that its simulator can run; see {@link #usableSequences}
 * @param checksProgress whether runs may get {@link ProgressChecks}
 * @param workloads the usable workloads: the option names of each, by workload name
 */
record SearchSpace(
    GivenOptions given,
    Map<FaultKind, List<FaultSpec>> faults,
    boolean faultsDisabled,
    List<FaultSpec> diskFaults,
    List<String> tuningArguments,
    List<String> arguments,
    SystemVariants variants,
    List<FaultSpec> maintenance,
    boolean isLinuxProgram,
    List<OccasionalFault> occasionalFaults,
    List<FaultSequence> sequences,
    boolean checksProgress,
    Map<String, Set<String>> workloads) {

  static final List<FaultSpec> DEFAULT_FAULTS =
      specs(PARTITION, KILL, PAUSE, SLOW, LOSSY, RESET, DISCONNECT);

  static final FaultSpec LEADER_DISK_STALL = new FaultSpec(DISK, DiskShape.STALL_LEADER);
  static final FaultSpec POWER_CUT = new FaultSpec(DISK, DiskShape.LOST_WRITES);

  /**
   * Network faults, which are available in simulation even for a system whose processes connect
   * directly.
   */
  private static final List<FaultSpec> NETWORK_FAULTS =
      specs(PARTITION, SLOW, LOSSY, RESET, DISCONNECT);

  /** The node count from which a system is assumed to support larger clusters too. */
  private static final int MIN_REPLICATED_NODES = 3;

  /** From this many writes on, a run has time for only one snapshot. */
  static final int MANY_WRITES = 1_000;

  /** The writes per second that a simulated Linux program can be expected to acknowledge. */
  private static final int WRITE_RATE = 2_000;

  /** The same for Java servers, whose drivers send one write at a time on each connection. */
  private static final int JAVA_WRITE_RATE = 125;

  private static final List<Duration> ELECTION_TIMEOUTS =
      Stream.of(500, 500, 1_000).map(Duration::ofMillis).toList();

  private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofMillis(200);

  /** Finds out what is possible for runs that have the options {@code common}. */
  static SearchSpace of(GivenOptions common) {
    GivenOptions requested = withFinalNodes(common);
    Scenario scenario = Scenario.resolve(requested);
    GivenOptions systemDefaults = GivenOptions.NONE.withDefaultsOf(scenario.system());
    Map<FaultKind, List<FaultSpec>> faults = faults(scenario, systemDefaults);
    systemDefaults =
        faults.isEmpty()
            ? systemDefaults.withValue(FaultSettings.FAULTS, List.of())
            : systemDefaults.without(FaultSettings.FAULTS); // Each run gets a random subset.
    if (scenario.cluster().nodes() >= MIN_REPLICATED_NODES) {
      systemDefaults = systemDefaults.without(ClusterSettings.NODES);
    }
    SystemVariants variants = SystemVariants.of(scenario);
    for (ScenarioKey<?> key : variants.keys()) {
      systemDefaults = systemDefaults.without(key);
    }
    GivenOptions given = systemDefaults.overlaidWith(requested);
    boolean isLinuxProgram =
        RunSetup.hasSimulator(scenario, each -> each.platform() == Platform.LINUX_SIMULATOR);
    List<FaultSequence> sequences = sequences(requested);
    // Both themes and fault sequences cut the power.
    boolean usesDiskFaults =
        variants.usesThemes(isLinuxProgram)
            || RunSetup.hasSimulator(scenario, Simulator::runsPrograms);
    return new SearchSpace(
        given,
        faults,
        faults.isEmpty()
            && requested.text(FaultSettings.FAULTS).isEmpty()
            && requested.text(FaultSettings.PLAN).isEmpty(),
        usesDiskFaults && !faults.isEmpty() ? diskFaults(requested, scenario, faults) : List.of(),
        RunSetup.isSimulatedInProcess(scenario)
            ? RunSetup.querySimulator(scenario, Simulator::variants)
            : List.of(),
        scenario.storedArguments(),
        variants,
        maintenance(requested, scenario),
        isLinuxProgram,
        occasionalFaults(requested, scenario),
        sequences,
        !sequences.isEmpty()
            && !faults.isEmpty()
            && RunSetup.querySystem(
                scenario, system -> Replication.usesConsensus(system.clientRole())),
        workloads(requested, scenario, given));
  }

  /** Which faults are possible depends on the nodes, and those of a Compose file on its images. */
  private static GivenOptions withFinalNodes(GivenOptions requested) {
    return Scenario.resolve(requested).provisionalOptions().isEmpty()
        ? requested
        : requested.withValue(
            ClusterSettings.SERVICES,
            RunSetup.withFinalNodes(Scenario.resolve(withSimulatedCluster(requested)))
                .cluster()
                .services());
  }

  /**
   * Returns the fault kinds that runs of the system may use: all, unless its system file lists
   * some. A store without persistence or replication would otherwise appear to be broken.
   */
  private static Map<FaultKind, List<FaultSpec>> faults(
      Scenario scenario, GivenOptions systemDefaults) {
    Map<FaultKind, List<FaultSpec>> faults = new LinkedHashMap<>();
    if (!systemDefaults.options().containsKey(FaultSettings.FAULTS)) {
      DEFAULT_FAULTS.forEach(fault -> faults.put(fault.kind(), List.of(fault)));
      if (scenario.system().declaresRoles()) {
        CallFaults.KINDS.forEach(fault -> faults.put(fault.kind(), List.of(fault)));
      }
      return faults;
    }
    for (FaultSpec fault : scenario.faults().kinds()) {
      faults.computeIfAbsent(fault.kind(), _ -> new ArrayList<>()).add(fault);
    }
    if (!faults.isEmpty()
        && !scenario.system().declaresRoles()
        && RunSetup.querySystem(
            scenario,
            system -> system.clientRole().network().peerRouting() == PeerRouting.DIRECT)) {
      NETWORK_FAULTS.forEach(fault -> faults.putIfAbsent(fault.kind(), List.of(fault)));
    }
    return faults;
  }

  /**
   * Allows power cuts for a system that tolerates crashes of any nodes, unless the user has turned
   * the simulator's own power failures off.
   */
  private static List<FaultSpec> diskFaults(
      GivenOptions requested, Scenario scenario, Map<FaultKind, List<FaultSpec>> faults) {
    boolean mayLosePower =
        specs(KILL).equals(faults.get(KILL))
            && !scenario.simulatorFaults().disabled().contains(SimulatorFault.POWER_LOSS);
    return Stream.of(LEADER_DISK_STALL, POWER_CUT)
        .filter(fault -> mayLosePower || !fault.equals(POWER_CUT))
        .filter(fault -> supports(requested, fault))
        .toList();
  }

  private static List<OccasionalFault> occasionalFaults(GivenOptions requested, Scenario scenario) {
    return OccasionalFault.ALL.stream()
        // An upgrade relies on a fixed set of members.
        .filter(fault -> fault.kind() != MEMBER || scenario.upgrade().target().isEmpty())
        .filter(fault -> supports(requested, fault.kind().any()))
        .toList();
  }

  private static List<FaultSequence> sequences(GivenOptions requested) {
    Scenario scenario = Scenario.resolve(withSimulatedCluster(requested));
    // Sequences have their own timing, and would ignore the one that the user has asked for.
    boolean isSupported =
        requested.text(FaultSettings.EVERY).isEmpty()
            && requested.text(FaultSettings.FAULT_DURATION).isEmpty()
            && scenario.upgrade().target().isEmpty()
            && RunSetup.hasSimulator(scenario, Simulator::runsPrograms)
            && FaultSequence.unsupportedReason(RunSetup.supportedFaults(scenario)).isEmpty();
    return isSupported ? List.of(FaultSequence.values()) : List.of();
  }

  /** Returns the system's maintenance operations that work in simulation. */
  private static List<FaultSpec> maintenance(GivenOptions requested, Scenario scenario) {
    return RunSetup.querySystem(
            scenario,
            system ->
                system.faults().stream()
                    .filter(Maintenance.class::isInstance)
                    .map(FaultProvider::name)
                    .toList())
        .stream()
        .map(name -> new CustomFault(name).any())
        .filter(operation -> supports(requested, operation))
        .toList();
  }

  /**
   * Returns the option names of each usable workload, by its name. {@code given} is the user's
   * {@code requested} options plus the system file's defaults.
   */
  private static Map<String, Set<String>> workloads(
      GivenOptions requested, Scenario scenario, GivenOptions given) {
    Map<String, Set<String>> workloads = new TreeMap<>();
    if (given.text(Workloads.WORKLOAD).isEmpty()) {
      Set<String> candidates = new TreeSet<>(HuntProfile.WORKLOADS);
      CumulativeWorkloadMix.unwanted(scenario).forEach(candidates::remove);
      for (String workload : candidates) {
        if (supportsWorkloadOption(requested, Workloads.WORKLOAD, workload)) {
          Scenario candidate =
              Scenario.resolve(withSimulatedCluster(requested).with(Workloads.WORKLOAD, workload));
          workloads.put(workload, WorkloadCatalog.workloadOptionNames(candidate));
        }
      }
    }
    workloads.put(scenario.workload(), WorkloadCatalog.workloadOptionNames(scenario));
    return workloads;
  }

  /** Asks the capability table whether the simulated system supports {@code fault}. */
  private static boolean supports(GivenOptions requested, FaultSpec fault) {
    // A system may be configured or simulated differently if it gets this fault.
    Scenario scenario =
        Scenario.resolve(
            withSimulatedCluster(requested).withValue(FaultSettings.FAULTS, List.of(fault)));
    return RunSetup.hasSimulator(scenario, _ -> true)
        && RunSetup.supportedFaults(scenario).includes(fault);
  }

  /** Returns whether the clients can keep watches open. This loads the system, so it is slow. */
  boolean hasWatchStreams() {
    return workloads.containsKey("watch")
        && supportsWorkloadOption(
            given.with(Workloads.WORKLOAD, "watch"),
            WatchOptions.STYLES,
            Set.of(WatchStyle.LONG_LIVED));
  }

  /** Returns whether the workload suits the system, and uses all given options, with this value. */
  private static <T> boolean supportsWorkloadOption(
      GivenOptions given, ScenarioKey<T> key, T value) {
    List<ScenarioKey<?>> specified =
        Scenario.keys().stream().filter(each -> given.text(each).isPresent()).toList();
    Scenario candidate = Scenario.resolve(withSimulatedCluster(given).withValue(key, value));
    return candidate.unusedWarnings(specified).isEmpty() && RunSetup.supportsWorkload(candidate);
  }

  private static GivenOptions withSimulatedCluster(GivenOptions options) {
    return options.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED);
  }

  /** Returns whether the system runs in the in-process simulator. */
  boolean isInProcess() {
    return !tuningArguments.isEmpty();
  }

  /** Returns whether the system should tolerate every variant of the fault {@code kind}. */
  boolean allows(FaultKind kind) {
    return specs(kind).equals(faults.get(kind));
  }

  /**
   * Returns the allowed faults among {@code chosen}, or all allowed faults if that leaves none. If
   * the system file lists variants of a kind, they replace the one that was drawn.
   */
  List<FaultSpec> allowedAmong(List<FaultSpec> chosen) {
    List<FaultSpec> remaining =
        chosen.stream().map(this::allowed).flatMap(List::stream).distinct().toList();
    if (!remaining.isEmpty()) {
      return remaining;
    }
    // Only CorruptionMix adds corruption.
    return faults.values().stream()
        .flatMap(List::stream)
        .filter(fault -> fault.kind() != CORRUPT)
        .toList();
  }

  /** Returns {@code fault} if it is allowed, or else the allowed variants of its kind. */
  private List<FaultSpec> allowed(FaultSpec fault) {
    return diskFaults.contains(fault) || allows(fault.kind())
        ? List.of(fault)
        : faults.getOrDefault(fault.kind(), List.of());
  }

  /** Returns this space without what {@code other} lacks, so that both get the same runs. */
  SearchSpace inCommonWith(SearchSpace other) {
    return new SearchSpace(
        given,
        faults,
        faultsDisabled,
        diskFaults.stream().filter(other.diskFaults::contains).toList(),
        tuningArguments,
        arguments,
        variants.inCommonWith(other.variants),
        maintenance.stream().filter(other.maintenance::contains).toList(),
        isLinuxProgram && other.isLinuxProgram,
        occasionalFaults.stream().filter(other.occasionalFaults::contains).toList(),
        other.usableSequences().stream().filter(sequences::contains).toList(),
        checksProgress && other.checksProgress,
        workloads);
  }

  boolean usesThemes() {
    return variants.usesThemes(isLinuxProgram);
  }

  /** Returns the usual election timeouts, repeated according to their weight. */
  List<Duration> electionTimeouts() {
    List<Duration> declared = variants.profile().electionTimeouts();
    return declared.isEmpty() ? ELECTION_TIMEOUTS : declared;
  }

  /** Faults that are timed for a short election would not depose a leader that ignores it. */
  boolean allowsShortElections() {
    HuntProfile profile = variants.profile();
    return given.text(ClusterSettings.ELECTION).isEmpty()
        && (profile.shortElectionTimeout().isPresent()
            || (isLinuxProgram
                && profile.electionTimeouts().isEmpty()
                && IgnoredOptions.passesElectionTimeout(Scenario.resolve(given))));
  }

  Duration shortElectionTimeout() {
    return variants.profile().shortElectionTimeout().orElse(SHORT_ELECTION_TIMEOUT);
  }

  /** Returns how long the system may take to acknowledge the writes of {@code rule}. */
  int lagSeconds(SnapshotRule rule) {
    int rate = variants.profile().writeRate().orElse(isLinuxProgram ? WRITE_RATE : JAVA_WRITE_RATE);
    return 1 + Math.ceilDiv(rule.writes(), rate);
  }

  /** Returns the sequences that the system supports, given the faults that it must tolerate. */
  List<FaultSequence> usableSequences() {
    if (!allows(KILL) || !allows(PARTITION) || variants.keys().contains(FaultSettings.FAULTS)) {
      return List.of();
    }
    return sequences.stream()
        .filter(each -> each != FaultSequence.MEMBERSHIP || allowsMembershipChanges())
        .filter(each -> each != FaultSequence.FAILED_MAINTENANCE || !maintenance.isEmpty())
        .filter(each -> each != FaultSequence.SNAPSHOT || cheapSnapshots().isPresent())
        .filter(each -> each != FaultSequence.GENERATED || allows(PAUSE))
        .toList();
  }

  /** Returns the snapshot rule if a run has time for several snapshots. */
  Optional<SnapshotRule> cheapSnapshots() {
    return variants
        .snapshotRule()
        .filter(rule -> rule.writes() < MANY_WRITES && given.text(FaultSettings.UNTIL).isEmpty());
  }

  /** Returns whether the hunt may crash unmodified programs at their calls. */
  boolean allowsCrashPoints() {
    return !isInProcess()
        && allows(KILL)
        && !variants.keys().contains(FaultSettings.FAULTS)
        && Stream.of(FaultSettings.FAULTS, FaultSettings.PLAN, FaultSettings.FAILPOINT)
            .allMatch(key -> given.text(key).isEmpty());
  }

  boolean allowsMembershipChanges() {
    return occasionalFaults.stream().anyMatch(fault -> fault.kind() == MEMBER);
  }
}
