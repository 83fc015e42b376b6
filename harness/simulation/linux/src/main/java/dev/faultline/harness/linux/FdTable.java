package dev.faultline.harness.linux;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The made-up files that a process has open, by their numbers. */
final class FdTable {

  /** The lowest number of a made-up file; the kernel gives files of the disk those below. */
  static final int FIRST = 512;

  /** The number after the highest one that a file can have. */
  static final int END = 1 << 20;

  private static final class Entry {

    final OpenFile file;
    boolean isClosedAtExec;

    Entry(OpenFile file, boolean isClosedAtExec) {
      this.file = file;
      this.isClosedAtExec = isClosedAtExec;
    }
  }

  private final TreeMap<Integer, Entry> entries = new TreeMap<>();

  private int changes;
  private int endOfLow;

  /** How many processes have this very table. */
  private int processes = 1;

  /** Returns what {@code number} stands for; null if it is no made-up file. */
  @Nullable OpenFile get(int number) {
    Entry entry = entries.get(number);
    return entry == null ? null : entry.file;
  }

  /** Returns a number that is another one whenever a file's number may stand for something else. */
  int changes() {
    return changes;
  }

  /**
   * Gives {@code file} the lowest free number from {@code from} on.
   *
   * @param from {@link #FIRST} at least
   */
  int add(OpenFile file, boolean isClosedAtExec, int from) {
    int number = from;
    for (int taken : entries.tailMap(from).keySet()) {
      if (taken != number) {
        break;
      }
      number++;
    }
    put(number, file, isClosedAtExec);
    return number;
  }

  /** Has {@code number} stand for {@code file}, and for nothing that it stood for before. */
  void put(int number, OpenFile file, boolean isClosedAtExec) {
    file.hold();
    close(number);
    entries.put(number, new Entry(file, isClosedAtExec));
    changed(number);
  }

  /** Returns the number after the highest one that the kernel could give to a file of the disk. */
  int endOfLow() {
    return endOfLow;
  }

  private void changed(int number) {
    changes++;
    if (number < FIRST) {
      Integer last = entries.lowerKey(FIRST);
      endOfLow = last == null ? 0 : last + 1;
    }
  }

  /** Tells whether {@code number} stands for nothing after the process runs another program. */
  boolean isClosedAtExec(int number) {
    Entry entry = entries.get(number);
    return entry != null && entry.isClosedAtExec;
  }

  void closeAtExec(int number, boolean isClosedAtExec) {
    Entry entry = entries.get(number);
    if (entry != null) {
      entry.isClosedAtExec = isClosedAtExec;
    }
  }

  /** Takes a number away; false if it stood for nothing. */
  boolean close(int number) {
    Entry closed = entries.remove(number);
    if (closed == null) {
      return false;
    }
    changed(number);
    closed.file.release();
    return true;
  }

  /** Returns the numbers from {@code first} to {@code last} that stand for files here. */
  List<Integer> numbers(int first, int last) {
    return first > last ? List.of() : List.copyOf(entries.subMap(first, true, last, true).keySet());
  }

  // The life of its process.

  /** Returns this table, for a process that has it in common with others. */
  FdTable share() {
    processes++;
    return this;
  }

  /** Returns the table of a process that begins with the same files. */
  FdTable fork() {
    FdTable copy = new FdTable();
    entries.forEach((number, entry) -> copy.put(number, entry.file, entry.isClosedAtExec));
    return copy;
  }

  /** Closes what does not outlast the start of another program. */
  void exec() {
    entries.entrySet().stream()
        .filter(entry -> entry.getValue().isClosedAtExec)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::close);
  }

  /** Closes all that a process has open which has ended. */
  void closeAll() {
    processes--;
    while (processes == 0 && !entries.isEmpty()) {
      close(entries.firstKey());
    }
  }
}
