package dev.faultline.harness.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NodeDiskTest {

  /** A script that starts a node may change its directory first, as that of Redis does. */
  @Test
  void isFoundFromAnyDirectory() {
    assertThat(NodeDisk.plainDirectory(Path.of("results", "n1")).dataDirectory()).isAbsolute();
  }
}
