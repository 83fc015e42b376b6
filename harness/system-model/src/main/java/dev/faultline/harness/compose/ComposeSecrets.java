package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs of a Compose file that may be secret, apart from the settings of its services.
 *
 * @param variables those of the command line, the host and {@code .env}
 * @param contents the contents of the top-level {@code secrets}
 */
public record ComposeSecrets(Map<String, String> variables, List<String> contents) {
  private static final int MAX_FILE_BYTES = 16 << 10;

  /** Reads them for {@code file}, which was loaded with {@code variableAssignments}. */
  public static ComposeSecrets read(Path file, YamlNode content, List<String> variableAssignments)
      throws IOException {
    ComposeSources sources =
        ComposeSources.read(file, content.mapping("a Compose file", List.of()));
    Path directory = sources.files().getFirst().toAbsolutePath().resolveSibling("");
    Variables variables = ComposeFile.loadVariables(directory, variableAssignments, new Warnings());
    List<String> contents = new ArrayList<>();
    for (YamlNode.Entry secret :
        ComposeFile.section(sources.merged(), "secrets").entries().values()) {
      try {
        YamlNode.Mapping definition =
            variables.interpolate(secret.value()).mapping("a secret", List.of());
        definition
            .text("environment")
            .map(name -> variables.values().get(name.value()))
            .ifPresent(contents::add);
        definition.text("content").map(YamlNode.Text::value).ifPresent(contents::add);
        MountReader paths =
            new MountReader(directory, new YamlNode.Mapping("", Map.of()), new Warnings());
        Optional<Path> path =
            definition
                .text("file")
                .map(name -> paths.resolve(name.value()))
                .filter(Files::isRegularFile)
                .filter(Files::isReadable);
        if (path.isPresent()) {
          try (InputStream in = Files.newInputStream(path.get())) {
            contents.add(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8));
          }
        }
      } catch (UserError _) {
        // No service uses this secret, or loading the file would have failed.
      }
    }
    return new ComposeSecrets(variables.values(), contents);
  }
}
