package dev.faultline.harness.simulation.bundled;

import com.google.protobuf.ByteString;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.Command;
import dev.faultline.raft.etcd.KvStateMachine;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.PutRequest;
import org.junit.jupiter.api.Test;

class CheckedStoreTest {

  /** After so many entries the contents of a small store are compared. */
  private static final int COMPARED_AFTER = 128;

  private static final NodeId SELF = new NodeId("n2");
  private static final ConsensusStatus LEADS =
      new ConsensusStatus(SELF, Role.LEADER, 1, SELF, 0, 0, 0, 0, Configuration.UNKNOWN);

  private final SharedMachines machines = new SharedMachines();
  private final KvStateMachine memory =
      new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
  private final CheckedStore n1 =
      store("n1", new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE));
  private final CheckedStore n2 = store("n2", memory);

  @Test
  void everybodyAppliesTheSameEntry() {
    n1.apply(1, 1, put("a"));
    n2.apply(1, 1, put("a"));
    n1.skip(2, 1);
    SharedMachines.assertBreaks(
        ServerInvariant.STATE_MACHINE_SAFETY, () -> n2.apply(2, 1, put("a")));
  }

  @Test
  void theSameEntriesLeadToTheSameContents() {
    applyAll(n1);
    memory.apply(0, 0, put("a bit that flipped"));
    SharedMachines.assertBreaks(ServerInvariant.SAME_CONTENTS, () -> applyAll(n2));
  }

  @Test
  void aSnapshotIsWhatItsEntriesHaveLedTo() {
    n1.apply(1, 1, put("a"));
    n2.restore(1, n1.contents());
    n1.apply(2, 1, put("b"));
    n2.apply(2, 1, put("b"));
    n1.contents();
    n2.contents();

    memory.apply(0, 0, put("a bit that flipped"));
    SharedMachines.assertBreaks(ServerInvariant.SAME_SNAPSHOT, n2::contents);
  }

  @Test
  void aLeaderEndsLeases() {
    var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(2).build();
    n2.apply(1, 1, new Command.LeaseGrant(grant).encode());
    n2.dueCommands(0, () -> LEADS);
    memory.dueCommands(
        5_000_000_000L, () -> LEADS); // What the leader proposes here never gets to its log.
    SharedMachines.assertBreaks(
        ServerInvariant.LEASES_END, () -> n2.dueCommands(5_500_000_000L, () -> LEADS));
  }

  @Test
  void aRenewedLeaseLasts() {
    var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(2).build();
    n2.apply(1, 1, new Command.LeaseGrant(grant).encode());
    n2.apply(2, 1, renewal());
    n2.apply(3, 1, new Command.LeaseExpiry(7, 1).encode()); // It came too late, and does nothing.
    n2.apply(4, 1, renewal());
    memory.apply(2, 1, renewal()); // A store that forgets the last one.
    SharedMachines.assertBreaks(
        ServerInvariant.LEASES_LAST, () -> n2.apply(5, 1, new Command.LeaseExpiry(7, 2).encode()));
  }

  @Test
  void aWatcherMustBeNotifiedByTheNextStep() {
    n2.registerWatch(() -> false);
    Runnable close = n2.registerWatch(() -> true);
    n2.dueCommands(0, () -> LEADS); // Nothing has changed.
    close.run();
    n2.apply(1, 1, put("a"));
    n2.dueCommands(1, () -> LEADS);
    n2.registerWatch(() -> true);
    n2.apply(2, 1, put("b"));
    SharedMachines.assertBreaks(
        ServerInvariant.WATCHERS_ARE_TOLD, () -> n2.dueCommands(2, () -> LEADS));
  }

  private static byte[] renewal() {
    return new Command.LeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(7).build()).encode();
  }

  @Test
  void aNodeThatGotASnapshotMakesItsOwn() {
    n1.apply(1, 1, put("k1"));
    n2.restore(1, n1.contents());
    applyAll(n2);
    n2.contents();
    n2.dueCommands(0, () -> LEADS);
    n2.restore(1, n1.contents());
    applyAll(n2);
    SharedMachines.assertBreaks(
        ServerInvariant.REGULAR_SNAPSHOTS, () -> n2.dueCommands(0, () -> LEADS));
  }

  private static void applyAll(CheckedStore store) {
    for (int index = 1; index <= COMPARED_AFTER; index++) {
      store.apply(index, 1, put("k" + index % 7));
    }
  }

  private CheckedStore store(String node, KvStateMachine of) {
    SimulatedMachine machine = machines.machine(node);
    return new CheckedStore(
        of, machine, new RaftInvariants(machine, JudgedNode.ELECTION_TIMEOUT), COMPARED_AFTER / 4);
  }

  /** Encodes a command as the log carries it: version, kind, request. */
  private static byte[] put(String key) {
    return ByteString.copyFrom(new byte[] {1, 1})
        .concat(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build().toByteString())
        .toByteArray();
  }
}
