package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.kv.Change;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import io.etcd.jetcd.api.KeyValue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Compares the nodes' key-value stores at the same log index, and describes any difference. It
 * keeps the stores for recent indexes only, since nodes are rarely far apart.
 */
final class StoreComparator {

  private static final int MAX_RETAINED_INDEXES = 32;

  private record Store(String node, KvSnapshot contents, SortedSet<Long> leases, long hash) {}

  /**
   * One item of a store's contents, as a subject and a description: {@code revision 83} {@code
   * writes k = 5}.
   *
   * @param values the same information in machine-readable form; JSON null for a key without a
   *     value, and for a lease
   */
  private record Item(String subject, String description, Map<String, Json> values) {
    Item(String subject, String description, KeyValue keyValue) {
      this(subject, description, values(keyValue));
    }

    /** Maps the key to its value (JSON null if empty), and its lease, if any, to JSON null. */
    private static Map<String, Json> values(KeyValue keyValue) {
      String value = keyValue.getValue().toStringUtf8();
      Map<String, Json> values = new LinkedHashMap<>();
      values.put(keyValue.getKey().toStringUtf8(), value.isEmpty() ? Json.NULL : Json.of(value));
      if (keyValue.getLease() != 0) {
        values.put("lease " + keyValue.getLease(), Json.NULL);
      }
      return values;
    }
  }

  /** A difference between two stores, as text and in machine-readable form. */
  private record Difference(String description, Map<String, Json> values) {}

  /** The first store seen at each log index, by the invariant that is checked. */
  private final TreeMap<Long, Map<SafetyInvariant, Store>> firstSeen = new TreeMap<>();

  /**
   * Checks that a node's store equals the first store seen at the same log index.
   *
   * @param hash a hash of all the state that must be equal
   */
  void checkEqual(
      SimulatedMachine machine,
      SafetyInvariant invariant,
      long index,
      KvStateMachine stateMachine,
      long hash) {
    Store store = new Store(machine.node(), stateMachine.snapshot(), stateMachine.leaseIds(), hash);
    Store other =
        firstSeen.computeIfAbsent(index, _ -> new HashMap<>()).putIfAbsent(invariant, store);
    if (firstSeen.size() > MAX_RETAINED_INDEXES) {
      firstSeen.pollFirstEntry();
    }
    if (other != null && other.hash() != hash) {
      long oldestRevision =
          Math.max(store.contents().oldestRevision(), other.contents().oldestRevision());
      Store earlier =
          other.node().equals(store.node())
              ? new Store(
                  other.node() + " at first", other.contents(), other.leases(), other.hash())
              : other;
      Difference difference =
          difference(earlier, store, oldestRevision)
              .or(() -> difference(store, earlier, oldestRevision))
              .orElse(new Difference("the same contents are represented differently", Map.of()));
      throw new InvariantViolationException(
          invariant,
          "after entry %d %s".formatted(index, difference.description()),
          About.NOTHING.withNodes(other.node(), store.node()).withValues(difference.values()));
    }
    machine.hold(invariant, new IncarnationObserver.NumberedSubject("entry", index), hash);
  }

  /**
   * Describes the first item that only {@code one} contains, and what {@code other} has instead.
   */
  private static Optional<Difference> difference(Store one, Store other, long oldestRevision) {
    Set<Item> items = itemsOf(one, oldestRevision);
    Set<Item> otherItems = itemsOf(other, oldestRevision);
    return items.stream()
        .filter(item -> !otherItems.contains(item))
        .findFirst()
        .map(item -> {
          Item counterpart =
              otherItems.stream()
                  .filter(candidate ->
                      candidate.subject().equals(item.subject()) && !items.contains(candidate))
                  .findFirst()
                  .orElse(new Item(item.subject(), "is missing", Map.of()));
          Map<String, Json> values = new LinkedHashMap<>(item.values());
          values.putAll(counterpart.values());
          return new Difference(
              "%s %s at %s, and %s at %s"
                  .formatted(
                      item.subject(),
                      item.description(),
                      one.node(),
                      counterpart.description(),
                      other.node()),
              values);
        });
  }

  /**
   * Returns a store's keys at revision {@code oldestRevision}, its changes from that revision on,
   * and its leases.
   */
  private static Set<Item> itemsOf(Store store, long oldestRevision) {
    Set<Item> facts = new LinkedHashSet<>();
    KvSnapshot contents = store.contents();
    contents
        .at(Math.min(oldestRevision, contents.revision()))
        .in(KeyRange.ALL)
        .forEach(key ->
            facts.add(
                new Item(
                    "key " + key.getKey().toStringUtf8(),
                    "is%s of revision %d and version %d"
                        .formatted(
                            describeValueAndLease(key), key.getModRevision(), key.getVersion()),
                    key)));
    List<Change> changes = contents.changesFrom(oldestRevision + 1);
    while (!changes.isEmpty()) {
      changes.forEach(change ->
          facts.add(
              new Item(
                  "revision " + change.revision(),
                  describe(change),
                  change.isDeletion() && change.before() != null
                      ? change.before().toBuilder().clearValue().build()
                      : change.now())));
      changes = contents.changesFrom(changes.getLast().revision() + 1);
    }
    store
        .leases()
        .forEach(lease ->
            facts.add(new Item("lease " + lease, "is there", Map.of("lease " + lease, Json.NULL))));
    for (Change change : contents.changesFrom(oldestRevision)) {
      if (change.revision() == oldestRevision) { // The keys' previous values have been compacted.
        String description = describe(new Change(change.now(), null, null));
        facts.add(
            new Item(
                "revision " + oldestRevision + ", the oldest that is kept,",
                description,
                change.now()));
      }
    }
    return facts;
  }

  private static String describe(Change change) {
    String key = change.now().getKey().toStringUtf8();
    KeyValue before = change.before();
    return !change.isDeletion()
        ? "writes " + key + describeValueAndLease(change.now())
        : before == null || before.getLease() == 0
            ? "deletes " + key
            : "deletes " + key + ", which lease " + before.getLease() + " held,";
  }

  private static String describeValueAndLease(KeyValue keyValue) {
    return (keyValue.getValue().isEmpty() ? "" : " = " + keyValue.getValue().toStringUtf8())
        + (keyValue.getLease() == 0 ? "" : " with lease " + keyValue.getLease());
  }
}
