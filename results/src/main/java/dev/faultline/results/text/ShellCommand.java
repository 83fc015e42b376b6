package dev.faultline.results.text;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Formats Faultline commands so that they can be pasted into a shell. */
public final class ShellCommand {

  /** The launcher's path in a source checkout. */
  private static final String CHECKOUT_LAUNCHER = "./faultline";

  /** The system property in which the launcher records how it was invoked. */
  private static final String LAUNCHER = "faultline.launcher";

  private static final String SAFE_UNQUOTED = "[A-Za-z0-9@%_+=:,./-]+";

  private ShellCommand() {}

  /**
   * Returns a command with the given arguments, quoted where necessary. It invokes Faultline in the
   * same way as this process was invoked: by a name on the PATH, or by the launcher's path.
   */
  public static String of(List<String> arguments) {
    return quoteIfNeeded(System.getProperty(LAUNCHER, CHECKOUT_LAUNCHER))
        + " "
        + joinQuoted(arguments);
  }

  /**
   * Returns the command as it is invoked in a source checkout, for files that are shared with
   * others.
   */
  public static String ofCheckout(List<String> arguments) {
    return CHECKOUT_LAUNCHER + " " + joinQuoted(arguments);
  }

  /** Joins the words of any command, quoted where necessary. */
  public static String joinQuoted(List<String> arguments) {
    return arguments.stream().map(ShellCommand::quoteIfNeeded).collect(Collectors.joining(" "));
  }

  /**
   * Returns {@code path} relative to the working directory if it lies below it, and otherwise
   * unchanged. A relative path also works in another checkout or on another machine.
   */
  public static String portablePath(Path path) {
    Path workingDirectory = Path.of("").toAbsolutePath().normalize();
    Path absolute = path.toAbsolutePath().normalize();
    return absolute.startsWith(workingDirectory) && !absolute.equals(workingDirectory)
        ? workingDirectory.relativize(absolute).toString()
        : path.toString();
  }

  private static String quoteIfNeeded(String argument) {
    return argument.matches(SAFE_UNQUOTED) ? argument : "'" + argument.replace("'", "'\\''") + "'";
  }
}
