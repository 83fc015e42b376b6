package dev.faultline.workloads.client;

import dev.faultline.checkers.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads one node's own copy of the data, so that the replicas can be compared after a run. It is
 * not part of a workload, and does not appear in histories.
 *
 * <p>The result maps keys to texts. Its metadata has either {@link #POSITION} or {@link #REVISION}.
 *
 * @param revision the past revision to read, or {@link #NEWEST}; a past one is requested only from
 *     a store that reports revisions
 */
public record ReadReplica(long revision) implements Operation.Other {

  public static final long NEWEST = 0;

  /** The metadata field with the node's applied position in the replicated log. */
  public static final String POSITION = "position";

  /** The metadata field with the store-wide revision, if the read was linearizable. */
  public static final String REVISION = "revision";

  /** Returns the outcome of reading {@code contents} at {@code position}. */
  public static Outcome atPosition(String position, Map<String, String> contents) {
    return outcome(contents, POSITION, Json.of(position));
  }

  /** Returns the outcome of a linearizable read of {@code contents}. */
  public static Outcome atRevision(long revision, Map<String, String> contents) {
    return outcome(contents, REVISION, Json.of(revision));
  }

  private static Outcome outcome(
      Map<String, String> contents, String metadataField, Json metadataValue) {
    Map<String, Json> members = new LinkedHashMap<>();
    contents.forEach((key, text) -> members.put(key, Json.of(text)));
    return new Outcome.Ok(
        new Json.Obj(members), new Json.Obj(Map.of(metadataField, metadataValue)));
  }

  @Override
  public String f() {
    return "read-replica";
  }

  @Override
  public Json value() {
    return Json.of(revision);
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }
}
