package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.MoreFiles;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.LikelyCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares explanations with an application's own record of the operations that it damaged. For a
 * larger sample, set {@code explain.seed} and {@code explain.count}.
 */
@Tag("nightly")
class GeneratedExplanationsIT {
  private static final int MAX_ATTEMPTS = 12;
  private static final Pattern AUDIT = Pattern.compile("audit_(\\d+)_(\\d+)_(\\d+)");
  private static final Pattern EXCEPTION = Pattern.compile("\\w+Error: row \\d+\\.");

  private enum Score {
    /** It shows a damaged operation, and states that the fault which damaged it is the cause. */
    RIGHT,
    /** It is not right, but whatever is wrong is labelled as a guess. */
    GUESS,
    WRONG
  }

  /** A damaged payment, with the id of the first risky fault after its debit was sent. */
  private record Truth(long number, long row, String fault) {
    boolean isFault(String description) {
      return description.contains("(" + fault + ")");
    }
  }

  @TempDir Path directory;
  private Path program;

  @BeforeEach
  void compile() throws Exception {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    program = directory.resolve("ledger");
    assertThat(
            new ProcessBuilder(
                    "cc",
                    "-g",
                    "-pthread",
                    "-o",
                    program.toString(),
                    "src/test/resources/explain/ledger.c")
                .start()
                .waitFor())
        .isZero();
  }

  @Test
  void uniqueValuesAreLargeExceptInRunsOfEarlierReleases() throws IOException {
    Path scenario = failingRun(GeneratedLedger.of(0)).resolve("scenario.yaml");
    Path history = directory.resolve("latest/history.ndjson");
    assertThat(history).content().contains("\"n\":700000001,");
    Files.writeString(scenario, Files.readString(scenario).replace("unique-from: 700000001\n", ""));

    CommandLineFixture.run("run", "-f", scenario.toString(), "--out=" + directory);

    assertThat(history).content().contains("\"n\":1,");
    assertThat(directory.resolve("latest/scenario.yaml")).content().contains("unique-from: 1\n");
  }

  @Test
  void nineOfTenAreRightAndNoneIsConfidentlyWrong() throws IOException {
    int first = Integer.getInteger("explain.seed", 204);
    int count = Integer.getInteger("explain.count", 3);

    List<Score> scores = new ArrayList<>();
    for (int seed = first; seed < first + count; seed++) {
      GeneratedLedger ledger = GeneratedLedger.of(seed);
      scores.add(explain(ledger, failingRun(ledger)));
    }

    assertThat(scores).doesNotContain(Score.WRONG);
    assertThat(10 * Collections.frequency(scores, Score.RIGHT))
        .as("%s", scores)
        .isGreaterThanOrEqualTo(9 * count);
  }

  @Test
  void slowRunIsMinimizedToTheFaultsUpToItsCause() throws IOException {
    Path run = failingRun(GeneratedLedger.of(0));
    ObjectNode summary = (ObjectNode) new JsonMapper().readTree(run.resolve("run.json").toFile());
    assertThat(summary.has("durationNanos")).isTrue();
    summary.put("durationNanos", Duration.ofMinutes(1).toNanos());
    Files.writeString(run.resolve("run.json"), summary.toString());

    Ran ran = CommandLineFixture.run("explain", "latest", "--out=" + directory);

    assertThat(ran.status()).as(ran.err()).isOne();
    assertThat(RunDirectory.resolvePointer(directory.resolve("latest"))).isEqualTo(run);
    StoredFinding original = StoredFinding.read(run);
    Path minimized = original.findMinimized(directory).orElseThrow();
    StoredFinding smaller = StoredFinding.read(minimized);
    assertThat(smaller.candidate().plan().steps())
        .hasSizeLessThan(original.candidate().plan().steps().size());
    assertThat(truths(minimized, smaller.report().history()))
        .isSubsetOf(truths(run, original.report().history()));
  }

  @Test
  void aFaultThatTheFailureSkippedIsNotRequiredOfItsFix() throws IOException {
    GeneratedLedger ledger = GeneratedLedger.of(0);
    Path run = failingRun(ledger, GeneratedLedger.SKIPPED_STEP);
    // A failed call had no effect, so retrying it is safe.
    Path fixed =
        Files.writeString(
            directory.resolve("fixed.yaml"), ledger.systemFile(program).replace("drop", "retry"));

    Ran ran =
        CommandLineFixture.run(
            "confirm",
            run.toString(),
            "--system=" + fixed,
            "--runs=3",
            "--json",
            "--out=" + directory);

    assertThat(new JsonMapper().readTree(ran.out()).at("/newBuild/passed").asInt())
        .as(ran.out())
        .isPositive();
  }

  private Path failingRun(GeneratedLedger ledger, String... extraSteps) throws IOException {
    Path system = Files.writeString(directory.resolve("ledger.yaml"), ledger.systemFile(program));
    RandomGenerator random = new SplittableRandom(ledger.seed());
    for (int attempt = 1; ; attempt++) {
      Ran ran =
          CommandLineFixture.run(
              "run",
              "--system=" + system,
              "--cluster=simulated",
              "--plan=" + ledger.plan(random, extraSteps),
              "--seed=" + random.nextInt(1, 1_000_000),
              "--duration=2200ms",
              "--rate=25",
              "--without=power-loss",
              "--progress=none",
              "--out=" + directory);
      if (ran.status() == 1) {
        return RunDirectory.resolvePointer(directory.resolve("latest"));
      }
      assertThat(attempt).as(ran.out() + ran.err()).isLessThan(MAX_ATTEMPTS);
    }
  }

  private static Score explain(GeneratedLedger ledger, Path run) throws IOException {
    Ran ran =
        CommandLineFixture.run(
            "explain",
            run.toString(),
            "--no-shrink",
            "--time-limit=" + System.getProperty("explain.time", "4m"));
    assertThat(ran.status()).as(ran.err()).isOne();
    Explanation explanation = Explanation.read(run.resolve("explain.json"));
    LikelyCause cause = Objects.requireNonNull(explanation.likelyCause());
    History history = HistoryReader.read(run.resolve("history.ndjson"));
    List<Truth> truths = truths(run, history);
    Json number =
        Members.member(
            history.value(history.indexOf(Objects.requireNonNull(cause.operation()))), "n");
    List<Truth> shown =
        truths.stream()
            .filter(each -> JsonWriter.toString(number).equals("" + each.number))
            .toList();
    // Every damaged payment is part of a wrong sum, whereas any other finding is about one payment.
    List<Truth> relevant = ledger.damage().hasSumRule ? truths : shown;
    List<String> claims =
        cause.faults().stream().filter(each -> !each.startsWith("guess")).toList();

    boolean isWrong =
        (shown.isEmpty() && !cause.inferred())
            || claims.stream()
                .anyMatch(claim -> relevant.stream().noneMatch(each -> each.isFault(claim)))
            || explanation.causes().stream()
                .anyMatch(tested ->
                    tested.conclusion().equals("unnecessary")
                        && relevant.stream().allMatch(each -> each.isFault(tested.fault())));
    // If several faults did damage, the rule is violated without any one of them.
    isWrong |=
        truths.stream().map(Truth::fault).distinct().count() > 1
            && explanation.causes().stream()
                .anyMatch(tested -> tested.conclusion().equals("necessary"));
    boolean isRight = shown.stream().anyMatch(each -> claims.stream().anyMatch(each::isFault));
    String stored = Files.readString(run.resolve("explain.json"));
    CommandLineFixture.run("explain", run.toString(), "--no-shrink", "--time-limit=1ms");
    isWrong |= !Files.readString(run.resolve("explain.json")).equals(stored);
    Score score = isWrong ? Score.WRONG : isRight ? Score.RIGHT : Score.GUESS;
    String exception =
        EXCEPTION.matcher(ran.out()).results().map(MatchResult::group).findFirst().orElse("");
    boolean isOwnException =
        relevant.stream().anyMatch(each -> exception.equals("CreditError: row " + each.row + "."));
    System.out.printf(
        "%s, first exception %s: %s%n%s",
        score,
        exception.isEmpty() ? "none" : isOwnException ? "right" : "unrelated",
        ledger,
        score == Score.RIGHT ? "" : truths + "\n" + ran.out());
    return score;
  }

  private static List<Truth> truths(Path run, History history) throws IOException {
    StringBuilder log = new StringBuilder();
    for (Path file : MoreFiles.listFiles(run.resolve("logs/db1"))) {
      log.append(Files.readString(file));
    }
    Instant start = NemesisEvents.clockIn(history).orElseThrow().wallAt(0);
    List<Truth> truths = new ArrayList<>();
    for (MatchResult audit : AUDIT.matcher(log).results().toList()) {
      Instant debited = Instant.EPOCH.plus(Long.parseLong(audit.group(3), 8), ChronoUnit.MICROS);
      FaultWindows.of(history).windows().stream()
          .filter(
              each -> each.id().startsWith("risk") && each.effect() == FaultWindow.Effect.EFFECTIVE)
          .filter(each -> start.plusNanos(each.startNanos()).isAfter(debited))
          .findFirst()
          .ifPresent(fault ->
              truths.add(
                  new Truth(
                      Long.parseLong(audit.group(1), 8),
                      Long.parseLong(audit.group(2), 8),
                      fault.id())));
    }
    assertThat(truths).isNotEmpty();
    return truths.stream().distinct().toList();
  }
}
