package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A futex word as one thread addresses it. Processes can map the same word at different addresses,
 * so futex(2) identifies a shared word by its page.
 */
final class FutexWord {

  /**
   * The wait queue of a word. All shared words of a node with the same offset in their pages have
   * one queue, with address space 0. Their pages are then looked up only if a wake finds a waiter
   * that it cannot match by address.
   */
  record QueueKey(LinuxNode node, int addressSpace, long address) {

    /** Written by hand, because the generated method is slow under C1 and runs on every call. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof QueueKey queueKey
          && address == queueKey.address
          && addressSpace == queueKey.addressSpace
          && node == queueKey.node; // Test commands have different nodes but share a slot.
    }

    @Override
    public int hashCode() {
      return 31 * (31 * node.sharedPageSlot() + addressSpace) + Long.hashCode(address);
    }
  }

  private final LinuxThread thread;
  private final long address;
  private final QueueKey queueKey;
  private @Nullable String location;

  /** Creates a word. {@code isPrivate} stands for FUTEX_PRIVATE_FLAG. */
  FutexWord(LinuxThread thread, long address, boolean isPrivate) {
    this.thread = thread;
    this.address = address;
    LinuxProcess process = thread.process();
    this.queueKey =
        isPrivate
            ? new QueueKey(process.node(), process.addressSpace(), address)
            : new QueueKey(process.node(), 0, address % PAGE_SIZE);
  }

  /** Looks up the word's page now, so that it can be compared after its mapping is gone. */
  FutexWord resolveLocation() {
    location();
    return this;
  }

  QueueKey queueKey() {
    return queueKey;
  }

  /** Returns whether {@code other}, which must have the same queue, is the same memory. */
  boolean isSameAs(FutexWord other) {
    return (address == other.address
            && thread.process().addressSpace() == other.thread.process().addressSpace())
        || (!location().isEmpty() && location().equals(other.location()));
  }

  /**
   * Returns the file and offset that back the word, or an empty string if it is not in a shared
   * mapping.
   */
  private String location() {
    if (location == null) {
      location = readLocation();
    }
    return location;
  }

  /**
   * Reads lines of the form {@code start-end perms offset device inode path}. See proc_pid_maps(5).
   */
  private String readLocation() {
    Path maps = Path.of("/proc", Integer.toString(thread.tracee.tid()), "maps");
    try {
      for (String line : Files.readAllLines(maps, StandardCharsets.ISO_8859_1)) {
        int dash = line.indexOf('-');
        int space = line.indexOf(' ');
        long start = Long.parseUnsignedLong(line, 0, dash, 16);
        if (address >= start && address < Long.parseUnsignedLong(line, dash + 1, space, 16)) {
          String[] fields = line.split(" +", 6);
          long offset = Long.parseUnsignedLong(fields[2], 16) + address - start;
          // A System V segment has its id as its inode number, on the device of anonymous memory.
          boolean isSegment = fields.length > 5 && fields[5].startsWith("/SYSV");
          return fields[1].endsWith("s")
              ? fields[3] + (isSegment ? " id " : " ") + fields[4] + " " + offset
              : "";
        }
      }
    } catch (IOException _) {
      // The thread has exited.
    }
    return "";
  }
}
