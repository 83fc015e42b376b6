package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Elf.*;

import dev.faultline.harness.linux.stack.ElfFile.Section;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The functions in a file's {@code .symtab}, or else in its {@code .dynsym}. */
final class ElfSymbols {

  /** Orders the names of one function, so that {@code write} precedes {@code __libc_write}. */
  private static final Comparator<String> PREFERENCE =
      Comparator.comparing((String name) -> name.startsWith("_"))
          .thenComparingInt(String::length)
          .thenComparing(Comparator.naturalOrder());

  /** The low bits of an entry of {@link #sorted}, which hold the symbol's index. */
  private static final int INDEX_BITS = 24;

  private final ByteBuffer bytes;
  private final int symbolTableOffset;
  private final int stringTableOffset;

  /** For each function, its address followed by its index in the table. */
  private final long[] sorted;

  ElfSymbols(ElfFile file) {
    Section symbols = null;
    for (Section each : file.sections()) {
      if (each.type() == SHT_SYMTAB || (each.type() == SHT_DYNSYM && symbols == null)) {
        symbols = each;
      }
    }
    bytes = file.bytes();
    symbolTableOffset = symbols == null ? 0 : (int) symbols.offset();
    stringTableOffset = symbols == null ? 0 : (int) file.sections().get(symbols.link()).offset();
    long count = symbols == null ? 0 : symbols.size() / SIZEOF_ELF64_SYM;
    long[] functions = new long[Math.clamp(count, 0, 1 << INDEX_BITS)];
    int found = 0;
    for (int index = 0; index < functions.length; index++) {
      int at = symbolTableOffset + index * SIZEOF_ELF64_SYM;
      if ((bytes.get(at + ST_INFO) & 0xf) == STT_FUNC && bytes.getLong(at + ST_SIZE) > 0) {
        functions[found++] = bytes.getLong(at + ST_VALUE) << INDEX_BITS | index;
      }
    }
    sorted = Arrays.copyOf(functions, found);
    Arrays.sort(sorted);
  }

  /** Returns the first address of each function. */
  LongStream entries() {
    return Arrays.stream(sorted).map(each -> each >>> INDEX_BITS);
  }

  /** Returns the size of each function, by its first address. */
  SortedMap<Long, Long> functionSizes() {
    SortedMap<Long, Long> sizes = new TreeMap<>();
    for (long each : sorted) {
      sizes.put(each >>> INDEX_BITS, bytes.getLong(symbolOffset(each) + ST_SIZE));
    }
    return sizes;
  }

  private int symbolOffset(long sortedEntry) {
    return symbolTableOffset + (int) (sortedEntry & ((1 << INDEX_BITS) - 1)) * SIZEOF_ELF64_SYM;
  }

  /** Returns the demangled name of the function that contains {@code address}, or null. */
  @Nullable String function(long address) {
    int last = -Arrays.binarySearch(sorted, ((address + 1) << INDEX_BITS) - 1) - 2;
    String best = null;
    for (int i = last; i >= 0 && sorted[i] >>> INDEX_BITS == sorted[last] >>> INDEX_BITS; i--) {
      int at = symbolOffset(sorted[i]);
      if (address < bytes.getLong(at + ST_VALUE) + bytes.getLong(at + ST_SIZE)) {
        String name = ElfFile.string(bytes, stringTableOffset + bytes.getInt(at));
        best = best == null || PREFERENCE.compare(name, best) < 0 ? name : best;
      }
    }
    return best == null ? null : Demangler.demangle(best);
  }
}
