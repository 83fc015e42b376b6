package dev.faultline.raft.consensus;

import java.util.ArrayList;
import java.util.List;

/**
 * An in-memory sequence of consecutive log entries that may start at any index. It also records the
 * term of the entry that precedes the first.
 */
public class EntryLog {

  protected final List<Entry> entries = new ArrayList<>();
  private long previousIndex;
  private long previousTerm;

  protected EntryLog(long previousIndex, long previousTerm) {
    restart(previousIndex, previousTerm);
  }

  /** Returns the index just before the first entry, which is 0 if nothing was compacted. */
  public final long previousIndex() {
    return previousIndex;
  }

  public final long lastIndex() {
    return previousIndex + entries.size();
  }

  public final boolean has(long index) {
    return index > previousIndex && index <= lastIndex();
  }

  public final Entry entryAt(long index) {
    if (!has(index)) {
      throw new IllegalStateException(
          "no entry " + index + " in a log of " + (previousIndex + 1) + ".." + lastIndex());
    }
    return entries.get(offsetOf(index));
  }

  private int offsetOf(long index) {
    return (int) (index - previousIndex) - 1;
  }

  /** Returns the term of an entry in this log, or of the last compacted entry. */
  public final long termAt(long index) {
    return index == previousIndex ? previousTerm : entryAt(index).term();
  }

  /** Returns a copy of the entries between two log indexes, both inclusive. */
  public final List<Entry> slice(long from, long to) {
    return from > to ? List.of() : List.copyOf(entries.subList(offsetOf(from), offsetOf(to) + 1));
  }

  public final long lastTerm() {
    return termAt(lastIndex());
  }

  /**
   * Returns whether the term at {@code index} is known, which includes the index just before the
   * first entry.
   */
  public final boolean hasTermAt(long index) {
    return index >= previousIndex && index <= lastIndex();
  }

  public final boolean matches(long index, long term) {
    return hasTermAt(index) && termAt(index) == term;
  }

  public void truncateFrom(long index) {
    entries.subList(offsetOf(index), entries.size()).clear();
  }

  /** Discards the entries up to and including {@code index}, if the log has that entry. */
  public void compact(long index) {
    if (has(index)) {
      long term = termAt(index);
      entries.subList(0, offsetOf(index) + 1).clear();
      previousIndex = index;
      previousTerm = term;
    }
  }

  /** Discards all entries, so that the log continues after the given index and term. */
  public final void restart(long index, long term) {
    entries.clear();
    previousIndex = index;
    previousTerm = term;
  }
}
