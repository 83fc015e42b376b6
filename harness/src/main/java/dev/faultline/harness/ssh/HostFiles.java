package dev.faultline.harness.ssh;

import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The files of a run on one host.
 *
 * @param directory the run's own there
 * @param name how people know the host
 */
record HostFiles(SshCommand ssh, String directory, String name) {

  /** Unpacks an archive in a directory below the run's own. */
  void unpack(Path archive, String into) throws IOException {
    String place = directory + "/" + into;
    Process process =
        ssh.beside("mkdir -p " + place + " && exec tar -xf - -C " + place)
            .redirectInput(archive.toFile())
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (endOf(process) != 0) {
      throw new IOException("files could not be brought to %s: %s".formatted(name, first(said)));
    }
  }

  /** Usually the first complaint is the reason for the others. */
  private static String first(String said) {
    return said.lines()
        .filter(FullDisk::isIn)
        .findFirst()
        .or(() -> said.lines().findFirst())
        .orElse("ssh ended without a word");
  }

  private static int endOf(Process process) throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    }
  }

  /** Starts a program there that helps the harness, and is ended with the run. */
  Process help(List<String> command) throws IOException {
    return helper(command.stream().map(SshCommand::quoted).collect(Collectors.joining(" ")))
        .start();
  }

  private ProcessBuilder helper(String command) {
    return ssh.beside("FAULTLINE_HELPER=" + directory + " exec " + command);
  }

  /** Has what a file of the run's own there gets be added to a local one. */
  Process follow(String file, Path to, long fromByte) throws IOException {
    return helper("tail -c +%d -f %s/%s".formatted(fromByte + 1, directory, file))
        .redirectErrorStream(false)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(to.toFile()))
        .start();
  }
}
