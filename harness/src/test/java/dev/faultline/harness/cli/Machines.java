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

/** SSH hosts made from namespaces of this machine; see {@code machines.sh}. */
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

  /** Creates n1, n2 and so on. Skips the test if that is impossible. */
  static Machines make(Path directory, int count) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "creating hosts requires root");
    for (String program : List.of("sshd", "ssh", "ip", "nft", "unshare", "setpriv")) {
      assumeTrue(new Program(program, "").onPath().isPresent(), program + " is not installed");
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
      assumeTrue(false, "cannot create hosts: " + e.getMessage());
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

  /** Returns the value for {@code --hosts}. */
  String hosts() {
    return String.join(",", names());
  }

  private List<String> names() {
    return Stream.iterate(1, next -> next <= count, next -> next + 1).map(i -> "n" + i).toList();
  }

  /** Returns the value for {@code --ssh-config}. */
  Path config() {
    return directory.resolve("config");
  }

  /** Returns an unused address on the hosts' network. */
  String nowhere() {
    return "198.18." + subnet + ".99";
  }

  /** Power-cycles a host. */
  void restart(int number) throws IOException {
    perform("halt", Integer.toString(number));
    perform("boot", Integer.toString(number));
  }

  /** Gives a host a tiny disk, or its normal one. */
  void setRoom(int number, boolean enough) throws IOException {
    perform(enough ? "grow" : "shrink", Integer.toString(number));
  }

  /** Returns a shell command that power-cycles a host. */
  String restarting(String number) {
    String script = "sh %s %%s %s %s %s".formatted(SCRIPT, directory, subnet, number);
    return script.formatted("halt") + " && " + script.formatted("boot");
  }

  /** Runs a shell command on a host and returns its output. */
  String ssh(String host, String command) throws IOException {
    return output(List.of("ssh", "-F", config().toString(), host, command));
  }

  /** Returns the file that holds a host's boot id. Writing to it changes the id. */
  Path bootId(String host) {
    return directory.resolve(host + ".boot");
  }

  /** Returns the largest clock offset of any host. */
  Duration clocksAhead() throws IOException {
    long nanos = 0;
    for (String name : names()) {
      String ahead = Files.readString(directory.resolve(name + ".ahead")).strip();
      nanos = Math.max(nanos, Math.abs(Long.parseLong(ahead)));
    }
    return Duration.ofNanos(nanos);
  }

  /** Returns what runs have left on the hosts: files, packet filters, mounts and processes. */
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
