package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.Promise;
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
final class ComparedStores {

  private static final int MOST = 32;

  private record Store(String node, KvSnapshot contents, SortedSet<Long> leases, long hash) {}

  /**
   * One item of a store's contents, as a subject and a description: {@code revision 83} {@code
   * writes k = 5}.
   *
   * @param values the same information in machine-readable form; JSON null for a key without a
   *     value, and for a lease
   */
  private record Fact(String about, String description, Map<String, Json> values) {
    Fact(String about, String description, KeyValue held) {
      this(about, description, values(held));
    }

    private static Map<String, Json> values(KeyValue held) {
      String value = held.getValue().toStringUtf8();
      Map<String, Json> values = new LinkedHashMap<>();
      values.put(held.getKey().toStringUtf8(), value.isEmpty() ? Json.NULL : Json.of(value));
      if (held.getLease() != 0) {
        values.put("lease " + held.getLease(), Json.NULL);
      }
      return values;
    }
  }

  /** A difference between two stores, as text and in machine-readable form. */
  private record Difference(String description, Map<String, Json> values) {}

  /** The first store seen at each log index, by the invariant that is checked. */
  private final TreeMap<Long, Map<Promise, Store>> first = new TreeMap<>();

  /**
   * Checks that a node's store equals the first store seen at the same log index.
   *
   * @param hash a hash of all the state that must be equal
   */
  void hold(SimulatedMachine machine, Promise invariant, long index, KvStateMachine of, long hash) {
    Store store = new Store(machine.node(), of.snapshot(), of.leaseIds(), hash);
    Store other =
        first.computeIfAbsent(index, unused -> new HashMap<>()).putIfAbsent(invariant, store);
    if (first.size() > MOST) {
      first.pollFirstEntry();
    }
    if (other != null && other.hash() != hash) {
      long oldest = Math.max(store.contents().oldestRevision(), other.contents().oldestRevision());
      Store earlier =
          other.node().equals(store.node())
              ? new Store(
                  other.node() + " at first", other.contents(), other.leases(), other.hash())
              : other;
      Difference difference =
          difference(earlier, store, oldest)
              .or(() -> difference(store, earlier, oldest))
              .orElse(new Difference("the same contents are represented differently", Map.of()));
      throw new InvariantViolationException(
          invariant,
          "after entry %d %s".formatted(index, difference.description()),
          About.NOTHING.withNodes(other.node(), store.node()).withValues(difference.values()));
    }
    machine.hold(invariant, new WatchedIncarnation.Numbered("entry", index), hash);
  }

  /**
   * Describes the first item that only {@code one} contains, and what {@code other} has instead.
   */
  private static Optional<Difference> difference(Store one, Store other, long oldest) {
    Set<Fact> here = facts(one, oldest);
    Set<Fact> there = facts(other, oldest);
    return here.stream()
        .filter(fact -> !there.contains(fact))
        .findFirst()
        .map(fact -> {
          Fact instead =
              there.stream()
                  .filter(in -> in.about().equals(fact.about()) && !here.contains(in))
                  .findFirst()
                  .orElse(new Fact(fact.about(), "is missing", Map.of()));
          Map<String, Json> values = new LinkedHashMap<>(fact.values());
          values.putAll(instead.values());
          return new Difference(
              "%s %s at %s, and %s at %s"
                  .formatted(
                      fact.about(),
                      fact.description(),
                      one.node(),
                      instead.description(),
                      other.node()),
              values);
        });
  }

  /**
   * Returns a store's keys at revision {@code oldest}, its changes from that revision on, and its
   * leases.
   */
  private static Set<Fact> facts(Store store, long oldest) {
    Set<Fact> facts = new LinkedHashSet<>();
    KvSnapshot contents = store.contents();
    contents
        .at(Math.min(oldest, contents.revision()))
        .in(KeyRange.ALL)
        .forEach(key ->
            facts.add(
                new Fact(
                    "key " + key.getKey().toStringUtf8(),
                    "is%s of revision %d and version %d"
                        .formatted(value(key), key.getModRevision(), key.getVersion()),
                    key)));
    List<Change> changes = contents.changesFrom(oldest + 1);
    while (!changes.isEmpty()) {
      changes.forEach(change ->
          facts.add(
              new Fact(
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
            facts.add(new Fact("lease " + lease, "is there", Map.of("lease " + lease, Json.NULL))));
    for (Change change : contents.changesFrom(oldest)) {
      if (change.revision() == oldest) { // The keys' previous values have been compacted.
        String description = describe(new Change(change.now(), null, null));
        facts.add(
            new Fact(
                "revision " + oldest + ", the oldest that is kept,", description, change.now()));
      }
    }
    return facts;
  }

  private static String describe(Change change) {
    String key = change.now().getKey().toStringUtf8();
    KeyValue before = change.before();
    return !change.isDeletion()
        ? "writes " + key + value(change.now())
        : before == null || before.getLease() == 0
            ? "deletes " + key
            : "deletes " + key + ", which lease " + before.getLease() + " held,";
  }

  private static String value(KeyValue held) {
    return (held.getValue().isEmpty() ? "" : " = " + held.getValue().toStringUtf8())
        + (held.getLease() == 0 ? "" : " with lease " + held.getLease());
  }
}
