package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * etcd's own command line.
 *
 * @param flags what every command is told
 */
record Etcdctl(List<String> flags) {

  /** Skips the test where there is no such program. */
  static void assumeIsThere() throws InterruptedException {
    boolean found;
    try {
      found = new ProcessBuilder("etcdctl", "version").start().waitFor() == 0;
    } catch (IOException _) {
      found = false;
    }
    assumeTrue(found, "no etcdctl on the path (Debian: apt-get install etcd-client)");
  }

  /** The end of a command. */
  record Result(int exitCode, String output) {}

  /** Runs a command that has to succeed, and returns what it prints. */
  String succeed(String input, String... arguments) throws Exception {
    Result result = run(input, arguments);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  Result run(String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.addAll(flags);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    try (var stdin = process.outputWriter()) {
      stdin.write(input);
    }
    String output =
        String.join("", process.inputReader().lines().map(line -> line + "\n").toList());
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return new Result(process.exitValue(), output);
  }
}
