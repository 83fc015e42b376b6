package dev.faultline.checkers.service;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Map;
import java.util.Objects;

/** The nemesis events that a run records for the rule for service. A healthy run has none. */
public final class ServiceEvents {
  /** The end of a {@link FollowUp}. */
  public static final String FOLLOW_UP = "follow-up";

  /**
   * A request that was sent again. It is not stored as a client's operation, because the
   * consistency checkers would take it for a duplicate.
   */
  public static final String RETRY = "retry";

  /**
   * The periods in which simulator faults, an overloaded machine or a backlog disturbed the system.
   * The rest of the history does not show them, so outages are checked only if it has this event.
   */
  public static final String DISTURBANCES = "disturbances";

  static final String AGE = "agoNanos";

  private ServiceEvents() {}

  /** Returns the value of the event that records {@code attempt} at the time {@code nowNanos}. */
  public static Json retry(Attempt attempt, long nowNanos) {
    Event request = attempt.invocation();
    Json.Obj value =
        new Json.Obj(Map.of("f", Json.of(request.f())))
            .with("key", Json.of(Objects.requireNonNullElse(request.key(), "")))
            .with("value", request.value())
            .with("node", Json.of(attempt.node()))
            .with("latencyNanos", Json.of(attempt.latencyNanos()))
            .with(AGE, Json.of(nowNanos - attempt.completedNanos()));
    OperationError error = attempt.error();
    return error == null
        ? value
        : value
            .with("error", Json.of(error.code()))
            .with("message", Json.of(error.message()))
            .with("definite", Json.of(error.definite()));
  }

  static Attempt retryOf(Event event) {
    Json value = event.value();
    long completedNanos = event.timeNanos() - Members.number(value, AGE);
    String key = Members.text(value, "key");
    String code = Members.text(value, "error");
    return Attempt.retry(
        Members.text(value, "f"),
        key.isEmpty() ? null : key,
        Members.member(value, "value"),
        Members.text(value, "node"),
        completedNanos - Members.number(value, "latencyNanos"),
        code.isEmpty()
            ? null
            : new OperationError(
                code,
                Members.text(value, "message"),
                Members.member(value, "definite").equals(Json.of(true))),
        completedNanos);
  }
}
