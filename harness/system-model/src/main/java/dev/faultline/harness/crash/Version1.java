package dev.faultline.harness.crash;

import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.crash.DataFile.alignDown;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The first crash model, with which the runs of earlier releases are replayed. Names become durable
 * in order, and each file keeps a prefix of its changes. Its use of random numbers must not change.
 */
final class Version1 {
  private static final int MAX_CHANGES = 10_000;

  private Version1() {}

  /**
   * Returns the mark up to which a sync of a file or directory commits changes to names.
   *
   * @param path its current name
   * @param coversRename whether a rename of the file itself counts, and not only its creation
   */
  static long syncMark(List<NameChange> log, Path path, long inode, boolean coversRename) {
    Path name = path;
    for (NameChange change : log.reversed()) {
      Path current = name;
      if (((coversRename || !change.isRename()) && change.paths.contains(name))
          || change.paths.stream().anyMatch(each -> current.equals(each.getParent()))
          || (change.addsName() && change.affects(inode))) {
        return change.sequence + 1;
      }
      if (change.isRename()) {
        name = nameBefore(change, name);
      }
    }
    return 0;
  }

  /** Returns what {@code path} was called before one of the directories above it was renamed. */
  private static Path nameBefore(NameChange rename, Path path) {
    Path from = rename.paths.getFirst();
    Path to = rename.paths.getLast();
    if (path.startsWith(to)) {
      return from.resolve(to.relativize(path));
    }
    return rename.kind == NameChange.Kind.EXCHANGE && path.startsWith(from)
        ? to.resolve(from.relativize(path))
        : path;
  }

  static void trim(UnsyncedEntries entries) throws IOException {
    if (2 * entries.log().size() > MAX_CHANGES) {
      List<NameChange> steps = steps(entries.log());
      if (steps.size() > MAX_CHANGES) {
        entries.commit(steps.get(steps.size() / 2).sequence);
      }
    }
  }

  /** Lists a rename twice if it replaces a file. */
  private static List<NameChange> steps(List<NameChange> log) {
    List<NameChange> steps = new ArrayList<>();
    for (NameChange change : log) {
      steps.add(change);
      if (change.isRename() && change.backup != null) {
        steps.add(change);
      }
    }
    return steps;
  }

  /** Loses a random number of the newest changes, or all of them if {@code losesAll} is set. */
  static NameOutcome loseNames(List<NameChange> log, RandomGenerator random, boolean losesAll) {
    List<NameChange> steps = steps(log);
    int count = survivingCount(steps, random, losesAll);
    return new NameOutcome(
        log, change -> count == steps.size() || change.sequence < steps.get(count).sequence);
  }

  private static int survivingCount(List<?> log, RandomGenerator random, boolean losesAll) {
    return log.isEmpty() || losesAll || random.nextBoolean() ? 0 : random.nextInt(log.size() + 1);
  }

  /** Undoes a random number of a file's newest changes, and tears the oldest of those. */
  static void loseWrites(
      UnsyncedFile unsynced, RandomGenerator random, boolean losesAll, boolean reorders)
      throws IOException {
    List<UnsyncedWrite> log = unsynced.log();
    DataFile file = unsynced.file();
    if (unsynced.tearsAtPowerLoss()) {
      log.getLast().tearInside(file, random, log.getLast().atomicBytes());
      unsynced.restoreSyncedBlocks(log.getLast().sequence(), Long.MAX_VALUE);
      return;
    }
    List<UnsyncedWrite> lost = log.subList(survivingCount(log, random, losesAll), log.size());
    if (!lost.isEmpty()) {
      Map<Long, byte[]> outOfOrderBlocks =
          reorders && !losesAll ? pickBlocks(file, lost, random) : Map.of();
      for (UnsyncedWrite write : lost.subList(1, lost.size()).reversed()) {
        write.undo(file);
      }
      if (losesAll) {
        lost.getFirst().undo(file);
      } else {
        lost.getFirst().tear(file, random, lost.getFirst().atomicBytes());
      }
      unsynced.restoreSyncedBlocks(lost.getFirst().sequence(), Long.MAX_VALUE);
      file.writeBlocksAndResize(outOfOrderBlocks, file.length());
    }
  }

  /** Returns the current contents of a random half of the blocks that {@code writes} overwrote. */
  private static Map<Long, byte[]> pickBlocks(
      DataFile file, List<UnsyncedWrite> writes, RandomGenerator random) throws IOException {
    Map<Long, byte[]> blocks = new TreeMap<>();
    if (writes.stream().noneMatch(UnsyncedWrite::isTruncation)) {
      for (UnsyncedWrite write : writes) {
        long end = Math.min(write.to(), write.fileSizeBefore());
        for (long at = write.from(); at < end; at = alignDown(at) + BLOCK_BYTES) {
          blocks.put(at / BLOCK_BYTES, new byte[0]);
        }
      }
    }
    blocks.keySet().removeIf(unused -> random.nextBoolean());
    for (Map.Entry<Long, byte[]> block : blocks.entrySet()) {
      block.setValue(file.readBlock(block.getKey()));
    }
    return blocks;
  }
}
