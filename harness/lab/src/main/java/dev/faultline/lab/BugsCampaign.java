package dev.faultline.lab;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Comparators;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.ExitCode;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.text.MarkdownDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/** The bug benchmark: measures how soon default hunts report known bugs of unmodified programs. */
@Command(
    name = "bugs",
    description = {
      "Measure how soon hunts report the bugs in harness/lab/bugs.",
      "By default, runs the quick tier: one seed, and at most 20 CPU minutes for each column."
    })
final class BugsCampaign extends LabCommand {
  private static final Duration QUICK_TIER_BUDGET = Duration.ofMinutes(20);
  private static final Duration FULL_HUNT_BUDGET = Duration.ofMinutes(5);
  private static final Duration PARTS_BUDGET_PER_BUG = Duration.ofSeconds(90);
  private static final Duration MUTANT_BUDGET = Duration.ofMinutes(1);
  private static final int FULL_TIER_SEEDS = 3;
  private static final JsonMapper MAPPER = new JsonMapper();

  @Parameters(arity = "0..*", paramLabel = "PROGRAM[/BUG]", description = "test only these")
  List<String> selected = List.of();

  @Option(names = "--full", description = "use three seeds, and five CPU minutes for each hunt")
  boolean isFull;

  @Option(names = "--reserved", description = "test the held-out programs instead of the others")
  boolean isReserved;

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "add columns for this checkout and for plain random faults")
  @Nullable Path baseline;

  @Option(
      names = "--column",
      paramLabel = "NAME",
      description = "measure only current, baseline or random; --resume then joins the columns")
  @Nullable String column;

  @Option(
      names = "--check-plans",
      description = "do not hunt; check that each plan shows its bug, and passes without it")
  boolean checksPlans;

  @Option(
      names = "--parts",
      description = "hunt past the first report, and measure each part of the planner")
  boolean measuresParts;

  @Option(
      names = "--mutants",
      description = "skip or postpone each sync of the fixed builds, and hunt for one CPU minute")
  boolean testsMutants;

  @Option(names = "--seeds", description = "the number of seeds. Default: 1, or 3 with --full")
  @Nullable Integer seedCount;

  @Option(names = "--seed", description = "the first seed. Default: 1")
  long firstSeed = 1;

  @Option(
      names = "--resume",
      description = "reuse the finished hunts; the builds must be unchanged")
  boolean resumes;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "where the directory bug-benchmark is kept. Default: target")
  Path parentDirectory = Path.of("target");

  /** A column of the table. */
  private record Search(String name, Launcher launcher, List<String> options) {}

  /** Exits with 1 for a false alarm or a plan that fails its check. A miss is only a result. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    require(
        baseline == null || Files.isExecutable(baseline.resolve("faultline")),
        "--baseline must be a checkout of Faultline");
    require(
        !testsMutants || (baseline == null && !checksPlans),
        "--mutants excludes --baseline and --check-plans");
    List<BenchmarkProgram> all =
        BenchmarkProgram.all().stream()
            .map(program -> testsMutants ? program.mutated() : program)
            .filter(program -> !program.bugs().isEmpty())
            .toList();
    List<BenchmarkProgram> programs = select(all);
    if (measuresParts) {
      require(baseline == null && !checksPlans, "--parts excludes --baseline and --check-plans");
      measureParts(programs);
      return ExitCode.VALID.status();
    }
    boolean passed =
        checksPlans
            ? checkPlans(programs)
            : measure(programs, testsMutants ? MUTANT_BUDGET : quickBudgetPerBug(all));
    return (passed ? ExitCode.VALID : ExitCode.INVALID).status();
  }

  private List<BenchmarkProgram> select(List<BenchmarkProgram> all) {
    Map<String, BenchmarkProgram> byName = new TreeMap<>();
    for (BenchmarkProgram program : all) {
      byName.put(program.name(), program);
      program.bugs().forEach(bug -> byName.put(program.qualifiedName(bug), program));
    }
    for (String name : selected) {
      BenchmarkProgram program = byName.get(name);
      if (program == null) {
        throw new UserError(
            name, "no such program or bug" + NearestName.hint(name, byName.keySet()));
      }
      require(
          isEligible(program),
          name + (isReserved ? " is not reserved" : " is reserved; add --reserved to measure it"));
    }
    return all.stream()
        .filter(this::isEligible)
        .map(program ->
            program.withOnly(bug ->
                selected.isEmpty()
                    || selected.contains(program.name())
                    || selected.contains(program.qualifiedName(bug))))
        .filter(program -> !program.bugs().isEmpty())
        .toList();
  }

  private boolean isEligible(BenchmarkProgram program) {
    return checksPlans || program.isReserved() == isReserved;
  }

  /** Each control gets as much time as a bug. Selecting bugs does not change their share. */
  private Duration quickBudgetPerBug(List<BenchmarkProgram> all) {
    return QUICK_TIER_BUDGET
        .dividedBy(
            all.stream()
                .filter(this::isEligible)
                .mapToInt(program -> program.bugs().size() + 1)
                .sum())
        .truncatedTo(ChronoUnit.SECONDS);
  }

  private boolean checkPlans(List<BenchmarkProgram> programs)
      throws IOException, InterruptedException {
    boolean passed = true;
    for (BenchmarkProgram program : programs) {
      Launcher launcher = launcher(PlantedBug.checkoutDirectory(), program);
      for (BenchmarkBug bug : program.bugs()) {
        String name = program.qualifiedName(bug);
        Optional<String> problem =
            new PlanCheck(launcher, program, bug).findProblem(directory("plans").resolve(name));
        out().printf("%-50s %s%n", name, problem.orElse("admitted")).flush();
        passed &= problem.isEmpty();
      }
    }
    out().printf("runs: %s%n", directory("plans")).flush();
    return passed;
  }

  /** The searches take turns, so that a change in the machine's load affects them alike. */
  private boolean measure(List<BenchmarkProgram> programs, Duration budgetPerBug)
      throws IOException, InterruptedException {
    BugTable table = new BugTable();
    for (BenchmarkProgram program : programs) {
      List<Search> searches =
          searches(program).stream()
              .filter(search -> column == null || search.name.equals(column))
              .toList();
      require(
          !searches.isEmpty(), "--column must be current, or with --baseline, baseline or random");
      List<List<BenchmarkBug>> builds = new ArrayList<>(program.bugsByBuild());
      builds.addFirst(List.of()); // The control comes first, since it fills the caches.
      for (List<BenchmarkBug> bugs : builds) {
        Duration budget = budget(bugs, budgetPerBug);
        boolean isHarmless = bugs.stream().anyMatch(program::isHarmless);
        for (long seed : isHarmless ? new long[] {firstSeed} : seeds()) {
          for (Search search : searches) {
            table.add(search.name, program, hunt(search, program, bugs, seed, budget));
          }
        }
      }
    }
    out().println(table.toMarkdown());
    table.otherFindings().forEach(out()::println);
    out().printf("hunts: %s%n", directory("hunts")).flush();
    return !table.hasFalseAlarm();
  }

  private void measureParts(List<BenchmarkProgram> programs)
      throws IOException, InterruptedException {
    PartTable table = new PartTable();
    List<List<String>> findings = new ArrayList<>();
    long seed = firstSeed; // Hunts with the same seed would try the same parts.
    for (BenchmarkProgram program : programs) {
      Search search =
          new Search("parts", launcher(PlantedBug.checkoutDirectory(), program), List.of());
      for (List<BenchmarkBug> bugs : program.bugsByBuild()) {
        for (int i = 0; i < seeds().length; i++, seed++) {
          HuntScore score = hunt(search, program, bugs, seed, budget(bugs, PARTS_BUDGET_PER_BUG));
          RunIndex runs =
              new RunIndex(directory("hunts").resolve(huntName(search, program, bugs, seed)));
          table.add(program.name(), bugs, runs.read(run -> true));
          findings.add(findingsRow(huntName(search, program, bugs, seed), score));
        }
      }
    }
    out().println(table.toMarkdown());
    out()
        .println(
            MarkdownDocument.tableOf(
                List.of("Hunt", "Bugs reported", "Kinds of violation", "Findings"), findings));
    out().printf("hunts: %s%n", directory("hunts")).flush();
  }

  /** Shows how well a hunt has grouped its violations: at best, into one finding for each bug. */
  private List<String> findingsRow(String hunt, HuntScore score) throws IOException {
    Observations observed = Observations.read(directory("hunts").resolve(hunt));
    long kinds =
        observed.failures().stream()
            .flatMap(each -> each.symptoms().stream())
            .map(Identity::kind)
            .distinct()
            .count();
    int findings =
        new Assessment(Ledger.EMPTY, new Night(Instant.EPOCH, "", ""), observed, Map.of())
            .findings()
            .size();
    return List.of(
        hunt,
        String.valueOf(score.reported().size()),
        String.valueOf(kinds),
        String.valueOf(findings));
  }

  private Duration budget(List<BenchmarkBug> bugs, Duration perBug) {
    return isFull
        ? FULL_HUNT_BUDGET
        : Comparators.min(FULL_HUNT_BUDGET, perBug.multipliedBy(Math.max(1, bugs.size())));
  }

  private long[] seeds() {
    int count = requireNonNullElse(seedCount, isFull ? FULL_TIER_SEEDS : 1);
    return LongStream.range(firstSeed, firstSeed + count).toArray();
  }

  private List<Search> searches(BenchmarkProgram program) throws IOException {
    Search current =
        new Search("current", launcher(PlantedBug.checkoutDirectory(), program), List.of());
    return baseline == null
        ? List.of(current)
        : List.of(
            current,
            new Search("baseline", launcher(baseline, program), List.of()),
            new Search("random", current.launcher, program.randomFaultOptions()));
  }

  private Launcher launcher(Path checkout, BenchmarkProgram program) throws IOException {
    Launcher launcher = new Launcher(checkout, program.install(directory("programs")), Map.of());
    launcher.prepare();
    return launcher;
  }

  private HuntScore hunt(
      Search search, BenchmarkProgram program, List<BenchmarkBug> bugs, long seed, Duration budget)
      throws IOException, InterruptedException {
    List<String> names = bugs.stream().map(BenchmarkBug::name).toList();
    String name = huntName(search, program, bugs, seed);
    Path directory = directory("hunts").resolve(name);
    Path scoreFile = directory.resolve("score.json");
    if (resumes && Files.exists(scoreFile)) {
      HuntScore earlier = MAPPER.readValue(scoreFile, HuntScore.class);
      if (earlier.bugs().equals(names) && Math.round(earlier.budget()) == budget.toSeconds()) {
        return earlier;
      }
    }
    FileTree.delete(directory);
    List<String> options = new ArrayList<>(List.of("--seed=" + seed));
    // The limit selects the JVM's compilers. Mutants get those of a default hunt, which is short.
    options.add(testsMutants ? "--runs=99" : "--time-limit=999h");
    options.addAll(bugs.isEmpty() ? program.fixedOptions() : bugs.getFirst().options());
    options.addAll(search.options);
    try (HuntScorer scorer = new HuntScorer(directory, bugs)) {
      HuntScore score =
          scorer.score(
              MeteredHunt.run(
                  search.launcher,
                  directory,
                  budget,
                  options,
                  (saved, cpuTime) -> scorer.observe(saved, cpuTime) || measuresParts),
              budget);
      MAPPER.writeValue(scoreFile, score);
      spec.commandLine().getErr().printf("%s: %s%n", name, score.describe()).flush();
      return score;
    }
  }

  private static String huntName(
      Search search, BenchmarkProgram program, List<BenchmarkBug> bugs, long seed) {
    String build =
        switch (bugs.size()) {
          case 0 -> "control";
          case 1 -> bugs.getFirst().name();
          default -> "shared";
        };
    return "%s/%s/%s-%s".formatted(program.name(), build, search.name, seed);
  }

  private Path directory(String name) {
    return parentDirectory.resolve("bug-benchmark").resolve(name);
  }
}
