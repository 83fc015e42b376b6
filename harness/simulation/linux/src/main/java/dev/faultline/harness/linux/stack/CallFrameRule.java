package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.stack.Registers.COUNT;
import static dev.faultline.harness.linux.stack.Registers.RSP;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A row of DWARF's call frame table, and the interpreter of the instructions that produce it. See
 * DWARF 5, section 6.4. The CFA is the value of the stack pointer before the call.
 */
final class CallFrameRule implements UnwindRule {

  /** Computes a register of the caller. */
  private interface Source {
    long value(long cfa, long[] registers, Memory memory);
  }

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Row(
      int cfaRegister,
      long cfaOffset,
      @Nullable ByteBuffer cfaExpression,
      @Nullable Source[] sources) {}

  private static final int MAX_EXPRESSION_DEPTH = 16;

  private final long codeAlignment;
  private final long dataAlignment;
  private final boolean isSignalFrame;

  private int cfaRegister;
  private long cfaOffset;
  private @Nullable ByteBuffer cfaExpression;

  /** The source of each register, or null if the function has not changed it. */
  private @Nullable Source[] sources = new Source[COUNT];

  CallFrameRule(long codeAlignment, long dataAlignment, boolean isSignalFrame) {
    this.codeAlignment = codeAlignment;
    this.dataAlignment = dataAlignment;
    this.isSignalFrame = isSignalFrame;
  }

  /**
   * Executes the instructions from {@code in} to {@code end}, as far as they apply {@code distance}
   * bytes into the function.
   *
   * @throws IllegalArgumentException if an instruction is unknown
   */
  void execute(Cursor in, int end, long distance) {
    @Nullable Source[] initial = sources.clone();
    Deque<Row> remembered = new ArrayDeque<>();
    for (long location = 0; in.position < end && location <= distance; ) {
      int opcode = in.unsignedByte();
      int low = opcode & 0x3f; // The three most common instructions hold their operand here.
      switch (opcode >= 0x40 ? opcode & 0xc0 : opcode) {
        case 0x00 -> {} // nop
        case 0x40 -> location += low * codeAlignment; // advance_loc
        case 0x02, 0x03, 0x04 -> location += in.readUnsigned(1 << (opcode - 2)) * codeAlignment;
        case 0x80 -> setSavedAtCfaOffset(low, in.unsignedLeb128()); // offset
        case 0x05 ->
            setSavedAtCfaOffset(in.unsignedLeb128(), in.unsignedLeb128()); // offset_extended
        case 0x11 ->
            setSavedAtCfaOffset(in.unsignedLeb128(), in.signedLeb128()); // offset_extended_sf
        case 0xc0, 0x06 -> { // restore, restore_extended
          int register = opcode == 0x06 ? (int) in.unsignedLeb128() : low;
          setSource(register, register < COUNT ? initial[register] : null);
        }
        case 0x07 -> setSource(in.unsignedLeb128(), (_, _, _) -> 0); // undefined
        case 0x08 -> setSource(in.unsignedLeb128(), null); // same_value
        case 0x09 -> { // register
          long register = in.unsignedLeb128();
          int other = (int) in.unsignedLeb128();
          setSource(register, (_, registers, _) -> other < COUNT ? registers[other] : 0);
        }
        case 0x0a -> // remember_state
            remembered.push(new Row(cfaRegister, cfaOffset, cfaExpression, sources.clone()));
        case 0x0b -> restore(remembered.poll()); // restore_state
        case 0x0c -> setCfa(in.unsignedLeb128(), in.unsignedLeb128()); // def_cfa
        case 0x12 -> setCfa(in.unsignedLeb128(), in.signedLeb128() * dataAlignment); // def_cfa_sf
        case 0x0d -> setCfa(in.unsignedLeb128(), cfaOffset); // def_cfa_register
        case 0x0e -> cfaOffset = in.unsignedLeb128(); // def_cfa_offset
        case 0x13 -> cfaOffset = in.signedLeb128() * dataAlignment; // def_cfa_offset_sf
        case 0x0f -> cfaExpression = in.block(); // def_cfa_expression
        case 0x10, 0x16 -> { // expression, val_expression
          long register = in.unsignedLeb128();
          ByteBuffer expression = in.block();
          setSource(
              register,
              (cfa, registers, memory) -> {
                long value = evaluate(expression, cfa, registers, memory);
                return opcode == 0x10 ? memory.word(value) : value;
              });
        }
        case 0x2e -> in.unsignedLeb128(); // GNU_args_size
        default -> throw new IllegalArgumentException("call frame instruction " + opcode);
      }
    }
  }

  private void setCfa(long register, long offset) {
    cfaRegister = (int) register;
    cfaOffset = offset;
    cfaExpression = null;
  }

  private void setSavedAtCfaOffset(long register, long factoredOffset) {
    long offset = factoredOffset * dataAlignment;
    setSource(register, (cfa, _, memory) -> memory.word(cfa + offset));
  }

  private void setSource(long register, @Nullable Source source) {
    if (register < COUNT) { // Vector registers play no part in unwinding.
      sources[(int) register] = source;
    }
  }

  private void restore(@Nullable Row row) {
    if (row != null) {
      cfaRegister = row.cfaRegister;
      cfaOffset = row.cfaOffset;
      cfaExpression = row.cfaExpression;
      sources = row.sources;
    }
  }

  @Override
  public void unwind(long[] registers, Memory memory) {
    long[] callee = registers.clone();
    long cfa =
        cfaExpression == null
            ? callee[cfaRegister] + cfaOffset
            : evaluate(cfaExpression, 0, callee, memory);
    registers[RSP] = cfa;
    for (int i = 0; i < COUNT; i++) {
      Source source = sources[i];
      if (source != null) {
        registers[i] = source.value(cfa, callee, memory);
      }
    }
  }

  @Override
  public boolean isSignalFrame() {
    return isSignalFrame;
  }

  /**
   * Evaluates the DWARF expressions that compilers emit for signal frames, realigned stacks and PLT
   * entries. Any other yields 0, which ends the stack.
   */
  private static long evaluate(ByteBuffer expression, long cfa, long[] registers, Memory memory) {
    long[] stack = new long[MAX_EXPRESSION_DEPTH];
    int top = 0;
    stack[0] = cfa;
    for (Cursor in = new Cursor(expression, 0); in.position < expression.limit(); ) {
      int opcode = in.unsignedByte();
      if (opcode >= 0x30 && opcode < 0x50) { // lit0 to lit31
        stack[++top] = opcode - 0x30L;
      } else if (opcode >= 0x70 && opcode < 0x70 + COUNT) { // breg0 and following
        stack[++top] = registers[opcode - 0x70] + in.signedLeb128();
      } else if (opcode == 0x06) { // deref
        stack[top] = memory.word(stack[top]);
      } else if (opcode == 0x23) { // plus_uconst
        stack[top] += in.unsignedLeb128();
      } else {
        long operand = stack[top--];
        switch (opcode) {
          case 0x1a -> stack[top] &= operand;
          case 0x1c -> stack[top] -= operand;
          case 0x1e -> stack[top] *= operand;
          case 0x22 -> stack[top] += operand;
          case 0x24 -> stack[top] <<= operand;
          case 0x2a -> stack[top] = stack[top] >= operand ? 1 : 0;
          default -> {
            return 0;
          }
        }
      }
    }
    return stack[top];
  }
}
