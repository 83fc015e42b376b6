package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole runs on SSH hosts, including failures of Faultline, the hosts and the setup. */
@Tag("nightly")
class SshRunIT {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Clock faults use offsets of at least 100 ms. Anything less is measurement error. */
  private static final Duration MUCH = Duration.ofMillis(100);

  @TempDir static Path place;
  private static Machines machines;

  @TempDir Path directory;
  private final List<HarnessProcess> started = new ArrayList<>();

  @BeforeAll
  static void makeMachines() throws IOException {
    machines = Machines.make(place, 3);
  }

  @AfterAll
  static void endMachines() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @AfterEach
  void endAll() throws Exception {
    for (HarnessProcess harness : started) {
      harness.endForcibly();
    }
    assertNothingLeft();
  }

  private HarnessProcess run(String... options) throws IOException {
    return run(machines.hosts(), machines.config(), options);
  }

  private HarnessProcess run(String hosts, Path config, String... options) throws IOException {
    List<String> all =
        new ArrayList<>(List.of("--cluster=ssh", "--hosts=" + hosts, "--ssh-config=" + config));
    all.addAll(List.of(options));
    HarnessProcess harness = HarnessProcess.run(directory, Map.of(), all.toArray(String[]::new));
    started.add(harness);
    return harness;
  }

  private static void assertNothingLeft() {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(machines.left()).isEmpty());
  }

  private static String logOf(HarnessProcess harness, String node) throws IOException {
    return Files.readString(harness.directory().resolve("logs").resolve(node).resolve("node.log"));
  }

  @Test
  void theBundledServerIsValidUnderFaults() throws Exception {
    String[] options = {
      "--faults=kill,pause,partition", "--every=4s", "--fault-duration=2s", "--duration=15s"
    };
    HarnessProcess harness = run(options);
    for (int i = 0; i < 3 && harness.status() == 2; i++) {
      harness = run(options); // A busy machine can make the verdict UNKNOWN.
    }
    assertThat(harness.status()).as(harness.said()).isZero();
    assertThat(harness.out()).contains("ssh, packets");
    assertThat(logOf(harness, "n2")).isNotBlank();
    assertThat(machines.left()).isEmpty();
  }

  @Test
  void eachNodeOfASystemWithRolesGetsAHost() throws Exception {
    assumeTrue(new Program("etcdctl", "").onPath().isPresent(), "etcdctl is not installed");
    Path system =
        Files.writeString(
            directory.resolve("pair.yaml"),
            """
            name: pair
            roles:
              store: {system: etcd, count: 1, setup: ["etcdctl --endpoints {client} put ready yes"]}
              worker:
                after: store
                program: [sh, -c, "etcdctl --endpoints {store.client} get ready; exec sleep 1000"]
            clients: store
            run: {rate: 10, duration: 5s, faults: "partition:worker-store"}
            """);
    HarnessProcess harness = run("n1,n2", machines.config(), "--system=" + system);
    assertThat(harness.status()).as(harness.said()).isIn(0, 2); // UNKNOWN on a busy machine.
    assertThat(harness.said()).contains("fault injected: partition:worker-store");
    assertThat(logOf(harness, "worker1")).contains("yes");
  }

  /**
   * One run covers a folder name with shell syntax, a jump host whose configuration is in that
   * folder, a login shell that prints, and a path outside the folder.
   */
  @Test
  void unusualPathsAndLoginMessagesDoNotDisturbARun() throws Exception {
    assumeTrue(new Program("etcd", "").onPath().isPresent(), "etcd is not installed");
    Path folder = Files.createDirectory(directory.resolve("my $(touch x) 'store'"));
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Path script =
        Files.writeString(
            folder.resolve("start=1.sh"),
            "#!/bin/sh\necho \"started $0 with $BACKUPS\"\nexec etcd \"$@\"\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Path system =
        Files.writeString(
            folder.resolve("etcd.yaml"),
            Files.readString(Path.of("scenarios/systems/etcd.yaml"))
                .replaceFirst("program: etcd", "program: ./start=1.sh")
                .replaceFirst("environment:", "environment:\n  BACKUPS: " + backups));
    Path config =
        Files.writeString(
            folder.resolve("config"),
            "Host n1\n  ProxyJump n2\n" + Files.readString(machines.config()));
    machines.ssh("n1", "echo 'echo Hello; printf Welcome; printf Warning >&2' >.bashrc");
    try {
      assumeTrue(machines.ssh("n1", "true").contains("Welcome"), "root's shell is not bash");
      HarnessProcess harness =
          run("n1", config, "--system=" + system, "--faults=none", "--duration=1s");
      assertThat(harness.status()).as(harness.said()).isIn(0, 2); // UNKNOWN on a busy machine.
      assertThat(harness.err()).contains("uploading " + folder, "not uploading " + backups);
      assertThat(logOf(harness, "n1"))
          .startsWith("started /var/tmp/faultline-")
          .contains("/start=1.sh with " + backups);
      assertThat(harness.directory().resolve("logs/n1/assertions.jsonl")).isEmptyFile();
    } finally {
      machines.ssh("n1", "rm .bashrc");
    }
  }

  @Test
  void clocksOfHostsThatShareAKernelAreNotSet() throws Exception {
    String own = Files.readString(machines.bootId("n2"));
    Files.writeString(machines.bootId("n2"), Files.readString(machines.bootId("n1")));
    try {
      HarnessProcess harness = run("--system=etcd", "--faults=clock:offset", "--set-clocks");
      assertThat(harness.status()).as(harness.said()).isEqualTo(4);
      assertThat(harness.err()).contains("refusing --set-clocks: n2 shares its kernel");
    } finally {
      Files.writeString(machines.bootId("n2"), own);
    }
  }

  @Test
  void anUploadThatIsTooLargeIsRefusedBeforeAnyHostIsContacted() throws Exception {
    HarnessProcess harness =
        HarnessProcess.run(
            directory,
            Map.of("FAULTLINE_MAX_UPLOAD_MB", "0"),
            "--cluster=ssh",
            "--hosts=n1",
            "--ssh-config=" + machines.config(),
            "--faults=none");
    started.add(harness);
    assertThat(harness.status()).as(harness.said()).isEqualTo(4);
    assertThat(harness.err()).contains("but the limit is").doesNotContain("connecting to");
  }

  @Test
  void hostsCleanUpWhenFaultlineIsKilled() throws Exception {
    HarnessProcess harness =
        run("--faults=partition", "--every=2s", "--fault-duration=1m", "--duration=5m");
    await().atMost(PATIENCE).until(() -> machines.left().toString().contains("table"));
    harness.endForcibly();
    assertNothingLeft();
  }

  @Test
  @Tag("scheduled")
  void aServerThatAnswersBeforeItSyncsLosesWritesOnAHostsDisk() throws Exception {
    assumeTrue(DiskFaultSupport.mayMount(), "no disks can be mounted here");
    String[] options = {
      "--deviation=acknowledge-before-flush",
      "--faults=disk:lost-writes",
      "--every=4s",
      "--fault-duration=1s",
      "--duration=12s"
    };
    HarnessProcess harness = run("n1", machines.config(), options);
    assertThat(harness.status()).as(harness.said()).isEqualTo(1);
    assertThat(harness.said()).containsPattern("fault healed: disk:lost-writes n1");
    assertThat(machines.left()).isEmpty();
  }

  /** A node that exits because of a disk fault is restarted, and that is no finding. */
  @Test
  @Tag("scheduled")
  void faultyDisksAreUnmountedWhenFaultlineIsKilled() throws Exception {
    assumeTrue(DiskFaultSupport.mayMount(), "no disks can be mounted here");
    HarnessProcess harness =
        run("--faults=disk:full,disk:error", "--every=3s", "--fault-duration=2s", "--duration=5m");
    await().atMost(PATIENCE).until(() -> harness.said().split("fault healed: ", -1).length > 3);
    assertThat(harness.said()).doesNotContain("exited unexpectedly");
    assertThat(machines.left().toString()).contains("has mounted");
    harness.endForcibly();
    assertNothingLeft();
  }

  /** The hosts have a stand-in for {@code date}, and cannot set the real clock. */
  @Test
  void clocksAreSetBackEvenIfTheHarnessStops() throws Exception {
    HarnessProcess harness =
        run(
            "--system=etcd",
            "--faults=clock:offset",
            "--set-clocks",
            "--every=2s",
            "--fault-duration=1m",
            "--duration=5m");
    await().atMost(PATIENCE).until(() -> machines.clocksAhead().compareTo(MUCH) > 0);
    harness.signal("STOP");
    assertNothingLeft();
    assertThat(machines.clocksAhead()).isLessThan(MUCH);
  }

  @Test
  void clocksAreLeftAloneUnlessThatIsAskedFor() throws Exception {
    HarnessProcess harness = run("--system=etcd", "--faults=clock");
    assertThat(harness.status()).as(harness.said()).isEqualTo(254);
    assertThat(harness.err()).contains("--set-clocks");
  }

  @Test
  void linksAreSlowWhereTheKernelHasTheMeans() throws Exception {
    HarnessProcess harness =
        run("--faults=slow", "--every=3s", "--fault-duration=2s", "--duration=12s");
    int status = harness.status();
    assumeFalse(harness.err().contains("kernel cannot delay packets"), "this kernel has no netem");
    assertThat(status).as(harness.said()).isZero();
  }

  @Test
  void machinesMayBeRestartedOnPurpose() throws Exception {
    Path system = directory.resolve("etcd.yaml");
    Files.writeString(
        system,
        Files.readString(Path.of("scenarios/systems/etcd.yaml"))
            + "\nfaults:\n  power: {on: node, heals: restart, begin: '%s'}\n"
                .formatted(machines.restarting("{index}")));
    HarnessProcess harness =
        run("--system=" + system, "--faults=power,partition", "--every=6s", "--duration=20s");
    assertThat(harness.status()).as(harness.said()).isZero();
    assertThat(harness.said()).containsPattern("fault healed: power:\\w+ n\\d");
  }

  /** The assertion fails when the node starts for the second time. */
  @Test
  @Tag("scheduled")
  void assertionsOfNodesAreChecked() throws Exception {
    String told = "{\"antithesis_assert\":{\"assert_type\":\"unreachable\",\"message\":\"again\"}}";
    Path brought = Files.createDirectory(directory.resolve("brought"));
    Files.writeString(
        brought.resolve("etcd.sh"),
        """
        # Each incarnation truncates the file, as most SDKs do. Only the second one fails.
        if [ -e begun ] && [ ! -e failed ]; then : >failed; echo '%s'; else echo '{}'; fi \\
          >"$ANTITHESIS_SDK_LOCAL_OUTPUT"
        : >begun
        exec etcd "$@"
        """
            .formatted(told));
    Path system = brought.resolve("etcd.yaml");
    Files.writeString(
        system,
        Files.readString(Path.of("scenarios/systems/etcd.yaml"))
            .replaceFirst("program: etcd", "program: sh")
            .replaceFirst("arguments:", "arguments:\n  - \"{here}/etcd.sh\""));
    HarnessProcess harness =
        run("--system=" + system, "--faults=kill", "--every=4s", "--duration=10s");
    assertThat(harness.status()).as(harness.said()).isEqualTo(1);
    assertThat(harness.out()).containsPattern("Unreachable code reached: 'again' on n\\d at ");
  }

  /** An unexpected reboot of a host is not a bug in the system, so the verdict is UNKNOWN. */
  @Test
  @Tag("scheduled")
  void aPowerFailureEndsTheRunAndTheNextRunCleansUp() throws Exception {
    HarnessProcess harness = run("--faults=none", "--duration=5m").awaitMidRun();
    machines.restart(2);
    assertThat(harness.status()).as(harness.said()).isEqualTo(2);
    assertThat(harness.said()).contains("the connection to n2 was lost");
    assertThat(machines.left()).singleElement().asString().startsWith("n2 has faultline-");
    HarnessProcess next = run("--faults=none", "--duration=2s");
    assertThat(next.status()).as(next.said()).isZero();
    assertThat(next.err()).contains("cleaned up after an interrupted run on n2");
  }

  @Test
  void aHostThatCannotBeReachedIsNamed() throws Exception {
    HarnessProcess harness = run("n1,n2," + machines.nowhere(), machines.config(), "--faults=kill");
    assertThat(harness.status()).as(harness.said()).isEqualTo(4);
    assertThat(harness.err()).contains("cannot use host " + machines.nowhere());
  }

  @Test
  void aRejectedKeyIsReported() throws Exception {
    Path config = directory.resolve("config");
    Files.writeString(
        config,
        Files.readString(machines.config()).replaceFirst("IdentityFile .*", "IdentityFile none"));
    HarnessProcess harness = run("n1", config, "--faults=kill");
    assertThat(harness.status()).as(harness.said()).isEqualTo(4);
    assertThat(harness.err()).contains("cannot use host n1", "Permission denied");
  }

  @Test
  void aFullDiskIsReportedAndAllHostsAreCleanedUp() throws Exception {
    machines.setRoom(3, false);
    try {
      HarnessProcess harness = run("--faults=kill");
      assertThat(harness.status()).as(harness.said()).isEqualTo(4);
      assertThat(harness.err()).contains("cannot upload files to n3", "No space left on device");
      assertNothingLeft();
    } finally {
      machines.setRoom(3, true);
    }
  }

  @Test
  void oneMachineUnderTwoNamesIsNoCluster() throws Exception {
    Path config = directory.resolve("config");
    String known = Files.readString(machines.config());
    Files.writeString(config, known.replaceFirst("Host n1\n", "Host n1 also-n1\n"));
    HarnessProcess harness = run("n1,also-n1", config, "--faults=kill");
    assertThat(harness.status()).as(harness.said()).isEqualTo(4);
    assertThat(harness.err()).contains("two host names refer to the same machine");
  }
}
