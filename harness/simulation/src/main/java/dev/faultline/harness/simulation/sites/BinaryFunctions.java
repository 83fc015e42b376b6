package dev.faultline.harness.simulation.sites;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program's own functions in one executable or library.
 *
 * @param entries the frame at the first instruction of each function
 * @param inlined the names of the functions that are known to have inlined copies, which run
 *     unobserved
 * @param hasDebugInfo whether the file has source lines in DWARF
 */
public record BinaryFunctions(List<StackFrame> entries, Set<String> inlined, boolean hasDebugInfo) {

  /** Separates a function's package or file from its name. */
  public static final String GROUP_SEPARATOR = ": ";

  /** The most addresses that are passed to addr2line(1), which needs minutes for a huge program. */
  private static final int MAX_RESOLVED_FUNCTIONS = 30_000;

  /** An import path and a name. */
  private static final Pattern GO_NAME = Pattern.compile("((?:[^\\[(]*/)?[^./]+)\\.(.+)");

  /** The module or class of a Rust or C++ function. */
  private static final Pattern NAMESPACE = Pattern.compile("<?(\\w+(::[a-z]\\w*)*)::");

  /**
   * Returns each function as {@code GROUP: NAME}. This may run addr2line(1), so it must not be
   * called during a simulation.
   */
  List<String> qualifiedNames() {
    SourceLines lines = new SourceLines();
    boolean resolves = hasDebugInfo && entries.size() <= MAX_RESOLVED_FUNCTIONS;
    if (resolves) {
      var _ = lines.resolve(entries); // Runs addr2line once for all.
    }
    return entries.stream()
        .map(each -> qualifiedName(resolves ? lines.resolve(List.of(each)).getLast() : each))
        .toList();
  }

  /**
   * The group is a Go package, or else the first that is known of source file, namespace and
   * binary.
   */
  private static String qualifiedName(StackFrame entry) {
    Matcher go = GO_NAME.matcher(entry.function());
    if (entry.file().endsWith(".go") && go.matches()) {
      return go.group(1) + GROUP_SEPARATOR + go.group(2);
    }
    Matcher namespace = NAMESPACE.matcher(entry.function());
    String group;
    if (!entry.file().isEmpty()) {
      group = entry.file().replaceFirst(".*/(?=[^/]+/)", "");
    } else if (namespace.lookingAt()) {
      group = namespace.group(1);
    } else {
      group = entry.binary().replaceFirst(".*/", "");
    }
    return group + GROUP_SEPARATOR + entry.function();
  }
}
