package dev.faultline.harness.cli;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Executes the {@code hunt} command for a library, so that both choose the same runs and reach the
 * same verdict.
 */
public final class EmbeddedHunt {

  private final HuntCommand command = new HuntCommand();
  private final StringWriter output = new StringWriter();

  /**
   * Prepares a hunt.
   *
   * @param arguments the command line after {@code hunt}
   * @throws IllegalArgumentException if it is invalid
   */
  public EmbeddedHunt(List<String> arguments) {
    String[] withName = Stream.concat(Stream.of("hunt"), arguments.stream()).toArray(String[]::new);
    CommandLine commandLine = new CommandLine(command).setExpandAtFiles(false);
    ScenarioOptions.addTo(commandLine.getCommandSpec(), ScenarioOptions.pluginKeys(withName));
    try {
      commandLine.parseArgs(arguments.toArray(String[]::new));
    } catch (ParameterException e) {
      throw new IllegalArgumentException(ErrorReport.userMessage(e), e);
    }
    PrintWriter writer = new PrintWriter(output);
    command.printTo(writer, writer);
    command.printsRuns = true;
  }

  /** Executes the hunt as a part of a campaign. */
  HuntSummary executeIn(HuntCommand.InCampaign campaign) throws IOException, EnvironmentException {
    command.campaign = Optional.of(campaign);
    command.call();
    return Objects.requireNonNull(command.summary);
  }

  /** Blocks until the hunt has ended. Call it only once. */
  public Result execute() throws IOException, EnvironmentException {
    try {
      command.call();
    } catch (ParameterException e) {
      throw new IllegalArgumentException(ErrorReport.userMessage(e), e);
    }
    HuntSummary summary = Objects.requireNonNull(command.summary);
    Optional<HuntSummary.Finding> first = summary.findings().stream().findFirst();
    Verdict verdict =
        Verdict.unknown(
            first
                .map(HuntSummary.Finding::summary)
                .or(summary::evidenceGap)
                .orElse("a run was inconclusive"));
    if (summary.exitCode() == ExitCode.INVALID) {
      verdict = Verdict.invalid();
    } else if (command.interruption.isDone()) {
      verdict = Verdict.unknown("the hunt was interrupted");
    } else if (summary.exitCode() == ExitCode.VALID) {
      verdict = Verdict.valid();
    }
    return new Result(
        verdict,
        summary.hunt().record().totals().runs(),
        first.map(HuntSummary.Finding::directory).map(Path::of),
        SecretMask.OUTPUT.mask(ControlCharacters.escape(output.toString())).strip());
  }

  /** Ends the hunt early. May be called from any thread. */
  public void interrupt() {
    command.interruption.complete(true);
  }

  /**
   * The result of a hunt.
   *
   * @param failedRun the directory of the run with the most important finding, if one is stored
   * @param text everything that the command printed
   */
  public record Result(Verdict verdict, long runs, Optional<Path> failedRun, String text) {}
}
