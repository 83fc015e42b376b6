package dev.faultline.lab;

import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.MarkdownDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Mutation testing for hunts: compiles each planted bug into the bundled server, and runs a hunt (a
 * series of randomized simulated runs) to see whether it finds the bug.
 */
@Command(
    name = "planted",
    mixinStandardHelpOptions = true,
    description = {
      "Plant bugs of other Raft servers in the bundled server, and measure how soon hunts find"
          + " them.",
      "The bugs are defined in harness/lab/planted.yaml."
    })
final class PlantedCampaign extends LabCommand {

  private static final List<String> COLUMNS =
      List.of("bug", "found", "runs", "processor time", "finding");

  /** How often a hunt's CPU time is polled. */
  private static final long POLL_INTERVAL_MILLIS = 100;

  @Parameters(arity = "0..*", paramLabel = "BUG", description = "test only these bugs")
  List<String> only = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "maximum CPU time per bug; a hunt also stops after ten minutes. Default: 300")
  long seconds = 300;

  @Option(names = "--seed", description = "seed of the hunts. Default: 1")
  String seed = "1";

  @Option(
      names = "--stories",
      paramLabel = "TIME",
      description = "shrink each finding for this long, and write its story to BUG/shrink.txt")
  @Nullable String stories;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "output directory for classes and findings. Default: results/planted")
  Path out = Path.of("results", "planted");

  /** Prints a Markdown table, and returns the exit status for VALID if every bug was found. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    SequencedMap<String, PlantedBug> bugs = PlantedBug.all();
    for (String name : only) {
      if (!bugs.containsKey(name)) {
        throw new UserError(name, "no such bug" + NearestName.choice(name, bugs.keySet()));
      }
    }
    bugs.keySet().removeIf(name -> !only.isEmpty() && !only.contains(name));
    out().print(MarkdownDocument.tableOf(COLUMNS, List.of()));
    out().flush();
    int found = 0;
    for (var bug : bugs.entrySet()) {
      Path directory = Files.createDirectories(out.resolve(bug.getKey()));
      Path classes = directory.resolve("classes");
      bug.getValue().compile(bug.getKey(), classes);
      Duration taken = hunt(directory, classes);
      HuntRecord record = HuntFile.read(directory).record();
      List<String> kinds =
          record.findings().stream().filter(HuntFinding::broken).map(HuntFinding::kind).toList();
      found += kinds.isEmpty() ? 0 : 1;
      if (stories != null && !kinds.isEmpty()) {
        start(directory, classes, "shrink", "latest", "--time-limit=" + stories).waitFor();
      }
      out()
          .print(
              MarkdownDocument.row(
                  List.of(
                      bug.getKey(),
                      kinds.isEmpty() ? "no" : "yes",
                      Long.toString(record.totals().runs()),
                      taken.toSeconds() + " s",
                      String.join(", ", kinds))));
      out().flush();
    }
    out().println(found + " of " + bugs.size() + " found");
    return (found == bugs.size() ? ExitCode.VALID : ExitCode.INVALID).status();
  }

  /**
   * Runs a hunt with {@code classes} first on the class path, and returns the CPU time that it
   * used.
   */
  private Duration hunt(Path directory, Path classes) throws IOException, InterruptedException {
    Process hunt =
        start(
            directory,
            classes,
            "hunt",
            "--until-found",
            "--threads=1",
            "--seed=" + seed,
            "--regressions=" + directory.resolve("none.txt"));
    Duration taken = Duration.ZERO;
    while (!hunt.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
      taken = hunt.info().totalCpuDuration().orElse(taken);
      if (taken.toSeconds() >= seconds) {
        hunt.destroy(); // On SIGTERM it saves its results so far.
        hunt.waitFor();
      }
    }
    return taken;
  }

  /**
   * Starts a Faultline command through the launcher script. Its runs and a file with its output go
   * to the directory {@code directory}.
   */
  private static Process start(Path directory, Path classes, String... words) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(PlantedBug.checkout().resolve("faultline").toString());
    command.addAll(List.of(words));
    command.add("--out=" + directory);
    ProcessBuilder launcher = new ProcessBuilder(command);
    launcher.environment().put("FAULTLINE_FIRST_CLASSES", classes.toAbsolutePath().toString());
    return launcher
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve(words[0] + ".txt").toFile())
        .start();
  }
}
