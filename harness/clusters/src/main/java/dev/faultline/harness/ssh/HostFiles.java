package dev.faultline.harness.ssh;

import dev.faultline.checkers.logs.LogLimit;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.results.text.FullDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Transfers files to and from the run directory on one host, and starts helper programs there.
 *
 * @param directory the run directory on the host
 * @param name the host's name for messages
 */
record HostFiles(SshCommand ssh, String directory, String name) {

  /** Copies a remote file to a local one while it grows. */
  record RemoteTail(Process tail, Thread copier) {

    /** Returns false once no more bytes will be appended to the local file. */
    boolean isActive() {
      return copier.isAlive();
    }

    void stop() {
      tail.destroy();
    }
  }

  /**
   * Returns a shell command that exits unless {@code directory} is still ours. After the watchdog
   * has deleted it, any user of the host can create an entry of the same name.
   */
  static String ownershipCheckCommand(String directory) {
    return "[ ! -L %1$s ] && [ -O %1$s ] || { echo %1$s 'no longer exists'; exit 1; }"
        .formatted(SshCommand.quoted(directory));
  }

  /**
   * Extracts a tar archive into the run directory. The timeout is ten minutes plus the time that
   * the upload takes at 10 kB/s.
   */
  void unpack(Path archive) throws IOException {
    Duration timeout = Duration.ofMinutes(10).plusSeconds(Files.size(archive) / 10_000);
    ExternalCommand.Result result;
    try {
      result =
          ssh.session(withPreamble("exec tar -xpf - -C " + SshCommand.quoted(directory)), timeout)
              .input(archive)
              .separateErrors()
              .run();
    } catch (ExternalCommand.TimedOutException e) {
      throw new IOException(
          "cannot upload files to %s: timed out after %d min".formatted(name, timeout.toMinutes()),
          e);
    }
    InputStream stdout = new ByteArrayInputStream(result.output().getBytes(StandardCharsets.UTF_8));
    Optional<String> failure = SshCommand.skipToReady(stdout);
    if (failure.isPresent()) {
      throw startError(
          result.exitCode() == SshCommand.CONNECTION_FAILED ? result.errors() : failure.get());
    }
    String output = readText(stdout);
    if (result.exitCode() != 0) {
      // The first error is usually the cause of the others.
      String cause =
          output
              .lines()
              .filter(FullDisk::isIndicatedBy)
              .findFirst()
              .or(() -> output.lines().findFirst())
              .orElse("the connection was closed");
      throw new IOException("cannot upload files to %s: %s".formatted(name, cause));
    }
  }

  /**
   * Starts a program on the host that is killed when the run ends. Its standard output and standard
   * error are both read from the returned process's input stream.
   */
  Process startHelper(List<String> command) throws IOException {
    Process process = helperProcessBuilder(command, "").start();
    awaitStart(process);
    return process;
  }

  /**
   * Starts copying the remote {@code file}, relative to the run directory, to {@code copy} as it
   * grows. Copying resumes at the current size of {@code copy}.
   */
  RemoteTail follow(String file, Path copy) throws IOException {
    Files.write(copy, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    List<String> command =
        List.of(
            "tail",
            "-c",
            "+" + (Files.size(copy) + LogLimit.droppedBytes(copy) + 1),
            "-f",
            directory + "/" + file);
    Process tail = helperProcessBuilder(command, " 2>/dev/null").start();
    return new RemoteTail(
        tail, Thread.ofPlatform().daemon().name("ssh-tail").start(() -> appendOutput(tail, copy)));
  }

  private void appendOutput(Process tail, Path localCopy) {
    try (OutputStream out = Files.newOutputStream(localCopy, StandardOpenOption.APPEND)) {
      awaitStart(tail);
      tail.getInputStream().transferTo(out);
    } catch (IOException _) {
      // The node's next start resumes at the current size. SshHost reports a lost connection.
      tail.destroy();
    }
  }

  private ProcessBuilder helperProcessBuilder(List<String> command, String shellRedirection)
      throws IOException {
    return ssh.session(
        withPreamble(
            "FAULTLINE_HELPER=%s exec %s%s"
                .formatted(
                    SshCommand.quoted(directory + "/"),
                    command.stream().map(SshCommand::quoted).collect(Collectors.joining(" ")),
                    shellRedirection)));
  }

  /**
   * Precedes {@code command} with the ownership check and the ready line. Standard error is merged
   * on the host, so that errors of the login shell stay separate.
   */
  private String withPreamble(String command) {
    return String.join(
        "; ", "exec 2>&1", ownershipCheckCommand(directory), SshCommand.PRINT_READY, command);
  }

  private void awaitStart(Process process) throws IOException {
    Optional<String> failure = SshCommand.skipToReady(process.getInputStream());
    if (failure.isPresent()) {
      throw startError(
          SshCommand.exitCode(process) == SshCommand.CONNECTION_FAILED
              ? readText(process.getErrorStream())
              : failure.get());
    }
  }

  private IOException startError(String output) {
    return new IOException(
        "cannot run a command on %s: %s".formatted(name, SshCommand.lastLine(output)));
  }

  private static String readText(InputStream stream) throws IOException {
    return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
  }
}
