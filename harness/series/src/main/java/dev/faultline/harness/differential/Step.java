package dev.faultline.harness.differential;

import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One step of a sequence. Its string form is a line of a script, which {@link #parse} reads. */
sealed interface Step {

  /** A request of {@link EtcdSchema}. All watch requests of a sequence share one stream. */
  record Request(Message message) implements Step {

    EtcdCall call() {
      return EtcdCall.of(message);
    }

    @Override
    public String toString() {
      return (call().methodName() + " " + Messages.format(message)).strip();
    }
  }

  /** A step that is no request. Most take seconds. */
  enum Action implements Step {
    /** Waits for a second. */
    PAUSE("one second"),
    /** Ends the requests of the watch stream. etcd keeps sending its events. */
    HALF_CLOSE("half-close"),
    /** Renews lease 1 twice on one stream, as clients do. */
    RENEW_TWICE("two renewals on one stream"),
    /**
     * Waits until the revision changes, as it does when a lease with keys expires. Fails if that
     * happens too early for the last granted lease.
     */
    AWAIT_EXPIRY("lease expiry"),
    /** Kills the leader, and waits for the next one. */
    CHANGE_LEADER("leader change"),
    /** Kills and restarts all nodes. */
    RESTART("restart");

    final String label;

    Action(String label) {
      this.label = label;
    }

    boolean closesWatches() {
      return this == CHANGE_LEADER || this == RESTART;
    }

    @Override
    public String toString() {
      return "(" + label + ")";
    }
  }

  default boolean is(EtcdCall call) {
    return this instanceof Request request && request.call() == call;
  }

  /** Returns whether this is a request that sets the top-level field {@code name}. */
  default boolean sets(String name) {
    return this instanceof Request(Message message) && Messages.has(message, name);
  }

  /** Returns whether the store is the same afterwards, whatever the answer is. */
  default boolean isReadOnly() {
    return Stream.of(
            EtcdCall.RANGE,
            EtcdCall.WATCH,
            EtcdCall.LEASE_KEEP_ALIVE,
            EtcdCall.LEASE_TIME_TO_LIVE,
            EtcdCall.LEASE_LEASES)
        .anyMatch(this::is);
  }

  /**
   * Returns whether the effect of this step depends on how many watch events the server has sent by
   * then.
   */
  default boolean racesWithEvents() {
    return this instanceof Action
        || is(EtcdCall.COMPACT)
        || (is(EtcdCall.WATCH) && !sets("create_request"));
  }

  static Step parse(String line) {
    String expanded =
        Pattern.compile("((?:\\w+\\{)+[^{}]*}+)\\*(\\d+)")
            .matcher(line)
            .replaceAll(run -> "$1 ".repeat(Integer.parseInt(run.group(2))));
    for (EtcdCall call : EtcdCall.values()) {
      if ((line + " ").startsWith(call.methodName() + " ")) {
        return new Request(call.request(expanded.substring(call.methodName().length())));
      }
    }
    return Stream.of(Action.values())
        .filter(action -> action.toString().equals(line))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown step: " + line));
  }
}
