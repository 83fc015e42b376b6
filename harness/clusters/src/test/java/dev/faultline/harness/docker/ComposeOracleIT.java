package dev.faultline.harness.docker;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.ContainerSettings;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.ServiceFile;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.compose.ServiceNetwork;
import dev.faultline.harness.compose.Subnet;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares how Faultline reads Compose files with the output of {@code docker compose config}. */
@Tag("nightly")
class ComposeOracleIT {

  private static final Path FILES = Path.of("src/test/resources/compose");

  private static List<String> compose = List.of();

  @BeforeAll
  static void findCompose() throws InterruptedException {
    for (List<String> command : List.of(List.of("docker-compose"), List.of("docker", "compose"))) {
      try {
        Process version =
            new ProcessBuilder(Stream.concat(command.stream(), Stream.of("version")).toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(version.getInputStream().readAllBytes(), UTF_8);
        // Version 1 calls itself "docker-compose", and predates the specification.
        if (version.waitFor() == 0 && output.startsWith("Docker Compose")) {
          compose = command;
          return;
        }
      } catch (IOException _) {
        // Try the other form.
      }
    }
    assumeTrue(false, "Docker Compose is not installed");
  }

  static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(FILES)) {
      return files.filter(file -> file.toString().endsWith(".yaml")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void aFileIsReadAsComposeReadsIt(Path file) throws Exception {
    compare(file.toRealPath());
  }

  @Test
  void aLongCommandIsReadAsComposeReadsIt(@TempDir Path directory) throws Exception {
    compare(
        Files.writeString(
            directory.resolve("compose.yaml"),
            "services: {a: {image: x, command: 'sh -c \"" + "echo step; ".repeat(5000) + "\"'}}"));
  }

  @Test
  void theEngineKnowsTheSameCapabilities() {
    assertThat(Capability.values())
        .extracting(Capability::name)
        .containsExactlyInAnyOrderElementsOf(ContainerSettings.CAPABILITIES);
  }

  private static void compare(Path file) throws Exception {
    List<String> command = new ArrayList<>(compose);
    command.addAll(List.of("-f", file.toString(), "config", "--format", "json"));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("FROM_HOST", "host");
    Process process = builder.start();
    // The output is itself a Compose file, in which dollar signs are doubled.
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).replace("$$", "$");
    assertThat(process.waitFor()).isZero();
    Json project = JsonReader.parse(output);

    ComposeFile read = ComposeFile.read(file, List.of("FROM_HOST=host"));
    assertThat(read.name()).isEqualTo(text(project, "name"));
    TreeSet<String> expected = new TreeSet<>();
    entries(project, "services")
        .forEach((name, service) -> {
          for (String container : containers(project, name)) {
            expectedFacts(project, service).forEach(fact -> expected.add(container + " " + fact));
          }
        });
    TreeSet<String> actual = new TreeSet<>();
    read.services()
        .forEach((name, service) -> facts(service).forEach(fact -> actual.add(name + " " + fact)));
    assertThat(actual).containsExactlyInAnyOrderElementsOf(expected);
  }

  private static List<String> containers(Json project, String name) {
    Json service = member(member(project, "services"), name);
    Json replicas = member(member(service, "deploy"), "replicas");
    int count = service.equals(Json.NULL) ? 0 : replicas instanceof Json.Int(long n) ? (int) n : 1;
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> count == 1 ? name : name + "-" + i)
        .toList();
  }

  private static List<String> expectedFacts(Json project, Json service) {
    List<String> facts = new ArrayList<>();
    add(facts, "image", text(service, "image"));
    add(facts, "command", words(member(service, "command")));
    Json entryPoint = member(service, "entrypoint");
    add(facts, "entrypoint", entryPoint.equals(Json.NULL) ? null : words(entryPoint));
    for (String key : List.of("environment", "sysctls")) {
      entries(service, key).forEach((name, value) -> add(facts, key + " " + name, scalar(value)));
    }
    entries(service, "depends_on")
        .forEach((other, how) ->
            containers(project, other)
                .forEach(
                    one -> add(facts, "after " + one, text(how, "condition").split("_", 3)[1])));
    for (Json mount : elements(service, "volumes")) {
      add(
          facts,
          "mount " + text(mount, "target"),
          text(mount, "source")
              + text(member(mount, "volume"), "subpath")
              + member(mount, "read_only").equals(Json.of(true)));
    }
    for (String kind : List.of("secrets", "configs")) {
      elements(service, kind).forEach(reference -> addSecret(facts, project, kind, reference));
    }
    entries(service, "networks")
        .values()
        .forEach(network -> add(facts, "address", scalar(member(network, "ipv4_address"))));
    words(member(service, "extra_hosts"))
        .forEach(line -> add(facts, "host", line.replace('=', ':')));
    words(member(service, "cap_add")).forEach(capability -> add(facts, "cap", capability));
    Json health = member(service, "healthcheck");
    add(facts, "health", health.equals(Json.NULL) ? null : words(member(health, "test")));
    add(facts, "retries", scalar(member(health, "retries")));
    Json limits = member(member(member(service, "deploy"), "resources"), "limits");
    add(facts, "memory", scalar(member(service, "mem_limit")));
    add(facts, "memory", scalar(member(limits, "memory")));
    add(facts, "swap", scalar(member(service, "memswap_limit")));
    add(facts, "cpus", scalar(member(limits, "cpus")));
    add(facts, "pids", scalar(member(limits, "pids")));
    return facts;
  }

  private static void addSecret(List<String> facts, Json project, String kind, Json reference) {
    Json definition = member(member(project, kind), text(reference, "source"));
    String name = text(reference, text(reference, "target").isEmpty() ? "source" : "target");
    String target = Path.of(kind.equals("secrets") ? "/run/secrets" : "/").resolve(name).toString();
    if (text(definition, "file").isEmpty()) {
      add(
          facts,
          "file " + target,
          List.of(
              text(definition, "environment").isEmpty() ? text(definition, "content") : "host",
              Objects.requireNonNullElse(scalar(member(reference, "uid")), "0"),
              Objects.requireNonNullElse(scalar(member(reference, "mode")), "0444")));
    } else {
      add(facts, "mount " + target, text(definition, "file") + true);
    }
  }

  private static List<String> facts(Service service) {
    List<String> facts = new ArrayList<>();
    add(facts, "image", service.image().reference());
    add(facts, "command", service.launch().words());
    List<String> entryPoint = service.image().entryPoint();
    add(
        facts,
        "entrypoint",
        entryPoint.isEmpty() ? null : entryPoint); // [""] clears it, and is formatted like [].
    service
        .launch()
        .environment()
        .forEach((name, value) -> add(facts, "environment " + name, value));
    service
        .startsAfter()
        .forEach((other, how) -> add(facts, "after " + other, how.name().toLowerCase(Locale.ROOT)));
    for (ServiceMount mount : service.mounts()) {
      add(
          facts,
          "mount " + mount.target(),
          mount.source() + mount.options().subpath() + mount.readOnly());
    }
    for (ServiceFile file : service.files()) {
      add(
          facts,
          "file " + file.target(),
          List.of(file.content(), file.uid(), "%04o".formatted(file.mode())));
    }
    ServiceNetwork network = service.network();
    network
        .address()
        .ifPresent(fixed -> add(facts, "address", Subnet.formatAddress(fixed.address())));
    network.extraHosts().forEach(line -> add(facts, "host", line));
    Map<String, String> sysctls = new TreeMap<>(network.sysctls());
    HostConfig host = applySettings(service, facts);
    sysctls.putAll(Objects.requireNonNullElse(host.getSysctls(), Map.of()));
    sysctls.forEach((name, value) -> add(facts, "sysctls " + name, value));
    Stream.ofNullable(host.getCapAdd()).flatMap(Stream::of).forEach(cap -> add(facts, "cap", cap));
    add(facts, "memory", host.getMemory());
    add(facts, "swap", host.getMemorySwap());
    add(facts, "cpus", host.getNanoCPUs() == null ? null : host.getNanoCPUs() / 1e9);
    add(facts, "pids", host.getPidsLimit());
    return facts;
  }

  /** Applies the service's settings to a fake command, which records its health check. */
  private static HostConfig applySettings(Service service, List<String> facts) {
    HostConfig host = HostConfig.newHostConfig();
    new EngineSettings(service.settings())
        .applyTo(
            (CreateContainerCmd)
                Proxy.newProxyInstance(
                    CreateContainerCmd.class.getClassLoader(),
                    new Class<?>[] {CreateContainerCmd.class},
                    (self, method, arguments) -> {
                      if (arguments != null && arguments[0] instanceof HealthCheck check) {
                        add(facts, "health", check.getTest());
                        add(facts, "retries", check.getRetries() == 0 ? null : check.getRetries());
                      }
                      return method.getName().equals("getHostConfig") ? host : self;
                    }));
    return host;
  }

  private static void add(List<String> facts, String name, @Nullable Object value) {
    if (value != null) {
      facts.add(
          name
              + " = "
              + (value instanceof List<?> list
                  ? list.stream()
                      .map(String::valueOf)
                      .reduce("", (all, word) -> all + word + "|")
                      .replaceFirst("^\\|$", "")
                  : value));
    }
  }

  private static Map<String, Json> entries(Json object, String key) {
    return member(object, key) instanceof Json.Obj(Map<String, Json> members) ? members : Map.of();
  }

  private static List<String> words(Json array) {
    return elements(array).stream().map(word -> String.valueOf(scalar(word))).toList();
  }

  private static @Nullable String scalar(Json value) {
    return value.equals(Json.NULL)
        ? null
        : value instanceof Json.Text(String text) ? text : JsonWriter.toString(value);
  }
}
