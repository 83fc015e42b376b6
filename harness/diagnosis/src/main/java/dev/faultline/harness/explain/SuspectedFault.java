package dev.faultline.harness.explain;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.FaultSuppressor;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.InjectedFault.Kind;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.story.NearbyStalls;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A fault that may be necessary for the violation.
 *
 * @param without the variation that lacks only this fault
 */
record SuspectedFault(String description, Branches without) {

  /** The most planned faults, and the most random faults of one kind, that are tested singly. */
  private static final int MAX_PLANNED = 8;

  private static final int MAX_PER_KIND = 3;

  /** One power loss can affect several files on each node. */
  private static final int MAX_LOST_FILES = 6;

  /** The background faults that only the Java simulator has. */
  private static final Set<SimulatorFault> THREAD_FAULTS =
      EnumSet.of(
          SimulatorFault.RACE, SimulatorFault.THREAD_STALLS, SimulatorFault.STATIC_FIELD_RACES);

  /** Returns the faults before the violation of a replay, with the most likely causes first. */
  static List<SuspectedFault> allIn(Replay replay, TraceAnalysis trace) {
    List<SuspectedFault> suspects =
        new ArrayList<>(plannedFaultSuspects(replay, trace.faultsOnPath()));
    suspects.addAll(threadStalls(replay));
    for (Kind kind : List.of(Kind.POWER_LOSS, Kind.LOST_WRITE, Kind.STALL, Kind.DROP, Kind.DELAY)) {
      suspects.addAll(injected(replay, kind, trace.losses()));
    }
    suspects.addAll(background(replay));
    return suspects;
  }

  private static List<SuspectedFault> plannedFaultSuspects(
      Replay replay, List<FaultWindow> likely) {
    Violation violation = replay.violation();
    List<String> steps = replay.candidate().plan().steps().stream().map(FaultStep::id).toList();
    List<FaultWindow> faults =
        FindingMatcher.faultsBefore(violation).filter(each -> steps.contains(each.id())).toList();
    return faults.reversed().stream()
        .sorted(Comparator.comparing(fault -> !likely.contains(fault)))
        .limit(MAX_PLANNED)
        .sorted(Comparator.comparingInt(FaultWindow::startEvent))
        .map(fault ->
            new SuspectedFault(
                describe(fault),
                Branches.withoutFault(
                    replay.candidate().withoutStepsInSameSetup(List.of(fault.id())),
                    NodeWatch.NONE,
                    replay.offsetNanos() + violation.history().timeNanos(fault.startEvent()))))
        .toList();
  }

  /**
   * Returns the last few faults of a kind, and all of them together if there are several. Of delays
   * and stalls, the longest are the most likely to matter, and of lost files, the first of {@code
   * rankedLosses}.
   */
  private static List<SuspectedFault> injected(
      Replay replay, Kind kind, List<SuspectedLoss> rankedLosses) {
    List<InjectedFault> all =
        replay.capture().faults().stream().filter(fault -> fault.kind() == kind).toList();
    List<SuspectedFault> suspects = new ArrayList<>();
    int max = kind == Kind.LOST_WRITE ? MAX_LOST_FILES : MAX_PER_KIND;
    boolean isFrequent = all.size() > max;
    if (isFrequent) {
      suspects.add(allOfKind(replay, kind, all.size()));
    }
    Stream.concat(
            rankedLosses.stream()
                .flatMap(
                    loss -> all.stream().filter(fault -> loss.is(fault, replay.offsetNanos()))),
            all.reversed().stream())
        .distinct()
        .sorted(Comparator.comparingLong(fault -> -fault.durationNanos()))
        .limit(isFrequent && (kind == Kind.DELAY || kind == Kind.DROP) ? 1 : max)
        .sorted(Comparator.comparingLong(InjectedFault::nanos))
        .forEach(fault -> suspects.add(single(replay, fault)));
    return suspects;
  }

  /**
   * Returns a suspect for each function in which a thread stalled near the violation, and one for
   * all stalls.
   */
  private static List<SuspectedFault> threadStalls(Replay replay) {
    Violation violation = replay.violation();
    List<InjectedFault> all =
        replay.capture().faults().stream()
            .filter(fault -> fault.kind() == Kind.THREAD_STALL)
            .toList();
    NearbyStalls nearby =
        new NearbyStalls(violation.history(), violation.invocations(), violation.nanos());
    Map<String, SuspectedFault> byFunction = new LinkedHashMap<>();
    for (InjectedFault stall : nearby.among(all, each -> each.nanos() - replay.offsetNanos())) {
      byFunction.putIfAbsent(stall.subject(), single(replay, stall));
    }
    List<SuspectedFault> suspects = new ArrayList<>(byFunction.values());
    if (all.size() > 1
        && replay.platform() == Platform.LINUX_SIMULATOR) { // For Java, background() has them.
      suspects.add(allOfKind(replay, Kind.THREAD_STALL, all.size()));
    }
    return suspects;
  }

  private static SuspectedFault single(Replay replay, InjectedFault fault) {
    return new SuspectedFault(
        describe(fault, fault.nanos() - replay.offsetNanos()),
        // The branch follows the fault, so that the fault is the same in every run.
        Branches.withoutFault(
            replay.candidate(), new FaultSuppressor(fault.kind(), fault), fault.nanos() + 1));
  }

  private static SuspectedFault allOfKind(Replay replay, Kind kind, int count) {
    return new SuspectedFault(
        "all %s %s".formatted(NumberText.count(count), pluralDescription(kind)),
        Branches.withoutFault(
            replay.candidate(), new FaultSuppressor(kind, null), replay.mainPhaseNanos()));
  }

  private static String pluralDescription(Kind kind) {
    return switch (kind) {
      case DELAY -> "random message delays";
      case DROP -> "random message losses";
      case STALL -> "stalled syncs";
      case THREAD_STALL -> "thread stalls";
      case POWER_LOSS -> "brief power losses";
      case LOST_WRITE -> "losses of unsynced changes to files";
    };
  }

  static String describe(FaultWindow fault) {
    return "%s at %s s (%s)"
        .formatted(
            ScreenText.withPlainSpaces(FaultDescription.describe(fault)),
            NumberText.seconds(fault.startNanos()),
            fault.id());
  }

  static String describe(InjectedFault fault, long runClockNanos) {
    String duration = Times.duration(fault.durationNanos());
    String link =
        MessageLog.displayName(fault.node()) + " to " + MessageLog.displayName(fault.subject());
    String description =
        switch (fault.kind()) {
          case DELAY -> "a delay of %s from %s".formatted(duration, link);
          case DROP -> "the loss of a message from " + link;
          case STALL -> "a sync on %s that stalls for %s".formatted(fault.node(), duration);
          case THREAD_STALL ->
              "thread stalls in %s, starting on %s".formatted(fault.subject(), fault.node());
          case POWER_LOSS -> "a brief power loss on " + fault.node();
          case LOST_WRITE ->
              "the loss of the unsynced changes to %s on %s"
                  .formatted(fault.subject(), fault.node());
        };
    return description + " at " + NumberText.seconds(runClockNanos) + " s";
  }

  /** Returns the enabled background faults that can only be disabled for a whole run. */
  private static List<SuspectedFault> background(Replay replay) {
    Set<SimulatorFault> faults = EnumSet.noneOf(SimulatorFault.class);
    faults.addAll(replay.capture().enabledFaults());
    if (replay.platform() == Platform.IN_PROCESS_SIMULATOR) {
      faults.removeAll(THREAD_FAULTS);
      faults.removeAll(List.of(SimulatorFault.LOSS, SimulatorFault.DELAY));
    } else {
      faults.retainAll(replay.platform() == Platform.LINUX_SIMULATOR ? List.of() : THREAD_FAULTS);
    }
    Stream.of(
            SimulatorFault.WRITE_REORDERING,
            SimulatorFault.LOST_RENAMES,
            SimulatorFault.HALF_OPEN_CONNECTIONS)
        .filter(replay.capture().enabledFaults()::contains)
        .forEach(faults::add);
    return faults.stream()
        .map(fault ->
            new SuspectedFault(
                "the background fault '" + fault.label() + "'",
                Branches.withoutFault(
                    without(replay.candidate(), fault), NodeWatch.NONE, replay.mainPhaseNanos())))
        .toList();
  }

  private static Candidate without(Candidate candidate, SimulatorFault fault) {
    return candidate.with(
        SimulatorFaultOptions.WITHOUT,
        Stream.concat(candidate.scenario().simulatorFaults().disabled().stream(), Stream.of(fault))
            .distinct()
            .toList());
  }
}
