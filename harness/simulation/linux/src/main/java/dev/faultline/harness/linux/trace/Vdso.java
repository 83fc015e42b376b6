package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Elf.E_SHNUM;
import static dev.faultline.harness.linux.abi.Elf.E_SHOFF;
import static dev.faultline.harness.linux.abi.Elf.SHT_DYNSYM;
import static dev.faultline.harness.linux.abi.Elf.SH_LINK;
import static dev.faultline.harness.linux.abi.Elf.SH_OFFSET;
import static dev.faultline.harness.linux.abi.Elf.SH_SIZE;
import static dev.faultline.harness.linux.abi.Elf.SH_TYPE;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_SHDR;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_SYM;
import static dev.faultline.harness.linux.abi.Elf.ST_VALUE;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The layout of the vDSO, through which programs read the clock without a system call. See vdso(7).
 *
 * @param functions the offset of each dynamic symbol, by name
 * @param syscallOffset the offset of a syscall instruction
 */
public record Vdso(Map<String, Integer> functions, int syscallOffset) {

  /** Parses the ELF image of the vDSO. */
  public static Vdso of(byte[] image) {
    ByteBuffer elf = Structs.of(image);
    Map<String, Integer> functions = new LinkedHashMap<>();
    int sections = (int) elf.getLong(E_SHOFF);
    for (int i = 0; i < elf.getShort(E_SHNUM); i++) {
      int section = sections + i * SIZEOF_ELF64_SHDR;
      if (elf.getInt(section + SH_TYPE) == SHT_DYNSYM) {
        int names =
            (int)
                elf.getLong(
                    sections + elf.getInt(section + SH_LINK) * SIZEOF_ELF64_SHDR + SH_OFFSET);
        int from = (int) elf.getLong(section + SH_OFFSET);
        int end = from + (int) elf.getLong(section + SH_SIZE);
        for (int symbol = from; symbol < end; symbol += SIZEOF_ELF64_SYM) {
          functions.put(
              readCString(image, names + elf.getInt(symbol)), (int) elf.getLong(symbol + ST_VALUE));
        }
      }
    }
    int offset = 0;
    while (image[offset] != 0x0f || image[offset + 1] != 0x05) {
      offset++;
    }
    return new Vdso(functions, offset);
  }

  private static String readCString(byte[] image, int from) {
    int end = from;
    while (image[end] != 0) {
      end++;
    }
    return new String(image, from, end - from, StandardCharsets.US_ASCII);
  }
}
