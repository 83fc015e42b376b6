package dev.faultline.checkers.replicas;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the store-wide revisions in the metadata of results, whatever the workload. An operation
 * must not return a lower revision than one that completed before it began, and each write must get
 * a new one.
 */
public final class RevisionOrder {

  /** The metadata field that marks a result as served from one node's possibly stale state. */
  public static final String LOCAL = "local";

  /**
   * The metadata field that marks a result whose revision is not compared with others, because it
   * need not obey these rules.
   */
  public static final String UNORDERED = "unordered";

  /** The functions that always change the store if they succeed. */
  private static final List<String> WRITES = List.of("write", "put", "cas", "register");

  /**
   * Two results that contradict each other, as indexes of their completions.
   *
   * @param later has a revision that is lower than that of {@code earlier}, or reuses it
   */
  public record Inversion(int earlier, int later) {}

  private RevisionOrder() {}

  /** Returns whether a successful operation named {@code f} must get a new revision. */
  public static boolean isWrite(String f) {
    return WRITES.contains(f);
  }

  /** Returns the revision in the metadata of {@code event}, or 0 if it has none to compare. */
  public static long revision(History history, int event) {
    Json.Obj meta = history.type(event) == EventType.OK ? history.meta(event) : null;
    return meta != null
            && !meta.members().containsKey(UNORDERED)
            && meta.members().get("revision") instanceof Json.Int(long revision)
        ? revision
        : 0;
  }

  /** Returns the inversion that is complete first, if there is one. */
  public static Optional<Inversion> firstInversion(History history) {
    Map<Integer, Integer> highestAtInvocation = new HashMap<>();
    Map<Long, Integer> writes = new HashMap<>();
    int highest = -1;
    long highestRevision = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE) {
        highestAtInvocation.put(history.process(i), highest);
      }
      long revision = revision(history, i);
      if (revision == 0) {
        continue;
      }
      boolean isWrite = isWrite(history.f(i));
      int before = highestAtInvocation.getOrDefault(history.process(i), -1);
      if (before >= 0
          && revision < revision(history, before) + (isWrite ? 1 : 0)
          && !isServedFromLocalState(history, i)) {
        return Optional.of(new Inversion(before, i));
      }
      Integer duplicate = isWrite ? writes.putIfAbsent(revision, i) : null;
      if (duplicate != null) {
        return Optional.of(new Inversion(duplicate, i));
      }
      if (revision > highestRevision) {
        highest = i;
        highestRevision = revision;
      }
    }
    return Optional.empty();
  }

  private static boolean isServedFromLocalState(History history, int event) {
    Json.Obj meta = history.meta(event);
    return history.f(event).equals("local-read")
        || (meta != null && meta.members().containsKey(LOCAL));
  }
}
