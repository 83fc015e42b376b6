package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.search.Level;
import dev.faultline.checkers.transactions.search.Level.Reads;
import dev.faultline.checkers.transactions.search.Scans;
import dev.faultline.checkers.transactions.search.Schedule;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a schedule against the definition of its level, before a history is called VALID.
 *
 * <p>It applies all writes in the order of the schedule, which gives each key a log, and then
 * checks that each read returned a state of that log which the level allows. It works on the
 * micro-operations themselves, and uses nothing that the search inferred.
 */
final class Replay {

  private static final int NONE = -1;

  private final Transactions transactions;
  private final Level level;
  private final Scans scans;
  private final Schedule schedule;
  private final Deadline deadline;

  /** The position of each transaction in the schedule. */
  private final int[] position;

  /** The committed transaction before each one in its session. */
  private final int[] sessionPredecessor;

  /** The writes to each key, in order. */
  private final List<IntArrayList> logs;

  /** For each write, the length of its key's log after it. For each read, the length it saw. */
  private final int[] logLength;

  /** For each transaction, the last read for which it was found to be visible. */
  private final int[] visibleTo;

  /** The transactions found so far to be visible to the read that is being checked. */
  private final IntArrayList visible = new IntArrayList();

  private Replay(
      Transactions transactions, Scans scans, Level level, Schedule schedule, Deadline deadline) {
    this.scans = scans;
    this.transactions = transactions;
    this.level = level;
    this.schedule = schedule;
    this.deadline = deadline;
    position = arrayOfNone(transactions.count());
    sessionPredecessor = arrayOfNone(transactions.count());
    visibleTo = arrayOfNone(transactions.count());
    logLength = arrayOfNone(transactions.operationCount());
    logs = Stream.generate(IntArrayList::new).limit(transactions.versions.keyCount()).toList();
  }

  private static int[] arrayOfNone(int length) {
    int[] array = new int[length];
    Arrays.fill(array, NONE);
    return array;
  }

  /**
   * Returns the first transaction that {@code schedule} does not explain, or null if it explains
   * all.
   *
   * @throws Deadline.OutOfTimeException if {@code deadline} passes
   */
  static @Nullable Transaction firstUnexplained(
      Transactions transactions, Scans scans, Level level, Schedule schedule, Deadline deadline) {
    Replay replay = new Replay(transactions, scans, level, schedule, deadline);
    int t = replay.applyWrites();
    t = t != NONE ? t : replay.checkPrecedence();
    t = t != NONE ? t : replay.locateReads();
    t = t != NONE ? t : replay.checkReads();
    return t == NONE ? null : transactions.get(t);
  }

  /**
   * Builds the logs. Every acknowledged transaction must commit once, and no failed one. Returns
   * the first offending transaction, or {@code NONE}.
   */
  private int applyWrites() {
    for (int index = 0; index < schedule.size(); index++) {
      int t = schedule.transaction(index);
      int snapshot = schedule.snapshot(index);
      boolean mayStart = level.reads() == Reads.SNAPSHOT ? snapshot <= index : snapshot == index;
      if (position[t] != NONE || transactions.get(t).isFailed() || !mayStart) {
        return t;
      }
      position[t] = index;
      for (int op = transactions.firstOperation(t); op < transactions.endOperation(t); op++) {
        if (transactions.isWrite(op)) {
          IntArrayList log = logs.get(transactions.key(op));
          if (!log.isEmpty()
              && schedulePositionOfOwner(log.get(log.size() - 1)) >= snapshot
              && schedulePositionOfOwner(log.get(log.size() - 1)) < index) {
            return t; // The first committer wins.
          }
          log.add(op);
          logLength[op] = log.size();
        }
      }
    }
    for (int t = 0; t < position.length; t++) {
      if (position[t] == NONE && transactions.get(t).isOk()) {
        return t;
      }
    }
    return NONE;
  }

  private int schedulePositionOfOwner(int operation) {
    return position[transactions.transactionOf(operation)];
  }

  /**
   * Checks that each snapshot includes the transactions that precede it in time or its session.
   * Returns the first offending transaction, or {@code NONE}.
   */
  private int checkPrecedence() {
    if (!level.hasRealTimeOrder() && !level.hasSessionOrder()) {
      return NONE;
    }
    // The acknowledged transactions of each session, in order of completion.
    Map<Integer, IntArrayList> sessions = new HashMap<>();
    int[] lastPosition = new int[position.length];
    for (int t = 0; t < position.length; t++) {
      if (transactions.get(t).isOk()) {
        IntArrayList session = sessions.computeIfAbsent(session(t), _ -> new IntArrayList());
        lastPosition[t] =
            Math.max(
                position[t], session.isEmpty() ? 0 : lastPosition[session.get(session.size() - 1)]);
        session.add(t);
      }
    }
    for (int index = 0; index < schedule.size(); index++) {
      int t = schedule.transaction(index);
      IntArrayList session = sessions.get(session(t));
      int before = session == null ? NONE : lastCompletedBefore(t, session);
      if (before != NONE && lastPosition[before] >= schedule.snapshot(index)) {
        return t;
      }
      sessionPredecessor[t] = before;
    }
    return NONE;
  }

  /** Real-time order is session order with all transactions in one session. */
  private int session(int t) {
    return level.hasRealTimeOrder() ? 0 : transactions.get(t).process();
  }

  private int lastCompletedBefore(int transaction, IntArrayList session) {
    int low = 0;
    int high = session.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (transactions.get(session.get(middle)).completion()
          < transactions.get(transaction).invocation()) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? NONE : session.get(low - 1);
  }

  /**
   * Finds the state of its key's log that each read returned. Returns the first transaction with a
   * read that matches no state, or {@code NONE}.
   */
  private int locateReads() {
    VersionTable versions = transactions.versions;
    // Each list read is a prefix of its trunk, so each trunk is compared with its log only once.
    int[] preloadedCount = new int[logs.size()];
    int[] matching = new int[logs.size()];
    for (int key = 0; key < logs.size() && transactions.workload == Workload.APPEND; key++) {
      IntArrayList trunk = transactions.lists.get(transactions.lists.trunkIndex(key));
      IntArrayList log = logs.get(key);
      while (preloadedCount[key] < trunk.size()
          && versions.isPreloaded(trunk.get(preloadedCount[key]))) {
        preloadedCount[key]++;
      }
      while (matching[key] < Math.min(log.size(), trunk.size() - preloadedCount[key])
          && transactions.value(log.get(matching[key]))
              == trunk.get(preloadedCount[key] + matching[key])) {
        matching[key]++;
      }
    }
    for (int read = 0; read < logLength.length; read++) {
      if (!isReadOrScanOmission(read)) {
        continue;
      }
      int key = transactions.key(read);
      if (transactions.workload == Workload.APPEND) {
        int length = transactions.length(read) - preloadedCount[key];
        logLength[read] =
            transactions.isTrunkPrefix(read) && length <= matching[key] ? length : NONE;
      } else if (transactions.isAmbiguousRead(read)) {
        logLength[read] = locateAmbiguousRead(read);
      } else if (versions.isInitial(transactions.value(read))) {
        logLength[read] = 0;
      } else if (!versions.isGarbage(transactions.value(read))) {
        logLength[read] = logLength[versions.writeOf(transactions.value(read))];
      }
      if (logLength[read] < 0) {
        return transactions.transactionOf(read);
      }
    }
    return NONE;
  }

  private boolean isReadOrScanOmission(int operation) {
    return transactions.isRead(operation) || transactions.isOmittedByScan(operation);
  }

  /**
   * Returns the state that the schedule assigns to an ambiguous read, or {@code NONE} if it has
   * another result.
   */
  private int locateAmbiguousRead(int read) {
    int own = transactions.ambiguousReads().ownSource(read);
    int write = own >= 0 ? own : schedule.source(read);
    int key = transactions.key(read);
    int version = write < 0 ? transactions.versions.initial(key) : transactions.value(write);
    if (transactions.versions.keyOf(version) != key || !transactions.explains(version, read)) {
      return NONE;
    }
    return write < 0 ? 0 : logLength[write];
  }

  /** Returns the first transaction with a read that the level forbids, or {@code NONE}. */
  private int checkReads() {
    // For each key, the last write so far. Transactions are visited one after another.
    int[] lastWrite = arrayOfNone(logs.size());
    for (int op = 0; op < logLength.length; op++) {
      deadline.check();
      int t = transactions.transactionOf(op);
      int key = transactions.key(op);
      if (transactions.isWrite(op)) {
        lastWrite[key] = op;
      } else if (isReadOrScanOmission(op)
          && !isAllowed(
              t, op, lastWrite[key] >= transactions.firstOperation(t) ? lastWrite[key] : NONE)) {
        return t;
      }
    }
    return NONE;
  }

  /**
   * Returns whether the level allows {@code read}.
   *
   * @param ownWrite the last write of {@code t} to the same key before it, if any
   */
  private boolean isAllowed(int t, int read, int ownWrite) {
    IntArrayList log = logs.get(transactions.key(read));
    int seen = logLength[read] == 0 ? NONE : log.get(logLength[read] - 1);
    int missed = logLength[read] == log.size() ? NONE : log.get(logLength[read]);

    if (ownWrite != NONE) {
      return seen == ownWrite;
    }
    if (seen != NONE && transactions.transactionOf(seen) == t) {
      return seen < read;
    }
    int snapshot = schedule.snapshot(position[t]);
    if (seen != NONE
        && (schedulePositionOfOwner(seen) >= snapshot
            || (missed != NONE
                && schedulePositionOfOwner(missed) == schedulePositionOfOwner(seen)))) {
      return false; // Not committed yet, or overwritten by its own transaction.
    }
    if (missed == NONE || schedulePositionOfOwner(missed) >= snapshot) {
      return true; // The latest committed state.
    }
    return level.reads() == Reads.COMMITTED
        || scans.mayBeStale(read)
        || (level.isWeak() && !seesWriter(t, read, schedulePositionOfOwner(missed)));
  }

  /**
   * Returns whether a writer of the key, at position {@code from} or later, is visible to a read.
   */
  private boolean seesWriter(int t, int read, int from) {
    visible.resize(0);
    visibleTo[t] = read;
    addObserved(
        t,
        level.reads() == Reads.MONOTONIC ? scans.statement(read) : transactions.endOperation(t),
        read,
        from);
    for (int i = 0; i < visible.size(); i++) {
      int other = visible.get(i);
      for (int op = transactions.firstOperation(other);
          op < transactions.endOperation(other);
          op++) {
        deadline.check();
        if (transactions.isWrite(op) && transactions.key(op) == transactions.key(read)) {
          return true;
        }
      }
      if (level.reads() == Reads.CAUSAL) {
        addObserved(other, transactions.endOperation(other), read, from);
      }
    }
    return false;
  }

  /** Makes visible what {@code t} observed before the micro-operation {@code end}. */
  private void addObserved(int t, int end, int read, int minSchedulePosition) {
    for (int op = transactions.firstOperation(t); op < end; op++) {
      IntArrayList log = logs.get(transactions.key(op));
      int length = isReadOrScanOmission(op) ? logLength[op] : 0;
      int oldest = transactions.workload == Workload.APPEND ? 0 : Math.max(0, length - 1);
      for (int i = length - 1;
          i >= oldest && schedulePositionOfOwner(log.get(i)) >= minSchedulePosition;
          i--) {
        markVisibleToRead(transactions.transactionOf(log.get(i)), read);
      }
    }
    int before = level.reads() == Reads.MONOTONIC ? NONE : sessionPredecessor[t];
    for (;
        before != NONE && position[before] >= minSchedulePosition;
        before = sessionPredecessor[before]) {
      markVisibleToRead(before, read);
      if (level.reads() == Reads.CAUSAL) {
        break; // The rest of the session follows by transitivity.
      }
    }
  }

  private void markVisibleToRead(int transaction, int read) {
    if (visibleTo[transaction] != read) {
      visibleTo[transaction] = read;
      visible.add(transaction);
    }
  }
}
