package dev.faultline.nemeses.plan;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.fault.FaultAction.ArmFailpoint;
import dev.faultline.nemeses.fault.FaultAction.DegradeDisk;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.FaultAction.DropPackets;
import dev.faultline.nemeses.fault.FaultAction.Fragment;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.FaultAction.Reset;
import dev.faultline.nemeses.fault.FaultAction.SkewClock;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON representation of a step. Properties that do not apply to its fault are absent. */
record SerializedStep(
    @Nullable String id,
    @Nullable String at,
    @Nullable SerializedTrigger after,
    @JsonProperty("for") @Nullable String length,
    @Nullable String until,
    @Nullable String fault,
    @Nullable List<String> nodes,
    @Nullable String latency,
    @Nullable String jitter,
    @Nullable Double stallProbability,
    @Nullable String stall,
    @Nullable String resetEvery,
    @Nullable Long bytesPerSecond,
    @Nullable Integer pieceBytes,
    @Nullable String pieceDelay,
    @Nullable String ahead,
    @Nullable String period,
    @Nullable Double rate,
    @Nullable Integer exchange,
    @Nullable String timing,
    @Nullable String site,
    @Nullable Integer call,
    @Nullable Boolean optional) {

  private static final List<String> EVENTS =
      List.of("leader-changed", "fault-started", "fault-stopped", "node-restarted");

  /** The JSON representation of an event trigger. */
  record SerializedTrigger(
      @Nullable String event,
      @Nullable String step,
      @Nullable String node,
      @Nullable String delay) {}

  static SerializedStep of(FaultStep step) {
    Fault fault = step.fault();
    String at = null;
    SerializedTrigger after = null;
    switch (step.trigger()) {
      case Trigger.At(Duration since) -> at = HumanDuration.format(since);
      case Trigger.After(Trigger.Event event, Duration delay) ->
          after = serializeTrigger(event, delay);
    }
    LinkState links = fault.action().linkState();
    ClockState clocks = fault.clock();
    Failpoint failpoint = fault.failpoint();
    return new SerializedStep(
        step.id(),
        at,
        after,
        HumanDuration.format(step.duration()),
        step.until().map(EndCondition::toString).orElse(null),
        fault.name(),
        fault.nodes().isEmpty() ? null : fault.nodes(),
        formatOrNull(latencyOf(fault.action())),
        formatOrNull(links.jitter()),
        links.stallProbability() == 0 ? null : links.stallProbability(),
        formatOrNull(links.stall()),
        formatOrNull(links.resetEvery()),
        links.bytesPerSecond() == 0 ? null : links.bytesPerSecond(),
        links.pieceBytes() == 0 ? null : links.pieceBytes(),
        formatOrNull(links.pieceDelay()),
        clocks.ahead().isNegative()
            ? "-" + formatOrNull(clocks.ahead().negated())
            : formatOrNull(clocks.ahead()),
        formatOrNull(clocks.period()),
        clocks.rate() == 1 ? null : clocks.rate(),
        fault.action() instanceof HitCall hit ? hit.exchange() : null,
        failpoint == null ? null : failpoint.timing().label(),
        failpoint == null ? null : failpoint.site().toString(),
        failpoint == null || failpoint.call() == 1 ? null : failpoint.call(),
        (failpoint == null || !failpoint.isOptional()) ? null : true);
  }

  private static @Nullable String formatOrNull(Duration duration) {
    return duration.isZero() ? null : HumanDuration.format(duration);
  }

  private static SerializedTrigger serializeTrigger(Trigger.Event event, Duration delay) {
    String delayText = HumanDuration.format(delay);
    return switch (event) {
      case Trigger.LeaderChanged unused ->
          new SerializedTrigger("leader-changed", null, null, delayText);
      case Trigger.FaultStarted(String step) ->
          new SerializedTrigger("fault-started", step, null, delayText);
      case Trigger.FaultStopped(String step) ->
          new SerializedTrigger("fault-stopped", step, null, delayText);
      case Trigger.NodeRestarted(var node) ->
          new SerializedTrigger("node-restarted", null, node, delayText);
    };
  }

  /**
   * Converts this representation to a step.
   *
   * @throws PlanException if it is invalid
   */
  FaultStep step(String location) {
    String name = required(id, "id", location);
    String namedLocation = location + " ('" + name + "')";
    try {
      return new FaultStep(
          name,
          trigger(),
          HumanDuration.parse(required(length, "for", namedLocation)),
          fault(namedLocation),
          Optional.ofNullable(until).map(EndCondition::parse));
    } catch (PlanException e) {
      String message = String.valueOf(e.getMessage());
      throw message.startsWith(location)
          ? e
          : new PlanException(namedLocation + ": " + message, e.remedy());
    }
  }

  private Fault fault(String location) {
    FaultSpec spec = FaultSpec.parse(required(fault, "fault", location));
    Optional<Variant> variant = spec.variant().or(() -> impliedVariant(spec));
    if (variant.isEmpty()) {
      throw new PlanException(
          "a plan must name an exact fault variant, but '" + spec + "' has several",
          "Choose one of " + String.join(", ", spec.kind().variantNames()) + ".");
    }
    List<String> targetNodes = Objects.requireNonNullElse(nodes, List.of());
    // Without its parameter, the name of a call fault can only be that of a custom fault.
    FaultKind kind =
        spec.kind().isCallFault() && exchange == null
            ? new CustomFault(spec.kind().label())
            : spec.kind();
    Fault restored =
        new Fault(action(kind, variant.get(), location), variant.get(), targetNodes, spec.target());
    rejectInapplicable(restored.action(), spec);
    rejectInapplicable(clocks(), restored.clock(), spec);
    return restored;
  }

  private FaultAction action(FaultKind kind, Variant variant, String location) {
    Failpoint failpoint = failpoint(variant, location);
    if (failpoint != null) {
      return new ArmFailpoint(failpoint);
    }
    if (kind.isCallFault()) {
      return new HitCall(kind, Objects.requireNonNull(exchange), parseOrZero(latency));
    }
    LinkState links = links();
    return switch (kind) {
      case StandardFault.SLOW -> new Delay(links.latency(), links.jitter());
      case StandardFault.LOSSY ->
          new DropPackets(links.stallProbability(), links.stall(), links.resetEvery());
      case StandardFault.RESET -> new Reset(links.resetEvery());
      case StandardFault.BANDWIDTH -> new Throttle(links.bytesPerSecond());
      case StandardFault.SLICE -> new Fragment(links.pieceBytes(), links.pieceDelay());
      case StandardFault.CLOCK -> new SkewClock((ClockShape) variant, clocks());
      case StandardFault.DISK -> new DegradeDisk((DiskShape) variant, parseOrZero(latency));
      default -> FaultAction.of(kind, variant);
    };
  }

  /** Returns the value of the key {@code latency}, which three actions share. */
  private static Duration latencyOf(FaultAction action) {
    return switch (action) {
      case Delay delay -> delay.latency();
      case DegradeDisk disk -> disk.syncDelay();
      case HitCall hit -> hit.delay();
      default -> Duration.ZERO;
    };
  }

  private @Nullable Failpoint failpoint(Variant variant, String location) {
    if (variant instanceof FailpointShape shape) {
      return new Failpoint(
          shape.action(),
          Failpoint.Timing.parse(required(timing, "timing", location)),
          SitePattern.parse(required(site, "site", location)),
          Objects.requireNonNullElse(call, 1),
          Objects.requireNonNullElse(optional, false));
    }
    if (timing != null || site != null || call != null || optional != null) {
      throw new PlanException(
          "'timing', 'site', 'call' and 'optional' apply only to failpoints", "Remove them.");
    }
    return null;
  }

  /** In a plan, a target without a variant stands for all of its nodes. */
  private static Optional<Variant> impliedVariant(FaultSpec spec) {
    boolean canAffectAll =
        spec.kind() == StandardFault.PARTITION
            || spec.kind().variants().contains(Variant.Target.ALL);
    return canAffectAll && !spec.target().isEmpty()
        ? Optional.of(Variant.Target.ALL)
        : Optional.empty();
  }

  private ClockState clocks() {
    String offset = Objects.requireNonNullElse(ahead, "0s");
    return new ClockState(
        offset.startsWith("-") ? parseOrZero(offset.substring(1)).negated() : parseOrZero(offset),
        parseOrZero(period),
        Objects.requireNonNullElse(rate, 1.0));
  }

  private LinkState links() {
    return new LinkState(
        false,
        parseOrZero(latency),
        parseOrZero(jitter),
        Objects.requireNonNullElse(stallProbability, 0.0),
        parseOrZero(stall),
        parseOrZero(resetEvery),
        Objects.requireNonNullElse(bytesPerSecond, 0L),
        Objects.requireNonNullElse(pieceBytes, 0),
        parseOrZero(pieceDelay));
  }

  /**
   * Rejects keys that do not apply to the step's fault, which are as misleading as misspelled ones.
   */
  private static void rejectInapplicable(ClockState specified, ClockState applied, FaultSpec spec) {
    requireApplied("ahead", specified.ahead(), applied.ahead(), spec);
    requireApplied("period", specified.period(), applied.period(), spec);
    requireApplied("rate", specified.rate(), applied.rate(), spec);
  }

  private void rejectInapplicable(FaultAction action, FaultSpec spec) {
    LinkState specified = links();
    LinkState applied = action.linkState();
    requireApplied(
        "exchange",
        Objects.requireNonNullElse(exchange, 0),
        action instanceof HitCall hit ? hit.exchange() : 0,
        spec);
    requireApplied("latency", specified.latency(), latencyOf(action), spec);
    requireApplied("jitter", specified.jitter(), applied.jitter(), spec);
    requireApplied(
        "stallProbability", specified.stallProbability(), applied.stallProbability(), spec);
    requireApplied("stall", specified.stall(), applied.stall(), spec);
    requireApplied("resetEvery", specified.resetEvery(), applied.resetEvery(), spec);
    requireApplied("bytesPerSecond", specified.bytesPerSecond(), applied.bytesPerSecond(), spec);
    requireApplied("pieceBytes", specified.pieceBytes(), applied.pieceBytes(), spec);
    requireApplied("pieceDelay", specified.pieceDelay(), applied.pieceDelay(), spec);
  }

  private static void requireApplied(String key, Object specified, Object applied, FaultSpec spec) {
    if (!specified.equals(applied)) {
      throw new PlanException("'" + key + "' does not apply to " + spec, "Remove it.");
    }
  }

  private Trigger trigger() {
    String time = at;
    SerializedTrigger eventTrigger = after;
    if ((time == null) == (eventTrigger == null)) {
      throw new PlanException(
          "it must have either 'at' or 'after'", "For example, use \"at\": \"12s\".");
    }
    if (time != null) {
      return new Trigger.At(HumanDuration.parse(time));
    }
    Objects.requireNonNull(eventTrigger);
    String name = required(eventTrigger.event(), "event", "after");
    Trigger.Event event =
        switch (name) {
          case "leader-changed" -> new Trigger.LeaderChanged();
          case "fault-started" ->
              new Trigger.FaultStarted(required(eventTrigger.step(), "step", "after"));
          case "fault-stopped" ->
              new Trigger.FaultStopped(required(eventTrigger.step(), "step", "after"));
          case "node-restarted" -> new Trigger.NodeRestarted(eventTrigger.node());
          default ->
              throw new PlanException(
                  "unknown event '" + name + "'" + NearestName.hint(name, EVENTS),
                  "Choose one of " + String.join(", ", EVENTS) + ".");
        };
    return new Trigger.After(event, parseOrZero(eventTrigger.delay()));
  }

  private static Duration parseOrZero(@Nullable String text) {
    return text == null ? Duration.ZERO : HumanDuration.parse(text);
  }

  private static String required(@Nullable String value, String key, String location) {
    if (value == null || value.isBlank()) {
      throw new PlanException(location + ": '" + key + "' is missing", "Add \"" + key + "\".");
    }
    return value;
  }
}
