package dev.faultline.harness.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.ledger.OrphanSweeper.SweepPostponedException;
import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.process.ProcessSweeper;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrphanSweeperTest {

  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endAll() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void endsTheProcessesOfADeadHarness() throws Exception {
    Process orphan = start("cat");
    Path ledger = ledger(deadOwner(), line(orphan, "n1"));
    assertThat(sweeper(directory).sweep()).containsExactly("n1 (process " + orphan.pid() + ")");
    assertThat(ProcessTable.hasExited(orphan.pid())).isTrue();
    assertThat(ledger).doesNotExist();
  }

  @Test
  void leavesARunningHarnessAlone() throws Exception {
    Process child = start("cat");
    try (RunLedger ledger = RunLedger.open(directory, "mine")) {
      String start = ProcessTable.startTime(child.pid()).orElseThrow();
      ledger.register("process", Long.toString(child.pid()), start, "n1");
      assertThat(sweeper(directory).sweep()).isEmpty();
      assertThat(child.isAlive()).isTrue();
    }
    assertThat(directory).isEmptyDirectory();
  }

  /** In another pid namespace, the owner's pid is unknown and only its lock shows that it lives. */
  @Test
  void leavesALockedLedgerAlone() throws Exception {
    Process child = start("cat");
    Path ledger = ledger(deadOwner(), line(child, "n1"));
    Process owner =
        start(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            Path.of(LockHolder.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString(),
            LockHolder.class.getName(),
            ledger.toString());
    assertThat(owner.inputReader().readLine()).isEqualTo("locked");
    assertThat(sweeper(directory).sweep()).isEmpty();
    assertThat(child.isAlive()).isTrue();

    owner.destroyForcibly().waitFor();
    assertThat(sweeper(directory).sweep()).hasSize(1);
  }

  static final class LockHolder {
    public static void main(String[] args) throws IOException {
      try (FileChannel file = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
        var _ = file.lock();
        System.out.println("locked");
        var _ = System.in.read();
      }
    }
  }

  @Test
  void aLineBreakInANameDoesNotStartAnotherEntry() throws Exception {
    try (RunLedger ledger = RunLedger.open(directory, "mine")) {
      ledger.register("disk", "/data\nprocess 1 1000 n1");
      assertThat(Files.readAllLines(directory.resolve(ledger.id() + ".ledger"))).hasSize(2);
    }
  }

  @Test
  void leavesAProcessAloneThatOnlyHasTheSamePid() throws Exception {
    Process stranger = start("cat");
    ledger(deadOwner(), "process " + stranger.pid() + " 1000 n1");
    assertThat(sweeper(directory).sweep()).isEmpty();
    assertThat(stranger.isAlive()).isTrue();
  }

  @Test
  void understandsALedgerThatWasTornWhileBeingWritten() throws Exception {
    Process orphan = start("cat");
    ledger(deadOwner(), line(orphan, "n1"), "proce");
    assertThat(sweeper(directory).sweep()).hasSize(1);
    assertThat(ProcessTable.hasExited(orphan.pid())).isTrue();
  }

  @Test
  void aFailedCleanupIsPostponedAndDoesNotBlockOthers() throws Exception {
    Process orphan = start("cat");
    Path ledger = ledger(deadOwner(), "stubborn a", "stubborn b", line(orphan, "n1"));
    List<String> told =
        new OrphanSweeper(
                directory, sweepers(new SweepPostponedException("busy", new IOException("no"))))
            .sweep();
    assertThat(told)
        .containsExactly("n1 (process " + orphan.pid() + ")", "cleanup postponed: busy");
    assertThat(ProcessTable.hasExited(orphan.pid())).isTrue();
    assertThat(ledger).exists();
  }

  @ParameterizedTest
  @ValueSource(classes = {IOException.class, IllegalStateException.class})
  void aFailureIsReportedAfterEverythingWasTried(Class<? extends Exception> kind) throws Exception {
    Process orphan = start("cat");
    Path ledger = ledger(deadOwner(), "stubborn a", line(orphan, "n1"));
    Exception failure = kind.getConstructor(String.class).newInstance("will not go");
    assertThatThrownBy(() -> new OrphanSweeper(directory, sweepers(failure)).sweep())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("will not go");
    assertThat(ProcessTable.hasExited(orphan.pid())).isTrue();
    assertThat(ledger).exists();
  }

  private static List<Sweeper> sweepers(Exception failure) {
    Sweeper stubborn =
        new Sweeper() {
          @Override
          public String kind() {
            return "stubborn";
          }

          @Override
          public List<String> sweep(List<String> words) throws IOException {
            if (failure instanceof IOException io) {
              throw io;
            }
            throw (RuntimeException) failure;
          }
        };
    return List.of(stubborn, new ProcessSweeper());
  }

  @Test
  void findsNothingIfNoRunEverStarted() throws IOException {
    assertThat(sweeper(directory.resolve("nowhere")).sweep()).isEmpty();
  }

  private static OrphanSweeper sweeper(Path ledgers) {
    return new OrphanSweeper(ledgers, List.of(new ProcessSweeper()));
  }

  private Process start(String... command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    started.add(process);
    return process;
  }

  private String deadOwner() throws Exception {
    Process owner = start("true");
    owner.waitFor();
    return "owner " + owner.pid() + " 1000";
  }

  private static String line(Process process, String name) {
    String start = ProcessTable.startTime(process.pid()).orElseThrow();
    return "process " + process.pid() + " " + start + " " + name;
  }

  private Path ledger(String... lines) throws IOException {
    return Files.writeString(directory.resolve("1-dead.ledger"), String.join("\n", lines) + "\n");
  }

  @Test
  void concurrentRunsWithOneNameGetSeparateLedgers() throws Exception {
    try (RunLedger first = RunLedger.open(directory, "same");
        RunLedger second = RunLedger.open(directory, "same")) {
      assertThat(second.id()).isNotEqualTo(first.id());
    }
  }
}
