package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Elf.R_ADDEND;
import static dev.faultline.harness.linux.abi.Elf.R_SYM;
import static dev.faultline.harness.linux.abi.Elf.SHT_RELA;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_RELA;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_SYM;

import dev.faultline.harness.linux.trace.AccessScanner;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the instructions of a binary that acquire a lock, mostly by the name of the function
 * that they call.
 */
final class LockDetector {

  private static final Pattern LOCK_FUNCTION =
      Pattern.compile(
          "(^|[_.:])(rd|wr|try|timed|clock|spin)?lock(_shared|_exclusive)?$"
              + "|Lock(Acquire)?$|^sem_(timed)?wait$|::(lock_guard|unique_lock|shared_lock|scoped_lock)$"
              + "|RwLock\\b.*::(read|write)$|^sync\\.\\(\\*Map\\)\\.|^runtime\\.(chansend1|chanrecv[12]|selectgo|selectnb(send|recv))$");

  private static final int ENDBR64 = 0xfa1e0ff3;
  private static final byte BND_PREFIX = (byte) 0xf2;

  /** The first two bytes of {@code jmp [rip + disp32]}. */
  private static final short JUMP_THROUGH_SLOT = 0x25ff;

  private static final int JUMP_BYTES = 6;
  private static final int PLT_ENTRY_BYTES = 16;

  private final ElfFile file;
  private final ByteBuffer bytes;
  private final @Nullable GoTable goTable;
  private final Set<Long> lockFunctions = new HashSet<>();

  /** The addresses of the entries of the global offset table that point to lock functions. */
  private final Set<Long> lockSlots = new HashSet<>();

  LockDetector(ElfFile file, @Nullable GoTable goTable, List<FunctionBody> functions) {
    this.file = file;
    this.bytes = file.bytes();
    this.goTable = goTable;
    for (FunctionBody each : functions) {
      if (LOCK_FUNCTION.matcher(each.entry().function()).find()) {
        lockFunctions.add(each.entry().address());
      }
    }
    try {
      file.sections().stream().filter(each -> each.type() == SHT_RELA).forEach(this::addLockSlots);
    } catch (IndexOutOfBoundsException _) {
      // With a damaged table, some locks count as ordinary calls.
    }
  }

  private void addLockSlots(ElfFile.Section relocations) {
    ElfFile.Section symbols = file.sections().get(relocations.link());
    int strings = (int) file.sections().get(symbols.link()).offset();
    for (int at = (int) relocations.offset();
        at < relocations.offset() + relocations.size();
        at += SIZEOF_ELF64_RELA) {
      int symbol = bytes.getInt(at + R_SYM);
      boolean isLock;
      if (symbol == 0) {
        isLock = lockFunctions.contains(bytes.getLong(at + R_ADDEND));
      } else {
        int name = strings + bytes.getInt((int) symbols.offset() + symbol * SIZEOF_ELF64_SYM);
        isLock = LOCK_FUNCTION.matcher(Demangler.demangle(ElfFile.string(bytes, name))).find();
      }
      if (isLock) {
        lockSlots.add(bytes.getLong(at));
      }
    }
  }

  boolean acquiresLock(FunctionBody function, AccessScanner.Access access) {
    long start = function.entry().address();
    long target = start + access.target();
    return switch (access.kind()) {
      case PLAIN -> false;
      case COMPARE_AND_SWAP -> true;
      case ATOMIC -> isInInlinedGoLock(start + access.offset());
      case CALL -> lockFunctions.contains(target) || isLockStub(target);
      case CALL_THROUGH_SLOT -> lockSlots.contains(target);
    };
  }

  /** Go inlines both RLock and Unlock as an atomic addition. */
  private boolean isInInlinedGoLock(long address) {
    GoTable.Entry entry = goTable == null ? null : goTable.find(address, "");
    return entry != null
        && entry.frames().stream().anyMatch(frame -> frame.function().endsWith(".RLock"));
  }

  /** Returns whether {@code address} is a lock function's entry in the procedure linkage table. */
  private boolean isLockStub(long address) {
    int start = file.offsetOf(address);
    if (start < 0 || start > bytes.limit() - PLT_ENTRY_BYTES) {
      return false;
    }
    int at = bytes.getInt(start) == ENDBR64 ? start + Integer.BYTES : start;
    at += bytes.get(at) == BND_PREFIX ? 1 : 0;
    return bytes.getShort(at) == JUMP_THROUGH_SLOT
        && lockSlots.contains(address + (at - start) + JUMP_BYTES + bytes.getInt(at + Short.BYTES));
  }
}
