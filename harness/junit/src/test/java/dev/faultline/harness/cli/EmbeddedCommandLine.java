package dev.faultline.harness.cli;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;

/** Lets the tests of this module execute a command line without starting a JVM. */
public final class EmbeddedCommandLine {

  private EmbeddedCommandLine() {}

  /** Returns the command's exit code. */
  public static int execute(List<String> words, Writer out, Writer err) {
    return Main.execute(new PrintWriter(out), new PrintWriter(err), words.toArray(String[]::new));
  }
}
