package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a run went through, or what a finding needs. Immutable.
 *
 * <p>Most names are kinds of fault. A name with a blank is a detail: a call site, or a file that
 * lost unsynced changes. A fault that restarts a node also counts as a kill, so weaker faults are a
 * subset of stronger ones. The names feed identifiers, and must not change.
 */
public record Conditions(@JsonValue List<String> names) {
  public static final Conditions NONE = new Conditions(List.of());
  public static final String KILL = BackgroundFault.KILL;
  public static final String POWER_LOSS = "power-loss";
  public static final String IO_ERROR = BackgroundFault.IO_ERROR;

  /** The kinds that damage a node's data, and after which it may restart. */
  public static final List<String> DAMAGING = List.of(POWER_LOSS, "corrupt", IO_ERROR);

  private static final List<String> RESTARTING = List.of(POWER_LOSS, "corrupt", "upgrade");

  private static final List<String> TIMING =
      List.of(KILL, BackgroundFault.PAUSE, BackgroundFault.NETWORK, "stall");

  /** Bounds the number of {@link #subsets}. */
  private static final int MAX_NEEDED_KINDS = 6;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Conditions {
    names = List.copyOf(new TreeSet<>(names));
  }

  public static Conditions of(String... names) {
    return new Conditions(List.of(names));
  }

  /** Returns the conditions that one fault creates. */
  public static Conditions ofFault(String kind, String variant) {
    String name =
        switch (kind) {
          case "partition", "disconnect", "slow", "lossy", "reset", "bandwidth", "slice" ->
              "network";
          case "call-crash" -> KILL;
          case "disk", "failpoint" ->
              switch (variant) {
                case "lost-writes", "power-loss" -> POWER_LOSS;
                case "crash" -> KILL;
                case "full", "error" -> IO_ERROR;
                case "slow", "stall", "stall-leader" -> "stall";
                default -> "";
              };
          default -> kind;
        };
    return name.isEmpty()
        ? NONE
        : new Conditions(RESTARTING.contains(name) ? List.of(name, KILL) : List.of(name));
  }

  static Conditions of(History history, List<CheckResult> results) {
    FaultWindows faults = FaultWindows.of(history);
    int end = endOfEvidence(history, results);
    List<String> names = new ArrayList<>();
    for (FaultWindow fault : faults.windows()) {
      FaultAttributes attributes = fault.attributes();
      boolean hasActed =
          fault.fault().equals("failpoint")
              ? fault.effect() == FaultWindow.Effect.EFFECTIVE
              : fault.effect() != FaultWindow.Effect.SKIPPED;
      if (hasActed && fault.startEvent() <= end) {
        names.addAll(ofFault(fault.fault(), attributes.variant()).names);
        if (attributes.restarts()) {
          names.add(KILL);
        }
        // A missing sync shows at many sites, so the file identifies it instead.
        if (!attributes.site().isEmpty() && !attributes.variant().equals(POWER_LOSS)) {
          names.add("at " + attributes.site().replaceFirst("@\\w+$", ""));
        }
      }
    }
    if (faults.phases().stream()
        .anyMatch(phase -> phase.name().equals(Phase.POWER_FAILED) && phase.event() <= end)) {
      names.addAll(List.of(POWER_LOSS, KILL));
    }
    UnplannedFault.factsIn(history)
        .forEach((event, fault) -> {
          if (event <= end) {
            names.add(fault.kind());
          }
        });
    DiskLosses losses = DiskLosses.beforeViolation(history, results);
    if (losses.needsPosix()) {
      names.add("posix-only-loss"); // Accepting it must not accept a loss on a real file system.
    }
    losses
        .losses()
        .forEach(loss ->
            names.add("with unsynced " + loss.file().replaceAll("[a-f]*\\d[\\da-f]*", "N")));
    return new Conditions(names);
  }

  /**
   * Returns the event by which each kind of violation had occurred. Later faults cannot be a cause.
   */
  private static int endOfEvidence(History history, List<CheckResult> results) {
    Map<String, Integer> firstByKind = new TreeMap<>();
    for (CheckResult result : results) {
      for (Finding violation : result.violations()) {
        // Without an impossible result, the evidence may consist only of what was lost later.
        int end =
            violation.impossibleEvent() == null
                ? history.size()
                : violation.events().stream()
                    .mapToInt(event ->
                        event < history.size()
                            ? Math.max(event, history.counterpart(event))
                            : event)
                    .max()
                    .orElse(history.size());
        firstByKind.merge(
            result.checker() + violation.kind() + violation.about().which(), end, Math::min);
      }
    }
    return firstByKind.values().stream().max(Integer::compare).orElse(history.size());
  }

  public boolean includes(Conditions other) {
    return names.containsAll(other.names);
  }

  boolean isWeakerThan(Conditions other) {
    return other.includes(this) && !equals(other);
  }

  Conditions intersection(Conditions other) {
    return new Conditions(names.stream().filter(other.names::contains).toList());
  }

  public Conditions minus(Conditions other) {
    return new Conditions(names.stream().filter(name -> !other.names.contains(name)).toList());
  }

  public Conditions plus(Conditions other) {
    return new Conditions(Stream.concat(names.stream(), other.names.stream()).toList());
  }

  /** Returns whether these faults change only when things happen, and damage no data. */
  public boolean changeOnlyTiming() {
    return TIMING.containsAll(kinds().names);
  }

  /** Returns these conditions without their details. */
  public Conditions kinds() {
    return new Conditions(names.stream().filter(name -> !name.contains(" ")).toList());
  }

  /** Returns as many of the {@link #kinds} as a finding can need. */
  Conditions boundedKinds() {
    return new Conditions(kinds().names.stream().limit(MAX_NEEDED_KINDS).toList());
  }

  List<String> details() {
    return names.stream().filter(name -> name.contains(" ")).toList();
  }

  /** Returns the kinds that no other implies. */
  public List<String> independentKinds() {
    return kinds().names.stream()
        .filter(name -> !name.equals(KILL) || Collections.disjoint(names, RESTARTING))
        .toList();
  }

  /**
   * Returns everything that a finding of such a run may need: some kinds, and at most one detail.
   */
  List<Conditions> subsets() {
    List<Conditions> subsets = new ArrayList<>(List.of(NONE));
    for (String kind : kinds().names) {
      subsets.addAll(
          subsets.stream()
              .filter(each -> each.names.size() < MAX_NEEDED_KINDS)
              .map(new Conditions(List.of(kind))::plus)
              .toList());
    }
    List<Conditions> ofKinds = List.copyOf(subsets);
    for (String detail : details()) {
      ofKinds.stream().map(new Conditions(List.of(detail))::plus).forEach(subsets::add);
    }
    return subsets;
  }

  /** Returns a text such as {@code pause and power-loss with unsynced log}. */
  public String describe() {
    List<String> kinds =
        independentKinds().stream()
            .map(kind -> kind.equals("network") ? "network faults" : kind)
            .toList();
    return (ScreenText.joinWithAnd(kinds) + " " + String.join(" ", details())).strip();
  }
}
