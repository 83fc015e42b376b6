package dev.faultline.harness.linux.trace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the instructions of a function through which it can affect, or be affected by, other
 * threads.
 */
public final class AccessScanner {

  /** The kind of operation that an instruction performs. */
  public enum Kind {
    /** A load or a store outside the stack, or a call through a pointer. */
    PLAIN,
    /** LOCK CMPXCHG, which is how an inlined mutex is acquired. */
    COMPARE_AND_SWAP,
    /** Another instruction with the LOCK prefix. */
    ATOMIC,
    /** A call or a tail call of the function at the target. */
    CALL,
    /** A call or a tail call of the function whose address is stored at the target. */
    CALL_THROUGH_SLOT
  }

  /** An instruction. Its offset, and the target of a call, are relative to the function's start. */
  public record Access(int offset, Kind kind, long target) {}

  private static final byte LOCK_PREFIX = (byte) 0xf0;

  /** {@code push rbp; mov rbp, rsp}. */
  private static final int FRAME_POINTER_PROLOGUE = 0xe5894855;

  private final byte[] code;
  private final ByteBuffer words;
  private final boolean isGo;
  private final List<Access> accesses = new ArrayList<>();
  private final BitSet jumpTargets = new BitSet();
  private boolean hasFramePointer;

  private AccessScanner(byte[] code, boolean isGo) {
    this.code = code;
    this.words = Structs.of(code);
    this.isGo = isGo;
  }

  /**
   * Returns the accesses of a function, in order. A breakpoint in data or inside an instruction
   * would corrupt the program. The result is therefore empty unless every byte decodes, and every
   * jump leads to the start of an instruction.
   */
  public static List<Access> scan(byte[] function, boolean isGo) {
    return new AccessScanner(function, isGo).scan();
  }

  private List<Access> scan() {
    BitSet starts = new BitSet();
    for (int offset = 0; offset < code.length; ) {
      int length = InstructionDecoder.length(code, offset);
      if (length == 0) {
        return List.of();
      }
      starts.set(offset);
      hasFramePointer |=
          offset + Integer.BYTES <= code.length && words.getInt(offset) == FRAME_POINTER_PROLOGUE;
      classify(offset, offset + length);
      offset += length;
    }
    jumpTargets.andNot(starts);
    return jumpTargets.isEmpty() ? accesses : List.of();
  }

  private void classify(int offset, int end) {
    byte[] instruction = Arrays.copyOfRange(code, offset, end);
    int prefixes = InstructionDecoder.opcodeIndex(instruction);
    int opcode =
        instruction[prefixes] == 0x0f
            ? 0x0f00 | (instruction[prefixes + 1] & 0xff)
            : instruction[prefixes] & 0xff;
    int modRm = InstructionDecoder.modRmIndex(instruction);
    if (opcode == 0xeb || opcode >> 4 == 0x7) { // JMP and Jcc with rel8
      addBranch(offset, (long) end + code[end - 1], opcode == 0xeb);
    } else if (opcode == 0xe8 || opcode == 0xe9 || opcode >> 4 == 0x0f8) { // CALL, JMP and Jcc
      addBranch(offset, relativeTarget(end), opcode <= 0xe9);
    } else if (opcode == 0xff && (instruction[modRm] == 0x15 || instruction[modRm] == 0x25)) {
      accesses.add(new Access(offset, Kind.CALL_THROUGH_SLOT, relativeTarget(end)));
    } else if (instruction[0] == LOCK_PREFIX) {
      accesses.add(
          new Access(offset, (opcode | 1) == 0x0fb1 ? Kind.COMPARE_AND_SWAP : Kind.ATOMIC, 0));
    } else if ((opcode == 0xff && (instruction[modRm] & 0x38) == 0x10) // CALL through a pointer
        || (modRm > 0 && usesOperand(opcode) && mayBeShared(instruction, modRm))) {
      accesses.add(new Access(offset, Kind.PLAIN, 0));
    }
  }

  private long relativeTarget(int instructionEnd) {
    return (long) instructionEnd + words.getInt(instructionEnd - Integer.BYTES);
  }

  private void addBranch(int offset, long target, boolean isUnconditional) {
    if (target >= 0 && target < code.length) {
      jumpTargets.set((int) target);
    } else if (isUnconditional) {
      accesses.add(new Access(offset, Kind.CALL, target));
    }
  }

  /** LEA, prefetches and long NOPs have an address, but do not access it. */
  private static boolean usesOperand(int opcode) {
    return opcode != 0x8d && (opcode < 0x0f18 || opcode > 0x0f1f);
  }

  /**
   * Returns whether an operand is in memory, but not on the stack or in the goroutine's descriptor.
   */
  private boolean mayBeShared(byte[] instruction, int modRm) {
    int mod = instruction[modRm] >> 6 & 3;
    if (mod == 3) {
      return false;
    }
    int base = instruction[(instruction[modRm] & 7) == 4 ? modRm + 1 : modRm] & 7;
    if (mod == 0 && base == 5) {
      return instruction[0] != 0x64; // A global variable, unless FS makes it thread-local.
    }
    return switch ((InstructionDecoder.addressExtensions(instruction) & 1) << 3 | base) {
      case 4 -> false; // RSP
      case 5 -> !hasFramePointer && !isGo; // RBP
      case 14 -> !isGo; // R14
      default -> true;
    };
  }
}
