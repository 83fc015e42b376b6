package dev.faultline.junit.generated;

import dev.faultline.checkers.rules.Condition;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.junit.generated.Behavior.Oddity;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.rules.RuleWait;
import dev.faultline.workloads.rules.RulesWorkload;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Runs a {@link Store} in the in-process simulator. Its only argument names a {@link Build}. */
public class GeneratedSystem implements SimulatedSystem {
  static final Duration RUN_DURATION = Duration.ofSeconds(8);
  private static final int UNSYNCED_ENTRIES = 100_000;
  private static final long LATE_NANOS = 1_500_000_000;

  /** Commands load this class by name, so a test cannot pass a build to it in another way. */
  private static final Map<String, Build> BUILDS = new ConcurrentHashMap<>();

  private static final AtomicInteger SERIAL = new AtomicInteger();

  /** The system of the stores that have a witness, which they must declare. */
  public static final class WithWitness extends GeneratedSystem {
    @Override
    public String name() {
      return "generated-with-witness";
    }

    @Override
    public List<String> witnesses() {
      return List.of("n" + (Store.WITNESS + 1));
    }
  }

  /** A version of the store, with what happened in its runs. */
  static final class Build {
    final String argument = "--build=" + SERIAL.incrementAndGet();
    final Behavior behavior;
    final Truth truth = new Truth();
    volatile Duration answerDelay = Duration.ZERO;
    volatile Runnable onRunStart = () -> {};

    /** Bugs of a store that is otherwise correct. Each run then has its own truth. */
    volatile List<Bug> bugs = List.of();

    final Queue<BugsInRun> runsWithBugs = new ConcurrentLinkedQueue<>();

    String systemName() {
      return behavior.has(Behavior.Oddity.WITNESS) ? "generated-with-witness" : "generated";
    }

    Build(Behavior behavior) {
      this.behavior = behavior;
      BUILDS.put(argument, this);
    }
  }

  /** What the nodes of one run share. */
  static final class SharedState {
    final Build build;
    final Store store;
    final AnswerLog answers;
    private final BugsInRun bugs;
    private final boolean isOneOfFive;
    private final Set<String> startedNodes = new LinkedHashSet<>();
    private final Set<String> nodesUpSinceSoldOut = new LinkedHashSet<>();

    private final Map<String, Integer> syncedEntries = new LinkedHashMap<>();
    private long term = 1;
    private long restartNanos;
    private long firstRestartNanos = Long.MAX_VALUE;
    private int requests;
    private long lastHeartbeatNanos;
    private long firstSuccessNanos = Long.MAX_VALUE;

    SharedState(Build build, RandomGenerator random) {
      this.build = build;
      this.bugs = new BugsInRun(build.bugs, random);
      Truth truth = build.truth;
      if (!build.bugs.isEmpty()) {
        build.runsWithBugs.add(bugs);
        truth = bugs.truth;
      }
      this.store = new Store(build.behavior, random, truth);
      store.bugs = bugs::behavior;
      this.answers = new AnswerLog(truth);
      this.isOneOfFive = random.nextInt(5) == 0;
      build.onRunStart.run();
    }

    private boolean isDue(long nowNanos) {
      return switch (build.behavior.when()) {
        case FROM_THE_START -> true;
        case AFTER_A_FAULT -> store.hasHadFault;
        case AFTER_RECOVERY ->
            nowNanos - firstSuccessNanos > RUN_DURATION.plusMillis(600).toNanos();
        case ONE_RUN_OF_FIVE -> isOneOfFive;
        case AFTER_A_FAULT_IN_ONE_RUN_OF_FIVE -> isOneOfFive && store.hasHadFault;
        case UNTIL_A_RESTART ->
            !store.hasHadFault && nowNanos - firstSuccessNanos > Duration.ofSeconds(3).toNanos();
        case AFTER_AN_UPGRADE -> false;
        case FOR_A_WHILE -> isInOutage(nowNanos, Duration.ofSeconds(8));
        case FOR_A_MOMENT -> isInOutage(nowNanos, Duration.ofSeconds(2));
        case AGAIN_AND_AGAIN -> {
          long seconds = Duration.ofNanos(nowNanos - firstSuccessNanos).toSeconds();
          yield seconds < 24 && seconds % 6 >= 3;
        }
        case SOON_AFTER_A_FAULT -> {
          long seconds = Duration.ofNanos(nowNanos - firstRestartNanos).toSeconds();
          yield seconds >= 4 && seconds < 16;
        }
      };
    }

    private boolean isInOutage(long nowNanos, Duration length) {
      long nanos = nowNanos - firstSuccessNanos;
      long start = Duration.ofSeconds(2 + build.behavior.variant()).toNanos();
      return nanos > start && nanos < start + length.toNanos();
    }
  }

  record Node(SimulatedMachine machine, SharedState shared, int index, long startNanos)
      implements SimulatedNode {
    @Override
    public void receive(String peer, Object message) {}

    @Override
    public NodeStatus status() {
      return NodeStatus.of(
          machine.node(),
          NodeState.UNKNOWN
              .withLeadership(shared.store.leader == index)
              .withTerm(shared.term)
              .withApplied(shared.store.appliedPosition(index)));
    }

    /** Sends the leader's heartbeat, or takes over from a silent leader. */
    void tick() {
      long now = machine.trueTimeNanos();
      if (now - shared.lastHeartbeatNanos > 600_000_000 && !shared.store.isWitness(index)) {
        shared.store.leader = index;
        shared.term++;
      }
      shared.store.hangs.judge(now);
      shared.bugs.tick(machine.node(), now, machine.wallNanos());
      if (shared.store.isSoldOut) {
        shared.nodesUpSinceSoldOut.add(machine.node());
      }
      if (shared.store.leader == index) {
        shared.lastHeartbeatNanos = now;
      }
      machine.at(machine.nowNanos() + 250_000_000, this::tick);
    }

    CompletionStage<List<Store.Reply>> handle(
        List<Store.Request> requests, Store.Connection connection) {
      Behavior.Timeouts timeouts = shared.build.behavior.connections().timeouts();
      long now = machine.trueTimeNanos();
      if (connection.openedNanos < 0) {
        connection.openedNanos = now;
      }
      connection.isHung |=
          timeouts == Behavior.Timeouts.BROKEN_CONNECTIONS
              && (++shared.requests == 20 || connection.openedNanos < shared.restartNanos);
      if (connection.isHung
          || (timeouts == Behavior.Timeouts.SILENT_FOLLOWERS
              && index != shared.store.leader
              && Store.writes(requests))) {
        return new CompletableFuture<>();
      }
      shared.store.connection = connection;
      shared.store.nowNanos = now;
      requests.forEach(shared.answers::received);
      shared.store.isMisbehaving = shared.isDue(now);
      List<Store.Reply> replies =
          shared.store.handle(index, Duration.ofNanos(now - startNanos), requests);
      Store.Reply reply = replies.getLast();
      if (reply.status() == Store.Status.EXIT) {
        throw new IllegalStateException("the store gave up");
      }
      if (reply.status() == Store.Status.OK) {
        shared.firstSuccessNanos = Math.min(shared.firstSuccessNanos, now);
      }
      CompletableFuture<List<Store.Reply>> answer = new CompletableFuture<>();
      if (reply.status() != Store.Status.SILENCE) {
        boolean isSlow = shared.build.behavior.has(Oddity.SLOW_ANSWERS);
        long delayNanos = isSlow ? machine.random().nextLong(400_000_000) : 0;
        delayNanos += shared.build.answerDelay.toNanos();
        delayNanos +=
            switch (timeouts) {
              case NONE, BROKEN_CONNECTIONS, SILENT_FOLLOWERS -> 0;
              case SLOW_TAIL ->
                  machine.random().nextInt(30) == 0
                      ? (long) Math.pow(10, machine.random().nextDouble(8, 10))
                      : 0;
              case STALLS -> Math.max(0, LATE_NANOS - (now + LATE_NANOS) % (3 * LATE_NANOS));
              case LATE_ANSWERS -> connection.answers % 20 == 19 ? LATE_NANOS : 0;
            };
        machine.at(machine.nowNanos() + delayNanos, () -> answer.complete(replies));
      }
      return answer;
    }
  }

  @Override
  public String name() {
    return "generated";
  }

  @Override
  public String description() {
    return "a store whose misbehavior a seed chooses";
  }

  @Override
  public Set<NodeState.Field> nodeStateFields() {
    return EnumSet.of(NodeState.Field.ROLE, NodeState.Field.TERM, NodeState.Field.APPLIED);
  }

  @Override
  public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) {
    Build build = Objects.requireNonNull(BUILDS.get(options.arguments().getFirst()));
    SharedState shared =
        machine.shared(
            SharedState.class,
            () -> new SharedState(build, new SplittableRandom(machine.random().nextLong())));
    if (!shared.startedNodes.add(machine.node())) {
      shared.store.hasHadFault = true;
      shared.bugs.restarted(machine.node(), hasLostAllUnsynced(machine, shared));
      shared.restartNanos = machine.trueTimeNanos();
      shared.firstRestartNanos = Math.min(shared.firstRestartNanos, shared.restartNanos);
      shared.store.hangs.restarted(shared.restartNanos);
      if (shared.store.isSoldOut && !shared.nodesUpSinceSoldOut.contains(machine.node())) {
        build.truth.misbehaved(); // Rejections that begin during a fault look like its effect.
      }
    }
    if (!build.bugs.isEmpty()) {
      // The simulator syncs what a node writes while it starts.
      shared.syncedEntries.remove(machine.node());
      machine.at(
          machine.nowNanos() + 1,
          () -> {
            shared.syncedEntries.put(machine.node(), machine.journal().entries().size());
            IntStream.range(0, UNSYNCED_ENTRIES).forEach(machine.journal()::append);
          });
    }
    shared.store.nodes = machine.nodes().size();
    Node node =
        new Node(machine, shared, machine.nodes().indexOf(machine.node()), machine.trueTimeNanos());
    node.tick();
    return node;
  }

  /** Here a kill also drops unsynced entries, but only a power loss is likely to drop them all. */
  private static boolean hasLostAllUnsynced(SimulatedMachine machine, SharedState shared) {
    return shared.syncedEntries.getOrDefault(machine.node(), -1)
        == machine.journal().entries().size();
  }

  @Override
  public ClientFactory simulatedClients(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return new StoreClients(connections, timeout, new LinkedHashMap<>());
  }

  @Override
  public Optional<Workload> rules() {
    return Optional.of(
        new RulesWorkload(
            List.of(
                new RulesWorkload.ChangeType("order", Map.of("id", RulesWorkload.Argument.UNIQUE))),
            List.of(
                new RulesWorkload.Rule(
                    "once",
                    new Condition("each order.id exactly once"),
                    true,
                    RuleWait.NONE,
                    ""))));
  }
}
