package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.ledger.OrphanSweeper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultSweeperTest {

  @TempDir Path directory;

  @Test
  void aFaultThatWasAlreadyHealedIsNotHealedAgain() throws Exception {
    Path first = directory.resolve("first");
    Path second = directory.resolve("second");
    String line = note("frost", first);
    assertThat(sweep(line, "over " + line, note("frost", second), "over own-fault fro"))
        .containsExactly("the fault frost at n2");
    assertThat(first).doesNotExist();
    assertThat(second).exists();
  }

  /** Half a command could do anything. */
  @Test
  void aTruncatedCommandIsNotExecuted() throws Exception {
    Path file = directory.resolve("file");
    String line = note("frost", file);
    assertThat(sweep(line.substring(0, line.length() - 2))).isEmpty();
    assertThat(file).doesNotExist();
  }

  private static String note(String fault, Path touched) {
    return FaultSweeper.ledgerEntry(fault, "n2", List.of("touch", touched.toString()));
  }

  /** Sweeps a ledger that has these lines and whose owner has exited. */
  private List<String> sweep(String... lines) throws Exception {
    Process owner = new ProcessBuilder("true").start();
    owner.waitFor();
    Files.writeString(
        directory.resolve("1-dead.ledger"),
        "owner " + owner.pid() + " 1000\n" + String.join("\n", lines) + "\n");
    return new OrphanSweeper(directory, List.of(new FaultSweeper())).sweep();
  }
}
