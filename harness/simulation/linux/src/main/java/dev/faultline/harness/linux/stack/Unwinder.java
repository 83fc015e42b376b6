package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.stack.Registers.RIP;
import static dev.faultline.harness.linux.stack.Registers.RSP;

import dev.faultline.harness.linux.trace.BinaryCache;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Takes the stacks of stopped threads. Each binary is mapped once and each address is looked up
 * once, so a stack that was seen before costs a read of the thread's memory and a few hash lookups.
 */
public final class Unwinder {

  /** Deeper stacks lose their outer frames. */
  private static final int MAX_DEPTH = 128;

  private static final BinaryCache<Binary> BINARIES = new BinaryCache<>(Binary::new);

  private final Map<Path, Optional<Binary>> binaries = new HashMap<>();
  private final Map<Path, BinaryCache<Optional<Binary>>> versions = new HashMap<>();
  private final Map<List<Location>, List<StackFrame>> stacks = new HashMap<>();

  /** Creates an unwinder with empty caches. It is not thread-safe. */
  public Unwinder() {}

  /**
   * Returns a thread's stack, innermost frame first. Equal stacks are the same immutable list.
   *
   * @param words the thread's {@code struct user_regs_struct}
   * @param isInCall whether its instruction pointer is just after a system call instruction
   */
  public List<StackFrame> unwind(
      Tracee tracee, long[] words, boolean isInCall, AddressSpace space) {
    long[] registers = Registers.fromPtrace(words);
    Memory memory = new Memory(tracee);
    List<Location> locations = new ArrayList<>();
    // A return address may already belong to the next line or function, so look just before it.
    for (boolean isAfterCall = isInCall; registers[RIP] != 0 && locations.size() < MAX_DEPTH; ) {
      long pc = registers[RIP];
      long sp = registers[RSP];
      Location location =
          space.locate(isAfterCall ? pc - 1 : pc, tracee.tid(), memory, this::cachedBinary);
      if (location == null) {
        break;
      }
      locations.add(location);
      try {
        location.rule.unwind(registers, memory);
      } catch (IndexOutOfBoundsException _) {
        break; // The rule is malformed.
      }
      if (registers[RIP] == pc && registers[RSP] == sp) {
        break;
      }
      isAfterCall = !location.rule.isSignalFrame();
    }
    return stacks.computeIfAbsent(
        locations, all -> all.stream().flatMap(each -> each.frames.stream()).toList());
  }

  /** Returns the functions of a file that a thread has mapped, by their first addresses. */
  public SortedMap<Long, StackFrame> functions(Tracee tracee, Path file, AddressSpace space) {
    return space.functions(file, tracee.tid(), new Memory(tracee), this::currentBinary);
  }

  /**
   * Returns the program's own code in an executable mapping of {@code hostPath}, or null if that is
   * no ELF file.
   */
  public @Nullable ProgramCode code(Tracee tracee, MemoryRegion mapping, Path hostPath) {
    Binary binary = currentBinary(hostPath);
    // The first and the last page of a mapping can have parts of other segments.
    long middle = mapping.length() / 2;
    return binary == null
        ? null
        : binary.code(mapping.offset() + middle, mapping.start() + middle, new Memory(tracee));
  }

  /** Returns the file that is at {@code path} now. An upgrade may have replaced it. */
  private @Nullable Binary currentBinary(Path path) {
    try {
      return versions
          .computeIfAbsent(path, _ -> new BinaryCache<>(Unwinder::tryLoadBinary))
          .get(path)
          .orElse(null);
    } catch (IOException _) {
      return null;
    }
  }

  private @Nullable Binary cachedBinary(Path path) {
    return binaries.computeIfAbsent(path, Unwinder::tryLoadBinary).orElse(null);
  }

  private static Optional<Binary> tryLoadBinary(Path path) {
    try {
      Binary shared = BINARIES.get(path);
      // Frames name their binary, which may have been renamed or have several links.
      return Optional.of(shared.path().equals(path) ? shared : new Binary(path));
    } catch (IOException | IndexOutOfBoundsException _) {
      return Optional.empty();
    }
  }
}
