package dev.faultline.results;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Describes what a run's power losses did, and on which file systems that can happen. */
public final class DiskLossText {
  private static final int MAX_LOSSES = 3;

  private DiskLossText() {}

  /** Returns one or two sentences; empty if nothing was lost. */
  public static String describe(DiskLosses all) {
    if (all.losses().isEmpty()) {
      return "";
    }
    if (all.needsPosix()) {
      return "Only POSIX permits this run: it lost %s, which ext4, XFS and btrfs would have kept."
          .formatted(all.losses().getFirst().describe());
    }
    List<String> phrases = all.losses().stream().map(DiskLoss::describe).distinct().toList();
    List<String> shown = new ArrayList<>(phrases.stream().limit(MAX_LOSSES).toList());
    if (phrases.size() > MAX_LOSSES) {
      shown.add(phrases.size() - MAX_LOSSES + " more");
    }
    String lost = "Lost with the power: " + String.join("; ", shown) + ". ";
    if (all.fileSystems().isEmpty()) {
      return lost + "Each can happen on ext4, XFS or btrfs, but not all on the same one.";
    }
    Set<FileSystemType> others = EnumSet.range(FileSystemType.EXT4, FileSystemType.BTRFS);
    others.removeAll(all.fileSystems());
    return lost
        + "This run can happen on "
        + list(all.fileSystems())
        + (others.isEmpty()
            ? "."
            : ". "
                + list(others)
                + " may show the bug in other ways; hunt with --disk-model to find out.");
  }

  private static String list(Collection<FileSystemType> types) {
    return ScreenText.joinWithAnd(types.stream().map(FileSystemType::label).toList());
  }
}
