package dev.faultline.harness.process;

import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.machine.LocalCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A user's shell command that runs in the background during a run, with its output redirected to a
 * file.
 */
public record BackgroundCommand(Process process) implements AutoCloseable {

  /**
   * Starts {@code command} in a shell. Where the parent-death signal is available, it is killed
   * when the calling thread exits.
   */
  public static BackgroundCommand start(String command, Path output, RunLedger ledger)
      throws IOException {
    List<String> argv = new ArrayList<>(LocalCommand.SHELL);
    argv.add(command);
    Process process =
        new ProcessBuilder(ParentDeathSignal.withSigkill(argv))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    process.getOutputStream().close();
    ProcessSweeper.register(ledger, process.toHandle(), "chaos-command");
    return new BackgroundCommand(process);
  }

  /** Kills the command and all its descendants, and waits for it to exit. */
  @Override
  public void close() {
    new ProcessTree(process.toHandle()).kill();
    process.onExit().join();
  }
}
