package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One mapping in a process's address space. See proc_pid_maps(5).
 *
 * @param permissions such as {@code r-xp}
 * @param offset the file offset at which it starts
 * @param name the file's path as the process sees it, a name such as {@code [stack]}, or empty
 */
public record MemoryRegion(long start, long end, String permissions, long offset, String name) {

  /** The bits of a pagemap entry for a page that is in memory or in swap. */
  private static final long PRESENT_OR_SWAPPED = 3L << 62;

  /** The bit for a page that belongs to a file or is shared. */
  private static final long FILE_OR_SHARED = 1L << 61;

  private static final int PAGES_PER_READ = 4096;

  /** Consecutive pages. */
  public record Pages(long address, int length) {}

  /** Returns the mappings of the process of a thread, by its host id, in address order. */
  public static List<MemoryRegion> of(int tid) throws IOException {
    List<MemoryRegion> regions = new ArrayList<>();
    byte[] maps = Files.readAllBytes(Path.of("/proc", Integer.toString(tid), "maps"));
    for (String line : new String(maps, UTF_8).lines().toList()) {
      String[] fields = line.split("[- ]", 3); // The addresses, and the rest.
      String[] rest = fields[2].split(" +", 5);
      regions.add(
          new MemoryRegion(
              Long.parseUnsignedLong(fields[0], 16),
              Long.parseUnsignedLong(fields[1], 16),
              rest[0],
              Long.parseUnsignedLong(rest[1], 16),
              rest.length > 4 ? rest[4] : ""));
    }
    return regions;
  }

  public long length() {
    return end - start;
  }

  public boolean isReadable() {
    return permissions.charAt(0) == 'r';
  }

  public boolean isWritable() {
    return permissions.charAt(1) == 'w';
  }

  public boolean isExecutable() {
    return permissions.charAt(2) == 'x';
  }

  public boolean isShared() {
    return permissions.charAt(3) == 's';
  }

  /** Returns whether this maps a file that still has a name. */
  public boolean hasFile() {
    return name.startsWith("/") && !name.endsWith(" (deleted)");
  }

  /**
   * Returns the pages that the process has touched, in pieces of up to 16 MiB. Runtimes reserve
   * gigabytes that they never use. See proc_pid_pagemap(5).
   */
  public List<Pages> touchedPages(int tid) throws IOException {
    return touchedPagesExcluding(tid, 0);
  }

  /** Returns whether the process has changed its private copy of any page. */
  public boolean hasPrivatePages(int tid) throws IOException {
    return !touchedPagesExcluding(tid, FILE_OR_SHARED).isEmpty();
  }

  private List<Pages> touchedPagesExcluding(int tid, long excludedPagemapBits) throws IOException {
    List<Pages> touched = new ArrayList<>();
    ByteBuffer entries = Structs.allocate(PAGES_PER_READ * Long.BYTES);
    try (FileChannel pagemap =
        FileChannel.open(Path.of("/proc", Integer.toString(tid), "pagemap"))) {
      for (long from = start; from < end; from += (long) PAGES_PER_READ * PAGE_SIZE) {
        entries
            .clear()
            .limit((int) Math.min(PAGES_PER_READ, (end - from) / PAGE_SIZE) * Long.BYTES);
        int count = pagemap.read(entries, from / PAGE_SIZE * Long.BYTES) / Long.BYTES;
        for (int first = 0, i = 0; i <= count; i++) {
          long entry = i == count ? 0 : entries.getLong(i * Long.BYTES);
          if ((entry & PRESENT_OR_SWAPPED) == 0 || (entry & excludedPagemapBits) != 0) {
            if (i > first) {
              touched.add(new Pages(from + (long) first * PAGE_SIZE, (i - first) * PAGE_SIZE));
            }
            first = i + 1;
          }
        }
      }
    }
    return touched;
  }
}
