package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Machines that ssh reaches, made of namespaces of this one; see {@code machines.sh}. */
final class Machines implements AutoCloseable {

  private static final Path SCRIPT =
      Path.of("src/test/resources/machines/machines.sh").toAbsolutePath();
  private static final int SUBNETS = 250;

  private final Path directory;
  private final int count;
  private final String subnet;

  private Machines(Path directory, int count, String subnet) {
    this.directory = directory;
    this.count = count;
    this.subnet = subnet;
  }

  /** Makes n1, n2 and so on, or has the test be skipped where there can be none. */
  static Machines make(Path directory, int count) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "making machines takes root");
    for (String program : List.of("sshd", "ssh", "ip", "nft", "unshare", "setpriv")) {
      assumeTrue(new Program(program, "").onPath().isPresent(), "there is no " + program);
    }
    int first = (int) (ProcessHandle.current().pid() % SUBNETS);
    String subnet =
        Stream.iterate(first, next -> (next + 1) % SUBNETS)
            .map(next -> Integer.toString(next + 1))
            .filter(next -> !Files.exists(Path.of("/run/netns/flm" + next + "-0")))
            .findFirst()
            .orElseThrow();
    Machines machines = new Machines(directory, count, subnet);
    try {
      machines.perform("up", Integer.toString(count));
    } catch (IOException e) {
      machines.close();
      assumeTrue(false, "machines cannot be made here: " + e.getMessage());
    }
    return machines;
  }

  private String perform(String verb, String... words) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("sh", SCRIPT.toString(), verb, directory.toString(), subnet));
    command.addAll(List.of(words));
    return output(command);
  }

  private static String output(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException(command + ": " + said);
      }
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
    return said;
  }

  /** Returns the names of all, as a run is told them. */
  String hosts() {
    return String.join(",", names());
  }

  private List<String> names() {
    return Stream.iterate(1, next -> next <= count, next -> next + 1).map(i -> "n" + i).toList();
  }

  /** Returns the configuration in which ssh finds them. */
  Path config() {
    return directory.resolve("config");
  }

  /** Returns an address on their network at which nothing is. */
  String nowhere() {
    return "198.18." + subnet + ".99";
  }

  /** Cuts the power of the machine with this number, and gives it back. */
  void restart(int number) throws IOException {
    perform("halt", Integer.toString(number));
    perform("boot", Integer.toString(number));
  }

  /** Takes the room on the disk of the machine with this number away, or gives it back. */
  void setRoom(int number, boolean enough) throws IOException {
    perform(enough ? "grow" : "shrink", Integer.toString(number));
  }

  /** Returns the command that does the same to the machine with {@code number}. */
  String restarting(String number) {
    String script = "sh %s %%s %s %s %s".formatted(SCRIPT, directory, subnet, number);
    return script.formatted("halt") + " && " + script.formatted("boot");
  }

  /** Returns by how much the clock of any of them is wrong at most. */
  Duration clocksAhead() throws IOException {
    long nanos = 0;
    for (String name : names()) {
      String ahead = Files.readString(directory.resolve(name + ".ahead")).strip();
      nanos = Math.max(nanos, Math.abs(Long.parseLong(ahead)));
    }
    return Duration.ofNanos(nanos);
  }

  /** Returns what runs have left on any of them: files, packet filters, mounts and processes. */
  List<String> left() throws IOException {
    List<String> left = new ArrayList<>();
    for (String name : names()) {
      try (Stream<Path> files = Files.list(directory.resolve(name))) {
        files.forEach(file -> left.add(name + " has " + file.getFileName()));
      }
      String space = "flm" + subnet + "-" + name.substring(1);
      output(List.of("ip", "netns", "exec", space, "nft", "list", "tables"))
          .lines()
          .forEach(table -> left.add(name + " has " + table));
      String init = Files.readString(directory.resolve(name + ".pid")).strip();
      Files.readAllLines(Path.of("/proc", init, "mounts")).stream()
          .filter(mount -> mount.contains("/var/tmp/faultline-"))
          .forEach(mount -> left.add(name + " has mounted " + mount));
      output(List.of("ip", "netns", "pids", space))
          .lines()
          .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
          .map(process -> process.info().commandLine().orElse(""))
          .filter(command -> command.contains("/var/tmp/faultline-"))
          .forEach(command -> left.add(name + " runs " + command));
    }
    return left;
  }

  @Override
  public void close() throws IOException {
    perform("down");
    assertThat(Files.exists(Path.of("/run/netns/flm" + subnet + "-0"))).isFalse();
  }
}
