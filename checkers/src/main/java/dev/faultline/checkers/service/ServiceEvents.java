package dev.faultline.checkers.service;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Map;
import java.util.Objects;

/** The nemesis events that a run records for the rule for service. */
public final class ServiceEvents {
  static final String FOLLOW_UP = "follow-up";
  static final String RETRY = "retry";

  /**
   * The function of the observation, made during an outage, that the simulator injects no faults of
   * its own and the machine is not overloaded. The history shows neither.
   */
  public static final String CALM = "calm";

  private static final String AGE = "agoNanos";

  private ServiceEvents() {}

  /** Returns whether {@code event} belongs to a {@link FollowUp}. */
  public static boolean isOfFollowUp(Event event) {
    return event.isNemesis() && (event.f().equals(FOLLOW_UP) || event.f().equals(RETRY));
  }

  /**
   * Returns the event of a request that was sent again. It is not a client's operation, because the
   * checkers of consistency would take it for a duplicate.
   */
  public static Event retry(Attempt attempt) {
    Event request = attempt.invocation();
    Json.Obj value =
        new Json.Obj(Map.of("f", Json.of(request.f())))
            .with("key", Json.of(Objects.requireNonNullElse(request.key(), "")))
            .with("value", request.value())
            .with("node", Json.of(attempt.node()))
            .with("latencyNanos", Json.of(attempt.latencyNanos()));
    OperationError error = attempt.error();
    return event(
        attempt.completedNanos(),
        RETRY,
        error == null
            ? value
            : value
                .with("error", Json.of(error.code()))
                .with("message", Json.of(error.message()))
                .with("definite", Json.of(error.definite())));
  }

  /** Returns the value with which {@code event} is stored if that happens only at a later time. */
  public static Json storedAt(Event event, long nowNanos) {
    return ((Json.Obj) event.value()).with(AGE, Json.of(nowNanos - event.timeNanos()));
  }

  /** Returns {@code event} with the time at which it happened. */
  static Event backdated(Event event) {
    return event.at(event.timeNanos() - Members.number(event.value(), AGE));
  }

  static Attempt retryOf(Event event) {
    Json value = event.value();
    String key = Members.text(value, "key");
    String code = Members.text(value, "error");
    return Attempt.of(
        new Event(
            event.timeNanos() - Members.number(value, "latencyNanos"),
            Event.NEMESIS,
            EventType.INVOKE,
            Members.text(value, "f"),
            key.isEmpty() ? null : key,
            Members.member(value, "value"),
            Members.text(value, "node"),
            null,
            null),
        Json.NULL,
        code.isEmpty()
            ? null
            : new OperationError(
                code,
                Members.text(value, "message"),
                Members.member(value, "definite").equals(Json.of(true))),
        event.timeNanos());
  }

  static Event event(long nanos, String function, Json value) {
    return new Event(nanos, Event.NEMESIS, EventType.INFO, function, null, value, null, null, null);
  }
}
