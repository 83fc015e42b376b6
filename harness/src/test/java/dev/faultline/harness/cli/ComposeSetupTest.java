package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.image.ImageConfiguration;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.UnpackedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes the settings for generated applications, whose generator knows their parts. */
class ComposeSetupTest {
  private static final String PASSWORD = "made-up&{42}";
  private static final Map<String, String> EXPOSED =
      Map.of(
          "app",
          "8000/tcp",
          "proxy",
          "80/tcp",
          "own-db",
          "5432/tcp",
          "cache",
          "6379/tcp",
          "adminer",
          "8080/tcp");

  @TempDir Path project;

  static LongStream seeds() {
    return LongStream.range(0, 60);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theSettingsNameTheEntryAndTheDatabase(long seed) throws IOException {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    boolean hasProxy = random.nextBoolean();
    boolean declaresPort = random.nextBoolean();
    List<String> services = new ArrayList<>();
    services.add(
        "  data: {image: own-db, env_file: .env%s}"
            .formatted(random.nextBoolean() ? ", ports: ['15432:5432']" : ""));
    services.add(
        "  web: {image: app, env_file: .env, depends_on: [data]%s}"
            .formatted(declaresPort ? ", command: serve, ports: ['5678', '81:3000']" : ""));
    if (hasProxy) {
      services.add("  front: {image: proxy, depends_on: [web]}");
    }
    Stream.of(
            "  worker: {image: app, command: work, env_file: .env, depends_on: [data, web]}",
            "  queue: {image: cache, ports: ['6379']}",
            "  migrate: {image: app, command: migrate, depends_on: [data]}",
            "  admin: {image: adminer, ports: ['8080'], depends_on: [data]}")
        .filter(_ -> random.nextBoolean())
        .forEach(services::add);
    Collections.shuffle(services, random);
    Files.writeString(
        project.resolve("docker-compose.yml"), "services:\n" + String.join("\n", services));
    Files.writeString(project.resolve(".env"), "POSTGRES_PASSWORD=" + PASSWORD);

    Path file = Files.createDirectory(project.resolve("chaos")).resolve("system.yaml");
    String text = ComposeSetup.find(project).orElseThrow().systemFile(file, this::image, _ -> {});
    ComposeFile read = ComposeFile.read(Files.writeString(file, text), List.of());

    String entry = hasProxy ? "front" : "web";
    assertThat(read.clientNodes(List.copyOf(read.services().keySet())))
        .as(services.toString())
        .containsExactly(entry);
    assertThat(Objects.requireNonNull(read.services().get(entry)).image().clientPort())
        .isEqualTo(hasProxy ? 80 : declaresPort ? 3000 : 8000);
    assertThat(Objects.requireNonNull(read.services().get("data")).image().clientPort())
        .isEqualTo(5432);
    assertThat(text).contains("role: data").doesNotContain(PASSWORD);
  }

  @Test
  void anOverrideFileAndAnExistingWorkloadAreKept() throws IOException {
    Files.writeString(project.resolve("compose.yaml"), "services: {a: {image: app}}");
    Files.writeString(project.resolve("compose.override.yml"), "x-faultline: {api: etcd-v3}");
    ComposeSetup setup = ComposeSetup.find(project).orElseThrow();
    assertThat(setup.systemFile(project.resolve("chaos/system.yaml"), this::image, _ -> {}))
        .contains("['../compose.yaml', '../compose.override.yml']")
        .doesNotContain("operations");
    assertThat(setup.buildCommand(project))
        .isEqualTo("docker compose -f compose.yaml -f compose.override.yml build");
  }

  private UnpackedImage image(ImageReference reference) {
    return new UnpackedImage(
        reference.name(),
        "sha256:0",
        project,
        new ImageConfiguration(
            List.of(),
            List.of(),
            Map.of(),
            "/",
            "",
            List.of(),
            List.of(EXPOSED.get(reference.name())),
            Optional.empty(),
            Optional.empty()),
        ImageOwners.ALL_ROOT);
  }
}
