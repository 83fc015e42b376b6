package dev.faultline.harness.linux.fs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxDiskTest {

  @Test
  void onlyARecoveryThatSyncsManyFilesGetsAFastDisk(@TempDir Path folder) throws IOException {
    LinuxDisk disk =
        new LinuxDisk(
            folder,
            CrashRules.standard(),
            new SplittableRandom(1),
            SimulatorFaultRates.CALM,
            false,
            () -> {});
    long slowNanos = syncAThousandTimes(disk, 1000);

    disk.beginRecovery();

    assertThat(syncAThousandTimes(disk, 3)).isGreaterThan(slowNanos / 2);
    assertThat(syncAThousandTimes(disk, 1000)).isLessThan(slowNanos / 10);
    disk.close();
  }

  private static long syncAThousandTimes(LinuxDisk disk, int files) {
    long nanos = 0;
    for (int i = 0; i < 1000; i++) {
      disk.noteSync(disk.model().directory().resolve("file" + i % files));
      nanos += disk.beginSyncNanos();
    }
    return nanos;
  }
}
