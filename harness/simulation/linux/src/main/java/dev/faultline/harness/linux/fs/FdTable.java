package dev.faultline.harness.linux.fs;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The emulated part of a process's file descriptor table.
 *
 * <p>A table starts out <em>split</em>: the kernel allocates the descriptors below {@link
 * #FIRST_EMULATED}, and this class those from there on. Once it is <em>unified</em>, the kernel
 * allocates all of them. Within the kernel's range, each emulated file has a <em>placeholder</em>,
 * which is a real descriptor for {@code /dev/null} with the same number.
 */
public final class FdTable {

  /** The lowest descriptor that a split table allocates to an emulated file. */
  public static final int FIRST_EMULATED = 512;

  /** The exclusive upper bound of all descriptors. */
  public static final int LIMIT = 1 << 20;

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
  private boolean isUnified;

  /** The number of processes that share this table through CLONE_FILES. */
  private int references = 1;

  /** Returns the file that {@code fd} refers to, or null if it is not an emulated descriptor. */
  public @Nullable OpenFile get(int fd) {
    Entry entry = entries.get(fd);
    return entry == null ? null : entry.file;
  }

  /** Returns a counter that increases whenever a descriptor is opened, replaced or closed. */
  public int version() {
    return version;
  }

  public boolean isUnified() {
    return isUnified;
  }

  /** Records that all emulated descriptors have placeholders from now on. */
  public void markUnified() {
    isUnified = true;
  }

  /** Returns whether {@code fd} is a number that the kernel allocates. */
  public boolean isInKernelRange(int fd) {
    return isUnified || fd < FIRST_EMULATED;
  }

  /** Returns the lowest descriptor, not below {@code minFd}, that a split table can allocate. */
  public int lowestFree(int minFd) {
    int from = Math.max(minFd, FIRST_EMULATED);
    int fd = from;
    for (int taken : entries.tailMap(from).keySet()) {
      if (taken != fd) {
        break;
      }
      fd++;
    }
    return fd;
  }

  /** Installs {@code file} at {@code fd}, closing the emulated file that was there. */
  public void put(int fd, OpenFile file, boolean isCloseOnExec) {
    file.retain();
    close(fd);
    entries.put(fd, new Entry(file, isCloseOnExec));
    recordChange(fd);
  }

  /**
   * Returns one more than the highest emulated descriptor below {@link #FIRST_EMULATED}, or 0 if
   * there is none.
   */
  public int lowFdLimit() {
    return lowFdLimit;
  }

  /** Updates {@code version} and {@code lowFdLimit} after {@code fd} was opened or closed. */
  private void recordChange(int fd) {
    version++;
    if (fd < FIRST_EMULATED) {
      Integer last = entries.lowerKey(FIRST_EMULATED);
      lowFdLimit = last == null ? 0 : last + 1;
    }
  }

  /** Returns whether {@code fd} has FD_CLOEXEC set. */
  public boolean isCloseOnExec(int fd) {
    Entry entry = entries.get(fd);
    return entry != null && entry.isCloseOnExec;
  }

  public void setCloseOnExec(int fd, boolean isCloseOnExec) {
    Entry entry = entries.get(fd);
    if (entry != null) {
      entry.isCloseOnExec = isCloseOnExec;
    }
  }

  /** Closes {@code fd}. Returns false if it was not an emulated descriptor. */
  public boolean close(int fd) {
    Entry closed = entries.remove(fd);
    if (closed == null) {
      return false;
    }
    recordChange(fd);
    closed.file.release();
    return true;
  }

  /** Returns the open descriptors from {@code first} to {@code last}, inclusive. */
  public List<Integer> fds(int first, int last) {
    return first > last ? List.of() : List.copyOf(entries.subMap(first, true, last, true).keySet());
  }

  // Fork, exec and exit.

  /** Returns this table with one more reference, for a child created with CLONE_FILES. */
  public FdTable share() {
    references++;
    return this;
  }

  /** Returns a copy for a child process. Both tables refer to the same open files. */
  public FdTable fork() {
    FdTable copy = new FdTable();
    copy.isUnified = isUnified;
    entries.forEach((fd, entry) -> copy.put(fd, entry.file, entry.isCloseOnExec));
    return copy;
  }

  /** Closes the descriptors that have FD_CLOEXEC set. */
  public void exec() {
    entries.entrySet().stream()
        .filter(entry -> entry.getValue().isCloseOnExec)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::close);
  }

  /** Drops an exiting process's reference, and closes all descriptors if it was the last one. */
  public void closeAll() {
    references--;
    while (references == 0 && !entries.isEmpty()) {
      close(entries.firstKey());
    }
  }
}
