package dev.faultline.harness.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.system.machine.Program;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that {@code host.sh} changes only what its run created. Each test is a shell script with
 * its own processes, network and {@code /var/tmp}, and without the capability to set the clock.
 */
@Tag("nightly")
class HostScriptIT {

  private static final List<String> ISOLATED =
      List.of(
          "unshare",
          "--mount",
          "--net",
          "--pid",
          "--fork",
          "--kill-child",
          "--mount-proc",
          "setpriv",
          "--bounding-set=-sys_time",
          "--inh-caps=-sys_time");

  private static final String PRELUDE =
      """
      set -eu
      mount -t tmpfs tmpfs /var/tmp
      mkdir bin
      PATH=$PWD/bin:$PATH:/usr/sbin:/sbin
      # Replaces program $1 by one that logs its arguments, and then runs the command $2.
      stub() { printf '#!/bin/sh\\necho "$*" >>%s\\n%s\\n' "$PWD/$1.log" "${2:-}" >"bin/$1"; chmod +x "bin/$1"; }
      stub date 'echo 1000000000000000000'
      boot=$(cat /proc/sys/kernel/random/boot_id)
      new_run() { mkdir "$1"; cp host.sh "$1"; echo 4503599627370496$2 >"$1/tag"; }
      run=/var/tmp/faultline-1-test
      new_run $run 1
      host() { sh $run/host.sh "$@"; }
      await() { until eval "$1"; do sleep 0.02; done; }
      state() { if grep -qs '^State:.[RSD]' "/proc/$1/status"; then echo alive; else echo dead; fi; }
      """;

  @TempDir Path directory;

  @BeforeEach
  void copyScript() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "namespaces require root");
    assumeInstalled("unshare", "setpriv");
    assumeTrue(start("true").waitFor() == 0, "cannot create namespaces");
    try (InputStream script = SshHost.class.getResourceAsStream("remote/host.sh")) {
      Files.copy(script, directory.resolve("host.sh"));
    }
  }

  private static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(new Program(program, "").onPath().isPresent(), program + " is not installed");
    }
  }

  private Process start(String script) throws IOException {
    List<String> command = new ArrayList<>(ISOLATED);
    command.addAll(List.of("sh", "-c", script));
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectOutput(directory.resolve("out").toFile())
        .redirectError(directory.resolve("err").toFile())
        .start();
  }

  /** Runs {@code script} and returns the lines of its standard output. */
  private List<String> run(String script) throws Exception {
    Process process = start(PRELUDE + script);
    try {
      boolean succeeded = process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
      List<String> lines = Files.readAllLines(directory.resolve("out"));
      assertThat(succeeded).as("%s %s", lines, Files.readString(directory.resolve("err"))).isTrue();
      return lines;
    } finally {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "leave, $pid $start an-earlier-boot, alive",
    "leave, $pid $((start - 1)) $boot, alive",
    "leave, $pid, alive",
    "sweep, $pid $start an-earlier-boot, alive",
    "sweep, $pid $((start - 1)) $boot, alive",
    "sweep, $pid, alive",
    "leave, $pid $start $boot, dead"
  })
  void aRecordedProcessIdIsKilledOnlyIfItIsStillTheSameProcess(
      String cleanup, String record, String expected) throws Exception {
    assertThat(
            run(
                """
                setsid sleep 600 & pid=$!
                await '[ "$(cut -d" " -f6 /proc/$pid/stat)" = $pid ]'
                start=$(cut -d' ' -f22 /proc/$pid/stat)
                for file in session strobe guard; do echo "%s" >$run/$file; done
                echo 1 >$run/ahead; echo an-earlier-boot >$run/boot
                host %s >/dev/null
                state $pid; ls /var/tmp; cat date.log 2>/dev/null || true
                """
                    .formatted(record, cleanup)))
        .containsExactly(expected);
  }

  @Test
  void aDaemonThatDropsItsSessionAndEnvironmentIsKilled() throws Exception {
    assertThat(
            run(
                """
                host start_node setsid -f env -i sh -c 'echo $$ >pid; exec sleep 600'
                await '[ -s $run/pid ] && [ -s $run/exit ]'
                pid=$(cat $run/pid)
                state $pid; host leave; state $pid
                """))
        .containsExactly("alive", "dead");
  }

  @Test
  void aNodeThatDaemonizesRunsUntilItsDaemonExits() throws Exception {
    assertThat(
            run(
                """
                start() {
                  rm -f $run/pid
                  host start_node setsid -f env -i sh -c 'echo $$ >pid; exec sleep 600'
                  await '[ -s $run/pid ] && [ -s $run/exit ] && [ ! -e $run/session ]'
                  pid=$(cat $run/pid)
                }
                start
                echo "exit:$(host heartbeat 80)"
                host pause_node; host node_state
                echo "exit:$(host kill_node)$(host heartbeat 80)"; state $pid
                start
                host heartbeat 80
                kill $pid; await '[ $(state $pid) = dead ]'
                echo "exit:$(host heartbeat 80)"
                """))
        .containsExactly("exit:", "paused", "exit:", "dead", "exit:-1");
  }

  @Test
  void aServerThatExitsAndLeavesAHelperIsNotADaemon() throws Exception {
    assumeInstalled("python3");
    assertThat(
            run(
                """
                host start_node python3 -c 'if 1:
                  import os, socket, subprocess, time
                  subprocess.Popen(["sleep", "600"])
                  server = socket.create_server(("", 80))
                  while not os.path.exists("listened"): time.sleep(0.02)'
                await '[ -n "$(host heartbeat 80)" ]'
                host heartbeat 80
                """))
        .containsExactly("0");
  }

  @Test
  void theNodeOfARunWithALongerNameIsNotKilled() throws Exception {
    assertThat(
            run(
                """
                new_run $run-2 2
                sh $run-2/host.sh start_node sleep 600
                host leave
                sh $run-2/host.sh node_state
                """))
        .containsExactly("running");
  }

  @Test
  void sweepRemovesOnlyAbandonedRunsOfThisUserAndHost() throws Exception {
    assertThat(
            run(
                """
                new_run /var/tmp/faultline-2-foreign 2; chown 1234 /var/tmp/faultline-2-foreign
                new_run elsewhere 3; ln -s "$PWD/elsewhere" /var/tmp/faultline-3-link
                new_run /var/tmp/faultline-4-other-host 4; echo db7 >/var/tmp/faultline-4-other-host/hostname
                new_run /var/tmp/faultline-source 5
                live=/var/tmp/faultline-6-live; new_run $live 6
                mkfifo requests; sh $live/host.sh serve faultline_6 <>requests >replies &
                await 'grep -qs ready replies'
                sh host.sh sweep; ls /var/tmp
                """))
        .containsExactly(
            "/var/tmp/faultline-1-test",
            "faultline-2-foreign",
            "faultline-3-link",
            "faultline-4-other-host",
            "faultline-6-live",
            "faultline-source");
  }

  @Test
  void deletionStaysInsideTheRunDirectory() throws Exception {
    assertThat(
            run(
                """
                mkdir -p precious $run/n1/mounted; touch precious/file /var/tmp/file
                mount --bind precious $run/n1/mounted
                for request in "erase_data $run/.." "erase_data $run/" "erase_data $run/n1" leave; do
                  host $request >/dev/null || echo refused
                done
                ls precious/file /var/tmp/file
                """))
        .containsExactly(
            "refused", "refused", "refused", "refused", "/var/tmp/file", "precious/file");
  }

  @Test
  void cleanupWaitsForAFaultThatIsStillBeingInjected() throws Exception {
    assertThat(
            run(
                """
                stub nft '[ "$1" != inject ] || { sleep 0.5; echo injected >>'$PWD'/nft.log; }'
                echo "1 filter inject" | host serve faultline_1 >/dev/null
                cat nft.log; ls /var/tmp
                """))
        .containsExactly(
            "inject", "injected", "add table inet faultline_1; delete table inet faultline_1");
  }

  @Test
  void aStrobingClockIsStoppedAndRestored() throws Exception {
    assertThat(
            run(
                """
                host skew_clock 500000000000000000 0.01
                read -r pid _ <$run/strobe
                await '[ "$(grep -c "^-s @15" date.log)" -ge 2 ]'
                host restore_clock
                state $pid; tail -n 1 date.log | cut -c 1-8
                """))
        .containsExactly("dead", "-s @1000");
  }

  @Test
  void twoRunsCannotBothClaimTheClock() throws Exception {
    assertThat(
            run(
                """
                new_run $run-2 2
                mkfifo requests; sh $run-2/host.sh serve faultline_2 <>requests >replies &
                await 'grep -qs ready replies'
                sh $run-2/host.sh claim_clock
                host claim_clock
                """))
        .containsExactly("/var/tmp/faultline-1-test-2");
  }

  @Test
  void onlyThisRunsQueueingDisciplineIsRemoved() throws Exception {
    assertThat(
            run(
                """
                stub ip 'echo "10.0.0.2 dev eth0 src 10.0.0.1"'
                stub tc 'case $* in "-batch -") cat ;; "qdisc show") cat qdiscs ;; esac'
                host shape 10.0.0.2 'delay 5ms' 6:dport:12000 | sed 's/.* u32 //; s/ flowid.*//'
                read -r handle _ <$run/shaped
                printf 'qdisc prio %s: dev %s root\\n' fa17 eth1 $handle eth0 >qdiscs
                host leave
                grep 'qdisc del' tc.log | cut -d' ' -f4
                """))
        .containsExactly(
            "match ip dst 10.0.0.2/32 match ip protocol 1 0xff",
            "match ip dst 10.0.0.2/32 match ip protocol 6 0xff match ip dport 12000 0xffff",
            "eth0");
  }

  /** Uses the real nft and ss. The node listens on port 12000, and another service on 5432. */
  @Test
  void partitionsAndHealingAffectOnlyTheNodesPorts() throws Exception {
    assumeInstalled("nft", "ss", "ip", "bash", "python3");
    String address = "198.18.0.1";
    HostRules rules =
        new HostRules(Map.of("n1", address, "n2", address), Set.of(11000), Map.of())
            .withObservedPorts(Map.of("n1", List.of("tcp/12000")));
    Map<Link, LinkState> cut = Map.of(new Link("n2", "n1"), LinkState.CUT);
    List<String> output =
        run(
            """
            ip link set lo up; ip address add %1$s/32 dev lo
            listen='import socket, sys, time; s = socket.create_server(("", int(sys.argv[1]))); time.sleep(600)'
            host start_node python3 -c "$listen" 12000
            python3 -c "$listen" 5432 &
            await '[ "$(ss -Hlt | wc -l)" = 2 ]'
            host node_ports; echo
            bash -c 'exec 3<>/dev/tcp/%1$s/12000 4<>/dev/tcp/%1$s/5432 5<>/dev/tcp/127.0.0.1/5432; sleep 600' &
            open() { ss -Htn state established "dst $1" | wc -l; }
            await '[ "$(open 127.0.0.1:5432)" = 1 ]'
            ss -Kt dst 127.0.0.1:5432 >/dev/null; open 127.0.0.1:5432
            export table=faultline_1
            host %2$s
            host probe_port %1$s 12000 1
            host %3$s
            open %1$s:12000; open %1$s:5432
            host %2$s
            host probe_port %1$s 5432 30
            """
                .formatted(
                    address,
                    quoted(rules.filterRequest("faultline_1", "n1", cut, Set.of())),
                    quoted(rules.filterRequest("faultline_1", "n1", Map.of(), Set.of("n2")))));
    assumeTrue(output.get(1).equals("0"), "this kernel cannot reset connections");
    assertThat(output).startsWith("tcp/12000 ", "0", "timeout", "0", "1");
    assertThat(output.getLast()).as("time to connect to the other service").containsOnlyDigits();
  }

  private static String quoted(List<String> words) {
    return words.stream().map(SshCommand::quoted).collect(Collectors.joining(" "));
  }
}
