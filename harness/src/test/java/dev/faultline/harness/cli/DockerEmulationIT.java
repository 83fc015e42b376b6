package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.PlainDocker.IMAGE;
import static dev.faultline.harness.cli.PlainDocker.UPGRADABLE;
import static dev.faultline.harness.cli.PlainDocker.awaitOutput;
import static dev.faultline.harness.cli.PlainDocker.docker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.docker.NeedsDocker;
import dev.faultline.harness.simulation.programs.ProgramCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a probe with generated settings under plain Docker and in the simulator, and compares what
 * it sees. {@code -Demulation.seed} and {@code -Demulation.count} choose the settings.
 */
@NeedsDocker
@Tag("nightly")
class DockerEmulationIT {
  private static final Pattern FACT = Pattern.compile("(?m)^fact (.*) = (.*)$");

  /** How much later than the simulator a busy engine may act. It never acts earlier. */
  private static final double MAX_LAG_SECONDS = 2;

  private static final double RESOLUTION_SECONDS = 0.45;

  private static final String WORKLOAD =
      """
      x-faultline:
        clients: front
        run: {cas: 0, rate: 20, duration: 4s}
        http: {read: "GET /{key}", write: "PUT /{key}/{value}"}
      """;

  @TempDir Path directory;

  private final StringBuilder services = new StringBuilder("services:\n");

  @BeforeAll
  static void buildImage(@TempDir Path context) throws IOException {
    PlainDocker.buildImage(context);
  }

  static LongStream seeds() {
    long first = Long.getLong("emulation.seed", 1);
    return LongStream.range(first, first + Long.getLong("emulation.count", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("scheduled")
  void namesResolveAlike(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    try (PlainDocker engine = new PlainDocker()) {
      for (String name : List.of("one", "two", "three")) {
        int replicas = random.nextInt(1, 4);
        String network = random.nextInt(4) == 0 ? "other" : "default";
        String alias = pick(random, "left", "right");
        add(
            name,
            "command: serve, expose: [8000], scale: %d, networks: {%s: {aliases: [%s]}}"
                .formatted(replicas, network, alias));
        for (int i = 0; i < replicas; i++) {
          engine.run(
              network,
              "--network-alias %s --network-alias %s %s serve".formatted(name, alias, IMAGE));
        }
      }
      String alias = pick(random, "left", "right");
      add("job", "command: write /done, networks: {default: {aliases: [%s]}}".formatted(alias));
      docker(
          "wait "
              + engine.run(
                  "default",
                  "--network-alias job --network-alias %s %s write /done".formatted(alias, IMAGE)));
      String command = "resolve one two three TWO left right job";
      add(
          "probe",
          "command: %s, expose: [8000], depends_on: {job: {condition: service_completed_successfully}}"
              .formatted(command));
      services.append("networks: {other: {}}\n");

      assertSameFacts(
          awaitOutput(engine.run("default", IMAGE + " " + command), "ready"), "--duration=2s");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("scheduled")
  void bindMountsShareTheSameFiles(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    for (String copy : List.of("real", "simulated")) {
      Files.createFile(Files.createDirectories(directory.resolve(copy + "/inner")).resolve("old"));
    }
    String written = pick(random, "", "/inner") + ":/m";
    String read = pick(random, "", "/inner") + pick(random, ":/m", ":/m:ro");
    String command = "resolve /m/old /m/new /m/inner/old /m/inner/new";
    add("job", "command: write /m/new, volumes: ['./simulated%s']".formatted(written));
    add(
        "probe",
        "command: %s, expose: [8000], volumes: ['./simulated%s'], depends_on: {job: {condition: service_completed_successfully}}"
            .formatted(command, read));
    try (PlainDocker engine = new PlainDocker()) {
      docker(
          "wait "
              + engine.run(
                  "default", "-v %s/real%s %s write /m/new".formatted(directory, written, IMAGE)));
      String id =
          engine.run("default", "-v %s/real%s %s %s".formatted(directory, read, IMAGE, command));

      assertSameFacts(awaitOutput(id, "ready"), "--duration=2s");
    }
    assertThat(directory.resolve("simulated/new")).doesNotExist();
    assertThat(directory.resolve("simulated/inner/new")).doesNotExist();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("scheduled")
  void restartsBackOffAlike(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    int crashes = 6; // From the seventh restart on, Faultline deliberately waits less than Docker.
    String policy = pick(random, "always", "unless-stopped", "on-failure", "on-failure:" + crashes);
    add("probe", "command: crash %d, expose: [8000], restart: '%s'".formatted(crashes, policy));
    try (PlainDocker engine = new PlainDocker()) {
      String id =
          engine.run("default", "--restart %s %s crash %d".formatted(policy, IMAGE, crashes));

      assertSameFacts(awaitOutput(id, "ready"), "--duration=8s");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("scheduled")
  void clientsAndShutdownsLookAlike(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    String signal = pick(random, "SIGTERM", "SIGINT", "QUIT", "SIGUSR1");
    String grace = List.of("", "2", "8").get(Math.floorMod(seed, 3));
    services.append(
        "  probe: {image: '%s:1', pull_policy: never, command: linger, expose: [8000], stop_signal: %s%s}\n"
            .formatted(
                UPGRADABLE, signal, grace.isEmpty() ? "" : ", stop_grace_period: " + grace + "s"));
    try (PlainDocker engine = new PlainDocker()) {
      String id =
          engine.run(
              "default",
              "--stop-signal %s %s %s linger"
                  .formatted(signal, grace.isEmpty() ? "" : "--stop-timeout " + grace, IMAGE));
      awaitOutput(id, "ready");
      new Socket(
              InetAddresses.forString(
                  docker(
                      "inspect -f {{range.NetworkSettings.Networks}}{{.IPAddress}}{{end}} " + id)),
              8000)
          .close();
      awaitOutput(id, "client");
      docker("stop " + id);

      assertSameFacts(docker("logs " + id), "--duration=10s", "--upgrade-to=" + UPGRADABLE + ":2");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("scheduled")
  void healthChangesAfterTheSameChecks(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    String results =
        Stream.generate(() -> "f".repeat(random.nextInt(4)) + "p")
            .limit(4)
            .collect(Collectors.joining());
    String options = "--interval=1s --retries=" + random.nextInt(1, 4);
    String image = PlainDocker.buildWithHealthCheck(directory, "generated", options, results);
    services.append(
        "  probe: {image: '%s', pull_policy: never, command: serve}\n".formatted(image));
    List<Long> expected = new ArrayList<>();
    try (PlainDocker engine = new PlainDocker()) {
      String id = engine.run("default", image + " serve");
      String events =
          await()
              .pollInterval(Duration.ofSeconds(2))
              .atMost(Duration.ofMinutes(2))
              .until(
                  () ->
                      docker(
                          "events --since 0 --until 0s --format {{.Action}} --filter container="
                              + id),
                  text ->
                      text.lines().filter(line -> line.startsWith("exec_start")).count()
                          > results.length());
      long checks = 0;
      for (String event : events.lines().toList()) {
        checks += event.startsWith("exec_start") ? 1 : 0;
        if (event.equals(
            expected.size() % 2 == 0 ? "health_status: healthy" : "health_status: unhealthy")) {
          expected.add(checks);
        }
      }
    }

    assertThat(secondsOfHealthChanges(simulate("--duration=18s")))
        .as("%s %s", options, results)
        .isEqualTo(expected);
  }

  /** Without a workload, each operation reports whether the only node is healthy. */
  private static List<Long> secondsOfHealthChanges(Path run) throws IOException {
    List<JsonNode> events =
        Files.readAllLines(run.resolve("history.ndjson")).stream()
            .map(new JsonMapper()::readTree)
            .toList();
    Duration start =
        Duration.between(
            ProgramCluster.EPOCH, Instant.parse(events.getFirst().at("/value/wall").asString()));
    List<Long> changes = new ArrayList<>();
    for (JsonNode event : events) {
      if (event.path("process").isNumber()
          && event.path("type").asString().equals(changes.size() % 2 == 0 ? "ok" : "info")) {
        changes.add(start.plusNanos(event.path("time").asLong()).toSeconds());
      }
    }
    return changes;
  }

  @ParameterizedTest
  @ValueSource(strings = {"simulated", "docker"})
  void unreplicatedStoresBehindOneNameAreInvalid(String cluster) throws IOException {
    add("back", "command: serve, expose: [8000], init: true, scale: 3");
    add("front", "command: forward back, expose: [8000], init: true, depends_on: [back]");
    services.append(WORKLOAD);

    Ran ran = run("--cluster=" + cluster, "--faults=none");

    assertThat(ran.status()).as("%s", ran).isEqualTo(1);
    assertThat(ran.out()).containsAnyOf("Stale read", "Lost write");
  }

  @ParameterizedTest
  @CsvSource({"simulated, p, 0", "docker, p, 0", "simulated, pffffffffffffffff, 1"})
  @Tag("scheduled")
  void recoveryDoesNotDependOnTheIntervalOfAHealthCheck(String cluster, String results, int status)
      throws IOException {
    String image = PlainDocker.buildWithHealthCheck(directory, "rare", "--interval=20s", results);
    services.append(
        "  store: {image: '%s', pull_policy: never, command: serve, expose: [8000]}\n"
            .formatted(image));
    add("front", "command: serve, expose: [8000]");
    services.append(WORKLOAD);

    Ran ran =
        run(
            "--cluster=" + cluster,
            "--faults=pause:store",
            "--every=2s",
            "--fault-duration=1s",
            "--recovery=8s");

    assertThat(ran.status()).as("%s", ran).isEqualTo(status);
  }

  private static String pick(SplittableRandom random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void add(String service, String keys) {
    services.append(
        "  %s: {image: '%s', pull_policy: never, %s}\n".formatted(service, IMAGE, keys));
  }

  private Ran run(String... options) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), services);
    return CommandLineFixture.run(
        Stream.concat(
                Stream.of(
                    "run", "--system=" + file, "--seed=1", "--out=" + directory.resolve("runs")),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private Path simulate(String... options) throws IOException {
    Ran ran =
        run(
            Stream.concat(
                    Stream.of("--cluster=simulated", "--faults=none", "--without=power-loss"),
                    Stream.of(options))
                .toArray(String[]::new));
    Path run = directory.resolve("runs/latest");
    assertThat(run.resolve("history.ndjson")).as("%s", ran).isNotEmptyFile();
    return run;
  }

  private void assertSameFacts(String dockerLog, String... options) throws IOException {
    Map<String, String> real = facts(dockerLog);
    Map<String, String> simulated =
        facts(Files.readString(simulate(options).resolve("logs/probe/node.log")));
    assertThat(simulated.keySet()).isNotEmpty().isEqualTo(real.keySet());
    // A real restart also takes the time that the engine needs to set up a container.
    double setupSeconds =
        real.keySet().stream()
            .filter(name -> name.contains("restart"))
            .mapToDouble(name ->
                Double.parseDouble(real.getOrDefault(name, ""))
                    - Double.parseDouble(simulated.getOrDefault(name, "")))
            .min()
            .orElse(0);
    List<String> mismatches = new ArrayList<>();
    Maps.difference(real, simulated)
        .entriesDiffering()
        .forEach((name, values) -> {
          if (!name.startsWith("seconds")
              || !Range.closed(-RESOLUTION_SECONDS, MAX_LAG_SECONDS + setupSeconds)
                  .contains(
                      Double.parseDouble(values.leftValue())
                          - Double.parseDouble(values.rightValue()))) {
            mismatches.add(name + " " + values);
          }
        });
    assertThat(mismatches)
        .as("differences (Docker, simulator) among %d facts", real.size())
        .isEmpty();
  }

  /** Returns the last value of each fact. */
  private static Map<String, String> facts(String log) {
    Map<String, String> facts = new TreeMap<>();
    FACT.matcher(log).results().forEach(fact -> facts.put(fact.group(1), fact.group(2)));
    return facts;
  }
}
