package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Elf.ELFMAG;
import static dev.faultline.harness.linux.abi.Elf.E_ENTRY;
import static dev.faultline.harness.linux.abi.Elf.E_PHENTSIZE;
import static dev.faultline.harness.linux.abi.Elf.E_PHNUM;
import static dev.faultline.harness.linux.abi.Elf.E_PHOFF;
import static dev.faultline.harness.linux.abi.Elf.PF_X;
import static dev.faultline.harness.linux.abi.Elf.PT_LOAD;
import static dev.faultline.harness.linux.abi.Elf.P_FILESZ;
import static dev.faultline.harness.linux.abi.Elf.P_FLAGS;
import static dev.faultline.harness.linux.abi.Elf.P_OFFSET;
import static dev.faultline.harness.linux.abi.Elf.P_VADDR;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The instructions of an executable that the simulator replaces in memory after loading it.
 *
 * <p>RDTSC and RDTSCP are a source of randomness. Not every host can trap them, so they are
 * replaced with UD2, whose SIGILL stops the thread.
 *
 * <p>In Go programs, system call instructions are replaced with calls into the {@link SharedPage},
 * which can complete many of them without a stop. This is unsafe for C programs, because the call
 * would overwrite the red zone below the stack pointer.
 *
 * @param entry the entry point in the ELF header, before relocation
 * @param isGo whether the executable was built by Go
 * @param patches the instructions to replace
 */
public record CodePatches(long entry, boolean isGo, List<Patch> patches) {

  /**
   * An instruction sequence to replace, at a virtual address before relocation.
   *
   * @param functionOffset the offset of the shared page function to call instead, or {@link #RDTSC}
   *     to trap
   */
  public record Patch(long address, int length, int functionOffset) {

    public boolean isRdtsc() {
      return functionOffset == RDTSC;
    }

    /**
     * Returns the machine code to write at the relocated address {@code relocatedAddress}. It is
     * empty if the shared page is out of reach of a 32-bit relative call.
     */
    public byte[] replacement(long relocatedAddress) {
      if (isRdtsc()) {
        return UD2.clone();
      }
      long distance =
          SharedPage.CODE_ADDRESS + functionOffset - (relocatedAddress + CALL_INSTRUCTION_BYTES);
      return (int) distance != distance
          ? new byte[0]
          : Structs.allocate(length)
              .put((byte) 0xe8)
              .putInt((int) distance)
              .put(NOPS[length - CALL_INSTRUCTION_BYTES])
              .array();
    }
  }

  /** The {@code functionOffset} of a patch that makes an RDTSC or RDTSCP trap. */
  private static final int RDTSC = -1;

  /** The x86 instruction that always raises an invalid opcode exception. */
  private static final byte[] UD2 = {0x0f, 0x0b};

  private static final int CALL_INSTRUCTION_BYTES = 5;

  /** No-op instructions, indexed by their length in bytes. */
  private static final byte[][] NOPS = {{}, {(byte) 0x90}, {0x66, (byte) 0x90}, {0x0f, 0x1f, 0x00}};

  /**
   * A byte pattern to search for. It includes neighboring instructions to avoid matching data. Only
   * the {@code length} bytes at {@code offset} are replaced.
   */
  private static final class Signature {

    final byte[] code;
    final int offset;
    final int length;
    final int functionOffset;

    Signature(String code, int offset, int length, int functionOffset) {
      this.code = HexFormat.of().parseHex(code);
      this.offset = offset;
      this.length = length;
      this.functionOffset = functionOffset;
    }
  }

  private static final List<Signature> RDTSC_SIGNATURES =
      List.of(
          new Signature("0f01f948c1e220", 0, 3, RDTSC), // rdtscp; shl rdx, 32
          new Signature("0f3148c1e220", 0, 2, RDTSC), // rdtsc; shl rdx, 32
          new Signature("0faee80f31", 3, 2, RDTSC), // lfence; rdtsc
          new Signature("0faef00f31", 3, 2, RDTSC)); // mfence; rdtsc

  private static final List<Signature> GO_SYSCALL_SIGNATURES =
      List.of(
          new Signature("0f05483d01f0ffff", 0, 8, SharedPage.GO_CALL), // syscall; cmp rax, -4095
          new Signature("b8190100000f05", 0, 7, SharedPage.GO_EPOLL), // mov eax, 281; syscall
          new Signature("b8ca0000000f05", 0, 7, SharedPage.GO_FUTEX)); // mov eax, 202; syscall

  private static final List<Signature> ALL_SIGNATURES =
      Stream.concat(RDTSC_SIGNATURES.stream(), GO_SYSCALL_SIGNATURES.stream()).toList();

  private static final int MAX_SIGNATURE_BYTES = 16;

  /** The type and name of the ELF note that holds a Go build id. */
  private static final byte[] GO_NOTE = HexFormat.of().parseHex("04000000476f0000");

  private static final int GO_NOTE_SEARCH_BYTES = 1 << 14;

  /** Scans the executable segments of an ELF file. Any other file has no patches. */
  public static CodePatches of(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      MappedByteBuffer elf = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      elf.order(ByteOrder.LITTLE_ENDIAN);
      if (elf.getInt(0) != ELFMAG) {
        return new CodePatches(0, false, List.of());
      }
      List<Patch> patches = new ArrayList<>();
      byte[] head = new byte[Math.min(GO_NOTE_SEARCH_BYTES, elf.capacity())];
      elf.get(0, head);
      boolean isGo = indexOf(head, 0, GO_NOTE) >= 0;
      for (int i = 0; i < elf.getShort(E_PHNUM); i++) {
        int segment = (int) elf.getLong(E_PHOFF) + i * elf.getShort(E_PHENTSIZE);
        if (elf.getInt(segment) == PT_LOAD && (elf.getInt(segment + P_FLAGS) & PF_X) != 0) {
          int from = (int) elf.getLong(segment + P_OFFSET);
          byte[] code = new byte[(int) elf.getLong(segment + P_FILESZ)];
          elf.get(from, code);
          find(
              code,
              isGo ? ALL_SIGNATURES : RDTSC_SIGNATURES,
              elf.getLong(segment + P_VADDR),
              patches);
        }
      }
      return new CodePatches(elf.getLong(E_ENTRY), isGo, List.copyOf(patches));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds all matches to {@code patches}. It makes one pass, since code can be tens of megabytes.
   */
  private static void find(
      byte[] code, List<Signature> signatures, long segmentAddress, List<Patch> patches) {
    Signature[] candidates = signatures.toArray(Signature[]::new);
    boolean[] mayMatch = new boolean[1 << Short.SIZE];
    signatures.forEach(signature -> mayMatch[bigEndianUnsignedShortAt(signature.code, 0)] = true);
    for (int i = 0; i < code.length - MAX_SIGNATURE_BYTES; i++) {
      if (mayMatch[bigEndianUnsignedShortAt(code, i)]) {
        for (Signature signature : candidates) {
          if (Arrays.equals(
              code, i, i + signature.code.length, signature.code, 0, signature.code.length)) {
            patches.add(
                new Patch(
                    segmentAddress + i + signature.offset,
                    signature.length,
                    signature.functionOffset));
          }
        }
      }
    }
  }

  private static int bigEndianUnsignedShortAt(byte[] code, int offset) {
    return (code[offset] & 0xff) << Byte.SIZE | (code[offset + 1] & 0xff);
  }

  private static int indexOf(byte[] code, int from, byte[] pattern) {
    for (int i = from; i <= code.length - pattern.length; i++) {
      if (code[i] == pattern[0]
          && Arrays.equals(code, i, i + pattern.length, pattern, 0, pattern.length)) {
        return i;
      }
    }
    return -1;
  }
}
