package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Stores the results of list reads compactly, so that nearly every read needs only a length.
 *
 * <p>Unless there is an anomaly, all reads of a key are prefixes of one list, called the key's
 * <em>trunk</em>. The trunk grows as longer reads arrive, and a read that matches it is represented
 * by its length. A read that diverges from it is stored in full. This matters because a million
 * transactions read 77 million elements but write only 1.2 million.
 */
final class ListStore {

  private final VersionTable versions;

  /** The versions in each trunk and each divergent list. */
  private final List<IntArrayList> lists = new ArrayList<>();

  /** For each key, the index of its trunk. */
  private final IntArrayList trunks = new IntArrayList();

  ListStore(VersionTable versions) {
    this.versions = versions;
  }

  /**
   * Stores a list read from {@code key}, and returns the index of a stored list that has it as a
   * prefix.
   */
  int add(int key, List<Json> elements) {
    IntArrayList trunk = get(trunkIndex(key));
    for (int i = 0; i < elements.size(); i++) {
      long code = versions.values.encode(elements.get(i));
      if (i == trunk.size()) {
        trunk.add(versions.version(key, code));
      } else if (versions.code(trunk.get(i)) != code) {
        IntArrayList divergent = new IntArrayList();
        elements.forEach(
            each -> divergent.add(versions.version(key, versions.values.encode(each))));
        lists.add(divergent);
        return lists.size() - 1;
      }
    }
    return trunkIndex(key);
  }

  /** Does the same for a list of versions. */
  int add(int key, int[] elements) {
    IntArrayList trunk = get(trunkIndex(key));
    int list = trunkIndex(key);
    if (IntStream.range(0, Math.min(trunk.size(), elements.length))
        .anyMatch(i -> trunk.get(i) != elements[i])) {
      list = lists.size();
      lists.add(new IntArrayList());
    }
    IntStream.of(elements).skip(get(list).size()).forEach(get(list)::add);
    return list;
  }

  int trunkIndex(int key) {
    while (trunks.size() <= key) {
      trunks.add(lists.size());
      lists.add(new IntArrayList());
    }
    return trunks.get(key);
  }

  IntArrayList get(int listIndex) {
    return lists.get(listIndex);
  }

  int count() {
    return lists.size();
  }

  long sizeBytes() {
    return lists.stream().mapToLong(list -> (long) Integer.BYTES * list.buffer.length).sum();
  }
}
