package dev.faultline.harness.linux.stack;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * An executable or a shared library, and what has been looked up in its tables so far. Thread-safe.
 */
final class Binary {

  private final ElfFile file;
  private final Path path;
  private final EhFrame ehFrame;
  private final Map<Long, Location> locationsByOffset = new HashMap<>();
  private @Nullable ElfSymbols symbols;
  private @Nullable GoTable goTable;
  private @Nullable ProgramCode code;

  Binary(Path path) throws IOException {
    this.file = new ElfFile(path);
    this.path = path;
    this.ehFrame = new EhFrame(file);
  }

  Path path() {
    return path;
  }

  /** Describes the code at a file offset, which a process has mapped at {@code mappedAt}. */
  synchronized Location locate(long offset, long mappedAt, Memory memory) {
    Location location = locationsByOffset.get(offset);
    if (location == null) {
      long address = file.addressOf(offset);
      try {
        location = lookUpInTables(address, mappedAt - address, memory);
      } catch (IndexOutOfBoundsException | IllegalArgumentException _) { // A damaged table.
        location =
            new Location(
                List.of(frame(fileNamePlusAddress(address), address)), UnwindRule.OUTERMOST);
      }
      locationsByOffset.put(offset, location);
    }
    return location;
  }

  /**
   * Returns the file offsets at which functions with names begin.
   *
   * @param offset any offset within code, which a process has mapped at {@code mappedAt}
   */
  synchronized LongStream functionOffsets(long offset, long mappedAt, Memory memory) {
    var _ = locate(offset, mappedAt, memory); // Loads the tables.
    LongStream entries =
        goTable != null
            ? goTable.entries()
            : symbols != null ? symbols.entries() : LongStream.empty();
    return entries.map(file::offsetOf);
  }

  /**
   * Returns the program's own code in this file. The parameters are those of {@link
   * #functionOffsets}.
   */
  synchronized ProgramCode code(long offset, long mappedAt, Memory memory) {
    if (code == null) {
      var _ = locate(offset, mappedAt, memory); // Loads the tables.
      List<FunctionBody> functions;
      try {
        functions = goTable == null ? elfFunctions() : goFunctions(goTable);
      } catch (IndexOutOfBoundsException | IllegalArgumentException _) { // A damaged table.
        functions = List.of();
      }
      code = new ProgramCode(file, goTable, functions);
    }
    return code;
  }

  private List<FunctionBody> goFunctions(GoTable table) {
    List<FunctionBody> functions = new ArrayList<>();
    table
        .functionSizes()
        .forEach((address, size) -> {
          GoTable.Entry entry = table.find(address, path.toString());
          if (entry != null) {
            functions.add(
                new FunctionBody(
                    entry.frames().getLast(),
                    file.offsetOf(address),
                    size.intValue(),
                    /* hasName= */ true));
          }
        });
    return functions;
  }

  /**
   * Returns the functions in {@code .text}. Those without a symbol still have call frame
   * information.
   */
  private List<FunctionBody> elfFunctions() {
    ElfFile.Section text = file.section(".text");
    if (text == null || symbols == null || GoTable.isGo(file)) {
      return List.of();
    }
    NavigableMap<Long, Long> sizes = new TreeMap<>(symbols.functionSizes());
    if (file.section(".symtab") == null) {
      ehFrame.functionSizes().forEach(sizes::putIfAbsent);
    }
    long textEnd = text.address() + text.size();
    List<FunctionBody> functions = new ArrayList<>();
    for (Map.Entry<Long, Long> each : sizes.subMap(text.address(), textEnd).entrySet()) {
      long address = each.getKey();
      long size =
          Math.min(
              each.getValue(),
              Objects.requireNonNullElse(sizes.higherKey(address), textEnd) - address);
      String name = symbols.function(address);
      functions.add(
          new FunctionBody(
              frame(name == null ? fileNamePlusAddress(address) : name, address),
              file.offsetOf(address),
              (int) size,
              name != null));
    }
    return Collections.unmodifiableList(functions);
  }

  private Location lookUpInTables(long unrelocatedAddress, long loadBias, Memory memory) {
    if (goTable == null) {
      goTable = GoTable.of(file, loadBias, memory);
    }
    GoTable.Entry go = goTable == null ? null : goTable.find(unrelocatedAddress, path.toString());
    if (go != null) {
      return new Location(go.frames(), go.rule());
    }
    if (symbols == null) {
      symbols = new ElfSymbols(file);
    }
    EhFrame.Entry entry = ehFrame.find(unrelocatedAddress);
    String name = symbols.function(unrelocatedAddress);
    if (name == null) {
      name = fileNamePlusAddress(entry == null ? unrelocatedAddress : entry.function());
    }
    return new Location(
        List.of(frame(name, unrelocatedAddress)),
        entry == null ? UnwindRule.FRAME_POINTER : entry.rule());
  }

  private String fileNamePlusAddress(long address) {
    return path.getFileName() + "+0x" + Long.toHexString(address);
  }

  private StackFrame frame(String function, long address) {
    return new StackFrame(function, "", 0, path.toString(), address);
  }
}
