package dev.faultline.harness.linux.stack;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Distinguishes a program's own functions from those of the libraries that are linked into it.
 * Executables do not record that, so it is inferred from the position of the main function.
 */
public final class ApplicationCode {

  /** The functions of the standard libraries of Go, Rust and C++, and reserved names of C. */
  private static final Pattern STANDARD_LIBRARY =
      Pattern.compile(
          "^(archive|bufio|bytes|cmp|compress|container|context|crypto|database|debug|embed|encoding"
              + "|errors|expvar|flag|fmt|hash|html|image|index|internal|io|iter|log|maps|math|mime"
              + "|net|os|path|plugin|reflect|regexp|runtime|slices|sort|strconv|strings|sync"
              + "|syscall|text|time|type|unicode|unique|weak)(/[^.]*)?\\.(?!(part|isra|cold|constprop)\\b)"
              + "|^(go|type)[/:]|^vendor/|^<?(std|core|alloc|hashbrown|__gnu_cxx)::|^_");

  private static final Pattern RUST_MAIN = Pattern.compile("(\\w+::)main");

  private final String executable;

  /** The directory of a Go program's sources; empty for other languages. */
  private String goRoot = "";

  /** The prefix of the functions in a Rust program's crate; empty for other languages. */
  private String crate = "";

  /** Infers the rule from the functions of one executable, of which there must be at least one. */
  public ApplicationCode(Collection<StackFrame> functions) {
    this.executable = functions.iterator().next().binary();
    for (StackFrame each : functions) {
      Matcher rustMain = RUST_MAIN.matcher(each.function());
      if (each.function().equals("main.main")) {
        goRoot = each.file().replaceFirst("(?<=^|/)(cmd/.*|[^/]*)$", "");
      } else if (rustMain.matches()) {
        crate = rustMain.group(1);
      }
    }
  }

  /** Returns whether a function belongs to the language's runtime or standard library. */
  public static boolean isStandardLibrary(StackFrame frame) {
    return frame.file().endsWith(".s") || STANDARD_LIBRARY.matcher(frame.function()).find();
  }

  public boolean isApplicationFrame(StackFrame frame) {
    if (!frame.binary().equals(executable) || isStandardLibrary(frame)) {
      return false;
    }
    boolean isInRoot = frame.file().startsWith(goRoot) && !frame.file().contains("/vendor/");
    return frame.function().startsWith("main.") || (isInRoot && frame.function().contains(crate));
  }
}
