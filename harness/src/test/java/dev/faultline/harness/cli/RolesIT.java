package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.docker.NeedsDocker;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs systems with roles on each kind of cluster. */
@Tag("nightly")
class RolesIT {

  /** The worker exits unless the store is up and set up when it starts. */
  private static final String STORE_AND_WORKER =
      """
      name: pair
      roles:
        worker:
          after: store
          program: [sh, -c]
          arguments:
            - |
              ctl="etcdctl --command-timeout 1s --endpoints {store.client}"
              $ctl get ready | grep -q yes || exit 1
              echo started; exec sleep 1000
        store:
          system: etcd
          count: 1
          setup:
            - etcdctl --endpoints {client} put ready yes
      clients: store
      run: {rate: 10, duration: 8s, election: 500ms}
      """;

  /** Restarts the worker while the store is down, and then disturbs their link. */
  private static final String PLAN =
      """
      {"version": 1, "steps": [
        {"id": "a", "at": "200ms", "for": "2500ms", "fault": "kill:store"},
        {"id": "b", "at": "300ms", "for": "300ms", "fault": "kill:worker"},
        {"id": "c", "at": "3500ms", "for": "1s", "fault": "slow:worker-store", "latency": "50ms"}]}
      """;

  /** The service forwards each request to a web server, which stands in for its database. */
  private static final String SERVICES =
      """
      services:
        db:
          image: faultline/net:latest
          command: sh -c 'mkdir /www; echo 1 > /www/one; exec httpd -f -p 80 -h /www'
          expose: ["80"]
        app:
          image: faultline/net:latest
          command: socat TCP-LISTEN:8080,fork,reuseaddr TCP:db:80
          depends_on: [db]
      x-faultline:
        clients: app
        ports: {client: 8080}
        health: /one
        setup: [GET /one]
      """;

  private static final String IMAGES =
      """
      name: pair
      roles:
        db:
          image: faultline/net:latest
          entry-point: [sh, -c, "mkdir /www; echo 1 > /www/one; exec httpd -f -p 80 -h /www"]
          ports: {client: 80}
        app:
          image: faultline/net:latest
          entry-point: socat
          arguments: ["TCP-LISTEN:{client.port},fork,reuseaddr", "TCP:{db.client}"]
          after: db
      clients: app
      """;

  private static final String WORKLOAD =
      """
      http: {}
      operations: {fetch: {do: GET /one}}
      rules: {is-one: {ask: GET /one, always: 1}}
      run: {rate: 10, duration: 4s, timeout: 3s}
      """;

  private static final String WORKLOAD_WITH_DATABASE_RULE =
      WORKLOAD.replace("rules: {", "rules: {stored: {role: db, ask: GET /one, recovered: 1}, ");

  @TempDir Path directory;

  private Ran run(String system, String plan, String cluster, String out) throws IOException {
    return CommandLineFixture.run(
        "run",
        "--system=" + Files.writeString(directory.resolve("system.yaml"), system),
        "--plan=" + Files.writeString(directory.resolve("plan.json"), plan),
        "--cluster=" + cluster,
        "--seed=1",
        "--out=" + directory.resolve(out));
  }

  @ParameterizedTest
  @ValueSource(strings = {"simulated", "process"})
  void aRoleThatRestartsBeforeItsDependencyIsNoFinding(String cluster) throws IOException {
    assumeTrue(
        EtcdSystem.PROGRAM.onPath().isPresent() && new Program("etcdctl", "").onPath().isPresent());

    Ran ran = run(STORE_AND_WORKER, PLAN, cluster, "runs");

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    assertThat(directory.resolve("runs/latest/logs/worker1/node.log"))
        .content()
        .containsPattern("^(\\[simulation: .*\n)*started");
    assertThat(directory.resolve("runs/latest/history.ndjson"))
        .content()
        .contains("other end store1")
        .doesNotContain("\"node\":\"worker1\"");
    if (cluster.equals("simulated")) {
      assertThat(ran.out() + ran.err())
          .containsIgnoringWhitespaces("worker1 exited while it was starting");
      run(STORE_AND_WORKER, PLAN, cluster, "again");
      assertThat(directory.resolve("again/latest/history.ndjson"))
          .hasSameTextualContentAs(directory.resolve("runs/latest/history.ndjson"));
    }
  }

  @Test
  @Tag("scheduled")
  void aJavaServerAndALinuxProgramShareADeterministicRun() throws IOException {
    assumeTrue(new Program("etcdctl", "").onPath().isPresent());
    for (String out : List.of("runs", "again")) {
      Ran ran =
          run(
              STORE_AND_WORKER.replace("system: etcd", "system: raft-server"),
              PLAN,
              "simulated",
              out);
      assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    }
    assertThat(directory.resolve("runs/latest/logs/worker1/node.log"))
        .content()
        .contains("started");
    assertThat(directory.resolve("again/latest/history.ndjson"))
        .hasSameTextualContentAs(directory.resolve("runs/latest/history.ndjson"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          simulated | {do: "echo broken; exit 3", attempts: 1} | failed: exit code 3 broken
          simulated | {do: sleep 100, timeout: 1s}             | did not finish within its timeout of 1s
          process   | {do: "echo broken; exit 3", attempts: 2} | failed 2 times: exit code 3 broken
          process   | {do: sleep 100, timeout: 1s}             | did not finish within its timeout of 1s
          """)
  void aFailedSetupStepIsAnErrorOfTheTest(String cluster, String step, String message)
      throws IOException {
    String system =
        "name: idle\nprogram: [sleep, 1000]\npeers: direct\nhealth: none\nsetup: [%s]\n"
            .formatted(step);

    Ran ran =
        run(
            system + WORKLOAD.replace("run: {", "run: {nodes: 1, "),
            "{\"version\": 1, \"steps\": []}",
            cluster,
            "runs");

    assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(ExitCode.NOT_READY.status());
    assertThat(ran.err())
        .containsIgnoringWhitespaces("system.yaml:5:9: the setup step for n1 " + message);
  }

  @Test
  void aRoleThatExitsAtTheStartIsReportedWithItsLine() throws IOException {
    String system =
        "name: a\nclients: app\nroles:\n  app: {program: [sh, -c, 'exit 3', '{client}']}\n";

    Ran ran = run(system + WORKLOAD, "{\"version\": 1, \"steps\": []}", "simulated", "runs");

    assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(ExitCode.NOT_READY.status());
    assertThat(ran.err())
        .containsIgnoringWhitespaces(
            "system.yaml:4:3: node app1 exited during startup with code 3");
  }

  private Ran runWithInit(String command) throws IOException {
    String system =
        """
        name: pair
        roles:
          db:
            program: [sh, -c, "cat table settings; exec sleep 1000"]
            simulated-init: [sh, -c, "%s"]
            files: {settings: from the system file}
            environment: {ROWS: three rows}
          store: {system: etcd, count: 1}
        clients: store
        run: {rate: 10, duration: 1s, election: 500ms}
        """
            .formatted(command);
    return run(system, "{\"version\": 1, \"steps\": []}", "simulated", "runs");
  }

  @Test
  void everySimulatedRunStartsWithTheInitialData() throws IOException {
    assumeTrue(EtcdSystem.PROGRAM.onPath().isPresent());
    for (int run = 0; run < 2; run++) {
      Ran ran = runWithInit("echo $ROWS >> {data}/table; echo default > settings");

      assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
      assertThat(directory.resolve("runs/latest/logs/db1/node.log"))
          .content()
          .startsWith("three rows\nfrom the system file");
    }
  }

  @Test
  void aFailedInitializationIsAnErrorOfTheTest() throws IOException {
    assumeTrue(EtcdSystem.PROGRAM.onPath().isPresent());

    Ran ran = runWithInit("echo no space; exit 3");

    assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(ExitCode.NOT_READY.status());
    assertThat(ran.err())
        .containsIgnoringWhitespaces(
            "'simulated-init' command of db1 exited with code 3: no space");
  }

  @NeedsDocker
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLinksOfContainersCanBeSlowedAndReset(boolean isCompose) throws IOException {
    String plan =
        """
        {"version": 1, "steps": [
          {"id": "a", "at": "100ms", "for": "2s", "fault": "slow:app-db", "latency": "400ms"},
          {"id": "b", "at": "2500ms", "for": "1s", "fault": "reset:app-db", "resetEvery": "400ms"}]}
        """;

    Ran ran =
        run(
            isCompose
                ? SERVICES + WORKLOAD_WITH_DATABASE_RULE.indent(2)
                : IMAGES + WORKLOAD_WITH_DATABASE_RULE,
            plan,
            "docker",
            "runs");

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    assertThat(ran.out()).containsIgnoringWhitespaces("1 slow link, 1 link reset");
    History history = HistoryFile.open(directory.resolve("runs/latest/history.ndjson")).history();
    assertThat(IntStream.range(0, history.size()))
        .as("an operation that was delayed in both directions")
        .anyMatch(event ->
            history.type(event) == EventType.OK
                && history.timeNanos(event) - history.timeNanos(history.counterpart(event))
                    >= 800_000_000);
  }
}
