package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Elf.ELFMAG;
import static dev.faultline.harness.linux.abi.Elf.E_PHENTSIZE;
import static dev.faultline.harness.linux.abi.Elf.E_PHNUM;
import static dev.faultline.harness.linux.abi.Elf.E_PHOFF;
import static dev.faultline.harness.linux.abi.Elf.E_SHNUM;
import static dev.faultline.harness.linux.abi.Elf.E_SHOFF;
import static dev.faultline.harness.linux.abi.Elf.PF_X;
import static dev.faultline.harness.linux.abi.Elf.PT_LOAD;
import static dev.faultline.harness.linux.abi.Elf.P_FILESZ;
import static dev.faultline.harness.linux.abi.Elf.P_FLAGS;
import static dev.faultline.harness.linux.abi.Elf.P_OFFSET;
import static dev.faultline.harness.linux.abi.Elf.SHF_EXECINSTR;
import static dev.faultline.harness.linux.abi.Elf.SH_FLAGS;
import static dev.faultline.harness.linux.abi.Elf.SH_OFFSET;
import static dev.faultline.harness.linux.abi.Elf.SH_SIZE;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_EHDR;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_SHDR;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the RDRAND and RDSEED instructions in machine code.
 *
 * <p>Their bytes, {@code 0F C7} and one of {@code F0} to {@code FF}, also occur inside other
 * instructions and in tables, and patching those would corrupt the program. A match therefore
 * counts only if it is an instruction in a long stretch of valid code. Decoding may start at any
 * byte, because x86 decoding falls into step with the real instructions after a few of them.
 */
public final class RdrandScanner {

  /** The second opcode byte of both instructions. */
  private static final byte OPCODE = (byte) 0xc7;

  /** How far the code before and after a match is decoded. */
  private static final int CONTEXT_BYTES = 256;

  /** How much of that must be valid. */
  private static final int MIN_VALID_BYTES = 128;

  private RdrandScanner() {}

  /** Returns the file offset of each instruction's {@code 0F} byte. Only ELF files have any. */
  public static List<Long> findInFile(Path file) throws IOException {
    List<Long> offsets = new ArrayList<>();
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer header = read(channel, 0, SIZEOF_ELF64_EHDR);
      if (header.getInt(0) != ELFMAG) {
        return offsets;
      }
      // Sections are more exact: an executable segment can also hold the constants.
      boolean hasSections = header.getChar(E_SHNUM) > 0;
      for (long i = 0; i < header.getChar(hasSections ? E_SHNUM : E_PHNUM); i++) {
        long offset =
            hasSections
                ? header.getLong(E_SHOFF) + i * SIZEOF_ELF64_SHDR
                : header.getLong(E_PHOFF) + i * header.getChar(E_PHENTSIZE);
        ByteBuffer entry = read(channel, offset, SIZEOF_ELF64_SHDR);
        boolean isCode =
            hasSections
                ? (entry.getLong(SH_FLAGS) & SHF_EXECINSTR) != 0
                : entry.getInt(0) == PT_LOAD && (entry.getInt(P_FLAGS) & PF_X) != 0;
        long start = entry.getLong(hasSections ? SH_OFFSET : P_OFFSET);
        long size = entry.getLong(hasSections ? SH_SIZE : P_FILESZ);
        if (isCode && size > 0 && size <= Math.min(channel.size(), Integer.MAX_VALUE)) {
          findInCode(read(channel, start, (int) size).array())
              .forEach(index -> offsets.add(start + index));
        }
      }
    }
    return offsets;
  }

  /** Reads a part of a file. Bytes outside the file read as zeros. */
  private static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
    ByteBuffer data = Structs.allocate(length);
    while (position >= 0 && data.position() < length) {
      int chunk = Math.min(length - data.position(), 1 << 20); // The JDK copies through a buffer.
      if (file.read(data.limit(data.position() + chunk), position + data.position()) < 0) {
        break;
      }
    }
    return data.clear();
  }

  /** Returns the index of each instruction's {@code 0F} byte. */
  public static List<Integer> findInCode(byte[] code) {
    List<Integer> found = new ArrayList<>();
    for (int i = 1; i < code.length - 1; i++) {
      if (code[i] == OPCODE
          && code[i - 1] == 0x0f
          && (code[i + 1] & 0xf0) == 0xf0
          && isInstruction(code, i - 1)) {
        found.add(i - 1);
      }
    }
    return found;
  }

  private static boolean isInstruction(byte[] code, int opcodeOffset) {
    // The earliest start from which valid code leads to the match has had longest to fall into
    // step.
    for (int start = Math.max(0, opcodeOffset - CONTEXT_BYTES); start <= opcodeOffset; start++) {
      int offset = start;
      int length = InstructionDecoder.length(code, offset);
      while (length > 0 && offset + length <= opcodeOffset) {
        offset += length;
        length = InstructionDecoder.length(code, offset);
      }
      if (length > 0) {
        return opcodeOffset == offset + prefixLength(code, offset)
            && (start == 0 || endOfValidCode(code, offset) - start >= MIN_VALID_BYTES);
      }
    }
    return false;
  }

  /**
   * Returns the length of an operand-size prefix and a REX prefix. The instructions take no others.
   */
  public static int prefixLength(byte[] code, int start) {
    int length = code[start] == 0x66 ? 1 : 0;
    return (code[start + length] & 0xf0) == 0x40 ? length + 1 : length;
  }

  private static int endOfValidCode(byte[] code, int start) {
    int offset = start;
    for (int length;
        offset - start < CONTEXT_BYTES
            && (length = InstructionDecoder.length(code, offset)) > 0; ) {
      offset += length;
    }
    return offset;
  }
}
