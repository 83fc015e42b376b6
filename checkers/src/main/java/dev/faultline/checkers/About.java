package dev.faultline.checkers;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Records;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The subject of a {@link Finding}, in addition to its key and its operations. Most components are
 * usually empty. Elements are in the order in which the finding's claim mentions them.
 *
 * @param which distinguishes findings of the same kind: the violated invariant, the rule that a
 *     response must satisfy, or the message with which a node exited
 * @param nodes the nodes involved
 * @param terms Raft terms, or Paxos proposal numbers
 * @param entries indexes in the replicated log, which Paxos calls slots
 * @param revisions revisions of the key-value store
 * @param values the values that clients observed, by key; JSON null for an absent key
 * @param formerly the kind under which earlier releases reported the same evidence, so that their
 *     identifiers still match; empty if it is the same, or follows from the current kind
 */
public record About(
    String which,
    List<String> nodes,
    List<Long> terms,
    List<Long> entries,
    List<Long> revisions,
    Map<String, Json> values,
    String formerly) {

  /** The empty subject, for a finding that involves only its key and its operations. */
  public static final About NOTHING =
      new About("", List.of(), List.of(), List.of(), List.of(), Map.of());

  public About {
    nodes = List.copyOf(nodes);
    terms = List.copyOf(terms);
    entries = List.copyOf(entries);
    revisions = List.copyOf(revisions);
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /** Creates the subject of a finding whose kind has not changed between releases. */
  public About(
      String which,
      List<String> nodes,
      List<Long> terms,
      List<Long> entries,
      List<Long> revisions,
      Map<String, Json> values) {
    this(which, nodes, terms, entries, revisions, values, "");
  }

  public About withFormerly(String kind) {
    return new About(which, nodes, terms, entries, revisions, values, kind);
  }

  public About withWhich(String newWhich) {
    return new About(newWhich, nodes, terms, entries, revisions, values, formerly);
  }

  public About withNodes(String... newNodes) {
    return new About(which, List.of(newNodes), terms, entries, revisions, values, formerly);
  }

  public About withTerms(long... newTerms) {
    return new About(which, nodes, toBoxedList(newTerms), entries, revisions, values, formerly);
  }

  public About withEntries(long... newEntries) {
    return new About(which, nodes, terms, toBoxedList(newEntries), revisions, values, formerly);
  }

  public About withRevisions(long... newRevisions) {
    return new About(which, nodes, terms, entries, toBoxedList(newRevisions), values, formerly);
  }

  public About withValues(Map<String, Json> newValues) {
    return new About(which, nodes, terms, entries, revisions, newValues, formerly);
  }

  /** Returns a copy that also records {@code value} for {@code key}. */
  public About withValue(String key, Json value) {
    Map<String, Json> copy = new LinkedHashMap<>(values);
    copy.put(key, value);
    return withValues(copy);
  }

  private static List<Long> toBoxedList(long... numbers) {
    return Arrays.stream(numbers).boxed().toList();
  }

  /** Returns the stored form: a JSON object with only the non-empty components. */
  public Json.Obj json() {
    return Records.toJson(this);
  }

  /** Parses the result of {@link #json}. Missing members become empty components. */
  public static About of(Json stored) {
    return Records.read(stored, About.class);
  }
}
