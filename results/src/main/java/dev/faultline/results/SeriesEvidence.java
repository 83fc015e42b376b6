package dev.faultline.results;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.service.ServiceRule;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The evidence that a series of runs has gathered, and the rule by which a series passes. Random
 * faults can leave a single run inconclusive, so the verdict of a hunt or campaign depends on all
 * its runs. Immutable.
 *
 * @param conclusive the number of runs in which every check had evidence
 * @param faults the kinds of fault that took effect in those runs
 * @param inconclusive the number of runs that tested too little
 * @param reason why the first of those was inconclusive; empty if there is none
 * @param properties the properties of all runs together, with their evidence added up
 */
public record SeriesEvidence(
    long conclusive,
    List<String> faults,
    @JsonProperty(value = "weak", required = true) long inconclusive,
    String reason,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Property> properties) {

  public static final SeriesEvidence NONE = new SeriesEvidence(0, List.of(), 0, "", List.of());

  /**
   * Returns what one run has tested. A violation does not make a run conclusive, because it may be
   * an accepted one that kept the run from testing anything else. Only the recovery may then go
   * unchecked, as it does after every crash.
   */
  public static SeriesEvidence of(History history, List<CheckResult> results) {
    RunProperties run = RunProperties.of(results);
    // A series stores these for each run, and needs no sentence about what held.
    List<Property> properties =
        run.all().stream()
            .map(each ->
                each.status() == Property.Status.HELD
                    ? Property.held(each.name(), each.evidence())
                    : each)
            .toList();
    Optional<Property> missing =
        run.notShown().stream().filter(each -> each.cause() != Cause.VIOLATION).findFirst();
    if (missing.isPresent()) {
      return new SeriesEvidence(0, List.of(), 1, missing.get().detail(), properties);
    }
    List<String> effective =
        FaultWindows.of(history).windows().stream()
            .filter(fault -> fault.effect() == FaultWindow.Effect.EFFECTIVE)
            .map(FaultWindow::fault)
            .distinct()
            .sorted()
            .toList();
    return new SeriesEvidence(1, effective, 0, "", properties);
  }

  /** Returns the evidence of both series together. */
  public SeriesEvidence merge(SeriesEvidence other) {
    Map<String, Property> merged = new TreeMap<>();
    Stream.concat(properties.stream(), other.properties.stream())
        .forEach(property -> merged.merge(property.name(), property, SeriesEvidence::combine));
    return new SeriesEvidence(
        conclusive + other.conclusive,
        Stream.concat(faults.stream(), other.faults.stream()).distinct().sorted().toList(),
        inconclusive + other.inconclusive,
        reason.isEmpty() ? other.reason : reason,
        List.copyOf(merged.values()));
  }

  private static Property combine(Property first, Property next) {
    if (precedence(first) != precedence(next)) {
      return precedence(first) > precedence(next) ? first : next;
    }
    // The result must not depend on how the runs were divided into shards.
    Property example =
        Collections.max(List.of(first, next), Comparator.comparing(Property::detail));
    return new Property(
        first.name(),
        first.status(),
        first.evidence() + next.evidence(),
        example.cause(),
        example.detail());
  }

  /** A run in which a property held makes up only for runs that could have been replaced. */
  private static int precedence(Property property) {
    Cause cause = property.cause();
    if (cause == null) {
      return property.status() == Property.Status.VIOLATED ? 4 : 2;
    }
    if (cause == Cause.RARE || cause == Cause.VIOLATION) {
      return 0;
    }
    return cause.allowsReplacement() ? 1 : 3;
  }

  /** Returns only the properties, for a run that is reported as a finding and so does not count. */
  public SeriesEvidence uncounted() {
    return new SeriesEvidence(0, List.of(), 0, "", properties);
  }

  /** Describes a property that held in no run, despite too many attempts for that to be chance. */
  public Optional<String> describeUnshownProperty() {
    return properties.stream()
        .filter(each -> each.cause() != null && each.evidence() >= Property.MIN_CONCLUSIVE_ATTEMPTS)
        .findFirst()
        .map(each -> "no run showed '" + each.name() + "': " + each.detail());
  }

  /** Describes what the series must still test before it can pass; empty if nothing is missing. */
  public Optional<String> describeGap(List<String> requestedFaults) {
    if (conclusive == 0) {
      return Optional.of(
          inconclusive == 0
              ? "no run finished in time; raise --time-limit, or shorten the runs with --duration"
              : "no run was conclusive: " + reason);
    }
    return requestedFaults.stream()
        .filter(kind -> !faults.contains(kind))
        .findFirst()
        .map(kind -> "no conclusive run had the fault " + kind + "; raise --duration")
        .or(this::describeUnshownProperty)
        .or(this::describeOutage);
  }

  /** No violation excuses an outage in its run. The rule for service already excuses a crash. */
  private Optional<String> describeOutage() {
    return properties.stream()
        .filter(ServiceRule::hasReported)
        .findFirst()
        .map(each -> "in a run, " + each.detail());
  }

  /**
   * Returns the verdict of a series: that of its worst run, and UNKNOWN at best if it has a gap.
   *
   * @param runs the codes of the runs that were neither replaced nor accepted
   */
  public static ExitCode verdict(Collection<ExitCode> runs, boolean hasGap) {
    return ExitCode.worst(
        List.of(ExitCode.worst(runs), hasGap ? ExitCode.UNKNOWN : ExitCode.VALID));
  }
}
