package dev.faultline.harness.explain;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.results.text.NumberText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The loss of one file's unsynced changes, with the reasons to blame it for a violation.
 *
 * @param acknowledgedChange a lost change that was made during a successful operation of the
 *     evidence
 * @param isOnFailedNode whether its node crashed or gave the impossible result
 * @param isNamedInError whether the finding or that node's last log lines name the file
 */
record SuspectedLoss(
    DiskLog.PowerLoss powerLoss,
    DiskLog.Loss loss,
    Optional<DiskLog.Call> acknowledgedChange,
    boolean isOnFailedNode,
    boolean isNamedInError) {
  /**
   * Returns the losses before a violation, the most suspicious first, and otherwise the latest.
   *
   * @param invocations the operations to explain
   * @param traces how nodes handled them, by history position
   * @param errorText the finding's claim, and the last lines that the failed nodes logged
   */
  static List<SuspectedLoss> rank(
      Violation violation,
      List<Integer> invocations,
      Map<Integer, OperationTrace> traces,
      DiskLog disk,
      String errorText) {
    History history = violation.history();
    List<Integer> writers =
        invocations.stream()
            .filter(each -> !violation.impossibleInvocation().equals(Optional.of(each)))
            .toList();
    Set<DiskLog.Call> beforeResponses = new HashSet<>();
    for (int writer : writers) {
      OperationTrace trace = traces.get(history.place(writer));
      if (trace != null) {
        trace.diskCalls().stream()
            .filter(call -> isDuringSuccess(call, history, writer))
            .forEach(beforeResponses::add);
      }
    }
    List<SuspectedLoss> all = new ArrayList<>();
    for (DiskLog.PowerLoss powerLoss : disk.powerLosses().reversed()) {
      if (powerLoss.nanos() > violation.nanos()) {
        continue;
      }
      boolean isOnFailedNode = violation.nodes().contains(powerLoss.node());
      for (DiskLog.Loss loss : powerLoss.losses()) {
        String name = loss.file().file().substring(loss.file().file().lastIndexOf('/') + 1);
        boolean isNamed =
            Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])")
                .matcher(errorText)
                .find();
        Optional<DiskLog.Call> change =
            lostChanges(loss)
                .filter(beforeResponses::contains)
                .findFirst()
                .or(() ->
                    writers.stream()
                        .flatMap(each ->
                            loss.writes().stream()
                                .filter(call -> isDuringSuccess(call, history, each)))
                        .findFirst());
        all.add(
            new SuspectedLoss(powerLoss, loss, change, isOnFailedNode, isOnFailedNode && isNamed));
      }
    }
    all.sort(
        Comparator.<SuspectedLoss, Boolean>comparing(each -> each.acknowledgedChange.isPresent())
            .thenComparing(
                each -> each.acknowledgedChange.filter(beforeResponses::contains).isPresent())
            .thenComparing(
                each -> each.acknowledgedChange.filter(DiskLog.Call::isWrite).isPresent())
            .thenComparing(SuspectedLoss::isNamedInError)
            .thenComparing(SuspectedLoss::isOnFailedNode)
            .thenComparing(each -> each.loss.hadData())
            .reversed());
    return all;
  }

  /** Returns the lost writes, and then the first lost change unless it only preallocated space. */
  private static Stream<DiskLog.Call> lostChanges(DiskLog.Loss loss) {
    return Stream.concat(
        loss.writes().stream(),
        loss.change().filter(call -> loss.hadData() || !call.name.equals("resize")).stream());
  }

  private static boolean isDuringSuccess(DiskLog.Call call, History history, int invocation) {
    int completion = history.counterpart(invocation);
    return completion >= 0
        && history.type(completion) == EventType.OK
        && history.timeNanos(invocation) <= call.nanos
        && call.nanos <= history.timeNanos(completion);
  }

  /** Returns whether it lost an acknowledged change, or preceded the failure of its node. */
  boolean explains(Violation violation) {
    return acknowledgedChange.isPresent() || (isOnFailedNode && violation.invocations().isEmpty());
  }

  /**
   * Returns the lost change with the most informative stack, preferring a write to a preallocation.
   */
  Optional<DiskLog.Call> decisiveChange() {
    return acknowledgedChange.or(() -> loss.writes().stream().findFirst()).or(loss::change);
  }

  /**
   * Returns whether this is {@code fault}, whose clock is {@code offsetNanos} ahead of the run's.
   */
  boolean is(InjectedFault fault, long offsetNanos) {
    return fault.kind() == InjectedFault.Kind.LOST_WRITE
        && fault.nanos() - offsetNanos == powerLoss.nanos()
        && fault.node().equals(powerLoss.node())
        && fault.subject().equals(loss.file().file());
  }

  String describe() {
    return "%s lost power at %s s. %s"
        .formatted(powerLoss.node(), NumberText.seconds(powerLoss.nanos()), loss.file().summary());
  }
}
