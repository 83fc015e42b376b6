package dev.faultline.harness.process;

import dev.faultline.harness.ledger.OrphanSweeper.SweepPostponedException;
import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.ledger.ProcessTable;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Kills the processes that a crashed run left behind, and never one that only reuses a pid. */
public final class ProcessSweeper implements Sweeper {

  private static final String LEDGER_ENTRY_KIND = "process";

  /** Tags a ledger line that holds a {@code ProcessMarker} instead of a pid. */
  private static final String MARKED = "marked";

  private static final long KILL_TIMEOUT_SECONDS = 10;

  /**
   * Notes that {@code process} belongs to a run. Call it before anything else is done with the
   * process.
   */
  static void register(RunLedger ledger, ProcessHandle process, String displayName)
      throws IOException {
    String start = ProcessTable.startTime(process.pid()).orElse("0");
    ledger.register(LEDGER_ENTRY_KIND, Long.toString(process.pid()), start, displayName);
  }

  /** Records that processes with {@code marker} belong to a run. Call it before any is started. */
  static void register(RunLedger ledger, ProcessMarker marker, String displayName)
      throws IOException {
    ledger.register(LEDGER_ENTRY_KIND, MARKED, Long.toString(marker.value()), displayName);
  }

  @Override
  public String kind() {
    return LEDGER_ENTRY_KIND;
  }

  @Override
  public List<String> sweep(List<String> fields) throws IOException {
    if (fields.size() > 1 && fields.getFirst().equals(MARKED)) {
      return sweepMarked(fields.get(1), String.join(" ", fields.subList(2, fields.size())));
    }
    if (!ProcessTable.isAlive(fields)) {
      return List.of();
    }
    long pid = Long.parseLong(fields.get(0));
    String displayName = fields.size() > 2 ? fields.get(2) : "";
    Set<ProcessHandle> killed =
        ProcessHandle.of(pid).map(process -> new ProcessTree(process).kill()).orElse(Set.of());
    if (!ProcessTree.allExitWithin(killed, KILL_TIMEOUT_SECONDS)) {
      throw new IOException(
          "process %s (%s) from an earlier run is still running after SIGKILL; kill it manually"
              .formatted(pid, displayName));
    }
    return List.of(displayName + " (process " + pid + ")");
  }

  private static List<String> sweepMarked(String markerText, String displayName)
      throws IOException {
    Optional<ProcessMarker> marker = ProcessMarker.parse(markerText);
    if (marker.isEmpty()) {
      return List.of();
    }
    try {
      return marker.get().killAll(KILL_TIMEOUT_SECONDS).stream()
          .map(process -> displayName + " (process " + process.pid() + ")")
          .toList();
    } catch (IOException e) {
      throw new SweepPostponedException(displayName + ": " + e.getMessage(), e);
    }
  }
}
