package dev.faultline.raft.server;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kubernetes' API server on three bundled servers, in a loopback-only network namespace. */
@Tag("nightly")
@Tag("scheduled")
class KubernetesIT {

  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String MAPS = NAMESPACE + "/configmaps";

  @Test
  void theApiServerSurvivesTheLossOfTheLeader(@TempDir Path directory) throws Exception {
    assumeTrue(succeeds("command -v kube-apiserver"), "kube-apiserver is not installed");
    assumeTrue(
        succeeds("unshare --map-root-user --net ip link set lo up"),
        "cannot create a network namespace");
    Path log = directory.resolve("scenario.log");
    // A JVM cannot enter a namespace, so a second one runs the scenario. The PID namespace ends all
    // servers with it.
    Process scenario =
        new ProcessBuilder(
                "unshare",
                "--map-root-user",
                "--net",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "sh",
                "-c",
                "ip link set lo up && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KubernetesIT.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean exited = scenario.waitFor(5, TimeUnit.MINUTES);
      assertThat(exited).as("timed out: %s", Files.readString(log)).isTrue();
      assertThat(scenario.exitValue()).as("%s", Files.readString(log)).isZero();
    } finally {
      scenario.destroyForcibly().waitFor();
    }
  }

  private static boolean succeeds(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).start().waitFor() == 0;
  }

  /** Runs the scenario inside the namespace. The argument is a directory for the servers' files. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    try (ServerProcesses nodes = new ServerProcesses(directory, 3)) {
      nodes.startAll();
      awaitLeader(nodes);
      String urls =
          nodes.nodes().stream()
              .map(node -> "http://" + nodes.endpoint(node))
              .collect(joining(","));
      try (KubeApiServer api = new KubeApiServer(directory, urls)) {
        api.awaitOk("/readyz");
        api.awaitOk(NAMESPACE);
        String kept = createListUpdateAndDelete(api, "before");

        nodes.kill(awaitLeader(nodes));
        awaitLeader(nodes);
        api.awaitOk("/readyz");

        assertThat(api.expect(200, "GET", MAPS + "/before-kept", "")).isEqualTo(kept);
        createListUpdateAndDelete(api, "after");
        api.expect(200, "PUT", MAPS + "/before-kept", kept.replace("second", "third"));
        assertThat(api.expect(200, "GET", MAPS, ""))
            .contains("before-kept", "third", "after-kept")
            .doesNotContain("-deleted");
      }
    }
  }

  private static String awaitLeader(ServerProcesses nodes) {
    return await().atMost(Duration.ofMinutes(1)).until(nodes::leader, leader -> !leader.isEmpty());
  }

  /** Creates two ConfigMaps and deletes one. Updates the other, and returns its JSON. */
  private static String createListUpdateAndDelete(KubeApiServer api, String prefix)
      throws Exception {
    String kept = prefix + "-kept";
    String deleted = prefix + "-deleted";
    String created = api.expect(201, "POST", MAPS, configMap(kept));
    api.expect(409, "POST", MAPS, configMap(kept));
    api.expect(201, "POST", MAPS, configMap(deleted));
    assertThat(api.expect(200, "GET", MAPS, "")).contains(kept, deleted);

    String updated = api.expect(200, "PUT", MAPS + "/" + kept, created.replace("first", "second"));
    assertThat(updated).contains("second");
    api.expect(409, "PUT", MAPS + "/" + kept, created); // Its resource version is stale.

    api.expect(200, "DELETE", MAPS + "/" + deleted, "");
    api.expect(404, "GET", MAPS + "/" + deleted, "");
    return updated;
  }

  private static String configMap(String name) {
    return "{\"metadata\": {\"name\": \"" + name + "\"}, \"data\": {\"value\": \"first\"}}";
  }
}
