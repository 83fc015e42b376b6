package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Elf.PF_W;
import static dev.faultline.harness.linux.abi.Elf.PT_LOAD;

import com.google.common.collect.Iterables;
import dev.faultline.harness.linux.stack.ElfFile.Segment;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Go's table of functions, source lines and frame sizes, the {@code pclntab}. The runtime needs it,
 * so stripped programs have it too. See {@code runtime/symtab.go} and {@code debug/gosym}.
 *
 * <p>The table is found through the runtime's {@code moduledata}, because an external linker may
 * drop the section's name. Pointers are read from a running process, where they are relocated. All
 * addresses in fields and parameters are those before relocation.
 */
final class GoTable {

  /** The layouts, named after the release that introduced them. */
  private enum Format {
    GO_1_2(0xfffffffb, 8, 32),
    GO_1_16(0xfffffffa, 8, 36),
    GO_1_18(0xfffffff0, 4, 36),
    GO_1_20(0xfffffff1, 4, 40);

    final int magic;

    /** The size of a code address, of an offset in the index, and of a reference to funcdata. */
    final int wordBytes;

    /** The size of {@code _func} after its entry address. The last byte counts the funcdata. */
    final int fieldsBytes;

    Format(int magic, int wordBytes, int fieldsBytes) {
      this.magic = magic;
      this.wordBytes = wordBytes;
      this.fieldsBytes = fieldsBytes;
    }
  }

  /** Sections that only Go's linker creates. */
  private static final String GO_SECTIONS = "\\.noptrdata|.*\\.gopclntab|\\.go\\..*|\\.note\\.go.*";

  /** The bytes after the magic number on x86-64: padding, instruction unit and pointer size. */
  private static final int AMD64_HEADER = 0x08010000;

  // Offsets in _func, after its entry address.
  private static final int PCSP = 12;
  private static final int PCFILE = 16;
  private static final int PCLN = 20;
  private static final int NPCDATA = 24;
  private static final int CU_OFFSET = 28;

  private static final int PCDATA_INL_TREE_INDEX = 2;

  // Indexes of words in moduledata. The position of gofunc differs between releases.
  private static final int TEXT = 22;
  private static final int FIRST_GOFUNC = 38;
  private static final int LAST_GOFUNC = 48;

  /** The number of functions on which a candidate for gofunc is tested. */
  private static final int GOFUNC_SAMPLES = 32;

  private static final int MAX_INLINED_FRAMES = 64;

  /** The functions whose caller, if they have one, is not on their stack. */
  private static final List<String> OUTERMOST =
      List.of("goexit", "mstart", "rt0_go", "mcall", "morestack", "sigtramp", "clone");

  /** The functions that run code on another stack, and keep the frame pointer. */
  private static final List<String> STACK_SWITCHES =
      List.of("systemstack", "asmcgocall", "nanotime1", "walltime", "walltime1");

  /** The frames at an address, innermost first, and how to find their caller. */
  record Entry(List<StackFrame> frames, UnwindRule rule) {}

  /** A function: its first address, its size, and the offset of its fields in the table. */
  private record Function(long entry, long size, int fields) {}

  private final ElfFile file;
  private final Format format;
  private final ByteBuffer table;
  private final int functionCount;

  // The offsets of the parts of the table.
  private final int funcnametabOffset;
  private final int cutabOffset;
  private final int filetabOffset;
  private final int pctabOffset;
  private final int functabOffset;

  /** The base of the table's code addresses. */
  private final long textBase;

  /** The base of the table's references to funcdata. */
  private long funcdataBase;

  private GoTable(
      ElfFile file,
      Format format,
      long address,
      long moduleDataAddress,
      long loadBias,
      Memory memory) {
    this.file = file;
    this.format = format;
    int offset = file.offsetOf(address);
    ByteBuffer stored = file.bytes().slice(offset, file.bytes().limit() - offset);
    boolean hasPointers = format.wordBytes == Long.BYTES;
    table =
        hasPointers && loadBias != 0
            ? memory.copy(address + loadBias, stored.limit())
            : stored.order(file.bytes().order());
    functionCount = table.getInt(8);
    if (format == Format.GO_1_2) {
      funcnametabOffset = 0;
      cutabOffset = 0;
      pctabOffset = 0;
      functabOffset = 16;
      filetabOffset = table.getInt(functabOffset + (2 * functionCount + 1) * Long.BYTES);
    } else {
      int offsets = hasPointers ? 24 : 32;
      funcnametabOffset = table.getInt(offsets);
      cutabOffset = table.getInt(offsets + 8);
      filetabOffset = table.getInt(offsets + 16);
      pctabOffset = table.getInt(offsets + 24);
      functabOffset = table.getInt(offsets + 32);
    }
    textBase = (hasPointers ? 0 : memory.word(moduleDataAddress + TEXT * Long.BYTES)) - loadBias;
    funcdataBase = -loadBias;
    for (int word = FIRST_GOFUNC; !hasPointers && word <= LAST_GOFUNC; word++) {
      funcdataBase = memory.word(moduleDataAddress + (long) word * Long.BYTES) - loadBias;
      if (hasValidInlineTrees()) {
        break;
      }
    }
  }

  /**
   * Returns the table of a file that is loaded {@code loadBias} bytes above its addresses, or null
   * if it has none.
   */
  static @Nullable GoTable of(ElfFile file, long loadBias, Memory memory) {
    if (!isGo(file)) {
      return null;
    }
    for (Segment segment : file.segments()) {
      if (segment.type() != PT_LOAD || (segment.flags() & PF_W) == 0) {
        continue;
      }
      long end = segment.address() + segment.size() + loadBias;
      for (long at = (segment.address() + loadBias) & -Long.BYTES; at < end; at += Long.BYTES) {
        long address = memory.word(at) - loadBias;
        Format format = formatAt(file, address);
        if (format != null && isModuleData(at, format, memory)) {
          return new GoTable(file, format, address, at, loadBias, memory);
        }
      }
    }
    return null;
  }

  static boolean isGo(ElfFile file) {
    return file.sections().stream().anyMatch(section -> section.name().matches(GO_SECTIONS));
  }

  /** Returns the format of the table that starts at {@code address}, or null if none does. */
  private static @Nullable Format formatAt(ElfFile file, long address) {
    int offset = file.offsetOf(address);
    if (offset < 0
        || offset > file.bytes().limit() - Long.BYTES
        || file.bytes().getInt(offset + 4) != AMD64_HEADER) {
      return null;
    }
    int magic = file.bytes().getInt(offset);
    return Iterables.find(List.of(Format.values()), format -> format.magic == magic, null);
  }

  /** Returns whether a pointer to the table is followed by a slice that lies just after it. */
  private static boolean isModuleData(long at, Format format, Memory memory) {
    long start = memory.word(at);
    long slice = memory.word(at + (format == Format.GO_1_2 ? 3L : 1L) * Long.BYTES);
    return slice > start && slice - start <= 256;
  }

  /** Returns the entry for {@code address}, or null if it is not in a Go function. */
  @Nullable Entry find(long address, String binaryPath) {
    Function function = functionAt(address);
    int frameSize =
        function == null ? -1 : pcValue(function, readFuncField(function, PCSP), address);
    if (function == null || frameSize < 0) { // Functions of C that are linked in have no sizes.
      return null;
    }
    List<StackFrame> frames = new ArrayList<>();
    long pc = address;
    for (int inlinedCallOffset;
        frames.size() < MAX_INLINED_FRAMES
            && (inlinedCallOffset = inlinedCall(function, pc)) >= 0; ) {
      frames.add(frame(inlinedName(inlinedCallOffset), function, pc, binaryPath, address));
      pc = function.entry + callSiteOffsetInFunction(inlinedCallOffset);
    }
    String name = ElfFile.string(table, funcnametabOffset + readFuncField(function, 0));
    frames.add(frame(name, function, pc, binaryPath, address));
    String inRuntime = name.startsWith("runtime.") ? name.substring("runtime.".length()) : "";
    return new Entry(
        frames,
        OUTERMOST.contains(inRuntime)
            ? UnwindRule.OUTERMOST
            : STACK_SWITCHES.contains(inRuntime)
                ? UnwindRule.FRAME_POINTER
                : UnwindRule.ofFrameSize(frameSize));
  }

  /** Returns a frame at {@code address}, with the source file and line of {@code pc}. */
  private StackFrame frame(
      String name, Function function, long pc, String binaryPath, long address) {
    int number = pcValue(function, readFuncField(function, PCFILE), pc);
    String source = "";
    if (number >= 0 && format == Format.GO_1_2) {
      source = ElfFile.string(table, table.getInt(filetabOffset + 4 * number));
    } else if (number >= 0) {
      int offset = table.getInt(cutabOffset + 4 * (readFuncField(function, CU_OFFSET) + number));
      source = offset < 0 ? "" : ElfFile.string(table, filetabOffset + offset);
    }
    int line = Math.max(0, pcValue(function, readFuncField(function, PCLN), pc));
    return new StackFrame(name, source, line, binaryPath, address);
  }

  // The index of functions.

  /** Returns the first address of each function. */
  LongStream entries() {
    return IntStream.range(0, functionCount).mapToLong(this::entryAddress);
  }

  /** Returns the size of each function, with its padding, by its first address. */
  SortedMap<Long, Long> functionSizes() {
    SortedMap<Long, Long> sizes = new TreeMap<>();
    for (int i = 0; i < functionCount; i++) {
      sizes.put(entryAddress(i), entryAddress(i + 1) - entryAddress(i));
    }
    return sizes;
  }

  private long readTableWord(int offset) {
    return new Cursor(table, offset).readUnsigned(format.wordBytes);
  }

  private long entryAddress(int functionIndex) {
    return textBase + readTableWord(functabOffset + 2 * functionIndex * format.wordBytes);
  }

  private Function functionByIndex(int functionIndex) {
    long offset = readTableWord(functabOffset + (2 * functionIndex + 1) * format.wordBytes);
    int start = (format == Format.GO_1_2 ? 0 : functabOffset) + (int) offset;
    return new Function(
        entryAddress(functionIndex),
        entryAddress(functionIndex + 1) - entryAddress(functionIndex),
        start + format.wordBytes);
  }

  private @Nullable Function functionAt(long address) {
    if (address < entryAddress(0) || address >= entryAddress(functionCount)) {
      return null;
    }
    int low = 0;
    for (int high = functionCount; high - low > 1; ) {
      int middle = (low + high) >>> 1;
      if (entryAddress(middle) <= address) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return functionByIndex(low);
  }

  private int readFuncField(Function function, int offset) {
    return table.getInt(function.fields + offset);
  }

  /** Decodes a table of values by address, and returns the value at {@code pc}, or -1. */
  private int pcValue(Function function, int offset, long pc) {
    if (offset == 0) {
      return -1;
    }
    Cursor in = new Cursor(table, pctabOffset + offset);
    int value = -1;
    for (long end = function.entry; ; ) {
      int zigzag = (int) in.unsignedLeb128();
      if (zigzag == 0 && end != function.entry) {
        return -1;
      }
      value += zigzag >>> 1 ^ -(zigzag & 1);
      end += in.unsignedLeb128();
      if (pc < end) {
        return value;
      }
    }
  }

  // Inlined calls, which are recorded in this form since Go 1.13.

  /**
   * Returns the index of {@code pc} in the function's inline tree, or -1 if it is not in inlined
   * code.
   */
  private int inlineIndex(Function function, long pc) {
    return readFuncField(function, NPCDATA) <= PCDATA_INL_TREE_INDEX
        ? -1
        : pcValue(
            function, readFuncField(function, format.fieldsBytes + 4 * PCDATA_INL_TREE_INDEX), pc);
  }

  /** Returns the names of the functions that are inlined into the one at {@code address}. */
  Set<String> inlinedInto(long address) {
    Set<String> names = new LinkedHashSet<>();
    Function function = functionAt(address);
    if (function == null || readFuncField(function, NPCDATA) <= PCDATA_INL_TREE_INDEX) {
      return names;
    }
    int offset = readFuncField(function, format.fieldsBytes + 4 * PCDATA_INL_TREE_INDEX);
    Cursor in = new Cursor(table, pctabOffset + offset);
    for (long pc = function.entry;
        offset != 0 && (in.unsignedLeb128() != 0 || pc == function.entry);
        pc += in.unsignedLeb128()) {
      int inlinedCallOffset = inlinedCall(function, pc);
      if (inlinedCallOffset >= 0) {
        names.add(inlinedName(inlinedCallOffset));
      }
    }
    return names;
  }

  /** Returns the file offset of the valid {@code inlinedCall} that covers {@code pc}, or -1. */
  private int inlinedCall(Function function, long pc) {
    int slot = format == Format.GO_1_2 ? 4 : 3; // FUNCDATA_InlTree
    int number = inlineIndex(function, pc);
    if (number < 0 || table.get(function.fields + format.fieldsBytes - 1) <= slot) {
      return -1;
    }
    int funcdata = function.fields + format.fieldsBytes + 4 * readFuncField(function, NPCDATA);
    funcdata = (funcdata + format.wordBytes - 1) & -format.wordBytes;
    long tree = funcdataBase + readTableWord(funcdata + slot * format.wordBytes);
    int inlinedCallOffset = file.offsetOf(tree + (format == Format.GO_1_20 ? 16L : 20L) * number);
    boolean isValid =
        inlinedCallOffset >= 0
            && callSiteOffsetInFunction(inlinedCallOffset) >= 0
            && callSiteOffsetInFunction(inlinedCallOffset) < function.size
            && inlineIndex(function, function.entry + callSiteOffsetInFunction(inlinedCallOffset))
                < number
            && isFunctionNameOffset(nameOffset(inlinedCallOffset));
    return isValid ? inlinedCallOffset : -1;
  }

  private int callSiteOffsetInFunction(int inlinedCallOffset) {
    return file.bytes().getInt(inlinedCallOffset + (format == Format.GO_1_20 ? 8 : 16));
  }

  private int nameOffset(int inlinedCallOffset) {
    return file.bytes().getInt(inlinedCallOffset + (format == Format.GO_1_20 ? 4 : 12));
  }

  private String inlinedName(int inlinedCallOffset) {
    return ElfFile.string(table, funcnametabOffset + nameOffset(inlinedCallOffset));
  }

  private boolean isFunctionNameOffset(int offset) {
    if (format == Format.GO_1_2) {
      return offset > 0
          && offset < filetabOffset
          && ElfFile.string(table, offset).matches("\\p{Graph}+\\.\\p{Graph}+");
    }
    return offset > 0
        && offset < cutabOffset - funcnametabOffset
        && table.get(funcnametabOffset + offset - 1) == 0;
  }

  /** Returns whether {@link #funcdataBase} leads to inline trees, in a sample of functions. */
  private boolean hasValidInlineTrees() {
    int valid = 0;
    int invalid = 0;
    for (int i = 0; i < functionCount && valid + invalid < GOFUNC_SAMPLES; i++) {
      Function function = functionByIndex(i);
      long middle = function.entry + function.size / 2;
      if (inlineIndex(function, middle) >= 0) {
        if (inlinedCall(function, middle) >= 0) {
          valid++;
        } else {
          invalid++;
        }
      }
    }
    return valid > 4 * invalid;
  }
}
