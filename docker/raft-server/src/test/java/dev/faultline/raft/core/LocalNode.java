package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.DroppedException;
import dev.faultline.raft.node.Node;
import dev.faultline.raft.node.Node.NodeEvent;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.node.NodeMetrics;
import dev.faultline.raft.node.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One node of a {@link LocalGroup}: the server's own, with a disk that the group plays. */
public final class LocalNode {

  /** The fate of a proposal. */
  public enum Fate {
    WAITING,
    APPLIED,
    FAILED,
    UNKNOWN
  }

  /** A client's proposal. */
  public static final class Proposal {
    private final CompletableFuture<Integer> answer = new CompletableFuture<>();

    /** Does {@code what} in the step in which the proposal is applied, if it is. */
    void onceApplied(Runnable what) {
      var _ = answer.thenRun(what);
    }

    public Fate fate() {
      return switch (answer.state()) {
        case RUNNING -> Fate.WAITING;
        case SUCCESS -> Fate.APPLIED;
        case FAILED, CANCELLED ->
            answer.exceptionNow() instanceof DroppedException dropped && dropped.isDefinite()
                ? Fate.FAILED
                : Fate.UNKNOWN;
      };
    }
  }

  /** A client's read. */
  public static final class Read {
    private final CompletableFuture<Long> answer = new CompletableFuture<>();
    private final long committedBefore;

    Read(long committedBefore) {
      this.committedBefore = committedBefore;
    }

    public boolean isReady() {
      return answer.isDone() && !isDropped();
    }

    public boolean isDropped() {
      return answer.isCompletedExceptionally();
    }

    /** Returns the index that the read was served at; -1 if it was not. */
    public long index() {
      return isReady() ? answer.join() : -1;
    }

    /** Returns the highest index that was committed anywhere when the read was asked for. */
    public long committedBefore() {
      return committedBefore;
    }
  }

  private static final long NOW = -1;

  private final LocalGroup group;
  private final NodeId id;
  private final NodePolicy policy;
  private LocalDisk disk = new LocalDisk();

  private @Nullable Node<Integer> node;
  private boolean paused;

  /** The clock's time when the node was paused, until it has looked again; else {@code NOW}. */
  private long clockNanos = NOW;

  private final List<NodeEvent<Integer>> heldWhilePaused = new ArrayList<>();
  private long incarnation;
  private List<Entry> log = new ArrayList<>();
  private final List<String> state = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();

  LocalNode(LocalGroup group, NodeId id, NodePolicy policy) {
    this.group = group;
    this.id = id;
    this.policy = policy;
    insertDisk();
  }

  private void insertDisk() {
    disk = new LocalDisk();
    if (!policy.keeps(Rule.SYNC_BEFORE_ACKNOWLEDGING)) {
      disk.lie();
    }
  }

  public NodeId id() {
    return id;
  }

  public LocalDisk disk() {
    return disk;
  }

  public boolean isUp() {
    return node != null;
  }

  boolean isRunning() {
    return node != null && !paused;
  }

  public ConsensusStatus status() {
    return running().status();
  }

  public boolean isLeader() {
    return isUp() && status().role() == Role.LEADER;
  }

  private Node<Integer> running() {
    return Objects.requireNonNull(node, () -> id + " is down");
  }

  long nextDeadlineNanos() {
    return running().nextDeadlineNanos();
  }

  /** Returns the commands that took effect here, in order. */
  public List<String> state() {
    return state;
  }

  long incarnation() {
    return incarnation;
  }

  /** Returns the log as the core has it, durable or not. */
  public List<Entry> log() {
    return log;
  }

  // ---- life

  /** Gives the node an empty disk, with which it comes into a cluster that exists. */
  public void wipe() {
    if (isUp()) {
      crash();
    }
    insertDisk();
    incarnation = BootState.joinerIncarnation(TimeUnit.NANOSECONDS.toMillis(group.nowNanos())) - 1;
  }

  public void startAnew() {
    wipe();
    start();
  }

  void startIfDown() {
    if (!isUp()) {
      start();
    }
  }

  /** Starts the node from what its disk holds, as the policy has it. */
  public void start() {
    if (node != null) {
      throw new IllegalStateException(id + " is up");
    }
    incarnation++;
    log = new ArrayList<>(disk.durableLog());
    state.clear();
    group.oracle().restarts(id);
    BootState boot = new BootState(disk.durableHardState(), null, disk.durableLog(), incarnation);
    var core =
        new RaftCore(
            id,
            group.configuration(),
            group.config(),
            policy,
            boot,
            group.nowNanos(),
            group.nextEntropy());
    node =
        new Node<>(
            new Watched(core),
            boot,
            policy,
            SnapshotConfig.DEFAULT,
            new Commands(),
            new World(),
            new NodeMetrics(new Metrics()));
  }

  /** Kills the node; what its disk had not written is lost, and so are its clients. */
  public void crash() {
    running().end(List.copyOf(heldWhilePaused));
    node = null;
    paused = false;
    clockNanos = NOW;
    heldWhilePaused.clear();
    disk.crash();
    reads.clear();
  }

  /** Stops the node where that hurts most: between its look at the clock and its next step. */
  public void pause() {
    paused = true;
    clockNanos = group.nowNanos();
  }

  /** Goes on, with what has arrived meanwhile. */
  public void resume() {
    paused = false;
    List<NodeEvent<Integer>> arrived = List.copyOf(heldWhilePaused);
    heldWhilePaused.clear();
    arrived.forEach(this::step);
  }

  /** Ends a stall of the disk; what it held back is written now. */
  public void resumeDisk() {
    disk.resume();
    writeUpTo(disk.lastQueued());
  }

  void writeUpTo(long sequence) {
    if (node != null && !disk.isStalled() && disk.complete(sequence)) {
      step(new NodeEvent.Persisted<>(sequence));
    }
  }

  // ---- clients

  public Proposal propose(String command) {
    Proposal proposal = new Proposal();
    step(new NodeEvent.Proposed<>(command.getBytes(StandardCharsets.UTF_8), proposal.answer));
    return proposal;
  }

  /** Asks for a change of who belongs to the group, or leads it. */
  public Proposal change(MemberChange change) {
    Proposal proposal = new Proposal();
    step(new NodeEvent.Proposed<>(change.toBytes(), proposal.answer));
    return proposal;
  }

  /** The node is told that it will end. */
  void transfer() {
    step(new NodeEvent.ShuttingDown<>());
  }

  public Read read() {
    Read read = new Read(group.oracle().committedIndex());
    reads.add(read);
    step(new NodeEvent.ReadRequested<>(read.answer));
    return read;
  }

  // ---- steps

  void tick() {
    clockNanos = NOW;
    step(List.of());
    if (node != null && node.nextDeadlineNanos() <= group.nowNanos()) {
      throw new AssertionError(id + " wants to be woken in the past");
    }
  }

  /** A message arrives. */
  public void receive(NodeId from, RaftMessage message) {
    step(new NodeEvent.MessageReceived<>(from, message));
  }

  private void step(NodeEvent<Integer> event) {
    if (paused) {
      heldWhilePaused.add(event);
    } else if (node != null) {
      step(List.of(event));
    }
  }

  private void step(List<NodeEvent<Integer>> events) {
    long nowNanos = clockNanos == NOW ? group.nowNanos() : clockNanos;
    clockNanos = NOW;
    running().step(events, nowNanos, group.nextEntropy());
    for (Read read : reads) {
      if (read.isReady()) {
        group.oracle().reads(id, read.index(), read.committedBefore);
      }
    }
    reads.removeIf(read -> read.answer.isDone());
    group.stepped(this);
  }

  /** The core, with an oracle that looks at everything it takes and gives. */
  private final class Watched implements Consensus {

    private final RaftCore core;

    /** A step may commit entries by a majority of these, and bring others then. */
    private Configuration membersBefore = members();

    Watched(RaftCore core) {
      this.core = core;
    }

    @Override
    public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
      inputs.forEach(input -> group.trace(id, () -> Trace.describe(input)));
      membersBefore = members();
      List<Effect> effects = core.step(inputs, nowNanos, entropy);
      for (Effect effect : effects) {
        group.trace(id, () -> Trace.describe(effect));
        look(effect);
      }
      return effects;
    }

    private void look(Effect effect) {
      switch (effect) {
        case Effect.Send(NodeId to, RaftMessage message) -> checkPromise(to, message);
        case Effect.Persist persist -> persist.entries().forEach(LocalNode.this::logs);
        case Effect.Apply(Entry entry, boolean duplicate) ->
            group
                .oracle()
                .applies(
                    id,
                    entry,
                    duplicate,
                    core.status().term(),
                    applied ->
                        group.isOnQuorumOfDisks(applied, membersBefore)
                            || group.isOnQuorumOfDisks(applied, members()));
        case Effect.ProposalDropped(long sequence, boolean definite) when definite ->
            group.oracle().refuses(id, incarnation, sequence);
        case Effect.RoleChanged(Role role, long term, var _) when role == Role.LEADER ->
            group.oracle().leads(id, term, log);
        default -> {}
      }
    }

    @Override
    public long nextDeadlineNanos() {
      return core.nextDeadlineNanos();
    }

    @Override
    public ConsensusStatus status() {
      return core.status();
    }
  }

  /** Returns the members that count for this node. */
  public Configuration members() {
    return log.reversed().stream()
        .map(MemberChange::configurationOf)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(group.configuration());
  }

  private void logs(Entry entry) {
    int at = (int) entry.index() - 1;
    log.subList(at, log.size()).clear();
    group.oracle().logs(id, entry, at == 0 ? 0 : log.get(at - 1).term());
    log.add(entry);
  }

  private final class World implements Node.Io {

    @Override
    public void send(NodeId to, Message message) {
      group.send(id, to, (RaftMessage) message);
    }

    @Override
    public void persist(Effect.Persist persist) {
      disk.enqueue(persist);
      if (!disk.isStalled()) {
        group.writeLater(LocalNode.this, persist.sequence());
      }
    }

    @Override
    public void compact(Compaction compaction) {
      throw new AssertionError("these nodes keep their logs");
    }
  }

  /** The replicated data: every command that took effect. */
  private final class Commands implements StateMachine<Integer> {

    @Override
    public Integer apply(long index, long term, byte[] command) {
      state.add(new String(command, StandardCharsets.UTF_8));
      return state.size();
    }

    @Override
    public void skip(long index, long term) {}

    @Override
    public Iterable<byte[]> contents() {
      return state.stream().map(command -> command.getBytes(StandardCharsets.UTF_8)).toList();
    }

    @Override
    public void restore(long index, Iterable<byte[]> contents) {
      state.clear();
      contents.forEach(command -> state.add(new String(command, StandardCharsets.UTF_8)));
    }

    @Override
    public Integer preview(byte[] command) {
      return state.size() + 1;
    }
  }

  private void checkPromise(NodeId to, RaftMessage message) {
    HardState durable = disk.durableHardState();
    switch (message) {
      case RaftMessage.VoteRequest request when !request.preVote() -> {
        group.oracle().votes(id, request.term(), id);
        group.oracle().promises(id, isVote(durable, request.term(), id), "its own vote");
      }
      case RaftMessage.VoteResponse response when !response.preVote() && response.granted() -> {
        group.oracle().votes(id, response.term(), to);
        group.oracle().promises(id, isVote(durable, response.term(), to), "its vote for " + to);
      }
      case RaftMessage.AppendResponse response when response.accepted() ->
          group
              .oracle()
              .promises(
                  id,
                  durable.term() == response.term()
                      && disk.durableLog().size() >= response.matchIndex()
                      && durablyHolds(response.matchIndex()),
                  "entry " + response.matchIndex());
      default -> {}
    }
  }

  private boolean durablyHolds(long index) {
    return index == 0
        || disk.durableLog().get((int) index - 1).term() == log.get((int) index - 1).term();
  }

  private static boolean isVote(HardState durable, long term, NodeId candidate) {
    return durable.term() == term && candidate.equals(durable.votedFor());
  }
}
