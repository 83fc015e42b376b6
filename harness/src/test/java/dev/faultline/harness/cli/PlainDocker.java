package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Runs the probe image with Docker's own command line, on networks that reach nothing outside. */
final class PlainDocker implements AutoCloseable {
  static final String IMAGE = "faultline-test/probe:1";

  /** The same image in a repository of its own, with the tags 1 and 2. */
  static final String UPGRADABLE = "faultline-test/upgradable-probe";

  private final String prefix = "probe-" + UUID.randomUUID() + "-";
  private final List<String> containers = new ArrayList<>();
  private final Set<String> networks = new LinkedHashSet<>();

  static void buildImage(Path directory) throws IOException {
    execute(
        List.of(
            "cc",
            "-w",
            "-static",
            "-o",
            directory.resolve("probe").toString(),
            "src/test/resources/simulated-compose/probe.c"));
    Files.writeString(
        directory.resolve("Dockerfile"), "FROM scratch\nCOPY probe /\nENTRYPOINT [\"/probe\"]\n");
    docker("build -q -t %s -t %2$s:1 -t %2$s:2 %3$s".formatted(IMAGE, UPGRADABLE, directory));
  }

  /** Builds a variant of the image with a {@code HEALTHCHECK}, and returns its name. */
  static String buildWithHealthCheck(Path directory, String tag, String options, String results)
      throws IOException {
    String image = "faultline-test/checked-probe:" + tag;
    Files.writeString(
        directory.resolve("Dockerfile"),
        "FROM %s\nHEALTHCHECK %s CMD [\"/probe\", \"check\", \"%s\"]\n"
            .formatted(IMAGE, options, results));
    docker("build -q -t " + image + " " + directory);
    return image;
  }

  /**
   * Starts a container, and returns its id. {@code arguments} are options, the image and a command.
   */
  String run(String network, String arguments) throws IOException {
    if (networks.add(prefix + network)) {
      docker("network create --internal " + prefix + network);
    }
    String id = prefix + containers.size();
    containers.add(id);
    docker(
        "run -d --pull never --dns 127.0.0.1 --name %s --network %s %s"
            .formatted(id, prefix + network, arguments));
    return id;
  }

  /** Returns the output of a container once it contains {@code text}. */
  static String awaitOutput(String id, String text) {
    return await()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(2))
        .until(() -> docker("logs " + id), log -> log.contains(text));
  }

  static String docker(String arguments) throws IOException {
    return execute(Splitter.on(' ').omitEmptyStrings().splitToList("docker " + arguments));
  }

  private static String execute(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as("%s: %s", command, output).isZero();
    return output.strip();
  }

  @Override
  public void close() throws IOException {
    docker("rm -f " + String.join(" ", containers));
    docker("network rm " + String.join(" ", networks));
  }
}
