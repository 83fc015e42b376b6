package dev.faultline.lab;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.OtherRun;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.MarkdownDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Measures which known bugs of a released etcd one default hunt finds, and how soon. */
@Command(
    name = "etcd-bugs",
    mixinStandardHelpOptions = true,
    description = {
      "Run a default hunt on a released etcd, and report which of its known bugs it finds.",
      "The bugs and their symptoms are listed in harness/lab/etcd-bugs.yaml."
    })
final class EtcdBugsCampaign extends LabCommand {

  private static final List<String> COLUMNS =
      List.of("etcd issue", "symptom", "found", "runs", "processor time", "with the fix");
  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\d+\\.\\d+\\.\\d+)");

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "the etcd to test. Default: /usr/bin/etcd")
  Path program = Path.of("/usr/bin/etcd");

  @Option(
      names = "--fixed",
      paramLabel = "FILE",
      description =
          "a later etcd; a finding counts only if it is absent from a release with the fix")
  @Nullable Path fixedProgram;

  @Option(
      names = "--fixed-runs",
      paramLabel = "N",
      description = "variations of each finding to run on both releases. Default: 10")
  int fixedRuns = 10;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "CPU time of the hunt. Default: 3600")
  long seconds = 3_600;

  @Option(names = "--seed", description = "seed of the hunt. Default: 1")
  String seed = "1";

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "output directory. Default: results/etcd-bugs")
  Path out = Path.of("results", "etcd-bugs");

  /** Prints a Markdown table, and returns the exit status for VALID if every bug was found. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    require(seconds > 0 && fixedRuns > 0, "--seconds and --fixed-runs must be at least 1");
    List<EtcdBug> bugs = EtcdBug.all();
    String version = version(program);
    Optional<String> fixedVersion =
        fixedProgram == null ? Optional.empty() : Optional.of(version(fixedProgram));
    Path directory = Files.createDirectories(out.resolve(version));
    MeteredHunt hunt =
        MeteredHunt.run(
            directory,
            Map.of(),
            Duration.ofSeconds(seconds),
            List.of(
                "--system=etcd", "--program=" + program, "--seed=" + seed, "--time-limit=999h"));

    out().print(MarkdownDocument.tableOf(COLUMNS, List.of()));
    List<HuntFinding> unexplained = new ArrayList<>(hunt.violations());
    int found = 0;
    for (EtcdBug bug : bugs) {
      Optional<HuntFinding> finding =
          hunt.violations().stream()
              .filter(one -> bug.affects(version) && bug.hasSymptom(one.kind()))
              .findFirst();
      List<String> row = new ArrayList<>(List.of(bug.name(), bug.symptom()));
      if (finding.isEmpty()) {
        row.addAll(List.of(bug.affects(version) ? "no" : "not in " + version, "", "", ""));
      } else {
        FixedReleaseResult withFix =
            fixedVersion.filter(later -> !bug.affects(later)).isPresent()
                ? runOnFixedRelease(finding.get(), directory)
                : new FixedReleaseResult(false, "not tested");
        row.add(withFix.findingRecurs() ? "no, another cause" : "yes");
        row.add(Long.toString(firstRunNumber(finding.get())));
        row.add(
            hunt.cpuTimeToFinding().getOrDefault(finding.get().kind(), hunt.cpuTime()).toSeconds()
                + " s");
        row.add(withFix.tableCell());
        found += withFix.findingRecurs() ? 0 : 1;
        unexplained.removeIf(one -> !withFix.findingRecurs() && bug.hasSymptom(one.kind()));
      }
      out().print(MarkdownDocument.row(row));
      out().flush();
    }
    long present = bugs.stream().filter(bug -> bug.affects(version)).count();
    out()
        .printf(
            "%n%d of the %d bugs of etcd %s found in %d runs and %d s of processor time%n",
            found, present, version, hunt.record().totals().runs(), hunt.cpuTime().toSeconds());
    unexplained.forEach(
        one -> out().printf("other finding, run %d: %s%n", firstRunNumber(one), one.kind()));
    out().flush();
    return (found == present ? ExitCode.VALID : ExitCode.INVALID).status();
  }

  /** The result of running a finding's scenario on the fixed release. */
  private record FixedReleaseResult(boolean findingRecurs, String tableCell) {}

  private FixedReleaseResult runOnFixedRelease(HuntFinding finding, Path directory)
      throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            "confirm",
            String.valueOf(finding.storedDirectory()),
            "--program=" + fixedProgram,
            "--runs=" + fixedRuns,
            "--time-limit=1h",
            "--json");
    Path fixedDirectory = Files.createDirectories(directory.resolve("fixed"));
    MeteredHunt.start(fixedDirectory, Map.of(), arguments).waitFor();
    Path output = MeteredHunt.output(fixedDirectory, arguments);
    String text = Files.readString(output);
    int json = text.indexOf("\n{"); // Progress lines come first.
    if (json < 0) {
      throw new IOException("cannot run the fixed release: " + text);
    }
    JsonNode result = new JsonMapper().readTree(text.substring(json));
    int before = result.at("/oldBuild/violations").path(finding.kind()).asInt(0);
    int after = result.at("/newBuild/violations").path(finding.kind()).asInt(0);
    return new FixedReleaseResult(
        after > 0,
        "%d of %d, against %d of %d"
            .formatted(
                after,
                result.at("/newBuild/runs").asInt(),
                before,
                result.at("/oldBuild/runs").asInt()));
  }

  private static long firstRunNumber(HuntFinding finding) {
    return finding.otherRuns().stream()
        .mapToLong(OtherRun::number)
        .reduce(finding.number(), Math::min);
  }

  private static String version(Path etcd) throws IOException {
    if (!Files.isExecutable(etcd)) {
      throw new UserError(etcd.toString(), "not an executable file");
    }
    List<String> arguments = List.of(etcd.toAbsolutePath().toString(), "--version");
    Matcher version =
        VERSION.matcher(new ExternalCommand(arguments, Duration.ofMinutes(1)).run().output());
    if (!version.find()) {
      throw new UserError(etcd.toString(), "this program does not report an etcd version");
    }
    return version.group(1);
  }
}
