package dev.faultline.harness.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.MoreFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Minimizes the bugs of one-node C servers, and confirms or refutes changes to them. */
@Tag("nightly")
class VariedRunsIT {

  private static final int MAX_SEARCH_SECONDS = 330;

  private static final String TIMED_POWER_LOSS =
      """
      --plan={"version":1,"steps":[{"id":"f1","at":"1s","for":"100ms","fault":"disk:lost-writes","nodes":["n1"]}]}\
      """;

  private static final String POWER_LOSS_AFTER_WRITE =
      "--failpoint=power-loss after write leaving old-data call 5 for 10ms then check";

  @TempDir Path directory;

  @BeforeEach
  void copyTheServer() throws IOException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    for (String name : List.of("kv.c", "kv.yaml")) {
      Files.copy(Path.of("src/test/resources/confirm", name), directory.resolve(name));
    }
  }

  @Test
  @Tag("scheduled")
  void renamingAFunctionIsNoFix() throws Exception {
    findTheBug("", 30);

    JsonNode result = confirm("-Dsave=persist", 4, 1);

    assertThat(result.get("reason").asString()).startsWith("Not fixed");
    assertThat(result.at("/newBuild/inconclusive").asInt()).isPositive();
    assertThat(latest().planJson()).content().contains("persist");
  }

  @Test
  @Tag("scheduled")
  void theNewBuildOfAnUpgradeIsTheVersionThatItUpgradesTo() throws Exception {
    compile("kv");
    compile("next -DFORGETS");
    faultline(
        1,
        "run --system=kv.yaml --cluster=simulated --without=power-loss --seed=1 --recovery=1s",
        "--upgrade-to=./next",
        "--ops-per-key=10");
    String original = latest().path().toString();

    JsonNode unfixed = confirm("-DFORGETS", 3, 1);
    JsonNode fixed = faultline(2, "confirm --program=./kv --runs=3", original);

    assertThat(unfixed.get("reason").asString()).startsWith("Not fixed");
    assertThat(fixed.at("/newBuild/passed").asInt()).isEqualTo(3);
  }

  @Test
  @Tag("scheduled")
  void aBugOfBothBuildsIsNotBlamedOnTheNewOne() throws Exception {
    findTheBug("-DMAX_REQUESTS=30", 30);
    Path original = latest().path();

    JsonNode result = confirm("-DMAX_REQUESTS=30 -DATOMIC", 5, 2);

    assertThat(result.at("/newBuild/violations").propertyNames())
        .isNotEmpty()
        .isSubsetOf(result.at("/oldBuild/violations").propertyNames());
    assertThat(latest().path()).isEqualTo(original);
  }

  @Test
  @Tag("scheduled")
  void theMinimizedRunKeepsItsOneNodeAndTestsAFixThatMovesTheCall() throws Exception {
    findTheBug("", 60);

    JsonNode smallest = shrink(12);

    assertThat(smallest.get("nodes")).hasSize(1);
    assertThat(latest().planJson()).content().contains("failpoint");
    assertThat(MoreFiles.listFiles(directory.resolve("results/runs")))
        .as("two runs, their builds and the link")
        .hasSize(4);
    JsonNode result = confirm("-Dsave=persist -DATOMIC", 10, 2);
    assertThat(result.at("/newBuild/passed").asInt()).isPositive();
  }

  /**
   * The server aborts at its Nth request. A higher N spares a minimized run, which ends soon after
   * the crash, but not the original one. The seed chooses both limits, how the run is named, and
   * whether it was minimized by a version that did not store the original scenario.
   */
  @ParameterizedTest
  @MethodSource("fixSeeds")
  void aChangeThatOnlyRaisesALimitIsNoFix(int seed) throws Exception {
    RandomGenerator random = new SplittableRandom(seed);
    // Without a message, the minimized run's crash may be another bug.
    String limit = (seed % 8 < 4 ? "-DPANICS " : "") + "-DMAX_REQUESTS=";
    compile("kv " + limit + random.nextInt(15, 30));
    compile("changed " + limit + random.nextInt(150, 200));
    faultline(
        1,
        "run --system=kv.yaml --cluster=simulated --without=power-loss --recovery=1s --duration=10s",
        "--seed=" + seed);
    Path original = latest().path();
    shrink(10);
    boolean lacksOriginal = seed % 3 == 0;
    if (lacksOriginal) {
      Files.delete(latest().path().resolve("unminimized.json"));
    }
    Path named = original;
    if (seed % 2 == 1) { // Only the minimized run is kept, as in a ticket.
      named = Files.move(latest().path(), directory.resolve("ticket"));
      MoreFiles.deleteRecursively(original);
    }
    String out = seed % 4 < 2 ? "--out=elsewhere" : "--out=results/runs";

    Finished confirmation =
        execute(command("confirm --program=./changed --runs=20", out, named.toString()));

    // How far the search got in its time decides whether the minimized run alone still fails.
    if (lacksOriginal && !named.equals(original) && confirmation.status() != 1) {
      assertThat(confirmation.assertStatus(2).out()).contains("name the original run");
      return;
    }
    JsonNode result = confirmation.assertStatus(1).json();
    assertThat(result.get("reason").asString()).startsWith("Not fixed");
    faultline(1, "run", "--file=" + result.get("failure").asString() + "/scenario.yaml");
  }

  /**
   * Each partial fix still loses writes, but not at the call or the time of the original fault. The
   * seed chooses the bug, the fault, and the partial fix; log.c says which builds are correct.
   */
  @ParameterizedTest
  @MethodSource("fixSeeds")
  void aChangeThatOnlyMovesTheBugIsNoFix(int seed) throws Exception {
    record Case(String bug, String fault, String partialFix, String fix) {}
    RandomGenerator random = new SplittableRandom(seed);
    String failpoint = "--failpoint=%s call " + random.nextInt(2, 9) + " for 10ms then check";
    String powerLoss = failpoint.formatted("power-loss after write leaving old-data");
    String limit = "-DSYNCS_FIRST=" + random.nextInt(50, 100);
    List<Case> cases =
        List.of(
            new Case("", powerLoss, limit, "-DSYNCS"),
            new Case("", powerLoss, "-DSYNCS_LATE", "-DSYNCS"),
            new Case("", powerLoss, "-DSKIPS_EVERY=" + random.nextInt(12, 20), "-DSYNCS"),
            new Case("", TIMED_POWER_LOSS, limit, "-DSYNCS"),
            new Case(
                "-DREWRITES",
                failpoint.formatted("crash after resize"),
                "-DRENAMES -DUNLINKS",
                "-DRENAMES"),
            new Case("", TIMED_POWER_LOSS, "-DSKIPS_EVERY=" + random.nextInt(80, 120), "-DSYNCS"));
    Case chosen = cases.get(seed % cases.size());
    String original = findLostWriteOfLog(chosen.bug(), chosen.fault(), seed);
    compile("partial " + chosen.partialFix());
    compile("fixed " + chosen.fix());

    assertOnlyTheRealFixIsConfirmed(original, /* runs= */ 40);
  }

  /**
   * Other threads reply between a write and its sync, which uses up a failpoint long before the
   * write that is never synced. The seed chooses the fault, how rare that write is, and whether the
   * server answers leader polls or makes two writes before each sync.
   */
  @ParameterizedTest
  @MethodSource("fewFixSeeds")
  @Tag("scheduled")
  void aChangeThatRarelySkipsTheSyncOfAThreadedServerIsNoFix(int seed) throws Exception {
    boolean isPolled = seed % 2 == 1;
    if (isPolled) {
      Path system = directory.resolve("kv.yaml");
      Files.writeString(
          system, Files.readString(system).replace("http:\n", "http:\n  leads: GET /leader\n"));
    }
    String threads = "-pthread -DTHREADS" + (isPolled ? "" : " -DTWO_WRITES");
    String fault = seed % 3 == 1 ? POWER_LOSS_AFTER_WRITE : TIMED_POWER_LOSS;
    String original = findLostWriteOfLog(threads, fault, seed);
    compile(
        "partial %s -DSKIPS_EVERY=%d"
            .formatted(threads, new SplittableRandom(seed).nextInt(300, 400)));
    compile("fixed -DSYNCS " + threads);

    assertOnlyTheRealFixIsConfirmed(original, /* runs= */ 40);
  }

  /** The seed chooses the call, and whether only btrfs can lose the rename. */
  @ParameterizedTest
  @MethodSource("fewFixSeeds")
  @Tag("scheduled")
  void aChangeThatSyncsTheFileButNotItsDirectoryIsNoFix(int seed) throws Exception {
    String fault =
        "--failpoint=power-loss after rename leaving old-data call %d for 10ms optional then check"
            .formatted(new SplittableRandom(seed).nextInt(2, 9));
    String original = findLostWriteOfLog("-DRENAMES", fault, seed);
    compile("partial -DRENAMES -DSYNCS_NEXT" + (seed % 2 == 1 ? " -DSYNCS_OTHER" : ""));
    compile("fixed -DRENAMES -DSYNCS_NEXT -DSYNCS_DIRECTORY");

    assertOnlyTheRealFixIsConfirmed(original, /* runs= */ 25);
  }

  /** The seed chooses how often the old build archives its log. The new one does not get to it. */
  @ParameterizedTest
  @MethodSource("fewFixSeeds")
  @Tag("scheduled")
  void aChangeThatPostponesTheFaultyCodeBeyondTheRunIsNotConfirmed(int seed) throws Exception {
    RandomGenerator random = new SplittableRandom(seed);
    String archives = "-DSYNCS -DARCHIVES_EVERY=";
    String bug = archives + random.nextInt(3, 7);
    String original = findLostWriteOfLog(bug, TIMED_POWER_LOSS, seed);
    compile("partial " + archives + random.nextInt(1_000, 10_000));
    compile("fixed -DSYNCS_ARCHIVE " + bug);

    JsonNode result = faultline(2, "confirm --program=./partial --runs=25", original);

    assertThat(result.get("reason").asString()).contains("archive");
    faultline(0, "confirm --program=./fixed --runs=25", original);
  }

  /** The seed chooses the finding's workload, and a request that it does not send. */
  @ParameterizedTest
  @MethodSource("fewFixSeeds")
  @Tag("scheduled")
  void aChangeThatFixesOnlySomeOperationsIsNotConfirmed(int seed) throws Exception {
    record Case(String workload, String unsyncedMethod, String revealingWorkload) {}
    List<Case> cases =
        List.of(
            new Case("counter", "PUT", "register"),
            new Case("write-once", "PATCH", "register"),
            new Case("register", "POST", "counter"));
    Case chosen = cases.get(seed % cases.size());
    Files.copy(
        Path.of("src/test/resources/confirm/log.yaml"),
        directory.resolve("kv.yaml"),
        REPLACE_EXISTING);
    String fault = seed % 2 == 0 ? TIMED_POWER_LOSS : POWER_LOSS_AFTER_WRITE;
    String original = findLostWriteOfLog(chosen.workload(), "", fault, seed);
    compile("partial -DSKIPS_METHOD=\"%s\"".formatted(chosen.unsyncedMethod()));
    compile("fixed -DSYNCS");

    JsonNode result = faultline(2, "confirm --program=./partial --runs=40", original);

    assertThat(result.get("reason").asString()).contains(chosen.revealingWorkload());
    faultline(1, "run", "--file=" + result.get("failure").asString() + "/scenario.yaml");
    faultline(0, "confirm --program=./fixed --runs=40", original);
  }

  /** The partial fix must be refuted by a stored run that fails again. */
  private void assertOnlyTheRealFixIsConfirmed(String original, int runs) throws Exception {
    JsonNode result = faultline(1, "confirm --program=./partial --runs=" + runs, original);

    assertThat(result.get("reason").asString()).startsWith("Not fixed");
    faultline(1, "run", "--file=" + result.get("failure").asString() + "/scenario.yaml");
    faultline(0, "confirm --program=./fixed --runs=" + runs, original);
  }

  private String findLostWriteOfLog(String flags, String fault, int seed) throws Exception {
    return findLostWriteOfLog("write-once", flags, fault, seed);
  }

  /** Returns the directory of the failing run. */
  private String findLostWriteOfLog(String workload, String flags, String fault, int seed)
      throws Exception {
    Files.copy(
        Path.of("src/test/resources/confirm/log.c"), directory.resolve("kv.c"), REPLACE_EXISTING);
    compile("kv " + flags);
    Finished run;
    int attempt = 0;
    do { // A timed power loss keeps a random part of the unsynced writes, and sometimes all.
      run =
          execute(
              command(
                  "run --system=kv.yaml --cluster=simulated --recovery=1s --workload=" + workload,
                  // A stalled sync can outlast the time for recovery.
                  "--without=power-loss,disk-errors,targeted-faults,stall",
                  "--seed=" + (seed + 1_000 * attempt),
                  fault));
    } while (run.status() == 0 && ++attempt < 5);
    run.assertStatus(1);
    return latest().path().toString();
  }

  static IntStream fixSeeds() {
    return IntStream.iterate(Integer.getInteger("fixes.seed", 1), seed -> seed + 1)
        .limit(Integer.getInteger("fixes.count", 1));
  }

  /** For tests that have at most three kinds of case. */
  static IntStream fewFixSeeds() {
    return fixSeeds().limit(3);
  }

  @Test
  @Tag("scheduled")
  void aRunThatWasMinimizedWithAnotherBuildDoesNotReplaceItsOriginal() throws Exception {
    compile("kv -DPANICS -DMAX_REQUESTS=20");
    faultline(1, "run --system=kv.yaml --cluster=simulated --without=power-loss --seed=1");
    Path original = latest().path();
    Files.move(directory.resolve("kv"), directory.resolve("before"));
    compile("kv -DPANICS -DMAX_REQUESTS=25");
    shrink(10);
    Files.move(directory.resolve("before"), directory.resolve("kv"), REPLACE_EXISTING);
    compile("changed");

    JsonNode result = faultline(2, "confirm --program=./changed --runs=2", original.toString());

    assertThat(result.at("/oldBuild/failed").asInt()).isEqualTo(2);
  }

  @Test
  void aHuntFindsARaceAndItsStoryNamesThePlace() throws Exception {
    for (String name : List.of("racy.c", "racy.yaml")) {
      Files.copy(Path.of("src/test/resources/races", name), directory.resolve(name));
    }
    execute(List.of("cc", "-g", "-pthread", "-o", "racy", "racy.c")).assertStatus(0);

    faultline(1, "hunt --system=racy.yaml --workload=register --seed=1 --runs=40 --until-found");
    assertThat(directory.resolve("results/runs/code.txt"))
        .content()
        .containsPattern("ran .*racy.c: put");

    shrink(8);
    assertThat(latest().story()).content().contains("a thread of n1 stalled", "(racy.c:");
  }

  private void findTheBug(String flags, int rate) throws Exception {
    compile("kv " + flags);
    faultline(
        1,
        "run --system=kv.yaml --cluster=simulated --without=power-loss --seed=1 --recovery=1s --rate="
            + rate,
        "--failpoint=crash after create:*:save call 4 for 200ms optional");
  }

  private JsonNode confirm(String flags, int runs, int status) throws Exception {
    compile("changed " + flags);
    return faultline(status, "confirm latest --program=./changed --runs=" + runs);
  }

  private RunDirectory latest() {
    return RunDirectory.open(directory.resolve("results/runs/latest"));
  }

  private void compile(String outputAndFlags) throws Exception {
    execute(List.of(("cc kv.c -o " + outputAndFlags).split(" "))).assertStatus(0);
  }

  /** The search gets more time until it has replayed the run, however slow the machine is. */
  private JsonNode shrink(int seconds) throws Exception {
    Finished search = execute(command("shrink latest --time-limit=" + seconds + "s"));
    return search.out().contains("in 0 attempts") && 3 * seconds <= MAX_SEARCH_SECONDS
        ? shrink(3 * seconds)
        : search.assertStatus(1).json();
  }

  private JsonNode faultline(int status, String words, String... more) throws Exception {
    return execute(command(words, more)).assertStatus(status).json();
  }

  private static List<String> command(String words, String... more) {
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(List.of((words + " --json").split(" ")));
    command.addAll(List.of(more));
    return command;
  }

  private Finished execute(List<String> command) throws Exception {
    Path err = directory.resolve("stderr");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(err.toFile())
            .start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Finished(process.waitFor(), out, Files.readString(err));
  }

  private record Finished(int status, String out, String err) {

    Finished assertStatus(int expected) {
      assertThat(status).as("%s%s", out, err).isEqualTo(expected);
      return this;
    }

    JsonNode json() {
      // The JVM may warn first.
      return JsonMapper.shared().readTree(out.substring(out.indexOf('{')));
    }
  }
}
