package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodNamesTest {
  @Test
  void aNameIsBalancedUnlessItDiffersBetweenNetworks(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("compose.yaml"),
            """
            services:
              web: {image: a, scale: 2, networks: {default: {aliases: [site]}}}
              other: {image: a, networks: {back: {aliases: [site]}}}
            networks: {back: {}}
            """);
    Map<String, Service> services = ComposeFile.read(file, List.of()).services();

    PodNames names =
        PodNames.of(
            Objects.requireNonNull(services.get("web-1")),
            services.values(),
            Map.of("web-1", "A", "web-2", "B", "other", "C"));

    assertThat(names.aliases()).contains("web").doesNotContain("site", "web-1");
    assertThat(names.hosts())
        .contains("site:A", "site:B", "web-2:B")
        .doesNotContain("web:A", "site:C");
  }
}
