package dev.faultline.harness.ledger;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Removes the resources that killed harness processes left behind.
 *
 * <p>It touches only resources listed in the {@linkplain RunLedger ledger} of a dead harness, so
 * concurrent runs do not interfere.
 */
public final class OrphanSweeper {

  private static final String OWNER_LINE_KIND = "owner";

  private final Path ledgerDirectory;
  private final Map<String, Sweeper> sweepers = new LinkedHashMap<>();

  public OrphanSweeper(Path ledgerDirectory, List<Sweeper> sweepers) {
    this.ledgerDirectory = ledgerDirectory;
    sweepers.forEach(sweeper -> this.sweepers.put(sweeper.kind(), sweeper));
  }

  /**
   * Cleans up after all dead harnesses, and returns a description of each removed resource and each
   * postponed cleanup.
   *
   * @throws IOException if a resource could not be removed; all removals are still attempted
   */
  public List<String> sweep() throws IOException {
    List<String> removed = new ArrayList<>();
    List<IOException> failures = new ArrayList<>();
    if (!Files.isDirectory(ledgerDirectory)) {
      return removed;
    }
    try (DirectoryStream<Path> ledgers =
        Files.newDirectoryStream(ledgerDirectory, RunLedger::isLedger)) {
      for (Path ledger : ledgers) {
        try {
          sweep(ledger, removed, failures);
        } catch (NoSuchFileException _) {
          // Its owner or another sweeper has just deleted it.
        } catch (IOException e) {
          failures.add(e);
        }
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getLast();
    }
    return removed;
  }

  /**
   * If the ledger's owner is dead, processes every line, and deletes the ledger unless a cleanup
   * failed or was postponed.
   */
  private void sweep(Path ledger, List<String> removed, List<IOException> failures)
      throws IOException {
    if (RunLedger.isOpenInThisJvm(ledger)) {
      return;
    }
    List<List<String>> lines =
        pending(Files.readAllLines(ledger)).stream()
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    if (lines.isEmpty() || hasOwner(lines, ProcessTable::isAlive)) {
      return;
    }
    boolean isWritable = Files.isWritable(ledger);
    try (FileChannel channel = FileChannel.open(ledger, isWritable ? WRITE : READ)) {
      // An owner that is stuck on its own mount keeps the lock until the sweep aborts the mount.
      boolean maySweep =
          hasOwner(lines, ProcessTable::isStuck) || tryLock(channel, /* shared= */ !isWritable);
      if (maySweep && Files.exists(ledger)) {
        removeResources(ledger, lines, removed, failures);
      }
    }
  }

  /** Returns false if the owner, in another pid namespace, or another sweeper holds the lock. */
  private static boolean tryLock(FileChannel ledger, boolean shared) {
    try {
      return ledger.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException _) {
      return false;
    } catch (IOException _) {
      return true; // The file system has no locks.
    }
  }

  private void removeResources(
      Path ledger, List<List<String>> lines, List<String> removed, List<IOException> failures)
      throws IOException {
    Set<String> postponed = new LinkedHashSet<>();
    int failuresBefore = failures.size();
    for (List<String> line : lines) {
      Sweeper sweeper = sweepers.get(line.getFirst());
      if (sweeper == null) {
        continue; // A remark, or a line truncated when the harness was killed.
      }
      try {
        removed.addAll(sweeper.sweep(line.subList(1, line.size())));
      } catch (SweepPostponedException e) {
        postponed.add("cleanup postponed: " + e.getMessage());
      } catch (IOException e) {
        failures.add(e);
      } catch (RuntimeException e) {
        failures.add(new IOException(String.join(" ", line) + ": " + e, e));
      }
    }
    removed.addAll(postponed);
    if (postponed.isEmpty() && failures.size() == failuresBefore) {
      Files.deleteIfExists(ledger);
    }
  }

  /** Returns {@code lines} without the resources that the harness recorded as removed. */
  private static List<String> pending(List<String> lines) {
    List<String> pending = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(RunLedger.REMOVED_PREFIX)) {
        int last = pending.lastIndexOf(line.substring(RunLedger.REMOVED_PREFIX.length()));
        if (last >= 0) {
          pending.remove(last);
        }
      } else {
        pending.add(line);
      }
    }
    return pending;
  }

  private static boolean hasOwner(List<List<String>> lines, Predicate<List<String>> state) {
    return lines.stream()
        .anyMatch(line ->
            line.getFirst().equals(OWNER_LINE_KIND) && state.test(line.subList(1, line.size())));
  }

  /** Removes one kind of resource that a dead harness left behind. */
  public interface Sweeper {

    /** Returns the first word of the ledger lines that this sweeper handles. */
    String kind();

    /**
     * Removes the resource named by one line of a dead harness's ledger, if it still exists.
     *
     * @param fields the words of the line after the kind; the last may be truncated or missing
     * @return descriptions of the removed resources; empty if there were none
     * @throws SweepPostponedException if the resource cannot be removed now but does not interfere
     *     with other runs; the ledger is kept
     * @throws IOException if the resource still exists and cannot be removed; the ledger is kept
     */
    List<String> sweep(List<String> fields) throws IOException;
  }

  /**
   * Signals that a leftover resource cannot be removed now, because the service that holds it is
   * unavailable or fails. The resource does not interfere with other runs, and the ledger is kept
   * for a later attempt.
   */
  public static final class SweepPostponedException extends IOException {

    public SweepPostponedException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
