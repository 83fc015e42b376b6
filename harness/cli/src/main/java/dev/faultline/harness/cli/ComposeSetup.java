package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.ProjectOutline;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The settings that {@code init} writes for a Compose project.
 *
 * @param files its Compose files, of which later ones override earlier ones
 */
record ComposeSetup(List<Path> files) {
  /** The files that Docker Compose looks for, in its order. */
  private static final List<String> DEFAULT_NAMES =
      List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");

  /** Returns the project that {@code docker compose} would use in {@code directory}. */
  static Optional<ComposeSetup> find(Path directory) {
    return DEFAULT_NAMES.stream()
        .map(directory::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .map(ComposeSetup::of);
  }

  /** Returns the project of {@code file}, with the override file that belongs to a default name. */
  static ComposeSetup of(Path file) {
    Stream<Path> override =
        DEFAULT_NAMES.contains(String.valueOf(file.getFileName()))
            ? DEFAULT_NAMES.stream()
                .map(name -> file.resolveSibling(name.replace(".y", ".override.y")))
                .filter(Files::isRegularFile)
                .limit(1)
            : Stream.empty();
    return new ComposeSetup(Stream.concat(Stream.of(file), override).toList());
  }

  /** Returns the command that builds the images in the directory {@code project}. */
  String buildCommand(Path project) {
    List<String> words = new ArrayList<>(List.of("docker", "compose"));
    relativeTo(project).forEach(file -> words.addAll(List.of("-f", file)));
    words.add("build");
    return ShellCommand.joinQuoted(words);
  }

  /** Returns the text of the system file {@code target}. It contains no password. */
  String systemFile(Path target, ImageResolver images, Consumer<String> notes) throws IOException {
    String header =
        "# Faultline's settings for the services of your Compose file. ${VARIABLE} works as it does there.\ncompose: %s\n"
            .formatted(
                relativeTo(target.resolveSibling(""))
                    .map(name -> "'" + name.replace("'", "''") + "'")
                    .toList());
    ComposeFile compose =
        ComposeFile.readIfCompose(target, YamlNode.parse(target, header), List.of()).orElseThrow();
    Map<String, Optional<UnpackedImage>> loaded = new HashMap<>();
    ProjectOutline outline =
        ProjectOutline.of(
            compose,
            service ->
                loaded.computeIfAbsent(
                    service.image().reference(),
                    name -> {
                      try {
                        return Optional.of(
                            images.resolve(
                                new ImageReference(name, Optional.empty(), /* mayPull= */ false)));
                      } catch (EnvironmentException _) {
                        notes.accept(
                            "the image "
                                + name
                                + " is not available here yet, so its ports are unknown");
                        return Optional.empty();
                      }
                    }));
    if (outline.hasWorkload()) {
      return header + "# The project already has a workload, so nothing needs to be edited.\n";
    }
    return header
        + """
        clients: %s  # The service that gets the requests. All services that keep running get faults.
        ports: {client: %s
        http: {acknowledged: 202}  # 202 Accepted also promises an effect. Add `failed: [409]` for statuses that promise none.

        # EDIT: a request that changes something. An argument is `unique`, a range such as 1..20, or a list.
        operations:
          create:
            arguments: {n: unique}
            do: 'POST /items {"number": {n}}'

        # EDIT: what must hold. This rule requires that no acknowledged request is lost or applied twice.
        # To check one value, such as a sum, write a condition like `eventually: 1000` or `eventually: ">= 0"`.
        rules:
          correct:
        %s
            eventually: each create.n exactly once
            within: 2m  # The time for retries and background jobs after the last fault. It is simulated time in a hunt.
        """
            .formatted(
                outline.entry(),
                outline
                    .port()
                    .map(port -> port + "}")
                    .orElse("8080}  # EDIT: neither the file nor the image declares its port."),
                outline
                    .database()
                    .map(name ->
                        "role: "
                            + name
                            + "  # The connection comes from this service's environment. Remove this line to ask with HTTP.\nask: select number from items")
                    .orElse(
                        "ask: GET /items\nvalue: /*/number  # A JSON pointer, in which * stands for each element of an array.")
                    .indent(4)
                    .stripTrailing());
  }

  private Stream<String> relativeTo(Path directory) {
    return files.stream()
        .map(file ->
            directory
                .toAbsolutePath()
                .normalize()
                .relativize(file.toAbsolutePath().normalize())
                .toString());
  }
}
