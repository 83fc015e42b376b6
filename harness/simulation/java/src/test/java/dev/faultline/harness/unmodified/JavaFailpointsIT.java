package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.SimulatorFault;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class JavaFailpointsIT {

  @TempDir Path directory;

  /** Appends records to a log and syncs each, and then renames the log. */
  @SimulatedProgram.Failpoints({
    "error before write:log.N:Appender.append call 2",
    "error during fsync:log.N call 2",
    "stall after fsync:log.N call 3 for 3s",
    "crash after rename:done"
  })
  static final class Appender {

    public static void main(String[] arguments) throws IOException {
      Path log = Path.of(arguments[0], "log.1");
      Path done = log.resolveSibling("done");
      if (Files.exists(done)) {
        System.out.println("restarted with " + Files.readString(done));
        return;
      }
      try (FileOutputStream out = new FileOutputStream(log.toFile())) {
        for (int record = 1; record <= 4; record++) {
          long start = System.nanoTime();
          try {
            append(out, record);
            System.out.println(record + ": " + (System.nanoTime() - start) / 1_000_000_000 + " s");
          } catch (IOException e) {
            System.out.println(record + ": " + e.getMessage());
          }
        }
      }
      Files.move(log, done, StandardCopyOption.ATOMIC_MOVE);
      System.out.println("unreachable");
    }

    private static void append(FileOutputStream out, int record) throws IOException {
      out.write('0' + record);
      out.getFD().sync();
    }
  }

  @Test
  void callsFailStallAndCrashTheProcess() throws Exception {
    assertThat(SimulatedProgram.run(Appender.class, 1, directory))
        .containsExactly(
            "1: 0 s",
            "2: No space left on device",
            "3: Input/output error",
            "4: 3 s",
            "restarted with 134",
            "[exit code 0]");
  }

  /** Prints more than the log's buffer holds, between creating a file and writing to it. */
  @SimulatedProgram.Failpoints("crash after create:state")
  static final class Printer {
    public static void main(String[] arguments) throws IOException {
      Path state = Path.of(arguments[0], "state");
      if (Files.exists(state)) {
        System.out.println("restarted with " + Files.size(state) + " bytes");
        return;
      }
      try (var out = new FileOutputStream(state.toFile())) {
        System.out.println("x".repeat(100_000));
        out.write(1);
      }
    }
  }

  @Test
  void aPendingCrashDoesNotActWhileTheProgramPrints() throws Exception {
    assertThat(SimulatedProgram.run(Printer.class, 1, directory))
        .endsWith("restarted with 0 bytes", "[exit code 0]");
  }

  /** Writes through one descriptor, first syncs through another, and last through a third. */
  @SimulatedProgram.Failpoints("error during fsync:log")
  static final class Flusher {
    public static void main(String[] arguments) throws IOException {
      String log = arguments[0] + "/log";
      try (var writer = new FileOutputStream(log);
          var flusher = new FileOutputStream(log);
          var idle = new FileOutputStream(log)) {
        writer.write(1);
        for (FileOutputStream each : List.of(flusher, flusher, writer, writer, idle, idle)) {
          try {
            each.getFD().sync();
            System.out.println("synced");
          } catch (IOException e) {
            System.out.println("failed");
          }
        }
      }
    }
  }

  @Test
  void eachDescriptorGetsAWritebackErrorOnce() throws Exception {
    var trackingWrites = Map.of(SimulatorFault.POWER_LOSS, Double.MIN_VALUE);
    assertThat(SimulatedProgram.run(Flusher.class, 1, trackingWrites, 1, directory))
        .startsWith("failed", "synced", "failed", "synced", "failed", "synced", "[exit code 0]");
  }

  /** Appends records, of which the fifth is the first to cross a block boundary. */
  @SimulatedProgram.Failpoints("crash inside write:log")
  static final class TornAppender {
    public static void main(String[] arguments) throws IOException {
      Path log = Path.of(arguments[0], "log");
      if (Files.exists(log)) {
        System.out.println("restarted with " + Files.size(log));
        return;
      }
      try (FileOutputStream out = new FileOutputStream(log.toFile())) {
        for (int record = 0; record < 9; record++) {
          out.write(new byte[1000]);
          out.getFD().sync();
        }
      }
    }
  }

  @Test
  void aCrashInsideAWriteWaitsForOneThatCrossesAPage() throws Exception {
    var trackingWrites = Map.of(SimulatorFault.POWER_LOSS, Double.MIN_VALUE);
    assertThat(SimulatedProgram.run(TornAppender.class, 1, trackingWrites, 1, directory))
        .startsWith("restarted with 4096");
  }
}
