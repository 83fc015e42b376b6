package dev.faultline.harness.simulation.sites;

/**
 * One function on the stack of a simulated thread.
 *
 * @param function its qualified name, without parameters. Code without a symbol is named after its
 *     file and the function's address, such as {@code redis-server+0x5a3c0}.
 * @param file the source file, or empty if it is unknown
 * @param line the line in {@code file}, or 0 if it is unknown
 * @param binary the path of the executable or shared library; for Java, the module, if it has one;
 *     otherwise empty
 * @param address an address within the call or the current instruction, as {@code binary} defines
 *     it before relocation; 0 for Java
 */
public record StackFrame(String function, String file, int line, String binary, long address) {

  /**
   * The {@code binary} of a Java frame that is known to belong to the application, and not to a
   * library in its jar.
   */
  public static final String APPLICATION_CLASSES = "application classes";

  /** Returns the function, followed by its position in parentheses if that is known. */
  @Override
  public String toString() {
    return line > 0 ? function + " (" + file + ":" + line + ")" : function;
  }

  /** Like {@link #toString}, without directories and import paths. */
  public String toShortString() {
    return toString().replaceAll("[^ (]*/", "");
  }
}
