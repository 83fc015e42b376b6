package dev.faultline.harness.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.process.ParentDeathSignal;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.nemeses.plan.PlanJson;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one simulated run in a patched child JVM, on behalf of a caller whose JVM is not
 * patched, such as a campaign or a JUnit test. The two JVMs exchange files.
 */
final class PatchedJvmRun {

  private static final String SCENARIO = "scenario.yaml";
  private static final String PLAN = "plan.json";

  /**
   * The file that the child JVM writes before it exits. {@link #COMPLETED} is followed by the name
   * of the run's directory and the reason for an unknown verdict, which the history may not record,
   * as when a client violated its contract. {@link #START_FAILED} is followed by the error and its
   * remedy.
   */
  private static final String OUTCOME_FILE = "outcome";

  private static final String COMPLETED = "made";
  private static final String START_FAILED = "refused";

  private PatchedJvmRun() {}

  static RunReport execute(RunRequest request, Interruptions interruptions)
      throws EnvironmentException, IOException {
    Path workDirectory = Files.createTempDirectory("faultline-run");
    try {
      Files.writeString(workDirectory.resolve(SCENARIO), request.scenario().toYaml());
      Files.writeString(workDirectory.resolve(PLAN), new PlanJson().write(request.plan()));
      List<String> arguments = new ArrayList<>();
      arguments.add(workDirectory.toString());
      arguments.add(request.runsDirectory().toString());
      arguments.addAll(request.reproduceCommands());
      File output = workDirectory.resolve("output").toFile();
      Process jvm =
          new ProcessBuilder(
                  ParentDeathSignal.withSigterm(
                      PatchedJvm.find()
                          .orElseThrow()
                          .command(PatchedJvmRun.class.getName(), arguments)))
              .redirectErrorStream(true)
              .redirectOutput(output)
              .start();
      interruptions.registerChildJvm(jvm);
      int status = jvm.onExit().join().exitValue();
      if (status != 0 || !Files.exists(workDirectory.resolve(OUTCOME_FILE))) {
        throw new EnvironmentException(
            "the JVM that simulated the servers exited with code " + status,
            "Its output: " + Files.readString(output.toPath()).strip());
      }
      String[] outcome = Files.readString(workDirectory.resolve(OUTCOME_FILE)).split("\n", 3);
      if (outcome[0].equals(START_FAILED)) {
        throw new EnvironmentException(outcome[1], outcome[2]);
      }
      RunReport report = Reanalysis.of(request.runsDirectory().resolve(outcome[1]));
      return outcome[2].isEmpty() ? report : report.withVerdict(Verdict.unknown(outcome[2]));
    } catch (UserError e) {
      throw new IllegalStateException("cannot read back the scenario that this run saved", e);
    } finally {
      FileTree.delete(workDirectory);
    }
  }

  /**
   * The entry point of the child JVM. Executes a run and then exits explicitly, because a system's
   * client may have left threads running.
   */
  @SuppressWarnings("CatchThrowable") // Even out of memory: the parent waits for an exit.
  public static void main(String[] arguments) {
    Path workDirectory = Path.of(arguments[0]);
    try {
      Files.writeString(
          workDirectory.resolve(OUTCOME_FILE),
          String.join("\n", executeInChild(workDirectory, arguments)));
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /**
   * Executes the run described by the files in {@code workDirectory}, and returns the lines of the
   * outcome file.
   */
  private static List<String> executeInChild(Path workDirectory, String[] arguments)
      throws IOException {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext log) {
      log.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.ERROR); // Clients log very verbosely.
    }
    Scenario scenario = Scenario.resolve(GivenOptions.read(workDirectory.resolve(SCENARIO)));
    List<String> reproduceCommands = List.of(arguments).subList(2, arguments.length);
    try (RunSetup prepared = RunSetup.of(scenario, Path.of(arguments[1]), reproduceCommands)) {
      Path plan = workDirectory.resolve(PLAN);
      RunRequest request =
          prepared.request().with(new PlanJson().read(Files.readString(plan), plan.toString()));
      RunReport report = new Run(request, RunListener.SILENT).execute();
      return List.of(
          COMPLETED,
          String.valueOf(report.directory().path().getFileName()),
          report.verdict() instanceof Verdict.Unknown(String reason) ? reason : "");
    } catch (EnvironmentException e) {
      return List.of(START_FAILED, e.what(), e.remedy());
    }
  }
}
