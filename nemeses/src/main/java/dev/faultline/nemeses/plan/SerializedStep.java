package dev.faultline.nemeses.plan;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.nemeses.MemberRequest;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultParameter;
import dev.faultline.nemeses.fault.FaultParameters;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of a step.
 *
 * @param parameters all other members of the step, which should be {@link FaultParameter}s
 */
record SerializedStep(
    @Nullable String id,
    @Nullable String at,
    @Nullable SerializedTrigger after,
    @JsonProperty("for") @Nullable String length,
    @Nullable String until,
    @Nullable String fault,
    @Nullable List<String> nodes,
    @JsonAnySetter @JsonAnyGetter Map<String, @Nullable Object> parameters) {
  /** The keys that a step may have. */
  static final List<String> KEYS =
      Stream.concat(
              Stream.of("id", "at", "after", "for", "until", "fault", "nodes"),
              Stream.of(FaultParameter.values()).map(FaultParameter::key))
          .toList();

  private static final List<FaultParameter> FAILPOINT_PARAMETERS =
      List.of(
          FaultParameter.TIMING,
          FaultParameter.SITE,
          FaultParameter.SITE_CALL_NUMBER,
          FaultParameter.OPTIONAL);

  private static final List<String> TRIGGER_EVENT_NAMES =
      Stream.of(
              Stream.of("leader-changed", "fault-started", "fault-stopped", "node-restarted"),
              Stream.of(ProtocolEvent.values()).map(ProtocolEvent::label),
              Stream.of(MemberRequest.values()).map(MemberRequest::label))
          .flatMap(names -> names)
          .toList();

  /** The JSON representation of an event trigger. */
  record SerializedTrigger(
      @Nullable String event,
      @Nullable String step,
      @Nullable String node,
      @Nullable String delay,
      @Nullable String within) {}

  static SerializedStep of(FaultStep step) {
    Fault fault = step.fault();
    String at = null;
    SerializedTrigger after = null;
    switch (step.trigger()) {
      case Trigger.At(Duration since) -> at = HumanDuration.format(since);
      case Trigger.After(Trigger.Event event, Duration delay) ->
          after = serializeTrigger(event, delay);
    }

    return new SerializedStep(
        step.id(),
        at,
        after,
        HumanDuration.format(step.duration()),
        step.until().map(EndCondition::toString).orElse(null),
        fault.name(),
        fault.nodes().isEmpty() ? null : fault.nodes(),
        serialize(fault.action().parameters()));
  }

  private static Map<String, @Nullable Object> serialize(FaultParameters values) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    for (FaultParameter parameter : FaultParameter.values()) {
      Object value = values.get(parameter);
      if (!value.equals(parameter.defaultValue())) {
        members.put(
            parameter.key(),
            value instanceof Duration time
                ? (time.isNegative() ? "-" : "") + HumanDuration.format(time.abs())
                : value);
      }
    }
    return members;
  }

  private static SerializedTrigger serializeTrigger(Trigger.Event event, Duration delay) {
    String delayText = HumanDuration.format(delay);
    return switch (event) {
      case Trigger.LeaderChanged _ ->
          new SerializedTrigger("leader-changed", null, null, delayText, null);
      case Trigger.FaultStarted(String step) ->
          new SerializedTrigger("fault-started", step, null, delayText, null);
      case Trigger.FaultStopped(String step) ->
          new SerializedTrigger("fault-stopped", step, null, delayText, null);
      case Trigger.Observed(var observed, var step, var within) ->
          new SerializedTrigger(
              observed.label(), step, null, delayText, HumanDuration.format(within));
      case Trigger.MemberRequested(var request, var step) ->
          new SerializedTrigger(request.label(), step, null, delayText, null);
      case Trigger.NodeRestarted(var node) ->
          new SerializedTrigger("node-restarted", null, node, delayText, null);
    };
  }

  /**
   * Converts this representation to a step.
   *
   * @param values the parameters, each with a value of its type, except that durations are still
   *     text
   * @throws PlanException if it is invalid
   */
  FaultStep step(String errorLocation, Map<FaultParameter, Object> values) {
    String name = requireNonBlank(id, "id", errorLocation);
    String namedLocation = errorLocation + " ('" + name + "')";
    try {
      return new FaultStep(
          name,
          parseTrigger(),
          HumanDuration.parse(requireNonBlank(length, "for", namedLocation)),
          fault(namedLocation, parseDurations(values)),
          Optional.ofNullable(until).map(EndCondition::parse));
    } catch (PlanException e) {
      String message = String.valueOf(e.getMessage());
      throw message.startsWith(errorLocation)
          ? e
          : new PlanException(namedLocation + ": " + message, e.remedy());
    }
  }

  /** Parses and validates this step's fault. */
  private Fault fault(String errorLocation, FaultParameters givenParameters) {
    FaultSpec spec = FaultSpec.parse(requireNonBlank(fault, "fault", errorLocation));
    Optional<Variant> variant = spec.variant().or(() -> impliedVariant(spec));
    if (variant.isEmpty()) {
      throw new PlanException(
          "a plan must name an exact fault variant, but '" + spec + "' has several",
          "Choose one of " + String.join(", ", spec.kind().variantNames()) + ".");
    }
    List<String> targetNodes = Objects.requireNonNullElse(nodes, List.of());
    // Without its parameter, the name of a call fault can only be that of a custom fault.
    FaultKind kind =
        spec.kind().isCallFault() && !givenParameters.contains(FaultParameter.CALL_NUMBER)
            ? new CustomFault(spec.kind().label())
            : spec.kind();
    FaultAction action = kind.action(variant.get(), givenParameters);
    rejectInapplicable(givenParameters, action.parameters(), spec);
    return new Fault(action, variant.get(), targetNodes, spec.target());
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

  private static FaultParameters parseDurations(Map<FaultParameter, Object> values) {
    FaultParameters parsed = FaultParameters.NONE;
    for (Map.Entry<FaultParameter, Object> entry : values.entrySet()) {
      FaultParameter parameter = entry.getKey();
      Object value = entry.getValue();
      if (parameter.type() == Duration.class && value instanceof String text) {
        value =
            parameter == FaultParameter.CLOCK_OFFSET && text.startsWith("-")
                ? HumanDuration.parse(text.substring(1)).negated()
                : HumanDuration.parse(text);
      }
      parsed = parsed.with(parameter, value);
    }
    return parsed;
  }

  /**
   * Rejects keys that do not apply to the step's fault, which are as misleading as misspelled ones.
   */
  private static void rejectInapplicable(
      FaultParameters givenParameters, FaultParameters actionParameters, FaultSpec spec) {
    if (FAILPOINT_PARAMETERS.stream()
        .anyMatch(key -> givenParameters.contains(key) && !actionParameters.contains(key))) {
      throw new PlanException(
          "'timing', 'site', 'call' and 'optional' apply only to failpoints", "Remove them.");
    }
    for (FaultParameter parameter : FaultParameter.values()) {
      Object absent = parameter.defaultValue();
      if (!givenParameters.get(parameter).equals(absent)
          && actionParameters.get(parameter).equals(absent)) {
        throw new PlanException(
            "'" + parameter.key() + "' does not apply to " + spec, "Remove it.");
      }
    }
  }

  private Trigger parseTrigger() {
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
    String name = requireNonBlank(eventTrigger.event(), "event", "after");
    Trigger.Event event =
        switch (name) {
          case "leader-changed" -> new Trigger.LeaderChanged();
          case "fault-started" ->
              new Trigger.FaultStarted(requireNonBlank(eventTrigger.step(), "step", "after"));
          case "fault-stopped" ->
              new Trigger.FaultStopped(requireNonBlank(eventTrigger.step(), "step", "after"));
          case "node-restarted" -> new Trigger.NodeRestarted(eventTrigger.node());
          default ->
              MemberRequest.fromLabel(name)
                  .map(request -> parseMemberRequest(request, eventTrigger))
                  .orElseGet(() -> parseProtocolEvent(name, eventTrigger));
        };
    if (eventTrigger.within() != null && !(event instanceof Trigger.Observed)) {
      throw new PlanException("'within' does not apply to " + name, "Remove it.");
    }
    return new Trigger.After(event, parseOrZero(eventTrigger.delay()));
  }

  private static Trigger.Event parseMemberRequest(
      MemberRequest request, SerializedTrigger trigger) {
    if (trigger.node() != null) {
      throw new PlanException("'node' does not apply to " + request.label(), "Remove it.");
    }
    return new Trigger.MemberRequested(request, requireNonBlank(trigger.step(), "step", "after"));
  }

  private static Trigger.Observed parseProtocolEvent(String name, SerializedTrigger trigger) {
    ProtocolEvent event =
        ProtocolEvent.fromLabel(name)
            .orElseThrow(() ->
                new PlanException(
                    "unknown event '" + name + "'" + NearestName.hint(name, TRIGGER_EVENT_NAMES),
                    "Choose one of " + String.join(", ", TRIGGER_EVENT_NAMES) + "."));
    if (trigger.node() != null) {
      throw new PlanException("'node' does not apply to " + name, "Remove it.");
    }
    String within = trigger.within();
    return new Trigger.Observed(
        event,
        trigger.step(),
        within == null ? Trigger.Observed.DEFAULT_WAIT : HumanDuration.parse(within));
  }

  private static Duration parseOrZero(@Nullable String text) {
    return text == null ? Duration.ZERO : HumanDuration.parse(text);
  }

  private static String requireNonBlank(@Nullable String value, String key, String errorLocation) {
    if (value == null || value.isBlank()) {
      throw new PlanException(errorLocation + ": '" + key + "' is missing", "Add \"" + key + "\".");
    }
    return value;
  }
}
