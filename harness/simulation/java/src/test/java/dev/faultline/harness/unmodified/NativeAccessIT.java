package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.SparseFiles;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that Faultline's own code can call the C library in a patched JVM. */
@EnabledOnOs(OS.LINUX)
class NativeAccessIT {

  public static void main(String[] arguments) throws IOException {
    System.out.println("data ends at " + SparseFiles.endOfData(Path.of(arguments[0])));
  }

  @Test
  void holesAreDetected(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("sparse");
    Path log = directory.resolve("log");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(1L << 30);
    }
    List<String> command =
        new PatchedJvmLauncher()
            .command(
                NativeAccessIT.class.getName(),
                List.of(file.toString()),
                PatchedJvm.Compilers.FIRST);

    int exitCode = new ExternalCommand(command, Duration.ofMinutes(5)).logTo(log).run().exitCode();

    assertThat(log).content().contains("data ends at 0");
    assertThat(exitCode).isZero();
  }
}
