package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.transactions.InitialState.Source;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Gives each key the value that it held when the history began.
 *
 * <p>If the user has declared only that there was data, it is a value which was read and never
 * written: the first such value of a register, or the elements with which every read of a list
 * starts. So is a value that was read before any client sent it.
 *
 * <p>Without a declaration the database is presumed empty. A register may have been preloaded if no
 * read found it empty, and one returned an unwritten value before any write completed. {@link
 * TransactionChecker} then reports only violations that hold for every initial state.
 */
final class InitialStateResolver {

  private final Transactions transactions;
  private final VersionTable versions;
  private final InitialState initial;
  private final Map<Integer, Json> initialValueByKey = new LinkedHashMap<>();

  InitialStateResolver(Transactions transactions, InitialState initial) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    this.initial = initial;
  }

  /** Registers the declared keys, which scans must return too. */
  void addDeclaredKeys(ScanExpander expander) {
    initial.valuesByKey.forEach((name, value) -> initialValueByKey.put(expander.key(name), value));
  }

  /** Records the initial contents of all keys, once the history is complete. */
  void apply() {
    BitSet deleted = new BitSet();
    BitSet keysReadAsEmpty = new BitSet();
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.isDelete(op)) {
        deleted.set(transactions.key(op));
      } else if (transactions.isRead(op) && transactions.length(op) == 0) {
        keysReadAsEmpty.set(transactions.key(op));
      }
    }
    keysReadAsEmpty.andNot(deleted);
    if (initial.source == Source.UNDECLARED) {
      transactions.mayBePreloaded =
          transactions.workload == Workload.WR && looksPreloaded(keysReadAsEmpty);
    } else if (initial.source != Source.DECLARED) {
      transactions.mayBePreloaded = true;
      inferPreloadedValues(keysReadAsEmpty);
      if (!transactions.hasOnlySessionOrder) {
        earlyVersions(keysReadAsEmpty).forEach(this::recordVersionReadBeforeWrite);
      }
    }
    if (transactions.workload == Workload.APPEND) {
      declareLists();
      return;
    }
    initialValueByKey.forEach(
        (key, value) -> versions.setInitialValue(key, versions.values.encode(value)));
    for (int key = 0; initial.source == Source.UNCONSTRAINED && key < versions.keyCount(); key++) {
      transactions.unknownInitially.set(
          key, !keysReadAsEmpty.get(key) && !initialValueByKey.containsKey(key));
    }
    if (!deleted.isEmpty()
        || !initialValueByKey.isEmpty()
        || initial.source == Source.UNCONSTRAINED) {
      compareWithInitialValues();
    }
  }

  private void inferPreloadedValues(BitSet keysReadAsEmpty) {
    boolean isList = transactions.workload == Workload.APPEND;
    Set<Integer> unwritten =
        IntStream.range(0, versions.versionCount()).noneMatch(this::isUnwritten)
            ? new HashSet<>()
            : isList ? listPrefixes() : firstUnwritten();
    unwritten.removeIf(version ->
        keysReadAsEmpty.get(versions.keyOf(version))
            || initialValueByKey.containsKey(versions.keyOf(version)));
    for (int version : unwritten) {
      if (isList) {
        versions.markPreloaded(version);
      } else {
        initialValueByKey.put(
            versions.keyOf(version), versions.values.decode(versions.code(version)));
      }
    }
  }

  /**
   * Returns, by key, a written version that may be initial because it was read before any write of
   * it began.
   */
  private Map<Integer, Integer> earlyVersions(BitSet keysReadAsEmpty) {
    int[] firstWrite = new int[versions.versionCount()];
    Arrays.setAll(firstWrite, versions::writeOf);
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.isWrite(op)) {
        int version = transactions.value(op);
        if (transactionOf(op).invocation() < transactionOf(firstWrite[version]).invocation()) {
          firstWrite[version] = op;
        }
      }
    }
    Map<Integer, Integer> early = new LinkedHashMap<>();
    transactions.forEachRead(read -> {
      if (transactions.length(read) > 0 && !keysReadAsEmpty.get(transactions.key(read))) {
        int version = transactions.versionRead(read, 0);
        if (!versions.isGarbage(version) && precedes(read, firstWrite[version])) {
          early.putIfAbsent(transactions.key(read), version);
        }
      }
    });
    if (transactions.workload == Workload.APPEND) {
      // A preloaded element that is appended again occurs twice. Otherwise elements are taken to be
      // unique.
      early.values().removeIf(version -> !occursTwiceInItsList(version));
    }
    return early;
  }

  private boolean occursTwiceInItsList(int element) {
    IntArrayList trunk =
        transactions.lists.get(transactions.lists.trunkIndex(versions.keyOf(element)));
    return IntStream.of(trunk.toArray()).filter(each -> each == element).count() > 1;
  }

  private boolean precedes(int read, int write) {
    return transactions.transactionOf(read) == transactions.transactionOf(write)
        ? read < write
        : transactionOf(read).completion() < transactionOf(write).invocation();
  }

  private Transaction transactionOf(int operation) {
    return transactions.get(transactions.transactionOf(operation));
  }

  private void recordVersionReadBeforeWrite(int key, int version) {

    if (transactions.workload == Workload.WR && initial.source == Source.INFERRED) {
      initialValueByKey.putIfAbsent(key, versions.values.decode(versions.code(version)));
    } else if (transactions.workload == Workload.APPEND && initial.source == Source.UNCONSTRAINED) {
      transactions.ignoredKeys.set(key); // Its elements no longer identify their appends.
    }
  }

  private boolean isUnwritten(int version) {
    return versions.isGarbage(version) && !versions.isInitial(version);
  }

  /** Returns the unwritten elements that are a prefix of every read of their list. */
  private Set<Integer> listPrefixes() {
    Map<Integer, Integer> shortest = new HashMap<>();
    transactions.forEachRead(
        read -> shortest.merge(transactions.key(read), transactions.length(read), Math::min));
    Set<Integer> preloaded = new HashSet<>();
    shortest.forEach((key, length) -> {
      IntArrayList trunk = transactions.lists.get(transactions.lists.trunkIndex(key));
      for (int i = 0; i < length && versions.isGarbage(trunk.get(i)); i++) {
        preloaded.add(trunk.get(i));
      }
    });
    return preloaded;
  }

  /** Returns the first unwritten value that was read from each register. */
  private Set<Integer> firstUnwritten() {
    Map<Integer, Integer> first = new HashMap<>();
    transactions.forEachRead(read -> {
      if (isUnwritten(transactions.value(read))) {
        first.putIfAbsent(transactions.key(read), transactions.value(read));
      }
    });
    return new HashSet<>(first.values());
  }

  /** Returns whether a value that no key was given was read before its register was written. */
  private boolean looksPreloaded(BitSet keysReadAsEmpty) {
    if (IntStream.range(0, versions.versionCount()).noneMatch(this::isUnwritten)) {
      return false;
    }
    Set<Integer> unwritten = firstUnwritten();
    unwritten.removeIf(version -> keysReadAsEmpty.get(versions.keyOf(version)));
    Set<Long> written = new HashSet<>();
    Map<Integer, Integer> firstWritten = new HashMap<>();
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (transactions.isWrite(op)) {
        Transaction writer = transactionOf(op);
        written.add(versions.code(transactions.value(op)));
        firstWritten.merge(
            transactions.key(op),
            writer.isOk() ? writer.completion() : Transaction.NEVER,
            Math::min);
      }
    }
    Set<Integer> plausible = new HashSet<>();
    transactions.forEachRead(read -> {
      int invokedAt = transactionOf(read).invocation();
      if (unwritten.contains(transactions.value(read))
          && invokedAt < firstWritten.getOrDefault(transactions.key(read), Transaction.NEVER)) {
        plausible.add(transactions.value(read));
      }
    });
    return plausible.stream().anyMatch(version -> !written.contains(versions.code(version)));
  }

  /** Records the declared elements of lists, and the reads that lack them. */
  private void declareLists() {
    Map<Integer, int[]> prefixes = new HashMap<>();
    initialValueByKey.forEach((key, value) -> {
      int[] elements =
          Members.elements(value).stream()
              .mapToInt(each -> versions.version(key, versions.values.encode(each)))
              .toArray();
      IntStream.of(elements).forEach(versions::markPreloaded);
      prefixes.put(key, elements);
      if (!(value instanceof Json.Array)
          || IntStream.of(elements).filter(versions::isGarbage).distinct().count()
              < elements.length) {
        transactions.ignoredKeys.set(key);
        transactions.problems.add(
            0,
            HistoryProblems.ENTIRE_TRANSACTION,
            "the initial state of "
                + versions.keyName(key)
                + " must be a list of distinct elements that are not appended again");
      }
    });
    for (int op = 0; !prefixes.isEmpty() && op < transactions.operationCount(); op++) {
      int[] prefix = transactions.isRead(op) ? prefixes.get(transactions.key(op)) : null;
      for (int i = 0; prefix != null && i < prefix.length; i++) {
        if (i == transactions.length(op) || transactions.versionRead(op, i) != prefix[i]) {
          transactions.lackInitialElements.set(op);
          break;
        }
      }
    }
    transactions.forgetIgnoredReads();
  }

  /** Attributes reads to the initial state, and marks the written versions that look the same. */
  private void compareWithInitialValues() {
    for (int op = 0; op < transactions.operationCount(); op++) {
      if (!transactions.isRead(op) && !transactions.isWrite(op)) {
        continue;
      }
      int key = transactions.key(op);
      long code =
          transactions.length(op) == 0
              ? VersionTable.ABSENT
              : versions.code(transactions.value(op));
      int version = versions.version(key, code);
      if (code == versions.code(versions.initial(key)) || transactions.unknownInitially.get(key)) {
        if (versions.isGarbage(version)) {
          version = versions.initial(key);
        } else {
          versions.markSameAsInitial(version);
        }
      }
      if (transactions.isRead(op)) {
        transactions.setVersionRead(op, version);
      }
    }
  }
}
