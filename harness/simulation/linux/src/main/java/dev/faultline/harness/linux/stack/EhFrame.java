package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Elf.PT_GNU_EH_FRAME;

import dev.faultline.harness.linux.stack.ElfFile.Section;
import dev.faultline.harness.linux.stack.ElfFile.Segment;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The call frame information of an ELF file. See "Exception Frames" in the Linux Standard Base.
 * Each function has a frame description entry (FDE), which refers to a common information entry
 * (CIE).
 */
final class EhFrame {

  /**
   * The first address and the size of a function, and its rule at the address that was looked up.
   */
  record Entry(long function, long size, UnwindRule rule) {}

  // Pointer encodings. The low four bits are the format, and the next three the base.
  private static final int DW_EH_PE_PCREL = 0x10;
  private static final int DW_EH_PE_DATAREL_SDATA4 = 0x3b;

  private final ElfFile file;
  private final ByteBuffer bytes;

  EhFrame(ElfFile file) {
    this.file = file;
    this.bytes = file.bytes();
  }

  /** Returns the entry for {@code address}, or null if no FDE covers it. */
  @Nullable Entry find(long address) {
    Segment header = indexHeader();
    if (header != null) {
      return findByBinarySearch(header, address);
    }
    Section section = file.section(".eh_frame"); // A static executable may have no index.
    return section == null ? null : findByLinearScan(section, address);
  }

  private @Nullable Segment indexHeader() {
    for (Segment each : file.segments()) {
      if (each.type() == PT_GNU_EH_FRAME
          && bytes.get((int) each.offset() + 3) == DW_EH_PE_DATAREL_SDATA4) {
        return each;
      }
    }
    return null;
  }

  /** Returns the size of each function in {@code .eh_frame_hdr}, by its first address. */
  SortedMap<Long, Long> functionSizes() {
    SortedMap<Long, Long> sizes = new TreeMap<>();
    Segment header = indexHeader();
    if (header == null) {
      return sizes;
    }
    int start = (int) header.offset();
    Cursor in = new Cursor(bytes, start + 4);
    readEncodedPointer(in, bytes.get(start + 1));
    for (long left = readEncodedPointer(in, bytes.get(start + 2)); left > 0; left--) {
      long function = header.address() + in.readSigned(Integer.BYTES);
      Entry entry = read(file.offsetOf(header.address() + in.readSigned(Integer.BYTES)), function);
      if (entry != null) {
        sizes.put(function, entry.size);
      }
    }
    return sizes;
  }

  /** Searches the sorted table in {@code .eh_frame_hdr}. */
  private @Nullable Entry findByBinarySearch(Segment header, long address) {
    int start = (int) header.offset();
    Cursor in = new Cursor(bytes, start + 4);
    readEncodedPointer(in, bytes.get(start + 1));
    int low = 0;
    int high = (int) readEncodedPointer(in, bytes.get(start + 2));
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (header.address() + bytes.getInt(in.position + 8 * middle) <= address) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0
        ? null
        : read(file.offsetOf(header.address() + bytes.getInt(in.position + 8 * low - 4)), address);
  }

  private @Nullable Entry findByLinearScan(Section section, long address) {
    long end = section.offset() + section.size();
    for (int at = (int) section.offset();
        at < end && bytes.getInt(at) > 0;
        at = entryEndOffset(at)) {
      Entry entry = bytes.getInt(at + 4) == 0 ? null : read(at, address); // A CIE has the id 0.
      if (entry != null) {
        return entry;
      }
    }
    return null;
  }

  private int entryEndOffset(int entryOffset) {
    return entryOffset + Integer.BYTES + bytes.getInt(entryOffset);
  }

  /** Reads the FDE at file offset {@code fde}. Returns null if it does not cover the address. */
  private @Nullable Entry read(int fde, long address) {
    int cie = fde + 4 - bytes.getInt(fde + 4);
    String augmentation = ElfFile.string(bytes, cie + 9);
    Cursor common = new Cursor(bytes, cie + 10 + augmentation.length());
    long codeAlignment = common.unsignedLeb128();
    long dataAlignment = common.signedLeb128();
    common.unsignedLeb128(); // The column of the return address is always 16.
    int encoding = 0;
    for (int i = 0; i < augmentation.length(); i++) {
      switch (augmentation.charAt(i)) {
        case 'z' -> common.unsignedLeb128();
        case 'R' -> encoding = common.unsignedByte();
        case 'P' -> readEncodedPointer(common, common.unsignedByte());
        case 'L' -> common.unsignedByte();
        default -> {}
      }
    }
    Cursor in = new Cursor(bytes, fde + 8);
    long function = readEncodedPointer(in, encoding);
    long size = readEncodedPointer(in, encoding & 0xf);
    if (address < function || address - function >= size) {
      return null;
    }
    if (augmentation.startsWith("z")) {
      in.block();
    }
    CallFrameRule rule =
        new CallFrameRule(codeAlignment, dataAlignment, augmentation.contains("S"));
    rule.execute(common, entryEndOffset(cie), Long.MAX_VALUE);
    rule.execute(in, entryEndOffset(fde), address - function);
    return new Entry(function, size, rule);
  }

  private long readEncodedPointer(Cursor in, int encoding) {
    long base = (encoding & 0x70) == DW_EH_PE_PCREL ? file.addressOf(in.position) : 0;
    int format = encoding & 0xf;
    return base
        + switch (format) {
          case 0x1 -> in.unsignedLeb128();
          case 0x9 -> in.signedLeb128();
          case 0x2, 0x3, 0x4 -> in.readUnsigned(1 << (format - 0x1));
          case 0xa, 0xb, 0xc -> in.readSigned(1 << (format - 0x9));
          default -> in.readSigned(Long.BYTES);
        };
  }
}
