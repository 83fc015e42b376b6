package dev.faultline.harness.simulation.bundled;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.etcd.Command;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.node.StateMachine;
import io.etcd.jetcd.api.KeyValue;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Wraps a node's key-value state machine and checks it against those of the other nodes: all must
 * apply the same entries and reach the same contents.
 */
final class CheckedStore implements StateMachine<CommandResult> {

  /**
   * The interval between checks for overdue leases. A leader proposes a lease's expiry every second
   * until it takes effect.
   */
  private static final long LEASE_CHECK_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** The minimum number of entries between two comparisons of the contents. A power of two. */
  private static final int MIN_COMPARE_INTERVAL = 128;

  /** An applied entry. The command is empty if the entry has none or was skipped. */
  private record AppliedEntry(long term, ByteString command) {

    @Override
    public String toString() {
      return (command.isEmpty() ? "nothing" : LogEntry.describe(command.toByteArray()))
          + " in term "
          + term;
    }
  }

  private final KvStateMachine store;
  private final SimulatedMachine machine;
  private final IncarnationObserver observer;
  private final StoreComparator comparator;
  private long appliedIndex;
  private long nextLeaseCheckNanos = Long.MIN_VALUE;

  /**
   * The number of entries after which a snapshot is due, provided that they are as large as the
   * last snapshot.
   */
  private final long snapshotCount;

  /**
   * Whether the last snapshot was restored, from another node or an earlier incarnation, rather
   * than taken by this one.
   */
  private boolean wasRestored;

  private long restoredSnapshotIndex;

  /** For each lease, the index of the last applied entry that renewed it. */
  private final Map<Long, Long> renewals = new HashMap<>(); // Never iterated.

  /** The size of the restored snapshot minus the size of the commands applied since. */
  private long bytesUntilSnapshot;

  /**
   * One check per open watch, which advances the watch and returns whether it had unsent responses.
   */
  private final Set<BooleanSupplier> watchChecks = new LinkedHashSet<>();

  private long revisionAtLastWatchCheck;

  CheckedStore(
      KvStateMachine store,
      SimulatedMachine machine,
      IncarnationObserver observer,
      long snapshotCount) {
    this.snapshotCount = snapshotCount;
    this.store = store;
    this.revisionAtLastWatchCheck = store.snapshot().revision();
    this.machine = machine;
    this.observer = observer;
    this.comparator = machine.shared(StoreComparator.class, StoreComparator::new);
  }

  @Override
  public CommandResult apply(long index, long term, byte[] command) {
    bytesUntilSnapshot -= command.length;
    machine.hold(
        ServerInvariant.STATE_MACHINE_SAFETY,
        entrySubject(index),
        new AppliedEntry(term, UnsafeByteOperations.unsafeWrap(command)));
    CommandResult result;
    try {
      result = store.apply(index, term, command);
    } catch (RuntimeException e) {
      observer.emit((nanos, self) ->
          new IncarnationEvent.ApplyFailed(nanos, self, index, LogEntry.describeFully(command)));
      throw e;
    }
    if (command[0] == Command.FORMAT_VERSION
        && (command[1] == Command.LEASE_KEEP_ALIVE || command[1] == Command.LEASE_EXPIRY)) {
      checkLease(index, Command.decode(command), result);
    }
    compareIfDue(index);
    return result;
  }

  /**
   * Checks that an expiry does not revoke a renewed lease. A leader proposes an expiry from its own
   * view, and a renewal may precede it in the log.
   */
  private void checkLease(long index, Command<?> command, CommandResult result) {
    if (command instanceof Command.LeaseKeepAlive(var request)) {
      renewals.put(request.getID(), index);
    } else if (command instanceof Command.LeaseExpiry(long lease, long renewalIndex)) {
      long renewedIndex = renewals.getOrDefault(lease, 0L);
      if (result.error() == null && renewedIndex > renewalIndex) {
        throw new InvariantViolationException(
            ServerInvariant.LEASES_LAST,
            "%s expires lease %d for a period that started with entry %d, although entry %d renewed it"
                .formatted(machine.node(), lease, renewalIndex, renewedIndex),
            About.NOTHING.withNodes(machine.node()).withEntries(renewedIndex, index));
      }
    }
  }

  @Override
  public void skip(long index, long term) {
    machine.hold(
        ServerInvariant.STATE_MACHINE_SAFETY,
        entrySubject(index),
        new AppliedEntry(term, ByteString.EMPTY));
    store.skip(index, term);
    compareIfDue(index);
  }

  @Override
  public Iterable<byte[]> contents() {
    wasRestored = false;
    Iterable<byte[]> contents = store.contents();
    comparator.checkEqual(
        machine, ServerInvariant.SAME_SNAPSHOT, appliedIndex, store, hash(contents));
    return contents;
  }

  /**
   * {@inheritDoc}
   *
   * <p>The restored state is re-serialized and checked once per snapshot. For later restores of the
   * same snapshot, only the input is checked.
   */
  @Override
  public void restore(long index, Iterable<byte[]> contents) {
    store.restore(index, contents);
    appliedIndex = index;
    wasRestored = true;
    restoredSnapshotIndex = index;
    renewals.clear();
    bytesUntilSnapshot = 0;
    contents.forEach(block -> bytesUntilSnapshot += block.length);
    boolean isFirstRestore =
        machine.shared(RestoredSnapshots.class, RestoredSnapshots::new).indexes.add(index);
    long hash = hash(isFirstRestore ? store.contents() : contents);
    comparator.checkEqual(machine, ServerInvariant.SAME_SNAPSHOT, index, store, hash);
  }

  /** The last indexes of the snapshots that any store in the cluster has restored. */
  private static final class RestoredSnapshots {
    private final Set<Long> indexes = new HashSet<>(); // Never iterated.
  }

  private static IncarnationObserver.NumberedSubject entrySubject(long index) {
    return new IncarnationObserver.NumberedSubject("entry", index);
  }

  private static long hash(Iterable<byte[]> contents) {
    long hash = 0;
    for (byte[] block : contents) {
      hash = 31 * hash + Arrays.hashCode(block);
    }
    return hash;
  }

  @Override
  public CommandResult preview(byte[] command) {
    observer.onEarlyAck(command);
    return store.preview(command);
  }

  /**
   * {@inheritDoc}
   *
   * <p>This is called at the start of a step, when all effects of the previous step are complete.
   * It therefore also checks for omitted background work (snapshots, watch notifications and lease
   * expiry), which clients might never notice, or only after hours.
   */
  @Override
  public List<byte[]> dueCommands(long nowNanos, Supplier<ConsensusStatus> status) {
    if (wasRestored
        && bytesUntilSnapshot < 0
        && appliedIndex - restoredSnapshotIndex > 2 * snapshotCount) {
      throw new InvariantViolationException(
          ServerInvariant.REGULAR_SNAPSHOTS,
          "%s has a snapshot up to entry %d and has applied entry %d, without taking a new snapshot"
              .formatted(machine.node(), restoredSnapshotIndex, appliedIndex),
          About.NOTHING.withNodes(machine.node()).withEntries(restoredSnapshotIndex, appliedIndex));
    }
    checkWatchersNotified();
    List<byte[]> due = store.dueCommands(nowNanos, status);
    for (byte[] command : due) {
      if (Command.decode(command) instanceof Command.LeaseExpiry(long lease, long _)) {
        observer.emit(
            (nanos, self) -> new IncarnationEvent.ProposedLeaseExpiry(nanos, self, lease));
        nextLeaseCheckNanos = nowNanos + LEASE_CHECK_INTERVAL_NANOS;
      }
    }
    if (nowNanos >= nextLeaseCheckNanos) {
      nextLeaseCheckNanos = nowNanos + LEASE_CHECK_INTERVAL_NANOS;
      Map.Entry<Long, Long> shortestLease = store.nextExpiringLease().orElse(null);
      if (shortestLease != null
          && shortestLease.getValue() < 0
          && status.get().role() == Role.LEADER) {
        throw new InvariantViolationException(
            ServerInvariant.LEASES_END,
            "%s leads and does not revoke lease %d, which expired %d s ago; it %s"
                .formatted(
                    machine.node(),
                    shortestLease.getKey(),
                    -shortestLease.getValue(),
                    describeNextExpiryCheck(nowNanos)),
            About.NOTHING.withNodes(machine.node()));
      }
    }
    return due;
  }

  /**
   * Registers a watch to be checked for missed notifications, and returns a task that unregisters
   * it.
   */
  Runnable registerWatch(BooleanSupplier hadUnsentResponses) {
    watchChecks.add(hadUnsentResponses);
    return () -> watchChecks.remove(hadUnsentResponses);
  }

  /**
   * Checks that waiting watchers were notified of the last change. Clients would rarely notice a
   * miss, because the next change repairs it, and under load that follows immediately.
   */
  private void checkWatchersNotified() {
    long before = revisionAtLastWatchCheck;
    revisionAtLastWatchCheck = store.snapshot().revision();
    if (revisionAtLastWatchCheck != before
        && !watchChecks.isEmpty()
        && List.copyOf(watchChecks).stream().anyMatch(BooleanSupplier::getAsBoolean)) {
      throw new InvariantViolationException(
          ServerInvariant.WATCHERS_ARE_TOLD,
          ("%s advanced from revision %d to revision %d with entry %d, and did not notify a waiting"
                  + " watcher")
              .formatted(machine.node(), before, revisionAtLastWatchCheck, appliedIndex),
          About.NOTHING.withNodes(machine.node()));
    }
  }

  private String describeNextExpiryCheck(long nowNanos) {
    long nextNanos = store.nextDeadlineNanos();
    return nextNanos == Long.MAX_VALUE
        ? "has not scheduled another check of its leases"
        : "has scheduled its next check of leases in %d ms"
            .formatted(TimeUnit.NANOSECONDS.toMillis(nextNanos - nowNanos));
  }

  @Override
  public long nextDeadlineNanos() {
    return store.nextDeadlineNanos();
  }

  /**
   * Periodically compares the whole store with those of other nodes. The interval grows with the
   * number of keys, so the amortized cost per entry is constant. Nodes with equal contents compare
   * at the same indexes.
   */
  private void compareIfDue(long index) {
    appliedIndex = index;
    if (index % MIN_COMPARE_INTERVAL == 0) {
      KvSnapshot contents = store.snapshot();
      int keys = Math.max(1, contents.count(KeyRange.ALL));
      if (index % Math.max(MIN_COMPARE_INTERVAL, Integer.highestOneBit(keys)) == 0) {
        comparator.checkEqual(machine, ServerInvariant.SAME_CONTENTS, index, store, hash(contents));
      }
    }
  }

  private static long hash(KvSnapshot contents) {
    long hash = contents.revision();
    for (KeyValue key : contents.in(KeyRange.ALL)) {
      hash = 31 * hash + key.hashCode();
    }
    return hash;
  }
}
