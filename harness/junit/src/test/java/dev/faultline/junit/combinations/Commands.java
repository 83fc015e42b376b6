package dev.faultline.junit.combinations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.harness.cli.Main;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.junit.ChaosTest;
import dev.faultline.junit.Report;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;
import tools.jackson.databind.json.JsonMapper;

/** Executes commands for one row on one cluster kind. Its methods may be called concurrently. */
final class Commands {

  private static final Path HARNESS = Path.of("../target").toAbsolutePath().normalize();
  private static final int MAX_ATTEMPTS = 4;
  private static final String SCENARIO = "combination.yaml";

  private static final AtomicInteger SERIAL = new AtomicInteger();

  private final Row row;
  private final ClusterKind cluster;
  private final Path fixtures;
  private final Map<Setup, Result> runs = new EnumMap<>(Setup.class);

  Commands(Row row, ClusterKind cluster, Path fixtures) {
    this.row = row;
    this.cluster = cluster;
    this.fixtures = fixtures;
  }

  /**
   * Returns the run that all cells share. Unlike a series, {@code run} may be UNKNOWN on a busy
   * machine, so only that verdict is retried.
   */
  synchronized Result run(Setup setup) throws Exception {
    Result result = runs.get(setup);
    if (result == null) {
      int attempts = cluster == ClusterKind.SIMULATED || setup == Setup.UNTESTED ? 1 : MAX_ATTEMPTS;
      do {
        result = execute(options(setup), "run", seed());
      } while (result.status() == 2 && --attempts > 0);
      runs.put(setup, result);
    }
    return result;
  }

  Result hunt(Setup setup) throws Exception {
    Map<String, String> options = options(setup);
    options.put("cluster", cluster.label()); // By default, a hunt simulates a Compose file too.
    return execute(
        options,
        "hunt",
        seed(),
        "--runs=1",
        "--regressions=" + newDirectory().resolve("regressions.txt"));
  }

  Result campaign(Setup setup) throws Exception {
    Map<String, String> options = options(setup);
    options.keySet().removeAll(build(setup).keySet());
    Path file = write(options);
    return execute(build(setup), "campaign", file.toString(), seed(), "--runs=1");
  }

  /** Compares the build of {@code setup} with the correct one. */
  Result compare(Setup setup) throws Exception {
    Map<String, String> options = options(setup);
    options.keySet().removeAll(List.of("system", "deviation", "program", "image"));
    return execute(
        options,
        "compare",
        seed(),
        "--runs=1",
        "--requests=0",
        "--systems=" + contender(Setup.CORRECT) + "," + contender(setup));
  }

  private String contender(Setup setup) {
    Map<String, String> options = options(setup);
    String deviation = options.get("deviation");
    String build = options.getOrDefault("program", options.getOrDefault("image", ""));
    return options.get("name")
        + "="
        + options.get("system")
        + (deviation == null ? "" : ":" + deviation)
        + (build.isEmpty() ? "" : "@" + build);
  }

  /** Runs {@link UserTest}, and translates its outcome to the corresponding exit code. */
  Result junit(Setup setup) throws IOException {
    Path directory = write(options(setup)).resolveSibling("");
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    try (var resources = new URLClassLoader(new URL[] {directory.toUri().toURL()}, original)) {
      thread.setContextClassLoader(resources);
      Events tests =
          EngineTestKit.engine("junit-jupiter")
              .selectors(selectClass(UserTest.class))
              .execute()
              .testEvents();
      tests.assertStatistics(counts -> counts.started(1).aborted(0));
      Throwable failure =
          tests
              .finished()
              .list()
              .getFirst()
              .getRequiredPayload(TestExecutionResult.class)
              .getThrowable()
              .orElse(null);
      String text = String.valueOf(failure);
      int status =
          switch (failure) {
            case null -> 0;
            case AssertionError _ when text.contains("INVALID") -> 1;
            case AssertionError _ when text.contains("UNKNOWN") -> 2;
            case IllegalArgumentException _ -> 254;
            default -> throw new AssertionError(failure);
          };
      return new Result(status, "", text, directory);
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  static class UserTest {
    @ChaosTest(scenario = SCENARIO)
    void survivesARestart(Report report) {
      assertThat(report.history().size()).isPositive();
    }
  }

  /**
   * Applies a command to a copy of the shared run, as if that had been downloaded from CI. Its
   * variations have the same name, so only one such command runs at a time.
   */
  synchronized Result examine(Column column, Setup setup, Map<String, String> options)
      throws Exception {
    run(setup).assertStatus(setup.exitCode);
    Path copy = newDirectory().resolve("run");
    Result.ofProcess(List.of("cp", "-R", run(setup).latest().path() + "/.", copy.toString()), copy)
        .assertStatus(0);
    String[] words = {column.word(), copy.toString(), "--json"};
    return execute(setup == Setup.BROKEN && startsSimulatorJvm(), options, words);
  }

  /** Returns the option that selects the build of {@code setup}. */
  Map<String, String> build(Setup setup) {
    return parse(row.build(cluster, setup));
  }

  private Map<String, String> options(Setup setup) {
    Map<String, String> options = parse(row.options);
    if (row != Row.COMPOSE || cluster != ClusterKind.DOCKER) { // A Compose file implies Docker.
      options.put("cluster", cluster.label());
    }
    options.put("name", "table" + SERIAL.incrementAndGet()); // Containers are named after the run.
    options.put(
        "duration", setup == Setup.UNTESTED ? "500ms" : options.getOrDefault("duration", "1500ms"));
    options.put("start-timeout", "5m"); // For a busy machine.
    options.put("plan", setup.plan());
    if (!options.containsKey("commands")) {
      options.putAll(parse("rate=50 concurrency=4 keys=1"));
    }
    if (cluster == ClusterKind.SIMULATED) { // Only the plan may restart a node.
      options.put("without", "power-loss,disk-errors,bit-rot,targeted-faults,crash-after-write");
    }
    options.putAll(build(setup));
    options.values().removeIf(String::isEmpty);
    return options;
  }

  /** Concurrent runs in one JVM need different seeds, from which they choose their ports. */
  private String seed() {
    return "--seed=" + (cluster == ClusterKind.SIMULATED ? 1 : SERIAL.incrementAndGet());
  }

  private Map<String, String> parse(String text) {
    Map<String, String> options = new LinkedHashMap<>();
    Pattern.compile("(\\S+?)=(\\S*)")
        .matcher(text)
        .results()
        .forEach(
            pair -> options.put(pair.group(1), pair.group(2).replace("~", fixtures.toString())));
    return options;
  }

  private Path write(Map<String, String> options) throws IOException {
    return Files.writeString(
        newDirectory().resolve(SCENARIO), JsonMapper.shared().writeValueAsString(options));
  }

  private Path newDirectory() throws IOException {
    return Files.createTempDirectory(fixtures, row + "-" + cluster + "-");
  }

  /** Such a JVM inherits standard output, which only a separate process lets us capture. */
  private boolean startsSimulatorJvm() {
    return cluster == ClusterKind.SIMULATED && row != Row.BUNDLED;
  }

  private Result execute(Map<String, String> options, String... command) throws Exception {
    return execute(startsSimulatorJvm(), options, command);
  }

  private Result execute(boolean fork, Map<String, String> options, String... command)
      throws Exception {
    Path directory = Files.createDirectory(newDirectory().resolve("out"));
    List<String> words = new ArrayList<>(List.of(command));
    options.forEach((key, value) -> words.add("--" + key + "=" + value));
    words.add("--out=" + directory);
    if (fork) {
      words.addAll(
          0,
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "--enable-native-access=ALL-UNNAMED",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseTransparentHugePages",
              "-Xlog:disable", // The cache and huge pages are optional.
              "-XX:AOTCache=" + HARNESS.resolve("harness.aot"),
              "-cp",
              HARNESS.resolve("dist/lib/*").toString(),
              Main.class.getName()));
      return Result.ofProcess(words, directory);
    }
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int status = EmbeddedCommandLine.execute(words, out, err);
    return new Result(status, out.toString(), err.toString(), directory);
  }
}
