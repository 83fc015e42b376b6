package dev.faultline.harness.ssh;

import dev.faultline.harness.ExternalCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the {@code ssh} commands for one host. The first command is the control master, and all
 * others share its connection.
 *
 * @param directory the local directory for the control socket. Socket paths must be short, so ssh
 *     runs in this directory and gets a relative name
 * @param node the name of the node
 * @param host the host's name as the user gave it
 */
record SshCommand(Path directory, String node, String host, SshSettings settings) {

  /**
   * The line that a remote command prints before its own output. Anything earlier comes from the
   * login shell, for example from {@code .bashrc}.
   */
  private static final String READY = "faultline-ready";

  /** The shell command that prints {@link #READY} on a line of its own. */
  static final String PRINT_READY = "printf '\\n" + READY + "\\n'";

  /** The exit code of ssh when it cannot connect or loses the connection. */
  static final int CONNECTION_FAILED = 255;

  /** Ctrl-C must reach only Faultline, which needs the connection to shut the cluster down. */
  private static final List<String> IGNORE_SIGINT_WRAPPER =
      List.of("sh", "-c", "trap '' INT; exec \"$0\" \"$@\"");

  private static final List<String> SESSION_OPTIONS = List.of("-o", "ControlMaster=no");

  /** Prepares the control master. It disconnects if the host is silent for 15 seconds. */
  ProcessBuilder master(String remoteCommand) throws IOException {
    return sshProcessBuilder(
            List.of(
                "-M",
                "-o",
                "ControlPersist=no",
                "-o",
                "ConnectTimeout=15",
                "-o",
                "ServerAliveInterval=3",
                "-o",
                "ServerAliveCountMax=5"),
            remoteCommand)
        .redirectError(errorFile().toFile());
  }

  /** Prepares a long-lived command on the master's connection. */
  ProcessBuilder session(String remoteCommand) throws IOException {
    return sshProcessBuilder(SESSION_OPTIONS, remoteCommand);
  }

  /** Prepares a command on the master's connection that must exit within {@code timeout}. */
  ExternalCommand session(String remoteCommand, Duration timeout) throws IOException {
    return new ExternalCommand(argv(SESSION_OPTIONS, remoteCommand), timeout).directory(directory);
  }

  private ProcessBuilder sshProcessBuilder(List<String> options, String remoteCommand)
      throws IOException {
    return new ProcessBuilder(argv(options, remoteCommand)).directory(directory.toFile());
  }

  private List<String> argv(List<String> options, String remoteCommand) throws IOException {
    List<String> argv = new ArrayList<>(IGNORE_SIGINT_WRAPPER);
    argv.add("ssh");
    if (settings.config().isPresent()) {
      argv.addAll(List.of("-F", linkTo(settings.config().get())));
    }
    settings.user().ifPresent(user -> argv.addAll(List.of("-l", user)));
    argv.addAll(options);
    argv.addAll(
        List.of("-T", "-S", node + ".ssh", "-o", "BatchMode=yes", "-o", "RemoteCommand=none"));
    argv.addAll(List.of("--", host, remoteCommand));
    return argv;
  }

  /**
   * Returns a harmless relative name for the configuration file. For {@code ProxyJump}, ssh puts
   * the argument of {@code -F} into a shell command without quoting it.
   */
  private String linkTo(Path config) throws IOException {
    String name = node + ".config";
    if (!Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
      Files.createSymbolicLink(directory.resolve(name), config.toAbsolutePath());
    }
    return name;
  }

  private Path errorFile() {
    return directory.resolve(node + ".errors");
  }

  /** Returns the last line of the master's standard error. */
  String lastError() {
    try {
      return lastLine(new String(Files.readAllBytes(errorFile()), StandardCharsets.UTF_8));
    } catch (IOException e) {
      return e.toString();
    }
  }

  /**
   * Consumes {@code output} up to and including the {@link #READY} line, and no further.
   *
   * @return empty on success; everything that was read if the output ended without that line
   */
  static Optional<String> skipToReady(InputStream output) throws IOException {
    ByteArrayOutputStream skipped = new ByteArrayOutputStream();
    StringBuilder line = new StringBuilder();
    for (int next; (next = output.read()) >= 0; ) {
      skipped.write(next);
      if (next != '\n') {
        line.append((char) next);
      } else if (READY.contentEquals(line)) {
        return Optional.empty();
      } else {
        line.setLength(0);
      }
    }
    return Optional.of(skipped.toString(StandardCharsets.UTF_8));
  }

  /** Returns the last line of {@code text} that is not blank. */
  static String lastLine(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .reduce((_, last) -> last)
        .orElse("ssh exited without an error message");
  }

  /** Waits for {@code process} and returns its exit code. */
  static int exitCode(Process process) throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      throw new IOException("interrupted while waiting for ssh", e);
    }
  }

  /** Quotes {@code argument} for a POSIX shell. */
  static String quoted(String argument) {
    return "'" + argument.replace("'", "'\\''") + "'";
  }
}
