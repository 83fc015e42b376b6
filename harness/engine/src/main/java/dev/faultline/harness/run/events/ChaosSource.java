package dev.faultline.harness.run.events;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.process.BackgroundCommand;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sources that report an external chaos tool's faults: an optional file, and an optional
 * command whose output is captured during the run.
 */
public final class ChaosSource implements AutoCloseable {

  private final Optional<String> command;
  private final Path output;
  private final RunLedger ledger;
  private @Nullable BackgroundCommand runningCommand;

  public ChaosSource(Scenario scenario, RunDirectory directory, RunLedger ledger) {
    this.command = scenario.chaos().command();
    this.output = output(directory);
    this.ledger = ledger;
  }

  /**
   * Returns the file that stores the command's output, so that it survives if the harness is
   * killed.
   */
  private static Path output(RunDirectory directory) {
    return directory.path().resolve("chaos.txt");
  }

  /**
   * Rejects a chaos file that contains malformed lines. A missing file in an existing directory is
   * accepted, because the tool may create it with its first fault.
   */
  public static void check(Scenario scenario) {
    scenario
        .chaos()
        .file()
        .filter(file -> Files.exists(file) || !Files.exists(file.toAbsolutePath().getParent()))
        .ifPresent(file -> check(scenario, file));
  }

  /** Rejects a chaos file that cannot be read or contains malformed lines. */
  public static void check(Scenario scenario, Path file) {
    List<String> errors =
        readCollectingErrors(file, ChaosSettings.nodeAliases(scenario.cluster())).errors();
    if (!errors.isEmpty()) {
      throw new UserError(ChaosSettings.CHAOS_FILE.word(), errors.getFirst());
    }
  }

  /** Starts the command, if there is one, and captures its output. */
  public void begin() throws IOException {
    if (command.isPresent()) {
      runningCommand = BackgroundCommand.start(command.get(), output, ledger);
    }
  }

  @Override
  public void close() {
    if (runningCommand != null) {
      runningCommand.close();
    }
  }

  /**
   * Merges the external faults reported during the run in {@code directory} into its history.
   *
   * @return error messages for the lines and files that could not be read
   */
  public static List<String> addTo(RunDirectory directory, Scenario scenario) throws IOException {
    List<Path> files = new ArrayList<>();
    scenario.chaos().file().ifPresent(files::add);
    scenario.chaos().command().ifPresent(_ -> files.add(output(directory)));
    return files.isEmpty() || !Files.exists(directory.historyNdjson())
        ? List.of()
        : add(directory, scenario, files);
  }

  /**
   * Merges the faults listed in {@code files} into the run's history, and returns error messages
   * for the lines and files that could not be read.
   */
  public static List<String> add(RunDirectory directory, Scenario scenario, List<Path> files)
      throws IOException {
    Map<String, String> nodeAliases = ChaosSettings.nodeAliases(scenario.cluster());
    List<ChaosLog.ExternalFault> faults = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    for (Path file : files) {
      ChaosLog log = readCollectingErrors(file, nodeAliases);
      faults.addAll(log.faults());
      errors.addAll(log.errors());
    }
    ChaosHistory.add(directory.historyNdjson(), faults);
    return errors;
  }

  private static ChaosLog readCollectingErrors(Path file, Map<String, String> nodeAliases) {
    try {
      return ChaosLog.read(file, nodeAliases);
    } catch (NoSuchFileException _) {
      return new ChaosLog(List.of(), List.of(TextFile.notFoundMessage(file)));
    } catch (IOException e) {
      return new ChaosLog(List.of(), List.of(file + " cannot be read: " + e.getMessage()));
    }
  }
}
