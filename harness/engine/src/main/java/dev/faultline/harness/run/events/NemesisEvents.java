package dev.faultline.harness.run.events;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogRules;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.Roles;
import dev.faultline.results.FaultCoverage;
import dev.faultline.results.NodeRole;
import dev.faultline.results.WallClockAnchor;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the nemesis events of a history: the starts and stops of faults, and the phases of a run.
 */
public final class NemesisEvents {

  /** The phase that marks a run as stopped early. */
  public static final String STOPPED = "stopped";

  private static final String CLOCK_FUNCTION = "clock";
  private static final String WALL_TIME_MEMBER = "wall";

  private NemesisEvents() {}

  /**
   * Returns the event that starts the main phase, with the planned fault kinds and the target rate
   * of operations.
   */
  public static Event mainPhase(
      long timeNanos, List<String> kinds, double perSecond, List<String> triggeredSteps) {
    Json.Obj value =
        phaseValue("main")
            .with("faults", new Json.Array(kinds.stream().map(Json::of).toList()))
            .with("rate", Json.of(Math.round(perSecond)));
    Json steps = new Json.Array(triggeredSteps.stream().map(Json::of).toList());
    return phase(
        timeNanos,
        triggeredSteps.isEmpty() ? value : value.with(StatsChecker.TRIGGERED_STEPS, steps));
  }

  /** Returns an event that lists the services of a Compose file that are not nodes. */
  public static Event supportingServices(long timeNanos, List<String> services) {
    return event(
        timeNanos,
        FaultCoverage.SUPPORTING_SERVICES,
        new Json.Array(services.stream().map(Json::of).toList()));
  }

  /** Returns an event that applies {@code rules} to the logs of {@code nodes}; of all if empty. */
  public static Event logRules(long timeNanos, LogRules rules, List<String> nodes) {
    return event(timeNanos, LogRules.FUNCTION, rules.json(nodes));
  }

  /** Returns an event that lists the roles of the nodes. */
  public static Event roles(long timeNanos, Roles roles) {
    List<Json> all =
        roles.all().stream()
            .map(role ->
                new NodeRole(role.name(), role.nodes(), !roles.supporting().contains(role)).json())
            .toList();
    return event(timeNanos, NodeRole.FUNCTION, new Json.Array(all));
  }

  /** Returns an event that maps a time in the history to wall-clock time. */
  public static Event clock(WallClockAnchor reading) {
    return event(
        reading.nanos(),
        CLOCK_FUNCTION,
        new Json.Obj(Map.of(WALL_TIME_MEMBER, Json.of(reading.wall().toString()))));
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

  /**
   * Returns the event for a cluster that was observed to have recovered {@code nanos} after healing
   * began.
   */
  public static Event recovered(long timeNanos, long nanos, List<String> notServing) {
    Json.Obj value = phaseValue(Phase.RECOVERED).with("nanos", Json.of(nanos));
    Json nodes = new Json.Array(notServing.stream().map(Json::of).toList());
    return phase(timeNanos, notServing.isEmpty() ? value : value.with(Phase.NOT_SERVING, nodes));
  }

  /**
   * Returns the event for a cluster that did not recover in time. {@code unmetCondition} describes
   * the unmet condition, {@code nodes} are the nodes that it concerns, and {@code excuse} is any
   * reason why the system is not to blame for it.
   */
  public static Event unrecovered(
      long timeNanos,
      String unmetCondition,
      List<String> nodes,
      Optional<Excuse> excuse,
      long schedulingDelayNanos,
      double tasksPerProcessor) {
    Json.Obj value =
        phaseValue(Phase.UNRECOVERED)
            .with(Phase.UNMET_CONDITION, Json.of(unmetCondition))
            .with(Phase.NODES, new Json.Array(nodes.stream().map(Json::of).toList()))
            .with(Phase.SCHEDULING_DELAY, Json.of(schedulingDelayNanos))
            .with(Phase.TASKS_PER_PROCESSOR, Json.of(Math.round(tasksPerProcessor)));
    return phase(
        timeNanos, excuse.map(each -> each.addTo(value, Phase.INCONCLUSIVE_REASON)).orElse(value));
  }

  /**
   * Returns the event for a run that was stopped early for {@code reason}, without waiting for
   * recovery.
   */
  public static Event stopped(long timeNanos, Cause cause, String reason) {
    return phase(
        timeNanos,
        phaseValue(STOPPED).with("reason", Json.of(reason)).with("cause", Json.of(cause.label())));
  }

  /** Returns the event for the start of a phase that has no further details. */
  public static Event phase(long timeNanos, String phase) {
    return phase(timeNanos, phaseValue(phase));
  }

  /** Returns the event for a node that was observed to be the leader of {@code term}. */
  public static Event leader(long timeNanos, String node, long term) {
    return phase(timeNanos, leadership("leader", node, term));
  }

  /** Returns the event for a node that was observed to be no longer the leader of {@code term}. */
  public static Event deposed(long timeNanos, String node, long term) {
    return phase(timeNanos, leadership("deposed", node, term));
  }

  /** Leaves out the term 0 of a node that reports none. */
  private static Json.Obj leadership(String phase, String node, long term) {
    Json.Obj value = phaseValue(phase).with("node", Json.of(node));
    return term == 0 ? value : value.with("term", Json.of(term));
  }

  public static Event powerFailed(long timeNanos, List<String> nodes) {
    Json names = new Json.Array(nodes.stream().map(Json::of).toList());
    return phase(timeNanos, phaseValue(Phase.POWER_FAILED).with(Phase.NODES, names));
  }

  public static Event exited(long timeNanos, NodeExit exit) {
    Json.Obj end =
        phaseValue("exited")
            .with("node", Json.of(exit.node()))
            .with("code", Json.of(exit.exitCode()));
    if (!exit.reason().isEmpty()) {
      end = end.with("reason", Json.of(exit.reason()));
    }
    return phase(
        timeNanos,
        exit.about().equals(About.NOTHING) ? end : end.with(Phase.SUBJECT, exit.about().json()));
  }

  /**
   * Returns the event for the version of a node.
   *
   * @param source the program, image or version number that the user gave for it
   */
  public static Event version(
      long timeNanos, String node, boolean upgraded, String source, Optional<String> reported) {
    Json.Obj value =
        phaseValue(Phase.VERSION)
            .with("node", Json.of(node))
            .with("upgraded", Json.of(upgraded))
            .with("source", Json.of(source));
    return phase(
        timeNanos, reported.map(text -> value.with("reported", Json.of(text))).orElse(value));
  }

  static Event corrupted(long timeNanos, String node, Damage damage) {
    List<Json> ranges =
        damage.ranges().stream()
            .<Json>map(range ->
                new Json.Obj(Map.of("offset", Json.of(range.offset())))
                    .with("length", Json.of(range.length())))
            .toList();
    return phase(
        timeNanos,
        phaseValue(Phase.CORRUPTED)
            .with("node", Json.of(node))
            .with("file", Json.of(damage.file()))
            .with("bytes", new Json.Array(ranges))
            .with("damage", Json.of(damage.description())));
  }

  /** Returns the event for an allowed exit {@code after} a "corruption" or a "rollback". */
  public static Event refused(long timeNanos, NodeExit exit, String after) {
    return phase(
        timeNanos,
        phaseValue(Phase.REFUSED)
            .with("node", Json.of(exit.node()))
            .with("code", Json.of(exit.exitCode()))
            .with("after", Json.of(after)));
  }

  /** Returns the event for a new assertion report from a program. */
  static Event assertion(long timeNanos, Assertion assertion) {
    return event(timeNanos, Assertion.FUNCTION, assertion.json());
  }

  private static Json.Obj phaseValue(String phase) {
    return new Json.Obj(Map.of("phase", Json.of(phase)));
  }

  private static Event phase(long timeNanos, Json.Obj value) {
    return event(timeNanos, "phase", value);
  }

  public static Event event(long timeNanos, String function, Json value) {
    return new Event(
        timeNanos, Event.NEMESIS, EventType.INFO, function, null, value, null, null, null);
  }
}
