package dev.faultline.harness.ledger;

import java.io.IOException;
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

/**
 * Takes away what harnesses that were killed have left behind.
 *
 * <p>It touches only what stands in the {@linkplain RunLedger ledger} of a harness that is dead, so
 * runs side by side never meet.
 */
public final class OrphanSweeper {

  private static final String OWNER = "owner";

  private final Path directory;
  private final Map<String, Sweeper> sweepers = new LinkedHashMap<>();

  public OrphanSweeper(Path directory, List<Sweeper> sweepers) {
    this.directory = directory;
    sweepers.forEach(sweeper -> this.sweepers.put(sweeper.kind(), sweeper));
  }

  /**
   * Sweeps, and returns a line for each thing that was taken away.
   *
   * @throws IOException if something is left that cannot be taken away; everything was tried
   */
  public List<String> sweep() throws IOException {
    List<String> ended = new ArrayList<>();
    List<IOException> failures = new ArrayList<>();
    if (!Files.isDirectory(directory)) {
      return ended;
    }
    try (DirectoryStream<Path> ledgers = Files.newDirectoryStream(directory, RunLedger::isLedger)) {
      for (Path ledger : ledgers) {
        try {
          sweep(ledger, ended, failures);
        } catch (NoSuchFileException unused) {
          // Its owner, or another sweeper, was quicker.
        } catch (IOException e) {
          failures.add(e);
        }
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getLast();
    }
    return ended;
  }

  /** Tries every line of a dead harness, and deletes its ledger if nothing is left for later. */
  private void sweep(Path ledger, List<String> ended, List<IOException> failures)
      throws IOException {
    if (RunLedger.isOpenHere(ledger)) {
      return;
    }
    List<List<String>> lines =
        pending(Files.readAllLines(ledger)).stream()
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    if (lines.isEmpty()
        || lines.stream().anyMatch(OrphanSweeper::isLivingOwner)
        || RunLedger.isLocked(ledger)) {
      return;
    }
    Set<String> later = new LinkedHashSet<>();
    int failuresBefore = failures.size();
    for (List<String> line : lines) {
      Sweeper sweeper = sweepers.get(line.getFirst());
      if (sweeper == null) {
        continue; // A remark, or torn when the harness was killed.
      }
      try {
        ended.addAll(sweeper.sweep(line.subList(1, line.size())));
      } catch (SweepPostponedException e) {
        later.add("cleanup postponed: " + e.getMessage());
      } catch (IOException e) {
        failures.add(e);
      } catch (RuntimeException e) {
        failures.add(new IOException(String.join(" ", line) + ": " + e, e));
      }
    }
    ended.addAll(later);
    if (later.isEmpty() && failures.size() == failuresBefore) {
      Files.deleteIfExists(ledger);
    }
  }

  /** Leaves out what the harness itself has taken away again. */
  private static List<String> pending(List<String> lines) {
    List<String> pending = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(RunLedger.OVER)) {
        int last = pending.lastIndexOf(line.substring(RunLedger.OVER.length()));
        if (last >= 0) {
          pending.remove(last);
        }
      } else {
        pending.add(line);
      }
    }
    return pending;
  }

  private static boolean isLivingOwner(List<String> line) {
    return line.getFirst().equals(OWNER) && ProcessTable.lives(line.subList(1, line.size()));
  }

  /** Takes away one kind of thing that a dead harness has left. */
  public interface Sweeper {

    /** Returns the word with which a ledger's lines of this kind begin. */
    String kind();

    /**
     * Takes away what a line of a dead harness's ledger names, if it is still there.
     *
     * @param words the line's words after the kind; the last one may be torn or missing
     * @return what was taken away, for people; empty if there was nothing left
     * @throws SweepPostponedException if it cannot be taken away now and is in no run's way; the
     *     ledger is kept
     * @throws IOException if it is still there and cannot be taken away; the ledger is then kept
     */
    List<String> sweep(List<String> words) throws IOException;
  }

  /**
   * Signals that what a dead harness has left cannot be taken away just now: what it stands on is
   * not there, or does not obey. It is in no run's way meanwhile; the ledger is kept for later.
   */
  public static final class SweepPostponedException extends IOException {

    private static final long serialVersionUID = 1L;

    public SweepPostponedException(String what, Throwable cause) {
      super(what, cause);
    }
  }
}
