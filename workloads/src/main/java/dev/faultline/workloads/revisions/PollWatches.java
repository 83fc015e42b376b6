package dev.faultline.workloads.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects what a client's open watches have received. Unlike {@link RevisionOperation.TimedWatch},
 * these watches stay open between operations, for as long as each poll lists them.
 *
 * <p>The client first creates the listed watches that are not open, for example because their
 * stream broke, and cancels the open ones that are not listed. The result has one {@linkplain
 * RevisionChecker segment} for each watch that has received something since the previous poll.
 *
 * @param sharedStream whether all watches use one stream; otherwise each has its own
 * @param reading whether the client reads from its streams, from now until the next poll
 * @param requestsProgress whether to request a progress notification on each stream
 * @param duration how long to wait before collecting the responses
 */
public record PollWatches(
    List<Watch> watches,
    boolean sharedStream,
    boolean reading,
    boolean requestsProgress,
    Duration duration)
    implements Operation.Other {

  /**
   * A watch on all keys with a prefix.
   *
   * @param id identifies the watch among those of its client
   * @param startRevision the start revision, which is used only if the watch has to be created
   * @param includePrevious whether to request the keys' previous values
   */
  public record Watch(long id, String prefix, long startRevision, boolean includePrevious) {}

  public PollWatches {
    watches = List.copyOf(watches);
  }

  @Override
  public String f() {
    return RevisionChecker.POLL_WATCHES;
  }

  /** Returns the next revision that each watch needs, by ID, and whether the client is stalled. */
  @Override
  public Json value() {
    Map<String, Json> next = new LinkedHashMap<>();
    watches.forEach(watch -> next.put(Long.toString(watch.id()), Json.of(watch.startRevision())));
    Json.Obj value = new Json.Obj(Map.of("watches", new Json.Obj(next)));
    return reading ? value : value.with("stalled", Json.of(true));
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }
}
