package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.results.RunDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The systems that come with Faultline, as they are released, in virtual time. */
@Tag("deterministic")
@Tag("nightly")
class SimulatedGalleryIT {

  @TempDir Path directory;

  /** What libraries break, such as Ratis with its stale reads, is not for this test. */
  @ParameterizedTest
  @Tag("scheduled")
  @CsvSource({
    "kafka, kill, 12s",
    "ratis, 'pause,partition', 5s",
    "jgroups-raft, 'kill,partition', 4s",
    "raft-server, 'kill,partition', 4s"
  })
  void aSeedRepeatsOtherJavaServers(String system, String faults, String time) throws Exception {
    aSeedRepeatsARunToTheByteInAnotherJvm(system, faults, time);
  }

  @ParameterizedTest
  @CsvSource("zookeeper, 'kill,pause,partition', 8s")
  void aSeedRepeatsARunToTheByteInAnotherJvm(String system, String faults, String time)
      throws Exception {
    Path first = directory.resolve("first");
    Path second = directory.resolve("second");
    Process other = simulation(first, system, faults, time).start();
    ProcessBuilder beside = simulation(second, system, faults, time);
    beside.environment().put("JAVA_TOOL_OPTIONS", "-Dnews=none"); // Some read all options.
    if (system.equals("zookeeper")) { // Long hunts enable C2. It is too slow to test with all.
      beside.environment().put("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4");
    }
    assertThat(history(second, system, beside.start()))
        .hasSameBinaryContentAs(history(first, system, other));
  }

  /**
   * The options for Ratis make a restarted server install the leader's snapshot. With about one
   * seed in four, this release of jgroups-raft does not recover.
   */
  @ParameterizedTest
  @Tag("scheduled")
  @ValueSource(
      strings = {
        "jgroups-raft:1.0.11.Final",
        "kafka:3.3.2",
        "ratis:3.0.0 --readers=0 --arguments=raft.server.snapshot.auto.trigger.threshold=3,raft.server.log.segment.size.max=1KB"
      })
  void theOldestSupportedReleasesRecoverFromKills(String systemAndOptions) throws Exception {
    List<String> words = new ArrayList<>(List.of("run", "--cluster=simulated", "--system"));
    words.addAll(List.of(systemAndOptions.split(" ", -1)));
    words.addAll(
        List.of("--faults=kill:one", "--every=5s", "--fault-duration=1s", "--duration=7s"));
    words.addAll(List.of("--rate=10", "--concurrency=3", "--keys=1", "--seed=8"));
    words.addAll(List.of("--without=power-loss,stall,delay,loss,race", "--out=" + directory));
    var ended = HarnessProcess.toItsEnd(words);
    assertThat(ended.status()).as(ended.screen()).isZero();
  }

  /** Histories, what nodes print, and all calls with what is written. */
  @ParameterizedTest
  @CsvSource("etcd, /usr/bin/etcd, 'kill,disk', 4s")
  void aSeedRepeatsLinuxProgramsInOtherSurroundings(
      String system, Path program, String faults, String time) throws Exception {
    assumeTrue(Files.exists(program), "there is no " + program + " on this machine");
    Path first = directory.resolve("first");
    Path second = directory.resolve("second");
    ProcessBuilder here = simulation(first, system, faults, time);
    here.command().add("--events=" + first + ".events");
    Path history = history(first, system, here.start());
    ProcessBuilder elsewhere = simulation(second, system, faults, time);
    elsewhere.directory(Files.createDirectories(directory.resolve("another/folder")).toFile());
    elsewhere.environment().put("LANG", "C");
    elsewhere.environment().put("NEWS", "of another day ".repeat(99));
    List<String> restricted = new ArrayList<>(List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"));
    restricted.addAll(elsewhere.command());
    restricted.add("--events=" + second + ".events");
    elsewhere.command(restricted);

    assertThat(history(second, system, elsewhere.start())).hasSameBinaryContentAs(history);
    assertThat(Path.of(second + ".events")).hasSameBinaryContentAs(Path.of(first + ".events"));
    Path logs = first.resolve("latest/logs").toRealPath();
    try (Stream<Path> all = Files.walk(logs)) {
      for (Path log : all.filter(Files::isRegularFile).toList()) {
        assertThat(second.resolve("latest/logs").resolve(logs.relativize(log)))
            .hasSameBinaryContentAs(log);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "redis, /usr/bin/redis-sentinel, 'kill,partition', 4s",
    "postgresql, /usr/lib/postgresql, kill, 4s"
  })
  @Tag("scheduled")
  void aSeedRepeatsOtherLinuxPrograms(String system, Path program, String faults, String time)
      throws Exception {
    aSeedRepeatsLinuxProgramsInOtherSurroundings(system, program, faults, time);
  }

  @Test
  void aSeedRepeatsAnUpgradeAndTheDamageToFiles() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/etcd")), "etcd is not installed");
    Path next = Files.copy(Path.of("/usr/bin/etcd"), directory.resolve("etcd"));
    List<Path> histories = new ArrayList<>();
    for (String run : List.of("first", "second")) {
      ProcessBuilder one = simulation(directory.resolve(run), "etcd", "corrupt:bit-flip", "6s");
      one.command().addAll(List.of("--upgrade-to=" + next, "--corrupt-files=*.wal"));
      one.command().addAll(List.of("--nodes=3", "--rate=20"));
      histories.add(history(directory.resolve(run), "etcd", one.start()));
    }
    assertThat(histories.get(1)).hasSameBinaryContentAs(histories.get(0));
    assertThat(histories.get(0)).content().contains("\"upgraded\":true", "\"file\":\"member/wal/");
  }

  @Test
  void aSeedRepeatsTestCommandsToo() throws Exception {
    for (String program : List.of("etcd", "etcdctl", "curl")) {
      assumeTrue(Files.exists(Path.of("/usr/bin", program)), "there is no " + program);
    }
    Path commands = Files.createDirectory(directory.resolve("commands"));
    write(
        commands.resolve("parallel_driver_put"),
        """
        etcdctl --endpoints "$FAULTLINE_CLIENTS" put x "$FAULTLINE_SEED" || true
        """);
    write(
        commands.resolve("eventually_lost"),
        """
        curl -sS "http://${FAULTLINE_CLIENTS%%,*}/version"
        etcdctl --endpoints "$FAULTLINE_CLIENTS" get x; exit 3
        """);
    List<Path> histories = new ArrayList<>();
    for (String run : List.of("first", "second")) {
      ProcessBuilder one = simulation(directory.resolve(run), "etcd", "kill", "5s");
      one.command().addAll(List.of("--commands=" + commands, "--nodes=3"));
      assertThat(one.start().waitFor()).isEqualTo(1);
      assertThat(Path.of(directory.resolve(run) + ".txt"))
          .content()
          .contains("eventually_lost exited with code 3", "\"etcdserver\":");
      histories.add(directory.resolve(run).resolve("latest/history.ndjson").toRealPath());
    }
    assertThat(histories.get(1)).hasSameBinaryContentAs(histories.get(0));
    assertThat(Files.readAllLines(histories.get(0)))
        .as("several commands run at a time, and none hinders another one")
        .filteredOn(line -> line.contains("\"ok\",\"f\":\"parallel_driver_put\""))
        .hasSizeGreaterThan(20);
  }

  /** With this seed the standby is killed while it copies the primary. */
  @Test
  @Tag("scheduled")
  void aStandbyKeepsItsDataUntilItHasAWholeCopy() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/lib/postgresql")), "PostgreSQL is not installed");
    List<String> words = new ArrayList<>();
    words.addAll(List.of("run", "--system=postgresql-standby", "--cluster=simulated"));
    words.addAll(List.of("--faults=kill,pause,partition", "--every=2s", "--fault-duration=1s"));
    words.addAll(List.of("--duration=10s", "--election=500ms", "--ops-per-key=10", "--keys=4"));
    words.addAll(
        List.of("--with=thread-stalls", "--seed=0xf82dd64f5c4587cf", "--out=" + directory));
    assertThat(HarnessProcess.toItsEnd(words).screen())
        .contains("recovery ")
        .doesNotContain("Node crashed");
  }

  /** The tenth run of a hunt is made twice, and this driver numbers its leases. */
  @Test
  @Tag("scheduled")
  void aDriverThatCountsDoesNotMakeARepeatedRunDiffer() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/redis-sentinel")), "Redis is not installed");
    List<String> words = new ArrayList<>(List.of("hunt", "--system=redis", "--workload=lock"));
    words.addAll(List.of("--nodes=1", "--duration=1s", "--rate=50", "--runs=10", "--seed=1"));
    words.addAll(List.of("--out=" + directory, "--regressions=" + directory.resolve("none")));
    assertThat(HarnessProcess.toItsEnd(words).screen())
        .contains("10 runs in ")
        .doesNotContain("made twice");
  }

  private static void write(Path command, String script) throws IOException {
    Files.writeString(command, "#!/bin/bash\n" + script);
    assertThat(command.toFile().setExecutable(true)).isTrue();
  }

  private static Path history(Path runs, String system, Process simulation)
      throws IOException, InterruptedException {
    int status = simulation.waitFor();
    String screen = Files.readString(Path.of(runs + ".txt"));
    GalleryIT.assumeLibraries(screen);
    assertThat(status)
        .as(screen)
        .isLessThanOrEqualTo(List.of("ratis", "jgroups-raft").contains(system) ? 1 : 0);
    return runs.resolve("latest").resolve("history.ndjson").toRealPath();
  }

  /** A node ends, since its disk thread forgets what its main thread adds meanwhile. */
  @Test
  void aHuntFindsAThreadingBugAndReportsThatItIsNoRegression() throws Exception {
    List<String> words = new ArrayList<>(List.of("hunt", "--system=raft-server", "--runs=3"));
    words.addAll(List.of("--until-found", "--duration=2s", "--seed=1", "--out=" + directory));
    words.addAll(List.of("--deviation=share-writes", "--baseline=raft-server"));
    assertThat(run(words.toArray(String[]::new)).status()).isEqualTo(1);
    String old = "not a regression: raft-server has the same violation with this seed";
    Path found = RunDirectory.resolvePointer(directory.resolve("latest"));
    assertThat(found.resolve("summary.md")).content().contains("not a regression");
    assertThat(found.resolve("report.html")).content().contains(old);
    assertThat(directory.resolve("hunt.json")).content().contains(old, found.toString());
    assertThat(directory.resolve("code.txt"))
        .content()
        .contains("ran   dev.faultline.raft.server.Main.main", "never dev.faultline.raft.");
  }

  /** They are of classes that the clients' process must not have a second time. */
  @Test
  void operationsOfAWorkloadsOwnReachAJavaServer() throws Exception {
    List<String> words = new ArrayList<>(List.of("run", "--system=raft-server", "--nodes=1"));
    words.addAll(List.of("--cluster=simulated", "--workload=requests", "--faults=none"));
    words.addAll(List.of("--duration=2s", "--seed=1", "--out=" + directory));
    assertThat(run(words.toArray(String[]::new)).status()).isZero();
  }

  /** Its run would take hours, and to end it in order would as well. */
  @Test
  void aTerminatedHuntAbandonsItsRun() throws Exception {
    List<String> words = new ArrayList<>(HarnessProcess.JVM);
    words.addAll(List.of("hunt", "--system=raft-server", "--runs=1", "--out=" + directory));
    words.addAll(List.of("--duration=100h", "--every=1h"));
    Path screen = directory.resolve("screen.txt");
    Process hunt =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(screen.toFile()).start();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> Files.readString(screen).contains("hunting with seed"));
    hunt.destroy();
    assertThat(hunt.onExit().get(2, TimeUnit.MINUTES).isAlive()).isFalse();
    assertThat(screen).content().contains("0 runs in ", "was interrupted", "hunt --resume");
  }

  @Test
  void aServerThatDoesNotStartIsNotAViolation() throws Exception {
    Files.writeString(
        directory.resolve("Ends.java"),
        """
        class Ends {
          public static void main(String[] args) {
            System.out.println("no license found\\n");
            System.exit(7);
          }
        }
        """);
    Path system = directory.resolve("ends.yaml");
    Files.writeString(
        system,
        """
        name: ends
        program: "{java}"
        arguments: ["{here}/Ends.java"]
        peers: direct
        api: http
        http: {read: GET /, write: PUT /}
        run: {faults: none}
        """);
    var hunt =
        HarnessProcess.toItsEnd(
            List.of("hunt", "--system=" + system, "--runs=1", "--nodes=1", "--out=" + directory));
    assertThat(hunt.status()).isEqualTo(2);
    assertThat(hunt.screen())
        .contains(
            "the system file disables faults",
            "UNKNOWN  the cluster did not come up",
            "exited during startup with code 7")
        .doesNotContain("INVALID");
  }

  /** Now and then the server gets where no run has been, so that most runs are leads. */
  @Test
  void evenTheFirstRunsOfAHuntGoOnFromEarlierOnes() throws Exception {
    Files.writeString(
        directory.resolve("Draws.java"),
        """
        import com.sun.net.httpserver.HttpServer;
        import java.io.FileWriter;
        import java.net.InetSocketAddress;

        class Draws {
          public static void main(String[] port) throws Exception {
            var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(port[0]));
            HttpServer.create(address, 0, "/", exchange -> {
              try (var out = new FileWriter(System.getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), true)) {
                long now = System.nanoTime();
                if (new java.util.SplittableRandom(now).nextInt(20) == 0) {
                  out.write("{'antithesis_assert':{'assert_type':'reachable','message':'%d'}}%n"
                      .formatted(now).replace('\\'', '"'));
                }
              }
              exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 404 : 500, -1);
              exchange.close();
            }).start();
          }
        }
        """);
    Path system = directory.resolve("draws.yaml");
    Files.writeString(
        system,
        """
        name: draws
        program: "{java}"
        arguments: ["{here}/Draws.java", "{client.port}"]
        peers: direct
        api: http
        http: {read: "GET /{key}", write: "PUT /{key}"}
        run: {nodes: 1, faults: none, duration: 1s, rate: 20, recovery: 1s}
        """);
    run("hunt", "--system=" + system, "--runs=12", "--seed=1", "--out=" + directory);
    assertThat(directory.resolve("hunt.json")).content().contains("\"branch\"");
  }

  /** Even a harness that is killed leaves no JVM behind that would simulate on for hours. */
  @Test
  void theJvmThatSimulatesEndsWithTheHarness() throws Exception {
    Process harness = simulation(directory.resolve("killed"), "zookeeper", "kill", "100h").start();
    ProcessHandle other =
        await()
            .atMost(Duration.ofMinutes(2))
            .until(
                () -> harness.children().filter(SimulatedGalleryIT::isJava).findFirst(),
                Optional::isPresent)
            .orElseThrow();
    harness.destroyForcibly();
    assertThat(other.onExit().get(2, TimeUnit.MINUTES).isAlive()).isFalse();
  }

  /** The command that a child begins with only tells the system what is to become of it. */
  private static boolean isJava(ProcessHandle process) {
    return process.info().command().filter(command -> command.endsWith("java")).isPresent();
  }

  private ProcessBuilder simulation(Path runs, String system, String faults, String duration) {
    List<String> words = new ArrayList<>(HarnessProcess.JVM);
    words.addAll(List.of("run", "--cluster=simulated", "--system=" + system, "--faults=" + faults));
    words.addAll(
        List.of("--duration=" + duration, "--every=3s", "--fault-duration=1s", "--seed=7"));
    words.addAll(List.of("--progress=none", "--out=" + runs));
    return new ProcessBuilder(words)
        .redirectErrorStream(true)
        .redirectOutput(new File(runs + ".txt"));
  }

  @Test
  void threadsThatContendForAMonitorDoNotHangAWorker() throws Exception {
    run(
        "hunt",
        "--system=zookeeper",
        "--runs=1",
        "--seed=21",
        "--duration=2s",
        "--faults=none",
        "--out=" + directory);

    assertThat(HuntFile.read(directory).record().totals().operations()).isPositive();
  }
}
