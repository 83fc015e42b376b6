package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Elf.*;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A memory-mapped ELF file, with its segments and sections. See elf(5). The methods of this package
 * throw {@link IndexOutOfBoundsException} if a table points outside the file.
 */
final class ElfFile {

  record Segment(int type, int flags, long offset, long address, long size) {}

  /** A section. {@code link} is the index of a related one, such as a symbol table's strings. */
  record Section(String name, int type, long offset, long address, long size, int link) {}

  private final ByteBuffer bytes;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Section> sections = new ArrayList<>();

  /** Maps a file. Throws {@link IOException} if it is not an ELF file. */
  ElfFile(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      long size = Math.min(channel.size(), Integer.MAX_VALUE);
      bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, size).order(LITTLE_ENDIAN);
    }
    if (bytes.getInt(0) != ELFMAG) {
      throw new IOException(file + " is not an ELF file");
    }
    for (int i = 0; i < bytes.getChar(E_PHNUM); i++) {
      int at = (int) bytes.getLong(E_PHOFF) + i * bytes.getChar(E_PHENTSIZE);
      segments.add(
          new Segment(
              bytes.getInt(at),
              bytes.getInt(at + P_FLAGS),
              bytes.getLong(at + P_OFFSET),
              bytes.getLong(at + P_VADDR),
              bytes.getLong(at + P_FILESZ)));
    }
    long table = bytes.getLong(E_SHOFF);
    int count = bytes.getChar(E_SHNUM);
    if (table > 0 && table + (long) count * SIZEOF_ELF64_SHDR <= bytes.limit()) {
      readSections((int) table, count);
    }
  }

  private void readSections(int headerTableOffset, int count) {
    for (int i = 0; i < count; i++) {
      long names =
          bytes.getLong(
              headerTableOffset + bytes.getChar(E_SHSTRNDX) * SIZEOF_ELF64_SHDR + SH_OFFSET);
      int at = headerTableOffset + i * SIZEOF_ELF64_SHDR;
      sections.add(
          new Section(
              string(bytes, (int) names + bytes.getInt(at)),
              bytes.getInt(at + SH_TYPE),
              bytes.getLong(at + SH_OFFSET),
              bytes.getLong(at + SH_ADDR),
              bytes.getLong(at + SH_SIZE),
              bytes.getInt(at + SH_LINK)));
    }
  }

  /** Returns the whole file, in little-endian order. */
  ByteBuffer bytes() {
    return bytes;
  }

  List<Segment> segments() {
    return segments;
  }

  List<Section> sections() {
    return sections;
  }

  @Nullable Section section(String name) {
    return sections.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
  }

  /** Returns the file offset of a virtual address, or -1 if it is not loaded from the file. */
  int offsetOf(long address) {
    for (Segment each : segments) {
      if (each.type == PT_LOAD && address >= each.address && address < each.address + each.size) {
        return (int) (address - each.address + each.offset);
      }
    }
    return -1;
  }

  /** Returns the virtual address of a file offset, or -1 if it is not loaded. */
  long addressOf(long offset) {
    for (Segment each : segments) {
      if (each.type == PT_LOAD && offset >= each.offset && offset < each.offset + each.size) {
        return offset - each.offset + each.address;
      }
    }
    return -1;
  }

  /** Returns the NUL-terminated string at {@code offset}. */
  static String string(ByteBuffer from, int offset) {
    int end = offset;
    while (from.get(end) != 0) {
      end++;
    }
    byte[] text = new byte[end - offset];
    from.get(offset, text);
    return new String(text, UTF_8);
  }
}
