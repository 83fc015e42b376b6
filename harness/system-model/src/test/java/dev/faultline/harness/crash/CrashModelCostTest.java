package dev.faultline.harness.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.crash.FileOperation.Kind;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulator asks for the exposure after each call, also if a directory is never synced. */
class CrashModelCostTest {

  private static final int SAMPLES = 8;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"next, log, 1", "d/next, log, 1", "next, d/log, 3"})
  void theCostOfTheExposureIsLinearInTheNumberOfUnsyncedRenames(String from, String to, int files)
      throws IOException {
    // The first measurement also warms up the compiler.
    long many = nanosPerExposure(from, to, files, /* renames= */ 480);
    long few = nanosPerExposure(from, to, files, /* renames= */ 24);

    // A linear cost gives a ratio of about 20, and a quadratic one of about 400.
    assertThat((double) many / few).isLessThan(90);
  }

  /** Returns the least processor time of the exposure after each of a few more renames. */
  private long nanosPerExposure(String from, String to, int files, int renames) throws IOException {
    List<FileOperation> operations = new ArrayList<>(List.of(operation(Kind.MKDIR, "d", ".")));
    for (int i = 0; i < renames; i++) {
      operations.addAll(replacement(from + i % files, to + i % files));
    }
    CrashRules rules =
        new CrashRules(DiskModel.ALL, /* reordersWrites= */ false, /* losesSyncedRenames= */ true);
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    try (ModelledProgram program = new ModelledProgram(directory, rules, operations)) {
      for (int i = 0; i < SAMPLES; i++) {
        for (FileOperation operation : replacement(from + 0, to + 0)) {
          program.perform(operation);
        }
        long start = threads.getCurrentThreadCpuTime();
        var states = program.model.exposure();
        least = Math.min(least, threads.getCurrentThreadCpuTime() - start);
        assertThat(states).isNotEmpty();
      }
    }
    return least;
  }

  private static List<FileOperation> replacement(String from, String to) {
    return List.of(
        operation(Kind.CREATE, from, "."),
        operation(Kind.FSYNC, from, "."),
        operation(Kind.RENAME, from, to));
  }

  private static FileOperation operation(Kind kind, String path, String other) {
    return new FileOperation(kind, path, other, /* offset= */ 0, /* length= */ 0, /* value= */ 0);
  }
}
