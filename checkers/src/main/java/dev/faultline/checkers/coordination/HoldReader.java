package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Extracts from a history the periods during which processes held locks, and finds leases that
 * expired early.
 */
final class HoldReader {

  /**
   * Node clocks may run fast by one part in this many, so a lease's duration is reduced by that
   * share.
   */
  private static final int SLACK_SHARE = 10;

  private final History history;
  private final Witness witness;
  private final Vocabulary words;
  private final Map<Integer, Owner> owners = new HashMap<>();
  final Map<String, List<Hold>> holds = new LinkedHashMap<>();
  final List<Finding> losses = new ArrayList<>();

  HoldReader(History history, Vocabulary words) {
    this.history = history;
    this.witness = new Witness(history);
    this.words = words;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        see(i);
      }
    }
    owners.values().forEach(Owner::end);
  }

  private void see(int event) {
    Owner owner = owners.computeIfAbsent(history.process(event), Owner::new);
    switch (history.type(event)) {
      case INVOKE -> {
        if (history.f(event).equals(words.release())) {
          owner.released = event;
        }
      }
      case OK -> owner.succeeded(event);
      case FAIL -> owner.failed(event);
      case INFO -> owner.end();
    }
  }

  private final class Owner {

    private final int process;
    private int renewal = Hold.NONE;
    private long ttlNanos;
    private int acquired = Hold.NONE;
    private int released = Hold.NONE;
    private List<Integer> writes = new ArrayList<>();

    Owner(int process) {
      this.process = process;
    }

    void succeeded(int event) {
      String f = history.f(event);
      int invocation = history.counterpart(event);
      if (f.equals(words.release()) || f.equals(words.acquire()) || f.equals(Vocabulary.GRANT)) {
        end();
      }
      if (f.equals(words.acquire())) {
        acquired = event;
      } else if (f.equals(Vocabulary.GRANT) || f.equals(Vocabulary.RENEW)) {
        renewal = invocation;
        ttlNanos =
            history.value(event) instanceof Json.Int(long seconds)
                ? TimeUnit.SECONDS.toNanos(seconds)
                : 0;
      } else if (f.equals(words.write()) && acquired != Hold.NONE) {
        writes.add(invocation);
      }
    }

    void failed(int event) {
      if (history.f(event).equals(words.release())) {
        released = Hold.NONE;
      }
      OperationError error = history.error(event);
      if (error == null || !Vocabulary.LEASE_IS_GONE.contains(error.code())) {
        return;
      }
      if (history.timeNanos(event) < leasedUntil()) {
        String claim =
            "%s was told at %s that its lease had expired, although it had renewed the lease at %s for %s"
                .formatted(
                    witness.client(event),
                    witness.at(event),
                    witness.at(renewal),
                    Times.span(ttlNanos));
        losses.add(
            witness.violation(
                CoordinationAnomaly.LOST_LEASE, witness.key(event), claim, renewal, event));
      }
      end();
      renewal = Hold.NONE;
    }

    /** Returns the earliest time at which the lease can expire, allowing for clock drift. */
    private long leasedUntil() {
      return renewal == Hold.NONE
          ? Long.MIN_VALUE
          : history.timeNanos(renewal) + ttlNanos - ttlNanos / SLACK_SHARE;
    }

    void end() {
      if (acquired != Hold.NONE) {
        long leased = leasedUntil();
        long entitled =
            released == Hold.NONE ? leased : Math.min(leased, history.timeNanos(released));
        long kept =
            writes.isEmpty() ? entitled : Math.max(entitled, history.timeNanos(writes.getLast()));
        holds
            .computeIfAbsent(witness.key(acquired), unused -> new ArrayList<>())
            .add(
                new Hold(
                    process,
                    history.counterpart(acquired),
                    acquired,
                    renewal,
                    ttlNanos,
                    released,
                    writes,
                    leased,
                    kept));
      }
      acquired = Hold.NONE;
      released = Hold.NONE;
      writes = new ArrayList<>();
    }
  }
}
