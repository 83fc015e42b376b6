package dev.faultline.checkers.faults;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the power losses of a run did to its disks.
 *
 * @param losses the distinct losses; first those that the fewest file systems can have
 */
public record DiskLosses(List<DiskLoss> losses) {

  /** The function of the nemesis event that records one power loss of one node. */
  public static final String EVENT_FUNCTION = "disk-loss";

  private static final String LOSSES = "losses";

  public DiskLosses {
    losses =
        losses.stream()
            .distinct()
            .sorted(Comparator.comparingInt(loss -> loss.fileSystems().size()))
            .toList();
  }

  /**
   * Returns the losses that {@code history} records up to the end of the evidence of the first
   * violation. Earlier releases recorded none.
   */
  public static DiskLosses beforeViolation(History history, List<CheckResult> results) {
    return beforeViolation(history, results, Long.MAX_VALUE);
  }

  /** Returns only those losses before the violation that are not later than {@code lastNanos}. */
  public static DiskLosses beforeViolation(
      History history, List<CheckResult> results, long lastNanos) {
    int end =
        results.stream()
            .filter(result -> result.verdict() instanceof Verdict.Invalid)
            .limit(1)
            .flatMap(result -> result.violations().stream().limit(1))
            .flatMap(finding -> finding.events().stream())
            .filter(event -> event < history.size())
            .mapToInt(event -> Math.max(event, history.counterpart(event)))
            .max()
            .orElse(history.size());
    List<DiskLoss> losses = new ArrayList<>();
    for (int event = 0; event < end && history.timeNanos(event) <= lastNanos; event++) {
      if (history.process(event) < 0 && history.f(event).equals(EVENT_FUNCTION)) {
        Members.elements(history.value(event), LOSSES)
            .forEach(loss -> DiskLoss.read(loss).ifPresent(losses::add));
      }
    }
    return new DiskLosses(losses);
  }

  /** Returns the value of the event that records these losses on {@code node}. */
  public Json eventValue(String node) {
    return new Json.Obj(Map.of("node", Json.of(node)))
        .with(LOSSES, new Json.Array(losses.stream().map(DiskLoss::json).toList()));
  }

  /** Returns those of ext4, XFS and btrfs on which all of the losses can happen. */
  public Set<FileSystemType> fileSystems() {
    Set<FileSystemType> common = EnumSet.complementOf(EnumSet.of(FileSystemType.POSIX));
    losses.forEach(loss -> common.retainAll(loss.fileSystems()));
    return common;
  }

  /** Returns whether one of the losses can happen on none of ext4, XFS and btrfs. */
  public boolean needsPosix() {
    return losses.stream().anyMatch(loss -> loss.fileSystems().size() == 1);
  }
}
