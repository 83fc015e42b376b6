package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.bundled.RaftCoveragePoints.Point;
import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.requests.ProtocolConfig;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node a of three, which hears what the test says and whose disk is done at once. */
class RaftCoveragePointsTest {

  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private final Set<Point> reached = EnumSet.noneOf(Point.class);
  private final RaftProtocol raft = new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);
  private final RaftLogModel.Entries committed = new RaftLogModel.Entries();
  private DurableState disk = raft.initialState();
  private RaftLogModel log = new RaftLogModel(new BootState(disk, null, List.of(), 0), committed);
  private RaftCoveragePoints moments;
  private Consensus core;
  private long nowNanos;

  RaftCoveragePointsTest() {
    begin(1);
  }

  private void begin(long incarnation) {
    BootState boot = new BootState(disk, null, List.of(), incarnation);
    RaftLogModel before = log;
    log = new RaftLogModel(boot, committed);
    moments = new RaftCoveragePoints(boot, log, before, reached::add);
    core = raft.begin(A, new Configuration(List.of(A, B, C)), boot, 0, 1);
  }

  /** Takes {@code input}, then whatever the disk has to tell. */
  private void take(Input input) {
    List<Input> next = List.of(input);
    while (!next.isEmpty()) {
      List<Input> written = new ArrayList<>();
      ConsensusStatus before = core.status();
      moments.beforeStep(next, before);
      List<Effect> effects = core.step(next, nowNanos, 1);
      moments.afterStep(
          new IncarnationObserver.Step(next, effects, before, core.status(), nowNanos));
      for (Effect effect : effects) {
        if (effect instanceof Effect.Persist persist) {
          log.write(persist, committed);
          disk = Objects.requireNonNullElse(persist.state(), disk);
          written.add(new Input.Persisted(persist.sequence()));
        }
      }
      next = written;
    }
  }

  private void hear(NodeId from, RaftMessage message) {
    take(new Input.Receive(from, message));
  }

  private static RaftMessage append(long term, long prevIndex, long prevTerm, long... terms) {
    List<Entry> entries = new ArrayList<>();
    for (long each : terms) {
      entries.add(new Entry(prevIndex + entries.size() + 1, each, new Payload.NoOp()));
    }
    return new RaftMessage.AppendRequest(term, prevIndex, prevTerm, entries, 0, 1);
  }

  /** Has the node lead term 1. */
  private void lead() {
    nowNanos = core.nextDeadlineNanos();
    take(new Input.Tick());
    hear(B, new RaftMessage.VoteResponse(1, true, true));
    hear(B, new RaftMessage.VoteResponse(1, true, false));
    assertThat(core.status().leader()).isEqualTo(A);
  }

  @Test
  void anOrdinaryFollowerReachesNone() {
    hear(B, append(1, 0, 0, 1, 1));
    hear(B, append(1, 2, 1, 1));
    assertThat(reached).isEmpty();
  }

  @Test
  void twoCandidatesOfATerm() {
    hear(B, new RaftMessage.VoteRequest(1, 0, 0, false));
    assertThat(reached).isEmpty();
    hear(C, new RaftMessage.VoteRequest(1, 0, 0, false));
    assertThat(reached).containsExactly(Point.COMPETING_VOTE_REQUESTS);
  }

  @Test
  void aVoteRefusedForAnOldLogIsDistinguishedFromAGrantedOne() {
    hear(B, append(1, 0, 0, 1, 1));
    nowNanos = core.nextDeadlineNanos();
    hear(C, new RaftMessage.VoteRequest(2, 1, 1, false));
    assertThat(reached).containsExactly(Point.VOTE_DENIED_FOR_STALE_LOG);
  }

  @Test
  void entriesThatAnotherLeaderOverwrites() {
    hear(B, append(1, 0, 0, 1, 1));
    hear(C, append(2, 1, 1, 2));
    assertThat(reached).containsExactly(Point.ENTRIES_OVERWRITTEN);
  }

  @Test
  void aLeaderThatIsDeposedWhileClientsWait() {
    lead();
    take(new Input.Propose(1, new byte[1]));
    take(new Input.Read(1));
    hear(C, append(2, 0, 0));
    assertThat(reached)
        .containsExactlyInAnyOrder(
            Point.READ_BEFORE_COMMIT,
            Point.LEADER_DEPOSED,
            Point.STEPPED_DOWN_WITH_PROPOSALS,
            Point.STEPPED_DOWN_WITH_READS,
            Point.STEPPED_DOWN_WITH_ENTRIES);
  }

  @Test
  void aLeaderThatCommitsWhatAnEarlierOneLeft() {
    hear(B, append(1, 0, 0, 1));
    nowNanos = core.nextDeadlineNanos();
    take(new Input.Tick());
    hear(C, new RaftMessage.VoteResponse(2, true, true));
    hear(C, new RaftMessage.VoteResponse(2, true, false));
    hear(C, new RaftMessage.AppendResponse(2, true, 2, 0, 0, 0));
    assertThat(reached).containsExactly(Point.OLD_TERM_COMMITTED);
  }

  @Test
  void aVoteRequestInTheTermBeforeARestart() {
    hear(B, new RaftMessage.VoteRequest(1, 0, 0, false));
    begin(2);
    hear(C, new RaftMessage.VoteRequest(1, 0, 0, false));
    assertThat(reached).containsExactly(Point.VOTE_REQUEST_AFTER_RESTART);
  }

  @Test
  void entriesThatACrashTookBack() {
    hear(B, append(1, 0, 0, 1));
    begin(2); // Its disk has kept the term, and no entry.
    assertThat(reached).containsExactly(Point.ENTRIES_LOST);
  }

  @Test
  void aRequestOfALeaderThatIsNoneAnyMore() {
    hear(C, append(2, 0, 0));
    hear(B, append(1, 0, 0));
    assertThat(reached).containsExactly(Point.STALE_LEADER_REQUEST);
  }
}
