package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.compose.ServiceMount;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunMountsTest {

  @TempDir Path directory;

  @Test
  void aReadOnlyMountIsNotCopied() {
    assertThat(RunMounts.treesToCopy(List.of(mount(directory, true)), List.of(directory)))
        .isEmpty();
  }

  @Test
  void aReadOnlyMountIsCopiedIfItContainsAWritableFileSystem() {
    List<ServiceMount> mounts = List.of(mount(directory, true));
    assertThat(RunMounts.treesToCopy(mounts, List.of(directory.resolve("disk"))))
        .isEqualTo(Map.of(directory, mounts));
  }

  @Test
  void aReadOnlyMountSharesTheCopyOfAWritablePathBelowIt() {
    List<ServiceMount> mounts =
        List.of(mount(directory.resolve("a/data"), false), mount(directory, true));
    assertThat(RunMounts.treesToCopy(mounts, List.of())).isEqualTo(Map.of(directory, mounts));
  }

  private static ServiceMount mount(Path source, boolean readOnly) {
    return new ServiceMount(
        ServiceMount.Kind.HOST_PATH,
        source.toString(),
        "/m",
        readOnly,
        1,
        ServiceMount.Options.NONE);
  }
}
