package dev.faultline.raft.etcd;

import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.node.ConsensusNode;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Implements etcd's v3 API on a replicated node. Thread-safe and non-blocking. Stages complete on
 * the caller's thread or the node's thread. They fail with an {@link EtcdException}, except on an
 * internal server error.
 */
public final class EtcdService {

  /** The etcd version whose API is implemented. Clients enable features based on it. */
  public static final String VERSION = "3.5.0";

  /**
   * The separator between {@link #VERSION} and the server's own version, which is SemVer build
   * metadata.
   */
  public static final String BUILD_METADATA_PREFIX = "+faultline.";

  private static final String FULL_VERSION =
      VERSION
          + BUILD_METADATA_PREFIX
          + Objects.requireNonNullElse(
              EtcdService.class.getPackage().getImplementationVersion(), "dev");

  public static final int MAX_REQUEST_BYTES = RequestChecks.MAX_REQUEST_BYTES;

  private final ConsensusNode<CommandResult> node;
  private final KvStateMachine machine;
  private final ClusterMembers cluster;
  private final NodePolicy policy;
  private final NodeCalls calls;
  private final LeaseService leases;
  private final MembershipService membership;
  private final ConcurrencyService concurrency;

  public EtcdService(
      ConsensusNode<CommandResult> node,
      KvStateMachine machine,
      ClusterMembers cluster,
      NodePolicy policy) {
    this.policy = policy;
    this.node = node;
    this.machine = machine;
    this.cluster = cluster;
    this.calls = new NodeCalls(node, machine, cluster);
    this.leases = new LeaseService(calls, machine);
    this.membership = new MembershipService(node, calls, cluster);
    this.concurrency = new ConcurrencyService(this, calls, machine, policy);
  }

  public CompletionStage<RangeResponse> range(RangeRequest request) {
    return NodeCalls.validateThen(
        () -> RequestChecks.check(request),
        () ->
            calls.read(
                request.getSerializable(),
                snapshot -> calls.withFullHeader(new Executor(snapshot.begin()).range(request))));
  }

  public CompletionStage<PutResponse> put(PutRequest request) {
    return calls.propose(new Command.Put(request));
  }

  public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
    return calls.propose(new Command.DeleteRange(request));
  }

  public CompletionStage<TxnResponse> txn(TxnRequest request) {
    Command.Txn command = new Command.Txn(request);
    if (!operationsOfBothBranches(request).allMatch(RequestOp::hasRequestRange)) {
      return calls.propose(command);
    }
    return NodeCalls.validateThen(
        () -> RequestChecks.check(command),
        () ->
            calls.read(
                isSerializable(request),
                snapshot -> calls.withFullHeader(new Executor(snapshot.begin()).txn(request))));
  }

  public CompletionStage<CompactionResponse> compact(CompactionRequest request) {
    return calls.propose(new Command.Compact(request));
  }

  public LeaseService leases() {
    return leases;
  }

  public MembershipService membership() {
    return membership;
  }

  public ConcurrencyService concurrency() {
    return concurrency;
  }

  /** Opens a watch stream. Must be called on the node's thread, to which the stream is confined. */
  public WatchStream watch(WatchClient client) {
    return new WatchStream(machine, calls::header, policy, client);
  }

  public boolean knowsLeader() {
    return node.status().leader() != null;
  }

  /**
   * Runs {@code task} whenever no leader has been known for a while, and returns an action that
   * unregisters it. Both this method and the action must be called on the node's thread.
   */
  public Runnable onLeaderLost(Runnable task) {
    var listener =
        new KvStateMachine.Listener() {
          @Override
          public void leaderLost() {
            task.run();
          }
        };
    machine.addListener(listener);
    return () -> machine.removeListener(listener);
  }

  public CompletionStage<StatusResponse> status(StatusRequest request) {
    ConsensusStatus status = node.status();
    KvSnapshot snapshot = machine.snapshot();
    NodeId leader = status.leader();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(calls.header(snapshot.revision()))
            .setVersion(FULL_VERSION)
            .setDbSize(snapshot.sizeBytes())
            .setDbSizeInUse(snapshot.sizeBytes())
            .setLeader(leader == null ? 0 : cluster.memberId(leader, status.members()))
            .setRaftIndex(status.commitIndex())
            .setRaftTerm(status.term())
            .setRaftAppliedIndex(status.appliedIndex())
            .setIsLearner(
                cluster.member(cluster.self(), status.members()).type() == MemberType.LEARNER);
    if (leader == null) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    return CompletableFuture.completedStage(response.build());
  }

  /**
   * Lists the alarms, of which there are never any. Activating and deactivating alarms is not
   * supported.
   */
  public CompletionStage<AlarmResponse> alarm(AlarmRequest request) {
    if (request.getAction() != AlarmRequest.AlarmAction.GET) {
      return CompletableFuture.failedStage(EtcdError.NOT_SUPPORTED.exception());
    }
    return CompletableFuture.completedStage(
        AlarmResponse.newBuilder().setHeader(calls.header(machine.snapshot().revision())).build());
  }

  private static Stream<RequestOp> operationsOfBothBranches(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
  }

  /**
   * Returns whether all operations are serializable reads. Unlike in etcd, a transaction with only
   * comparisons does not qualify, because comparisons are reads too.
   */
  private static boolean isSerializable(TxnRequest request) {
    List<RequestOp> operations = operationsOfBothBranches(request).toList();
    return !operations.isEmpty()
        && operations.stream().allMatch(op -> op.getRequestRange().getSerializable());
  }
}
