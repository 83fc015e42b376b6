package dev.faultline.harness.linux;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The made-up files that a process has open, by their numbers. */
final class FdTable {

  /** The lowest number of a made-up file; the kernel gives files of the disk those below. */
  static final int FIRST_EMULATED = 512;

  /** The number after the highest one that a file can have. */
  static final int LIMIT = 1 << 20;

  private static final class Entry {

    final OpenFile file;
    boolean isCloseOnExec;

    Entry(OpenFile file, boolean isCloseOnExec) {
      this.file = file;
      this.isCloseOnExec = isCloseOnExec;
    }
  }

  private final TreeMap<Integer, Entry> entries = new TreeMap<>();

  private int version;
  private int lowFdLimit;

  /** How many processes have this very table. */
  private int references = 1;

  /** Returns what {@code number} stands for; null if it is no made-up file. */
  @Nullable OpenFile get(int fd) {
    Entry entry = entries.get(fd);
    return entry == null ? null : entry.file;
  }

  /** Returns a number that is another one whenever a file's number may stand for something else. */
  int version() {
    return version;
  }

  /**
   * Gives {@code file} the lowest free number from {@code from} on.
   *
   * @param from {@link #FIRST_EMULATED} at least
   */
  int add(OpenFile file, boolean isCloseOnExec, int from) {
    int fd = from;
    for (int taken : entries.tailMap(from).keySet()) {
      if (taken != fd) {
        break;
      }
      fd++;
    }
    put(fd, file, isCloseOnExec);
    return fd;
  }

  /** Has {@code number} stand for {@code file}, and for nothing that it stood for before. */
  void put(int fd, OpenFile file, boolean isCloseOnExec) {
    file.retain();
    close(fd);
    entries.put(fd, new Entry(file, isCloseOnExec));
    changed(fd);
  }

  /** Returns the number after the highest one that the kernel could give to a file of the disk. */
  int lowFdLimit() {
    return lowFdLimit;
  }

  private void changed(int fd) {
    version++;
    if (fd < FIRST_EMULATED) {
      Integer last = entries.lowerKey(FIRST_EMULATED);
      lowFdLimit = last == null ? 0 : last + 1;
    }
  }

  /** Tells whether {@code number} stands for nothing after the process runs another program. */
  boolean isCloseOnExec(int fd) {
    Entry entry = entries.get(fd);
    return entry != null && entry.isCloseOnExec;
  }

  void setCloseOnExec(int fd, boolean isCloseOnExec) {
    Entry entry = entries.get(fd);
    if (entry != null) {
      entry.isCloseOnExec = isCloseOnExec;
    }
  }

  /** Takes a number away; false if it stood for nothing. */
  boolean close(int fd) {
    Entry closed = entries.remove(fd);
    if (closed == null) {
      return false;
    }
    changed(fd);
    closed.file.release();
    return true;
  }

  /** Returns the numbers from {@code first} to {@code last} that stand for files here. */
  List<Integer> fds(int first, int last) {
    return first > last ? List.of() : List.copyOf(entries.subMap(first, true, last, true).keySet());
  }

  // The life of its process.

  /** Returns this table, for a process that has it in common with others. */
  FdTable share() {
    references++;
    return this;
  }

  /** Returns the table of a process that begins with the same files. */
  FdTable fork() {
    FdTable copy = new FdTable();
    entries.forEach((fd, entry) -> copy.put(fd, entry.file, entry.isCloseOnExec));
    return copy;
  }

  /** Closes what does not outlast the start of another program. */
  void exec() {
    entries.entrySet().stream()
        .filter(entry -> entry.getValue().isCloseOnExec)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::close);
  }

  /** Closes all that a process has open which has ended. */
  void closeAll() {
    references--;
    while (references == 0 && !entries.isEmpty()) {
      close(entries.firstKey());
    }
  }
}
