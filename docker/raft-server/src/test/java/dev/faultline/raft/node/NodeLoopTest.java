package dev.faultline.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.deviation.RaftDeviation;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.Node.NodeEvent;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The loop and its effects, around a core that follows a script. */
class NodeLoopTest {

  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId PEER = new NodeId("n2");
  private static final long INCARNATION = 5;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Queue<Runnable> due = new ArrayDeque<>();
  private final Journal journal = new Journal();
  private final List<Input> inputs = new CopyOnWriteArrayList<>();
  private final List<String> carriedOut = new CopyOnWriteArrayList<>();
  private long deadlineNanos = Long.MAX_VALUE;
  private NodeLoop<Integer> loop = loop(true, _ -> List.of());

  @Test
  void carriesEffectsOutInTheirOrder() {
    var message = new RaftMessage.VoteResponse(3, true, false);
    start(
        true,
        _ ->
            List.of(
                new Effect.Send(PEER, message),
                new Effect.Persist(1, null, null, List.of()),
                new Effect.Send(PEER, message)));
    put(new NodeEvent.Persisted<>(1));

    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(carriedOut)
                .containsExactly(
                    "send VoteResponse to n2", "persist 1", "send VoteResponse to n2"));
  }

  @Test
  void numbersProposalsAndAnswersWhenTheyAreApplied() {
    start(true, NodeLoopTest::commitProposals);

    assertThat(propose("a")).succeedsWithin(PATIENCE).isEqualTo(1);
    assertThat(propose("b")).succeedsWithin(PATIENCE).isEqualTo(2);
    assertThat(journal.commands()).containsExactly("a", "b");
  }

  @Test
  void skipsDuplicatesAndNoOps() {
    start(
        true,
        _ ->
            List.of(
                new Effect.Apply(new Entry(1, 1, new Payload.NoOp()), false),
                new Effect.Apply(command(2, 1, "a"), false),
                new Effect.Apply(command(3, 1, "a"), true)));
    put(new NodeEvent.Persisted<>(1));

    await().atMost(PATIENCE).until(() -> journal.appliedIndex() == 3);
    assertThat(journal.commands()).containsExactly("a");
  }

  @Test
  void aSkippedProposalLeavesNoWaiter() {
    start(
        true,
        input ->
            input instanceof Input.Propose propose
                ? List.of(new Effect.Apply(command(1, propose.sequence(), "a"), true))
                : List.of());

    assertThat(dropped(propose("a")).isDefinite()).isFalse();
  }

  @Test
  void doesNotTakeAnotherIncarnationsProposalForItsOwn() {
    var old = new ProposalId(SELF, INCARNATION - 1, 1, 1);
    start(
        true,
        _ ->
            List.of(
                new Effect.Apply(new Entry(1, 1, new Payload.Command(old, bytes("old"))), false)));

    CompletableFuture<Integer> answer = propose("new");

    await().atMost(PATIENCE).until(() -> journal.commands().contains("old"));
    assertThat(answer).isNotDone();
  }

  @Test
  void acknowledgesBeforeCommitIfThePolicyAllowsIt() {
    Function<Input, List<Effect>> appendOnly =
        input ->
            input instanceof Input.Propose propose
                ? List.of(new Effect.Appended(command(1, propose.sequence(), "a")))
                : List.of();
    start(false, appendOnly);
    assertThat(propose("a")).succeedsWithin(PATIENCE).isEqualTo(1);
    assertThat(journal.commands()).as("a preview changes nothing").isEmpty();
  }

  @Test
  void waitsWithTheAnswerForWhatIsOnlyAppended() {
    start(
        true,
        input ->
            input instanceof Input.Propose propose
                ? List.of(new Effect.Appended(command(1, propose.sequence(), "a")))
                : List.of(new Effect.Send(PEER, new RaftMessage.VoteResponse(1, true, true))));
    CompletableFuture<Integer> answer = propose("a");
    await().atMost(PATIENCE).until(() -> !inputs.isEmpty());
    put(new NodeEvent.Persisted<>(1));
    await().atMost(PATIENCE).until(() -> !carriedOut.isEmpty());

    assertThat(answer).isNotDone();
  }

  @Test
  void reportsWhetherADroppedProposalMayTakeEffect() {
    start(
        true,
        input ->
            input instanceof Input.Propose propose
                ? List.of(new Effect.ProposalDropped(propose.sequence(), propose.sequence() == 1))
                : List.of());

    assertThat(dropped(propose("a")).isDefinite()).isTrue();
    assertThat(dropped(propose("b")).isDefinite()).isFalse();
  }

  @Test
  void answersReads() {
    start(
        true,
        input ->
            input instanceof Input.Read(long token)
                ? List.of(token == 1 ? new Effect.ReadReady(1, 42) : new Effect.ReadDropped(token))
                : List.of());

    assertThat(read()).succeedsWithin(PATIENCE).isEqualTo(42L);
    CompletableFuture<Long> second = read();
    await().atMost(PATIENCE).until(second::isDone);
    assertThat(second.exceptionNow()).isInstanceOf(DroppedException.class);
  }

  @Test
  void letsAWaitingMessageCountBeforeTheTime() {
    deadlineNanos = 0; // Due when the message is taken, as after a pause.
    loop =
        loop(
            true,
            input -> {
              if (input instanceof Input.Tick) {
                deadlineNanos = Long.MAX_VALUE;
              }
              return List.of();
            });
    put(new NodeEvent.MessageReceived<>(PEER, new RaftMessage.VoteResponse(1, true, false)));

    assertThat(inputs).hasSize(2);
    assertThat(inputs.get(0)).isInstanceOf(Input.Receive.class);
    assertThat(inputs.get(1)).isInstanceOf(Input.Tick.class);
  }

  private void put(NodeEvent<Integer> event) {
    loop.submit(event);
    runDue();
  }

  private void runDue() {
    for (Runnable next = due.poll(); next != null; next = due.poll()) {
      next.run();
    }
  }

  private void start(boolean answersOnlyWhenApplied, Function<Input, List<Effect>> script) {
    loop = loop(answersOnlyWhenApplied, script);
    loop.scheduleWakeUp();
    runDue();
  }

  private NodeLoop<Integer> loop(
      boolean answersOnlyWhenApplied, Function<Input, List<Effect>> script) {
    var policy =
        answersOnlyWhenApplied ? NodePolicy.SOUND : RaftDeviation.ACKNOWLEDGE_BEFORE_COMMIT;
    var node =
        new Node<>(
            new ScriptedConsensus(script),
            new BootState(HardState.INITIAL, null, List.of(), INCARNATION),
            policy,
            SnapshotConfig.DEFAULT,
            journal,
            new Outside(),
            new NodeMetrics(new Metrics()));
    return new NodeLoop<>(node, new Time());
  }

  /** Time stands still; what is due later never comes. */
  private final class Time implements NodeLoop.Scheduler {

    @Override
    public long nowNanos() {
      return 0;
    }

    @Override
    public long nextEntropy() {
      return 0;
    }

    @Override
    public void scheduleAt(long timeNanos, Runnable task) {
      if (timeNanos <= 0) {
        due.add(task);
      }
    }
  }

  private final class Outside implements Node.Io {

    @Override
    public void send(NodeId to, Message message) {
      carriedOut.add("send " + message.getClass().getSimpleName() + " to " + to);
    }

    @Override
    public void persist(Effect.Persist persist) {
      carriedOut.add("persist " + persist.sequence());
    }

    @Override
    public void compact(Compaction compaction) {
      carriedOut.add("write " + compaction.snapshot());
    }
  }

  private final class ScriptedConsensus implements Consensus {

    private final Function<Input, List<Effect>> script;

    ScriptedConsensus(Function<Input, List<Effect>> script) {
      this.script = script;
    }

    @Override
    public List<Effect> step(List<Input> batch, long nowNanos, long entropy) {
      inputs.addAll(batch);
      return batch.stream().flatMap(input -> script.apply(input).stream()).toList();
    }

    @Override
    public long nextDeadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public ConsensusStatus status() {
      return new ConsensusStatus(SELF, Role.FOLLOWER, 1, null, 0, 0, 0, 0, Configuration.UNKNOWN);
    }
  }

  private static List<Effect> commitProposals(Input input) {
    return input instanceof Input.Propose(long sequence, byte[] command)
        ? List.of(new Effect.Apply(command(sequence, sequence, Journal.text(command)), false))
        : List.of();
  }

  private CompletableFuture<Integer> propose(String command) {
    var answer = new CompletableFuture<Integer>();
    put(new NodeEvent.Proposed<>(bytes(command), answer));
    return answer;
  }

  private CompletableFuture<Long> read() {
    var answer = new CompletableFuture<Long>();
    put(new NodeEvent.ReadRequested<>(answer));
    return answer;
  }

  private static DroppedException dropped(CompletableFuture<Integer> answer) {
    await().atMost(PATIENCE).until(answer::isDone);
    return (DroppedException) answer.exceptionNow();
  }

  private static Entry command(long index, long sequence, String text) {
    var id = new ProposalId(SELF, INCARNATION, sequence, 1);
    return new Entry(index, 1, new Payload.Command(id, bytes(text)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
