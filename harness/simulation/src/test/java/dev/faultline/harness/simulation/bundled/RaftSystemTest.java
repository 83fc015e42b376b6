package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.EtcdSystem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSystemTest {

  @TempDir Path directory;

  private final RaftSystem raft = new RaftSystem();

  private static SystemOptions options(Optional<String> program, String... arguments) {
    return new SystemOptions(
        Optional.empty(),
        Duration.ofMillis(100),
        Duration.ofSeconds(1),
        program,
        Optional.empty(),
        List.of(arguments));
  }

  private static NodeAddresses node() {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 4001);
    Map<String, InetSocketAddress> peers = Map.of("n1", address);
    return new NodeAddresses(
        "n1", address, address, address, address, peers, Optional.empty(), "/data/n1", peers);
  }

  private List<String> words(SystemOptions options) throws EnvironmentException {
    return raft.process(node(), options).words();
  }

  @Test
  void runsFromTheClassPathOfTheHarnessUnlessAnotherReleaseIsNamed() throws Exception {
    assertThat(words(SystemOptions.STANDARD)).contains(System.getProperty("java.class.path"));

    Files.createFile(directory.resolve("raft-server.jar"));

    assertThat(words(options(Optional.of(directory.toString()))))
        .containsSequence("-cp", directory.resolve("*").toString())
        .doesNotContain(System.getProperty("java.class.path"))
        .noneMatch(word -> word.startsWith("-XX:AOT"));
  }

  @Test
  void isTheSameProcessWhetherItsCoreOrAllOfItCanBeSimulated() throws Exception {
    assertThat(new ShippedSystem().process(node(), SystemOptions.STANDARD).words())
        .isEqualTo(words(SystemOptions.STANDARD));
  }

  @Test
  void aDirectoryWithoutJarsIsNoRelease() {
    for (Path wrong : List.of(directory, directory.resolve("none"))) {
      assertThatThrownBy(() -> words(options(Optional.of(wrong.toString()))))
          .isInstanceOf(EnvironmentException.class)
          .hasMessageContaining("no JAR files of the bundled server were found in " + wrong)
          .hasMessageContaining("--program");
    }
  }

  @Test
  void moreArgumentsComeAfterItsOwn() throws Exception {
    SystemOptions options = options(Optional.empty(), "--fsync-delay", "100");

    assertThat(words(options)).containsSequence("--fsync-delay", "100");
    assertThat(raft.container(node(), options).words()).endsWith("--fsync-delay", "100");
    assertThat(new EtcdSystem().container(node(), options).words())
        .endsWith("--fsync-delay", "100");
  }
}
