package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.VersionGraph.Edge;
import dev.faultline.checkers.transactions.graph.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the edges (steps) of the registers' version order from each source. */
final class VersionEdges {

  private final Transactions transactions;
  private final @Nullable ListOrders lists;
  private final Revisions revisions;
  private final Deadline deadline;

  /**
   * Computed on first use, because most valid histories need only the edges from the initial state.
   */
  private @Nullable List<List<Access>> accessesByKey;

  VersionEdges(
      Transactions transactions,
      @Nullable ListOrders lists,
      Revisions revisions,
      Deadline deadline) {
    this.transactions = transactions;
    this.lists = lists;
    this.revisions = revisions;
    this.deadline = deadline;
  }

  Transactions transactions() {
    return transactions;
  }

  Revisions revisions() {
    return revisions;
  }

  Deadline deadline() {
    return deadline;
  }

  private List<Access> accesses(int key) {
    if (accessesByKey == null) {
      accessesByKey = Access.byKey(transactions);
    }
    return accessesByKey.get(key);
  }

  List<Edge> edgesFrom(VersionSource source) {
    List<Edge> edges = new ArrayList<>();
    switch (source) {
      case INITIAL_STATE -> addInitialStateEdges(edges);
      case MOD_REVISIONS -> forEachKey(key -> addRevisionEdges(key, edges));
      case LISTS -> {
        ListOrders orders = lists;
        if (orders != null) {
          forEachKey(key -> addListEdges(orders, key, edges));
        }
      }
      case WFR_KEYS -> forEachKey(key -> addWritesFollowReadsEdges(key, edges));
      case SEQUENTIAL_KEYS -> forEachKey(key -> addProcessOrderEdges(key, edges));
      case LINEARIZABLE_KEYS -> forEachKey(key -> addRealTimeEdges(key, edges));
    }
    return edges;
  }

  private void forEachKey(IntConsumer action) {
    IntStream.range(0, transactions.versions.keyCount())
        .filter(this::hasReliableVersionOrder)
        .forEach(action);
  }

  private boolean hasReliableVersionOrder(int key) {
    return lists == null || !lists.isUnreliable(key);
  }

  /** Orders each version that was read or written externally after the initial state of its key. */
  private void addInitialStateEdges(List<Edge> edges) {
    VersionTable versions = transactions.versions;
    boolean[] isRead = new boolean[versions.versionCount()];
    transactions.forEachRead(
        read -> isRead[transactions.versionRead(read)] |= transactions.isFirstAccess(read));
    for (int version = 0; version < isRead.length; version++) {
      int key = versions.keyOf(version);
      boolean isExternal =
          isRead[version]
              ? !versions.isAmbiguous(version)
              : versions.isCommitted(version) && !versions.isIntermediate(version);
      if (isExternal && hasReliableVersionOrder(key)) {
        addEdgeIfDistinctAndKnown(
            edges, versions.initial(key), version, VersionSource.INITIAL_STATE);
      }
    }
  }

  /** Returns the transactions that provide the evidence for {@code edges}. */
  List<Integer> witnesses(List<Edge> edges) {
    return edges.stream()
        .flatMap(edge ->
            edge.accesses().isEmpty()
                ? Stream.of(edge.before(), edge.after()).flatMap(this::writerOrReader)
                : edge.accesses().stream())
        .map(Access::transaction)
        .distinct()
        .toList();
  }

  /**
   * Returns the access that wrote {@code version}, or else one that read it. Returns nothing for
   * the initial state.
   */
  private Stream<Access> writerOrReader(int version) {
    VersionTable versions = transactions.versions;
    List<Access> all = accesses(versions.keyOf(version));
    return Stream.concat(
            all.stream().filter(access -> access.written() == version),
            all.stream().filter(access -> access.read() == version))
        .limit(versions.isInitial(version) ? 0 : 1);
  }

  /**
   * Returns the non-initial versions of {@code key} that were read or written externally, in
   * ascending order.
   */
  private int[] versions(int key) {
    IntArrayList all = new IntArrayList();
    for (Access access : accesses(key)) {
      all.add(access.read());
      all.add(access.written());
    }
    int[] sorted = all.toArray();
    Arrays.sort(sorted);
    IntArrayList distinct = new IntArrayList();
    int previous = Access.NONE;
    for (int version : sorted) {
      if (version != previous && !transactions.versions.isInitial(version)) {
        distinct.add(version);
      }
      previous = version;
    }
    return distinct.toArray();
  }

  private void addListEdges(ListOrders orders, int key, List<Edge> edges) {
    int[] versions = versions(key);
    int last = transactions.versions.initial(key);
    for (int version : orders.observedVersionOrder(key)) {
      if (Arrays.binarySearch(versions, version) >= 0) {
        addEdgeIfDistinctAndKnown(edges, last, version, VersionSource.LISTS);
        last = version;
      }
    }
    for (int version : orders.unobserved(key)) {
      if (Arrays.binarySearch(versions, version) >= 0) {
        addEdgeIfDistinctAndKnown(edges, last, version, VersionSource.LISTS);
      }
    }
  }

  /**
   * Orders the versions of {@code key} by revision. Versions that share a revision, which is an
   * anomaly, are left unordered.
   */
  private void addRevisionEdges(int key, List<Edge> edges) {
    Map<Long, List<Integer>> byRevision = new TreeMap<>();
    for (int version : revisions.isEmpty() ? new int[0] : versions(key)) {
      byRevision.computeIfAbsent(revisions.of(version), _ -> new ArrayList<>()).add(version);
    }
    byRevision.remove(Revisions.UNKNOWN);
    int last = Access.NONE;
    for (List<Integer> versions : byRevision.values()) {
      if (versions.size() == 1) {
        addEdgeIfDistinctAndKnown(edges, last, versions.getFirst(), VersionSource.MOD_REVISIONS);
        last = versions.getFirst();
      }
    }
  }

  private void addWritesFollowReadsEdges(int key, List<Edge> edges) {
    for (Access access : knownAccesses(key)) {
      addEdgeIfDistinctAndKnown(
          edges, access.read(), access.written(), VersionSource.WFR_KEYS, access, access);
    }
  }

  private void addProcessOrderEdges(int key, List<Edge> edges) {
    Map<Integer, Access> last = new HashMap<>();
    for (Access access : knownAccesses(key)) {
      Access before = last.put(transaction(access).process(), access);
      if (before != null) {
        addAccessEdge(edges, before, access, VersionSource.SEQUENTIAL_KEYS);
      }
    }
  }

  /**
   * Orders each access after those that completed before it was invoked, omitting edges implied by
   * transitivity.
   */
  private void addRealTimeEdges(int key, List<Edge> edges) {
    List<Access> byEnd = knownAccessesSortedBy(key, Transaction::completion);
    Map<Access, List<Access>> predecessors = new HashMap<>();
    Set<Access> latest = new LinkedHashSet<>();
    int completedCount = 0;
    for (Access next : knownAccessesSortedBy(key, Transaction::invocation)) {
      while (transaction(byEnd.get(completedCount)).completion() < transaction(next).invocation()) {
        Access ended = byEnd.get(completedCount++);
        predecessors.getOrDefault(ended, List.of()).forEach(latest::remove);
        latest.add(ended);
      }
      predecessors.put(next, List.copyOf(latest));
      latest.forEach(last -> addAccessEdge(edges, last, next, VersionSource.LINEARIZABLE_KEYS));
    }
  }

  private List<Access> knownAccessesSortedBy(int key, ToIntFunction<Transaction> eventIndexOf) {
    return knownAccesses(key).stream()
        .sorted(Comparator.comparingInt(access -> eventIndexOf.applyAsInt(transaction(access))))
        .toList();
  }

  private Transaction transaction(Access access) {
    return transactions.get(access.transaction());
  }

  /**
   * Returns the accesses to {@code key} by committed transactions that read or wrote a known
   * version.
   */
  private List<Access> knownAccesses(int key) {
    return accesses(key).stream()
        .filter(access -> transaction(access).isOk() && !access.isUnknown())
        .toList();
  }

  private void addAccessEdge(List<Edge> edges, Access first, Access second, VersionSource source) {
    addEdgeIfDistinctAndKnown(
        edges, first.writtenOrElseReadVersion(), positioningVersion(second), source, first, second);
  }

  /**
   * Returns the version that positions {@code access} in the version order, normally the one that
   * it read. A transaction that read a register's initial state and then wrote it is positioned by
   * its write instead. A stale read then shows up as a dependency cycle, which is more informative
   * than a cyclic version order. Lists need no such exception, because their order is known anyway.
   */
  private int positioningVersion(Access access) {
    boolean isPlacedByRead =
        access.read() != Access.NONE
            && (access.written() == Access.NONE
                || lists != null
                || !transactions.versions.isInitial(access.read()));
    return isPlacedByRead ? access.read() : access.written();
  }

  private void addEdgeIfDistinctAndKnown(
      List<Edge> edges,
      int earlierVersion,
      int laterVersion,
      VersionSource source,
      Access... accesses) {
    deadline.check();
    if (earlierVersion != laterVersion
        && earlierVersion != Access.NONE
        && laterVersion != Access.NONE) {
      edges.add(new Edge(earlierVersion, laterVersion, source, List.of(accesses)));
    }
  }
}
