package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.image.ImageConfiguration;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plans hunts for generated Compose files. The generator knows which of its services keep running.
 * Larger samples: {@code -Dprojects.seed} and {@code -Dprojects.count}.
 */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("nightly")
class GeneratedProjectsTest {
  private static final int RUNS = 25;

  private enum Kind {
    SERVER,
    WORKER,
    JOB,
    TESTS
  }

  @TempDir Path directory;

  static LongStream seeds() {
    long first = Long.getLong("projects.seed", 1);
    return LongStream.range(first, first + Long.getLong("projects.count", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyLongRunningServiceIsANodeAndEveryPlanIsPossible(long seed) throws Exception {
    List<String> longRunning = new ArrayList<>();
    String text = project(new SplittableRandom(seed), longRunning);
    Path file = Files.writeString(directory.resolve("compose.yaml"), text);
    GivenOptions options = GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
    Files.createDirectories(directory.resolve("tests/opt/antithesis/test/v1"));
    for (String image : List.of("app", "tests")) {
      Path root = Files.createDirectories(directory.resolve(image));
      options
          .systemCache()
          .images()
          .get(
              image,
              _ ->
                  new UnpackedImage(
                      image, "sha256:0", root, ImageConfiguration.EMPTY, ImageOwners.ALL_ROOT));
    }

    ScenarioGenerator generator = ScenarioGenerator.of(options);
    for (int run = 0; run < RUNS; run++) {
      GivenOptions planned =
          generator.plan(new Seed(seed * RUNS + run), Map.of(), /* isEarly= */ run < 6).options();
      try (RunSetup setup = RunSetup.of(Scenario.resolve(options.overlaidWith(planned)))) {
        assertThat(setup.request().scenario().cluster().nodeNames())
            .as(text)
            .isEqualTo(longRunning);
      } catch (UserError e) {
        throw new AssertionError(e.getMessage() + "\n" + text + planned.texts(), e);
      }
    }
  }

  private static String project(RandomGenerator random, List<String> longRunning) {
    StringBuilder text = new StringBuilder("services:\n");
    List<String> servers = new ArrayList<>();
    int count = random.nextInt(1, 6);
    for (int i = 0; i < count; i++) {
      Kind kind = i == 0 ? Kind.SERVER : Kind.values()[random.nextInt(Kind.values().length)];
      String name = (kind == Kind.JOB ? "migrate-" : "s") + i;
      boolean getsFaults = kind == Kind.SERVER || kind == Kind.WORKER;
      int replicas = getsFaults && random.nextInt(4) == 0 ? random.nextInt(2, 4) : 1;
      text.append(
          "  %s: {image: %s, pull_policy: never, scale: %d, depends_on: %s%s%s}\n"
              .formatted(
                  name,
                  kind == Kind.TESTS ? "tests" : "app",
                  replicas,
                  servers.stream().filter(_ -> random.nextBoolean()).toList(),
                  kind == Kind.SERVER ? ", expose: [80]" : "",
                  getsFaults && random.nextBoolean() ? ", restart: always" : ""));
      for (int replica = 1; getsFaults && replica <= replicas; replica++) {
        longRunning.add(replicas == 1 ? name : name + "-" + replica);
      }
      if (kind == Kind.SERVER) {
        servers.add(name);
      }
    }
    String clients = "x-faultline:\n  clients: " + servers.getLast() + "\n";
    return text
        + switch (random.nextInt(3)) {
          case 0 -> "";
          case 1 -> clients + "  http: {read: 'GET /{key}', write: 'PUT /{key} {value}'}\n";
          default ->
              clients
                  + "  operations: {add: {do: POST /a}}\n  rules: {none: {ask: GET /b, always: 0}}\n";
        };
  }
}
