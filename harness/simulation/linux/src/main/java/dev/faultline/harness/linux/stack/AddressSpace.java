package dev.faultline.harness.linux.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The executable mappings of a process, from one execve(2) to the next. */
public final class AddressSpace {

  /** The functions of the shared page have no frames, and are not the program's. */
  private static final Location SHARED_PAGE = new Location(List.of(), UnwindRule.ofFrameSize(0));

  /** Code without a file, such as the output of a JIT compiler. */
  private static final Location GENERATED =
      new Location(
          List.of(new StackFrame("(generated code)", "", 0, "", 0)), UnwindRule.FRAME_POINTER);

  /** A line of {@code /proc/PID/maps}. The path is null unless it maps a file. */
  private record Mapping(long start, long end, long offset, @Nullable Path path) {}

  private final UnaryOperator<Path> toHostPath;
  private final TreeMap<Long, Mapping> mappingsByStart = new TreeMap<>();
  private final Map<Long, Location> locationsByAddress = new HashMap<>();

  /**
   * Creates an address space whose mappings are read when they are first needed.
   *
   * @param toHostPath translates a path in the process's mount namespace to one that this JVM can
   *     open
   */
  public AddressSpace(UnaryOperator<Path> toHostPath) {
    this.toHostPath = toHostPath;
  }

  /** Describes the code at {@code address}, or returns null if there is none. */
  @Nullable Location locate(
      long address, int tid, Memory memory, Function<Path, @Nullable Binary> binaries) {
    if (address >= SharedPage.CODE_ADDRESS && address < SharedPage.DATA_ADDRESS) {
      return SHARED_PAGE;
    }
    Location location = locationsByAddress.get(address);
    if (location != null) {
      return location;
    }
    Mapping mapping = mappingAt(address);
    if (mapping == null) { // The process may have loaded a library since.
      reloadExecutableMappings(tid);
      mapping = mappingAt(address);
    }
    if (mapping == null) {
      return null;
    }
    Binary binary = mapping.path == null ? null : binaries.apply(mapping.path);
    location =
        binary == null
            ? GENERATED
            : binary.locate(address - mapping.start + mapping.offset, address, memory);
    locationsByAddress.put(address, location);
    return location;
  }

  /** Returns the functions of the mapped file {@code guestPath}, by their first addresses. */
  SortedMap<Long, StackFrame> functions(
      Path guestPath, int tid, Memory memory, Function<Path, @Nullable Binary> binaries) {
    reloadExecutableMappings(tid);
    Path path = toHostPath.apply(guestPath);
    SortedMap<Long, StackFrame> functions = new TreeMap<>();
    for (Mapping mapping : mappingsByStart.values()) {
      Binary binary = path.equals(mapping.path) ? binaries.apply(path) : null;
      if (binary != null) {
        for (long offset :
            binary.functionOffsets(mapping.offset, mapping.start, memory).toArray()) {
          long address = mapping.start + offset - mapping.offset;
          if (offset >= mapping.offset && address < mapping.end) {
            functions.put(address, binary.locate(offset, address, memory).frames.getLast());
          }
        }
      }
    }
    return functions;
  }

  private @Nullable Mapping mappingAt(long address) {
    Map.Entry<Long, Mapping> below = mappingsByStart.floorEntry(address);
    return below == null || address >= below.getValue().end ? null : below.getValue();
  }

  private void reloadExecutableMappings(int tid) {
    List<String> lines;
    try {
      byte[] maps = Files.readAllBytes(Path.of("/proc", Integer.toString(tid), "maps"));
      lines = new String(maps, UTF_8).lines().toList();
    } catch (IOException _) {
      return; // The process has exited.
    }
    mappingsByStart.clear();
    for (String line : lines) {
      if (line.charAt(line.indexOf(' ') + 3) == 'x') {
        String[] fields = line.split(" +", 6);
        int dash = fields[0].indexOf('-');
        long start = Long.parseUnsignedLong(fields[0].substring(0, dash), 16);
        long end = Long.parseUnsignedLong(fields[0].substring(dash + 1), 16);
        boolean hasFile = fields.length > 5 && fields[5].startsWith("/");
        Path path = hasFile ? toHostPath.apply(Path.of(fields[5])) : null;
        mappingsByStart.put(
            start, new Mapping(start, end, Long.parseUnsignedLong(fields[2], 16), path));
      }
    }
  }
}
