package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.model.message.RaftMessage;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/**
 * One incarnation of a MicroRaft node, with its clock, randomness, executor, transport and store
 * backed by a simulated machine.
 */
final class MicroRaftNode implements SimulatedNode {

  private final String name;
  private final RaftNode raft;

  MicroRaftNode(SimulatedMachine machine, SystemOptions options) {
    name = machine.node();
    JournalStore store = new JournalStore(machine);
    RaftNodeBuilder builder =
        RaftNode.newBuilder()
            .setGroupId("faultline")
            .setConfig(config(options))
            .setClock(new MachineClock(machine))
            .setRandom(Random.from(machine.random()))
            .setExecutor(new MachineExecutor(machine))
            .setTransport(new MachineTransport(machine))
            .setStore(store)
            .setStateMachine(new KeyValueStore(machine));
    store
        .restored()
        .ifPresentOrElse(
            builder::setRestoredState,
            () ->
                builder
                    .setLocalEndpoint(new Member(name))
                    .setInitialGroupMembers(
                        machine.nodes().stream().<RaftEndpoint>map(Member::new).toList()));
    raft = builder.build();
    raft.start().join();
  }

  /**
   * Returns the Raft configuration. MicroRaft's heartbeat period and timeout are in whole seconds.
   * The timeout must exceed the period, or followers would give up on an idle leader.
   */
  private static RaftConfig config(SystemOptions options) {
    long electionMillis = options.electionTimeout().toMillis();
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(1 + Math.ceilDiv(electionMillis, 1000))
        .setLeaderElectionTimeoutMillis(electionMillis)
        .setCommitCountToTakeSnapshot(100)
        .build();
  }

  /**
   * Executes a client's operation. On failure, the stage completes with the exception that
   * MicroRaft documents.
   */
  CompletionStage<Outcome> perform(Operation operation) {
    CompletionStage<Ordered<Outcome>> performed =
        operation.isReadOnly()
            ? raft.query(
                new KeyValueStore.Query(operation),
                QueryPolicy.LINEARIZABLE,
                Optional.empty(),
                Optional.empty())
            : raft.replicate(operation);
    return performed.thenApply(Ordered::getResult);
  }

  @Override
  public void receive(String peer, Object message) {
    raft.handle((RaftMessage) message);
  }

  @Override
  public NodeStatus status() {
    RaftEndpoint leader = raft.getTerm().getLeaderEndpoint();
    long committed = raft.getReport().join().getResult().getLog().getCommitIndex();
    return new NodeStatus(
        name,
        leader == null ? null : ((Member) leader).name(),
        raft.getTerm().getTerm(),
        committed,
        committed); // Entries are applied as soon as they are committed.
  }
}
