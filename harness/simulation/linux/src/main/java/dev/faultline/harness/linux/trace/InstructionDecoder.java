package dev.faultline.harness.linux.trace;

/**
 * Finds the length of x86-64 instructions. Opcodes that applications do not use count as invalid,
 * so that data soon fails to decode. See the opcode maps in the Intel SDM, volume 2, appendix A.
 */
final class InstructionDecoder {

  /*
   * Each character says what follows an opcode:
   *   .  nothing       m  ModRM           b  imm8          B  ModRM and imm8
   *   w  imm16         z  imm16 or 32     Z  ModRM and z   v  imm16, 32 or 64
   *   d  rel32         o  an address      f  ModRM, and an immediate for TEST
   *   x  invalid       p  legacy prefix   r  REX prefix    V  VEX or EVEX prefix
   *   2  a second byte 8  the map 0F 38   A  the map 0F 3A
   */
  private static final String ONE_BYTE_OPCODES =
      """
      mmmmbzxxmmmmbzx2 mmmmbzxxmmmmbzxx mmmmbzpxmmmmbzpx mmmmbzpxmmmmbzpx
      rrrrrrrrrrrrrrrr ................ xxVmppppzZbBxxxx bbbbbbbbbbbbbbbb
      BZxBmmmmmmmmxmxm ..........x..... oooo....bz...... bbbbbbbbvvvvvvvv
      BBw.VVBZx.xx.bxx mmmmxxxxmmmmmmmm bbbbxxxxddxbxxxx pxpp..ff..xx..mm
      """
          .replaceAll("\\s", "");

  private static final String TWO_BYTE_OPCODES =
      """
      xmxxx.xxxxx.xmxx mmmmmmmmmmmmmmmm xxxxxxxxmmmmmmmm x.xxxxxx8xAxxxxx
      mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm BBBBmmm.xxxxmmmm
      dddddddddddddddd mmmmmmmmmmmmmmmm xx.mBmxxxxxmBmmm mmxmxxmmmmBmmmmm
      mmBmBBBm........ mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmx
      """
          .replaceAll("\\s", "");

  static final int MAX_INSTRUCTION_BYTES = 15;

  static final int EVEX = 0x62;
  private static final int VEX2 = 0xc5;
  private static final int VEX3 = 0xc4;
  private static final int OPERAND_SIZE_PREFIX = 0x66;
  private static final int ADDRESS_SIZE_PREFIX = 0x67;
  private static final int GS_PREFIX = 0x65;
  private static final int REX_W = 0x08;

  private InstructionDecoder() {}

  /** Returns the length of the instruction at {@code start}, or 0 if it is invalid or cut off. */
  static int length(byte[] code, int start) {
    if (start + 1 < code.length && code[start] == 0 && code[start + 1] == 0) {
      return 0; // Padding, although it is a valid ADD.
    }
    int offset = start;
    int operandBytes = 4;
    for (;
        ONE_BYTE_OPCODES.charAt(byteAt(code, offset)) == 'p'
            && offset - start < MAX_INSTRUCTION_BYTES;
        offset++) {
      operandBytes = byteAt(code, offset) == OPERAND_SIZE_PREFIX ? 2 : operandBytes;
    }
    if (ONE_BYTE_OPCODES.charAt(byteAt(code, offset)) == 'r') {
      operandBytes = (byteAt(code, offset++) & REX_W) != 0 ? 8 : operandBytes;
    }
    int opcode = byteAt(code, offset++);
    char form = ONE_BYTE_OPCODES.charAt(opcode);
    if (form == '2') {
      form = TWO_BYTE_OPCODES.charAt(byteAt(code, offset++));
      if (form == '8' || form == 'A') {
        form = form == '8' ? 'm' : 'B';
        offset++;
      }
    } else if (form == 'V') {
      int map = opcode == VEX2 ? 1 : byteAt(code, offset) & (opcode == VEX3 ? 0x1f : 0x07);
      offset += vectorPrefixBytes(opcode);
      form = vectorForm(map, byteAt(code, offset++));
    }
    int trailingBytes = operandLength(code, offset, form, opcode, operandBytes);
    return trailingBytes < 0
            || offset + trailingBytes > Math.min(code.length, start + MAX_INSTRUCTION_BYTES)
        ? 0
        : offset + trailingBytes - start;
  }

  /** Returns the number of prefixes of the valid instruction at the start of {@code code}. */
  static int opcodeIndex(byte[] code) {
    int offset = 0;
    while ("pr".indexOf(ONE_BYTE_OPCODES.charAt(byteAt(code, offset))) >= 0) {
      offset++;
    }
    return offset;
  }

  /** Returns the index of the ModRM byte of a valid instruction, or 0 if it has none. */
  static int modRmIndex(byte[] code) {
    int offset = opcodeIndex(code);
    int opcode = byteAt(code, offset++);
    char form = ONE_BYTE_OPCODES.charAt(opcode);
    if (form == 'V') {
      offset += vectorPrefixBytes(opcode);
      return length(code, 0) > offset + 1 ? offset + 1 : 0;
    }
    if (form == '2') {
      form = TWO_BYTE_OPCODES.charAt(byteAt(code, offset++));
    }
    return form == '8' || form == 'A' ? offset + 1 : "mBZf".indexOf(form) >= 0 ? offset : 0;
  }

  /**
   * Returns whether a valid instruction can change only registers, one word below the stack
   * pointer, and 64 bytes at a 64-bit ModRM address that is not relative to GS.
   */
  static boolean writesOnlyOperandAndStack(byte[] code) {
    int offset = opcodeIndex(code);
    int modRm = modRmIndex(code);
    for (int i = 0; i < offset; i++) {
      if (byteAt(code, i) == GS_PREFIX || (byteAt(code, i) == ADDRESS_SIZE_PREFIX && modRm > 0)) {
        return false;
      }
    }
    return switch (byteAt(code, offset)) {
      case VEX2, VEX3 -> modRm == 0 || byteAt(code, modRm - 1) != 0xf7; // VMASKMOVDQU
      case EVEX -> // Scatters, and the extended registers of APX
          (byteAt(code, offset + 4) & 0xfc) != 0xa0 && (byteAt(code, offset + 1) & 8) == 0;
      case 0xd9, 0xdd ->
          byteAt(code, modRm) >= 0xc0 || (byteAt(code, modRm) & 0x38) != 0x30; // FSAVE
      case 0xa2, 0xa3, 0xa4, 0xa5, 0xaa, 0xab -> false; // MOV to an offset, MOVS, STOS
      case 0x9c, 0x9d, 0xcc, 0xcd -> false; // PUSHF, POPF, INT
      case 0x0f ->
          switch (byteAt(code, offset + 1)) {
            case 0x01, 0x05, 0xf7 -> false; // The system group, SYSCALL, MASKMOVQ
            case 0xc7 -> (byteAt(code, modRm) & 0x38) == 0x08; // Only CMPXCHG16B
            case 0xab, 0xb3, 0xbb, 0xae -> byteAt(code, modRm) >= 0xc0; // BTS, BTR, BTC, XSAVE
            default -> true;
          };
      default -> true;
    };
  }

  /** Returns the bits X and B that extend the registers of an address, as a REX prefix has them. */
  static int addressExtensions(byte[] code) {
    int offset = opcodeIndex(code);
    if (byteAt(code, offset) == VEX3 || byteAt(code, offset) == EVEX) {
      return ~byteAt(code, offset + 1) >> 5 & 3;
    }
    return offset > 0 && ONE_BYTE_OPCODES.charAt(byteAt(code, offset - 1)) == 'r'
        ? byteAt(code, offset - 1) & 3
        : 0;
  }

  /** Returns how many bytes of a VEX or EVEX prefix follow its first byte, {@code opcode}. */
  private static int vectorPrefixBytes(int opcode) {
    return opcode == VEX2 ? 1 : opcode == VEX3 ? 2 : 3;
  }

  /** Returns what follows a VEX or EVEX opcode, as a character of the opcode tables. */
  private static char vectorForm(int opcodeMap, int opcode) {
    return switch (opcodeMap) {
      case 1 -> opcode == 0x77 ? '.' : TWO_BYTE_OPCODES.charAt(opcode) == 'B' ? 'B' : 'm';
      case 2, 5, 6 -> 'm';
      case 3 -> 'B';
      default -> 'x';
    };
  }

  /** Returns the number of bytes that follow an opcode, or -1 if it is invalid. */
  private static int operandLength(
      byte[] code, int offset, char opcodeTableEntry, int opcode, int operandBytes) {
    int immediateBytes = Math.min(operandBytes, 4);
    return switch (opcodeTableEntry) {
      case '.' -> 0;
      case 'b' -> 1;
      case 'w' -> 2;
      case 'z' -> immediateBytes;
      case 'v' -> operandBytes;
      case 'd' -> 4;
      case 'o' -> 8;
      case 'm' -> modRmLength(code, offset);
      case 'B' -> modRmLength(code, offset) + 1;
      case 'Z' -> modRmLength(code, offset) + immediateBytes;
      case 'f' ->
          modRmLength(code, offset)
              + ((byteAt(code, offset) & 0x30) != 0 ? 0 : opcode == 0xf6 ? 1 : immediateBytes);
      default -> -1;
    };
  }

  /** Returns the length of a ModRM byte with its SIB byte and displacement. */
  private static int modRmLength(byte[] code, int offset) {
    int mod = byteAt(code, offset) >> 6;
    int rm = byteAt(code, offset) & 7;
    if (mod == 3) {
      return 1;
    }
    int base = rm == 4 ? byteAt(code, offset + 1) & 7 : rm;
    return (rm == 4 ? 2 : 1) + (mod == 1 ? 1 : mod == 2 || base == 5 ? 4 : 0);
  }

  private static int byteAt(byte[] code, int offset) {
    return offset < code.length ? code[offset] & 0xff : 0;
  }
}
