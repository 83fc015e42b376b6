package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Ptrace.EFLAGS;
import static dev.faultline.harness.linux.abi.Ptrace.FS_BASE;
import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Single-steps a thread, and records its registers and the memory that it may write. */
final class InstructionTrace {

  /** The largest memory operand of the instructions that are stepped. */
  private static final int OPERAND_BYTES = 64;

  /** The trap and resume flags, which depend on how the thread was stopped. */
  private static final long DEBUG_FLAGS = 0x10100;

  private static final int FS_PREFIX = 0x64;

  private final Tracee tracee;
  private final byte[] firstExtendedRegisters;
  private final List<long[]> states = new ArrayList<>();

  /** The first contents of each aligned block that a step may have written, by address. */
  private final Map<Long, byte[]> originalBlocks = new LinkedHashMap<>();

  /**
   * Starts a trace of a thread that is stopped outside a system call, and does not block SIGTRAP.
   */
  InstructionTrace(Tracee tracee) {
    this.tracee = tracee;
    this.firstExtendedRegisters = tracee.extendedRegisters();
    states.add(readNormalizedRegisters());
  }

  /** Returns the general registers at the start and after each step. */
  List<long[]> states() {
    return states;
  }

  long[] lastState() {
    return states.getLast();
  }

  /**
   * Executes one instruction, and returns SIGTRAP or the code of the stop that came first. Returns
   * 0 without executing it if its effects cannot be recorded, as those of a system call.
   */
  int step() {
    int stop = recordOperands(lastState()) ? tracee.resume(Tracee.Until.STEP, 0) : 0;
    if (stop == SIGTRAP) {
      states.add(readNormalizedRegisters());
    }
    return stop;
  }

  /** Returns whether all registers and memory are as they were before the first step. */
  boolean isBackAtStart() {
    return Arrays.equals(lastState(), states.getFirst())
        && isMemoryUnchanged()
        && Arrays.equals(tracee.extendedRegisters(), firstExtendedRegisters);
  }

  private long[] readNormalizedRegisters() {
    tracee.readRegisters();
    long[] state = tracee.cachedRegisters();
    state[EFLAGS] &= ~DEBUG_FLAGS;
    state[ORIG_RAX] = -1;
    return state;
  }

  /** Records the memory that the next instruction may write. Returns false if that is not known. */
  private boolean recordOperands(long[] state) {
    byte[] code = new byte[2 * InstructionDecoder.MAX_INSTRUCTION_BYTES];
    tracee.readSome(state[RIP], code);
    int length = InstructionDecoder.length(code, 0);
    if (length == 0 || !InstructionDecoder.writesOnlyOperandAndStack(code)) {
      return false;
    }
    saveOriginalBlocks(state[RSP] - Long.BYTES);
    int modRm = InstructionDecoder.modRmIndex(code);
    if (modRm > 0 && (code[modRm] & 0xc0) != 0xc0) {
      // EVEX scales an 8-bit displacement by a size that depends on the instruction. Cover all.
      boolean isScaled = code[InstructionDecoder.opcodeIndex(code)] == InstructionDecoder.EVEX;
      for (int scale = 1; scale <= (isScaled ? OPERAND_BYTES : 1); scale *= 2) {
        saveOriginalBlocks(operandAddress(code, modRm, scale, state[RIP] + length, state));
      }
    }
    return true;
  }

  /**
   * Computes the address that a ModRM byte refers to. See the Intel SDM, volume 2, section 2.2.1.
   */
  private static long operandAddress(
      byte[] code, int modRmIndex, int displacementScale, long nextInstruction, long[] state) {
    int rex = InstructionDecoder.addressExtensions(code);
    long address = 0;
    for (int i = 0; i < InstructionDecoder.opcodeIndex(code); i++) {

      address = code[i] == FS_PREFIX ? state[FS_BASE] : address;
    }
    int mod = code[modRmIndex] >> 6 & 3;
    boolean hasSib = (code[modRmIndex] & 7) == 4;
    int last = hasSib ? modRmIndex + 1 : modRmIndex;
    if (hasSib) {
      int index = (rex & 2) << 2 | (code[last] >> 3 & 7);
      address += index == 4 ? 0 : state[Tracee.registerIndex(index)] << (code[last] >> 6 & 3);
    }
    int base = code[last] & 7;
    int displacement = Structs.of(code).getInt(last + 1);
    if (mod == 0 && base == 5) {
      return address + displacement + (hasSib ? 0 : nextInstruction);
    }
    address += state[Tracee.registerIndex((rex & 1) << 3 | base)];
    return address + (mod == 0 ? 0 : mod == 1 ? code[last + 1] * displacementScale : displacement);
  }

  private void saveOriginalBlocks(long address) {
    originalBlocks.computeIfAbsent(address & -OPERAND_BYTES, this::readBlock);
    originalBlocks.computeIfAbsent((address + OPERAND_BYTES - 1) & -OPERAND_BYTES, this::readBlock);
  }

  /** Returns zeros if the block is not mapped. */
  private byte[] readBlock(long address) {
    byte[] block = new byte[OPERAND_BYTES];
    tracee.readSome(address, block);
    return block;
  }

  private boolean isMemoryUnchanged() {
    return originalBlocks.entrySet().stream()
        .allMatch(each -> Arrays.equals(readBlock(each.getKey()), each.getValue()));
  }
}
