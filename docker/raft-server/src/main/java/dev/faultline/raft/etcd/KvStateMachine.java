package dev.faultline.raft.etcd;

import com.google.protobuf.Message;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.kv.KvTransaction;
import dev.faultline.raft.lease.Lease;
import dev.faultline.raft.lease.Leases;
import dev.faultline.raft.node.StateMachine;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The replicated state machine of the key-value store and its leases. Any thread may read the
 * snapshot.
 */
public final class KvStateMachine implements StateMachine<CommandResult> {

  private final NodePolicy policy;
  final Leases leases = new Leases();
  private final Compactor compactor;

  /**
   * The size at which snapshot blocks and fragmented watch responses are split, unless their own
   * limits are lower.
   */
  final int maxPartBytes;

  /** The interval between progress notifications to idle watchers, as in etcd. */
  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /**
   * The time without a known leader after which listeners are notified: three of etcd's election
   * timeouts.
   */
  private static final long NO_LEADER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Observes the store. Called on the thread that applies entries. */
  interface Listener {

    default void changed() {}

    default void onProgressInterval() {}

    /** Called when no leader has been known for a while, so the store may be stale. */
    default void leaderLost() {}
  }

  private final Set<Listener> listeners = new LinkedHashSet<>();
  private long appliedIndex;
  private long nextProgressNanos = Long.MAX_VALUE;
  private long leaderSeenNanos;
  private volatile KvSnapshot snapshot = KvSnapshot.EMPTY;

  public KvStateMachine(NodePolicy policy, AutoCompaction compaction, int maxPartBytes) {
    this.maxPartBytes = maxPartBytes;
    this.policy = policy;
    this.compactor = new Compactor(compaction);
  }

  /**
   * Applies a command. An unknown kind of command is fatal, because continuing would let the
   * replicas diverge.
   */
  @Override
  public CommandResult apply(long index, long term, byte[] command) {
    appliedIndex = index;
    return apply(Command.decode(command));
  }

  private CommandResult apply(Command<?> command) {
    KvTransaction transaction = snapshot.begin();
    CommandResult result = execute(command, transaction, appliedIndex);
    KvSnapshot after = transaction.end();
    if (after.revision() > snapshot.revision()) {
      leases.updateKeys(after);
    }
    if (result.response() != null) {
      after = applyLeasesAndCompaction(command, result.response(), after);
    }
    publish(after);
    return result;
  }

  @Override
  public void skip(long index, long term) {
    appliedIndex = index;
  }

  @Override
  public Iterable<byte[]> contents() {
    return new StoredContents(snapshot, leases, maxPartBytes);
  }

  /** Restores a snapshot. Watches continue across it, because it includes the change history. */
  @Override
  public void restore(long index, Iterable<byte[]> contents) {
    appliedIndex = index;
    leases.clear();
    KvSnapshot restored = StoredContents.read(contents, leases);
    publish(policy.keeps(Rule.RESTORE_REVISION) ? restored : restored.atNewestKey());
  }

  @Override
  public CommandResult preview(byte[] command) {
    return execute(Command.decode(command), snapshot.begin(), appliedIndex + 1);
  }

  private CommandResult execute(Command<?> command, KvTransaction transaction, long index) {
    Executor executor = new Executor(transaction, id -> leases.get(id) != null);
    LeaseExecutor lessor = new LeaseExecutor(transaction, leases);
    try {
      Message response =
          switch (command) {
            case Command.Put(var request) -> executor.put(request);
            case Command.DeleteRange(var request) -> executor.deleteRange(request);
            case Command.Txn(var request) -> executor.txn(request);
            case Command.Compact(var request) -> executor.compact(request);
            case Command.LeaseGrant(var request) -> lessor.grant(request, index);
            case Command.LeaseRevoke(var request) -> lessor.revoke(request);
            case Command.LeaseKeepAlive(var request) -> lessor.keepAlive(request);
            case Command.LeaseExpiry expiry -> lessor.expire(expiry);
            case Command.ChangeMembers(var change) -> changeMembers(change, transaction);
          };
      return new CommandResult(response, null);
    } catch (EtcdException e) {
      return new CommandResult(null, e.error());
    }
  }

  /**
   * Builds the client's response to a membership change, which the protocol has already decided and
   * carried out.
   */
  private static Message changeMembers(MemberChange change, KvTransaction transaction) {
    if (change.refusal() != null) {
      throw switch (change.refusal()) {
        case EXISTS -> EtcdError.PEER_URLS_EXIST.exception();
        case NOT_FOUND -> EtcdError.MEMBER_NOT_FOUND.exception();
        case NO_LEARNER -> EtcdError.MEMBER_NOT_LEARNER.exception();
        case NOT_CAUGHT_UP -> EtcdError.LEARNER_NOT_READY.exception();
        case TOO_MANY_LEARNERS -> EtcdError.TOO_MANY_LEARNERS.exception();
        case LAST_VOTER -> EtcdError.TOO_FEW_MEMBERS.exception();
        case UNHEALTHY -> EtcdError.UNHEALTHY.exception();
        case NO_VOTER -> EtcdError.BAD_LEADER_TRANSFEREE.exception();
      };
    }
    if (change.newMembers().isEmpty()) {
      throw EtcdError.RECONFIGURATION_UNSUPPORTED.exception();
    }
    return MemberListResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(transaction.revision()))
        .build();
  }

  private KvSnapshot applyLeasesAndCompaction(
      Command<?> command, Message response, KvSnapshot after) {
    switch (command) {
      case Command.Compact(var request) -> {
        return after.compacted(request.getRevision());
      }
      case Command.LeaseGrant _ when response instanceof LeaseGrantResponse granted ->
          leases.grant(granted.getID(), granted.getTTL(), appliedIndex);
      case Command.LeaseKeepAlive(var request) -> leases.renew(request.getID(), appliedIndex);
      case Command.LeaseRevoke(var request) -> leases.revoke(request.getID());
      case Command.LeaseExpiry expiry -> leases.revoke(expiry.id());
      default -> {}
    }
    return after;
  }

  /**
   * Makes {@code after} the current snapshot, and notifies listeners if it was written or
   * compacted.
   */
  private void publish(KvSnapshot after) {
    boolean changed =
        after.revision() != snapshot.revision()
            || after.compactedRevision() != snapshot.compactedRevision();
    snapshot = after;
    if (changed && !listeners.isEmpty()) {
      List.copyOf(listeners).forEach(Listener::changed);
    }
  }

  @Override
  public List<byte[]> dueCommands(long nowNanos, Supplier<ConsensusStatus> status) {
    if (nowNanos >= nextProgressNanos) {
      nextProgressNanos = nowNanos + PROGRESS_INTERVAL_NANOS;
      List.copyOf(listeners).forEach(Listener::onProgressInterval);
    }
    if (listeners.isEmpty() || status.get().leader() != null) {
      leaderSeenNanos = nowNanos;
    } else if (nowNanos - leaderSeenNanos >= NO_LEADER_TIMEOUT_NANOS) {
      leaderSeenNanos = nowNanos;
      List.copyOf(listeners).forEach(Listener::leaderLost);
    }
    boolean throughTheLog = policy.keeps(Rule.EXPIRE_LEASES_THROUGH_THE_LOG);
    List<Lease> expired = leases.expired(nowNanos, status, !throughTheLog);
    long oldest = compactor.compactionRevision(nowNanos, snapshot.revision());
    boolean shouldCompact =
        oldest > snapshot.oldestRevision() && status.get().role() == Role.LEADER;
    if (expired.isEmpty() && !shouldCompact) {
      return List.of();
    }
    List<byte[]> commands = new ArrayList<>();
    if (shouldCompact) {
      var request = CompactionRequest.newBuilder().setRevision(oldest).build();
      commands.add(new Command.Compact(request).encode());
    }
    for (Lease lease : expired) {
      var expiry = new Command.LeaseExpiry(lease.id(), lease.renewalIndex());
      if (throughTheLog) {
        commands.add(expiry.encode());
      } else {
        apply(expiry);
      }
    }
    return Collections.unmodifiableList(commands);
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(leases.deadlineNanos(), Math.min(compactor.deadlineNanos(), nextProgressNanos));
  }

  public KvSnapshot snapshot() {
    return snapshot;
  }

  /** Returns the IDs of the existing leases. Must be called on the thread that applies entries. */
  public SortedSet<Long> leaseIds() {
    return leases.all().stream().map(Lease::id).collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the ID and remaining seconds of the lease that expires first. The time is negative if
   * the lease is overdue.
   */
  public Optional<Map.Entry<Long, Long>> nextExpiringLease() {
    return leases.all().stream()
        .map(lease -> Map.entry(lease.id(), leases.remainingSeconds(lease)))
        .min(Map.Entry.comparingByValue());
  }

  void addListener(Listener listener) {
    if (listeners.isEmpty()) {
      nextProgressNanos = leases.nowNanos() + PROGRESS_INTERVAL_NANOS;
    }
    listeners.add(listener);
  }

  void removeListener(Listener listener) {
    listeners.remove(listener);
    if (listeners.isEmpty()) {
      nextProgressNanos = Long.MAX_VALUE;
    }
  }
}
