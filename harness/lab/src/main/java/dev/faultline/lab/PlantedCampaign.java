package dev.faultline.lab;

import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.MarkdownDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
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
    description = {
      "Plant bugs of other Raft servers in the bundled server, and measure how soon hunts find"
          + " them.",
      "The bugs are defined in harness/lab/planted.yaml."
    })
final class PlantedCampaign extends LabCommand {

  private static final List<String> COLUMNS =
      List.of("bug", "found", "runs", "processor time", "finding");

  @Parameters(arity = "0..*", paramLabel = "BUG", description = "test only these bugs")
  List<String> selectedBugs = List.of();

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
  @Nullable String shrinkTime;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "output directory for classes and findings. Default: results/planted")
  Path out = Path.of("results", "planted");

  /** Prints a Markdown table, and returns the exit status for VALID if every bug was found. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    SequencedMap<String, PlantedBug> bugs = PlantedBug.all();
    for (String name : selectedBugs) {
      if (!bugs.containsKey(name)) {
        throw new UserError(name, "no such bug" + NearestName.hintWithChoices(name, bugs.keySet()));
      }
    }
    bugs.keySet().removeIf(name -> !selectedBugs.isEmpty() && !selectedBugs.contains(name));
    out().print(MarkdownDocument.tableOf(COLUMNS, List.of()));
    out().flush();
    int found = 0;
    for (var bug : bugs.entrySet()) {
      Path directory = Files.createDirectories(out.resolve(bug.getKey()));
      Path classes = directory.resolve("classes");
      bug.getValue().compile(bug.getKey(), classes);
      Launcher launcher =
          new Launcher(
              PlantedBug.checkoutDirectory(),
              Path.of(""),
              Map.of("FAULTLINE_FIRST_CLASSES", classes.toAbsolutePath().toString()));
      MeteredHunt hunt =
          MeteredHunt.run(
              launcher,
              directory,
              Duration.ofSeconds(seconds),
              List.of("--until-found", "--seed=" + seed),
              (saved, cpuTime) -> true);
      List<String> kinds = hunt.violations().stream().map(HuntFinding::kind).toList();
      found += kinds.isEmpty() ? 0 : 1;
      if (shrinkTime != null && !kinds.isEmpty()) {
        launcher
            .start(directory, List.of("shrink", "latest", "--time-limit=" + shrinkTime))
            .waitFor();
      }
      out()
          .print(
              MarkdownDocument.row(
                  List.of(
                      bug.getKey(),
                      kinds.isEmpty() ? "no" : "yes",
                      Long.toString(hunt.record().totals().runs()),
                      hunt.cpuTime().toSeconds() + " s",
                      String.join(", ", kinds))));
      out().flush();
    }
    out().println(found + " of " + bugs.size() + " found");
    return (found == bugs.size() ? ExitCode.VALID : ExitCode.INVALID).status();
  }
}
