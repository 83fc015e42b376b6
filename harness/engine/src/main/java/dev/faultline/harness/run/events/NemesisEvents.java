package dev.faultline.harness.run.events;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.run.events.RunEvent.Asserted;
import dev.faultline.harness.run.events.RunEvent.ClientEvent;
import dev.faultline.harness.run.events.RunEvent.Corrupted;
import dev.faultline.harness.run.events.RunEvent.Crashed;
import dev.faultline.harness.run.events.RunEvent.Deposed;
import dev.faultline.harness.run.events.RunEvent.Elected;
import dev.faultline.harness.run.events.RunEvent.FaultStarted;
import dev.faultline.harness.run.events.RunEvent.FaultStopped;
import dev.faultline.harness.run.events.RunEvent.MainPhaseBegan;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunEvent.PowerFailed;
import dev.faultline.harness.run.events.RunEvent.Recovered;
import dev.faultline.harness.run.events.RunEvent.Refused;
import dev.faultline.harness.run.events.RunEvent.Stopped;
import dev.faultline.harness.run.events.RunEvent.Stored;
import dev.faultline.harness.run.events.RunEvent.Unrecovered;
import dev.faultline.harness.run.events.RunEvent.VersionChanged;
import dev.faultline.nemeses.Damage;
import dev.faultline.results.WallClockAnchor;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The format in which a history stores the events of a run. */
public final class NemesisEvents {

  /** The phase that marks a run as stopped early. */
  public static final String STOPPED = "stopped";

  private static final String CLOCK_FUNCTION = "clock";
  private static final String WALL_TIME_MEMBER = "wall";

  private NemesisEvents() {}

  /** Returns the history's entry for {@code event}. */
  public static Event of(long timeNanos, Stored event) {
    return switch (event) {
      case ClientEvent(Event entry) -> entry;
      case Asserted(Assertion assertion) -> event(timeNanos, Assertion.FUNCTION, assertion.json());
      case Observed(String function, Json value) -> event(timeNanos, function, value);
      case FaultStarted fault -> event(timeNanos, "start", fault.value());
      case FaultStopped fault -> event(timeNanos, "stop", fault.value());
      case MainPhaseBegan main -> phase(timeNanos, mainPhase(main));
      case PhaseBegan(String name) -> phase(timeNanos, value(name));
      case Recovered(long nanos) ->
          phase(timeNanos, value(Phase.RECOVERED).with("nanos", Json.of(nanos)));
      case Unrecovered unrecovered -> phase(timeNanos, unrecovered(unrecovered));
      case Stopped(Cause cause, String reason) ->
          phase(
              timeNanos,
              value(STOPPED).with("reason", Json.of(reason)).with("cause", Json.of(cause.label())));
      case PowerFailed(List<String> nodes) ->
          phase(timeNanos, value(Phase.POWER_FAILED).with(Phase.NODES, array(nodes)));
      case VersionChanged change -> phase(timeNanos, version(change));
      case Corrupted(String node, Damage damage) -> phase(timeNanos, corrupted(node, damage));
      case Crashed(NodeExit exit) -> phase(timeNanos, crashed(exit));
      case Refused(NodeExit exit, String after) ->
          phase(timeNanos, exit(Phase.REFUSED, exit).with("after", Json.of(after)));
      case Elected elected -> phase(timeNanos, leadership("leader", elected.leader()));
      case Deposed(StatusPoll.Status leader) -> phase(timeNanos, leadership("deposed", leader));
    };
  }

  /** Returns an event that maps its time in the history to the time {@code wall}. */
  public static Observed clock(Instant wall) {
    return new Observed(
        CLOCK_FUNCTION, new Json.Obj(Map.of(WALL_TIME_MEMBER, Json.of(wall.toString()))));
  }

  /**
   * Returns the wall-clock reading recorded by {@link #clock}; empty for older histories that have
   * none.
   */
  public static Optional<WallClockAnchor> clockIn(History history) {
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) == Event.NEMESIS) {
        Optional<WallClockAnchor> reading = clockIn(history.event(i));
        if (reading.isPresent()) {
          return reading;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the wall-clock reading in {@code event}; empty unless it was created by {@link #clock}.
   */
  public static Optional<WallClockAnchor> clockIn(Event event) {
    return event.isNemesis()
            && event.f().equals(CLOCK_FUNCTION)
            && event.value() instanceof Json.Obj(Map<String, Json> members)
            && members.get(WALL_TIME_MEMBER) instanceof Json.Text(String wall)
        ? Optional.of(new WallClockAnchor(Instant.parse(wall), event.timeNanos()))
        : Optional.empty();
  }

  private static Json.Obj mainPhase(MainPhaseBegan main) {
    Json.Obj value =
        value(Phase.MAIN)
            .with("faults", array(main.faults()))
            .with("rate", Json.of(Math.round(main.rate())));
    return main.triggeredSteps().isEmpty()
        ? value
        : value.with(StatsChecker.TRIGGERED_STEPS, array(main.triggeredSteps()));
  }

  private static Json.Obj unrecovered(Unrecovered event) {
    return value(Phase.UNRECOVERED)
        .with(Phase.UNMET_CONDITION, Json.of(event.unmetCondition()))
        .with(Phase.FAILED_FAULT, Json.of(event.failedFault()))
        .with(Phase.SCHEDULING_DELAY, Json.of(event.schedulingDelayNanos()))
        .with(Phase.TASKS_PER_PROCESSOR, Json.of(Math.round(event.tasksPerProcessor())));
  }

  /** Leaves out the term 0 of a node that reports none. */
  private static Json.Obj leadership(String phase, StatusPoll.Status leader) {
    Json.Obj value = value(phase, leader.node());
    return leader.term() == 0 ? value : value.with("term", Json.of(leader.term()));
  }

  private static Json.Obj exit(String phase, NodeExit exit) {
    return value(phase, exit.node()).with("code", Json.of(exit.exitCode()));
  }

  private static Json.Obj crashed(NodeExit exit) {
    Json.Obj value = exit(Phase.EXITED, exit);
    if (!exit.reason().isEmpty()) {
      value = value.with("reason", Json.of(exit.reason()));
    }
    return exit.about().equals(About.NOTHING)
        ? value
        : value.with(Phase.SUBJECT, exit.about().json());
  }

  private static Json.Obj version(VersionChanged change) {
    Json.Obj value =
        value(Phase.VERSION, change.node())
            .with("upgraded", Json.of(change.upgraded()))
            .with("source", Json.of(change.source()));
    return change.reported().map(text -> value.with("reported", Json.of(text))).orElse(value);
  }

  private static Json.Obj corrupted(String node, Damage damage) {
    List<Json> ranges =
        damage.ranges().stream()
            .<Json>map(range ->
                new Json.Obj(Map.of("offset", Json.of(range.offset())))
                    .with("length", Json.of(range.length())))
            .toList();
    return value(Phase.CORRUPTED, node)
        .with("file", Json.of(damage.file()))
        .with("bytes", new Json.Array(ranges))
        .with("damage", Json.of(damage.description()));
  }

  public static Json array(List<String> texts) {
    return new Json.Array(texts.stream().map(Json::of).toList());
  }

  private static Json.Obj value(String phase) {
    return new Json.Obj(Map.of("phase", Json.of(phase)));
  }

  private static Json.Obj value(String phase, String node) {
    return value(phase).with("node", Json.of(node));
  }

  private static Event phase(long timeNanos, Json.Obj value) {
    return event(timeNanos, "phase", value);
  }

  public static Event event(long timeNanos, String function, Json value) {
    return new Event(
        timeNanos, Event.NEMESIS, EventType.INFO, function, null, value, null, null, null);
  }
}
