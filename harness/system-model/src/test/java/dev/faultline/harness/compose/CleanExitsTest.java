package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanExitsTest implements ClusterEvents {

  private static final String FILE =
      """
      services:
        db: {image: a, expose: [80]}
        alone: {image: a}
        topics: {image: a, depends_on: [db]}
      """;

  @TempDir Path directory;

  private final List<String> losses = new ArrayList<>();
  private final CleanExits exits = new CleanExits(List.of("db", "alone", "topics"), this);

  @Test
  void beforeAnyFaultOnlyADeclaredServerMustNotExit() throws IOException {
    assertThat(exits.handleCleanExit(service("db"))).isFalse();
    assertThat(exits.handleCleanExit(service("topics"))).isTrue();
    assertThat(exits.isFinishedJob("topics")).isTrue();
    assertThat(losses).isEmpty();
  }

  @Test
  void theLastNodeIsNotAJob() throws IOException {
    assertThat(new CleanExits(List.of("alone"), this).handleCleanExit(service("alone"))).isFalse();
    assertThat(new CleanExits(List.of("db"), this).handleCleanExit(service("alone"))).isTrue();
  }

  @Test
  void afterAFaultAPossibleJobMakesTheRunInconclusive() throws IOException {
    exits.faultInjected();
    assertThat(exits.handleCleanExit(service("alone"))).isFalse();
    assertThat(exits.handleCleanExit(service("topics"))).isTrue();
    assertThat(losses).singleElement().asString().contains("--services");
  }

  private Service service(String name) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), FILE);
    return Objects.requireNonNull(ComposeFile.read(file, List.of()).services().get(name));
  }

  @Override
  public void exited(NodeExit exit) {
    throw new AssertionError(exit);
  }

  @Override
  public void lost(String why) {
    losses.add(why);
  }
}
