package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The version order of each list: the elements of the longest list that was read, followed in
 * unknown order by the appended elements that were never observed.
 */
final class ListOrders implements VersionOrder {

  private static final int[] NO_VERSIONS = {};

  private final Transactions transactions;
  private final VersionTable versions;

  /** The keys to which the same element was appended twice. */
  private final BitSet excluded = new BitSet();

  /** The keys with two reads of which neither is a prefix of the other. */
  private final BitSet diverged = new BitSet();

  /**
   * For each key, the longest list that was read. {@code orders} holds its versions, and {@code
   * unobserved} the other appended versions.
   */
  private final int[] longest;

  private final int[][] orders;
  private final List<IntArrayList> unobserved;

  /** For each version, the installed versions that directly follow it. */
  private final int[][] next;

  ListOrders(Transactions transactions) {
    this.transactions = transactions;
    this.versions = transactions.versions;
    versions.ambiguousWrites().keySet().forEach(version -> excluded.set(versions.keyOf(version)));
    excluded.or(transactions.ignoredKeys);
    longest = findLongestListsAndMarkDiverged(transactions.lists);
    BitSet seen = new BitSet();
    orders = new int[versions.keyCount()][];
    Arrays.setAll(orders, key -> takeUnseenVersions(transactions.lists.get(longest[key]), seen));
    unobserved = Stream.generate(IntArrayList::new).limit(versions.keyCount()).toList();
    next = new int[versions.versionCount()][];
    for (int version = 0; version < next.length; version++) {
      next[version] = NO_VERSIONS;
      if (!seen.get(version) && versions.isCommitted(version)) {
        unobserved.get(versions.keyOf(version)).add(version);
      }
    }
    IntStream.range(0, versions.keyCount()).filter(key -> !isExcluded(key)).forEach(this::link);
  }

  private int[] findLongestListsAndMarkDiverged(ListStore lists) {
    int[] found = IntStream.range(0, versions.keyCount()).map(lists::trunkIndex).toArray();
    for (int list = 0; list < lists.count(); list++) {
      int length = lists.get(list).size();
      int key = length == 0 ? -1 : versions.keyOf(lists.get(list).get(0));
      if (key >= 0 && list != lists.trunkIndex(key)) {
        diverged.set(key);
        found[key] = length > lists.get(found[key]).size() ? list : found[key];
      }
    }
    return found;
  }

  private static int[] takeUnseenVersions(IntArrayList list, BitSet seen) {
    return IntStream.of(list.toArray())
        .filter(version -> !seen.get(version))
        .peek(seen::set)
        .toArray();
  }

  /** Records the direct successors of each version of {@code key}. */
  private void link(int key) {
    int[] following = unobserved(key);
    for (int i = orders[key].length - 1; i >= 0; i--) {
      int version = orders[key][i];
      next[version] = following;
      following = versions.isCommitted(version) ? new int[] {version} : following;
    }
    next[versions.initial(key)] = following;
  }

  /**
   * Returns whether {@code key} is excluded from the analysis because the same element was appended
   * to it twice.
   */
  boolean isExcluded(int key) {
    return excluded.get(key);
  }

  /**
   * Returns whether the version order of {@code key} is unreliable, because the key is excluded or
   * its reads are incompatible.
   */
  boolean isUnreliable(int key) {
    return excluded.get(key) || diverged.get(key);
  }

  int[] observedVersionOrder(int key) {
    return orders[key];
  }

  /**
   * Returns the versions of {@code key} that may have committed but are not in the longest list
   * that was read.
   */
  int[] unobserved(int key) {
    return unobserved.get(key).toArray();
  }

  /**
   * Returns whether the list that {@code read} returned is a prefix of the longest list of its key.
   */
  boolean isPrefixOfLongest(int read) {
    int list = longest[transactions.key(read)];
    return transactions.value(read) == list
        || IntStream.range(0, transactions.length(read))
            .allMatch(
                i -> transactions.versionRead(read, i) == transactions.lists.get(list).get(i));
  }

  @Override
  public boolean isInstalled(int version) {
    return versions.isCommitted(version) && !isExcluded(versions.keyOf(version));
  }

  @Override
  public int[] next(int version) {
    return next[version];
  }
}
