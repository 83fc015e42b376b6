package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The reads that are waiting for the leader to confirm its leadership (ReadIndex; Raft thesis,
 * section 6.4).
 *
 * <p>The leader numbers its heartbeat rounds. A read joins the round that begins <em>after</em> it
 * arrives, and is confirmed by responses to that round or a later one. A response to an earlier
 * round proves nothing about the time of the read, however late it arrives (etcd#20418). The read
 * index is the commit index at the start of the round. No round accepts reads until the leader has
 * committed an entry of its own term, because until then it may not know what its predecessors
 * committed (etcd#7331).
 *
 * <p>A round is started for reads only if no other round with reads is in flight. Reads that arrive
 * meanwhile share the next one.
 */
public final class ReadRounds {

  public interface Responder {
    void respond(NodeId origin, long token, long index);
  }

  private record Waiter(NodeId origin, long token) {}

  private record Batch(long round, long index, List<Waiter> waiters) {}

  private long round;

  /** The reads that have not joined a round yet. */
  private List<Waiter> arrived = new ArrayList<>();

  private final Deque<Batch> inFlight = new ArrayDeque<>();

  public long round() {
    return round;
  }

  public void add(NodeId origin, long token) {
    arrived.add(new Waiter(origin, token));
  }

  public boolean isInFlight() {
    return !inFlight.isEmpty();
  }

  public boolean needsRound() {
    return !arrived.isEmpty() && inFlight.isEmpty();
  }

  public void beginRound(long commitIndex, boolean acceptsReads) {
    round++;
    if (acceptsReads && !arrived.isEmpty()) {
      inFlight.addLast(new Batch(round, commitIndex, arrived));
      arrived = new ArrayList<>();
    }
  }

  public void confirmUpTo(long confirmedRound, Responder responder) {
    while (!inFlight.isEmpty() && inFlight.getFirst().round() <= confirmedRound) {
      Batch batch = inFlight.removeFirst();
      batch
          .waiters()
          .forEach(read -> responder.respond(read.origin(), read.token(), batch.index()));
    }
  }
}
