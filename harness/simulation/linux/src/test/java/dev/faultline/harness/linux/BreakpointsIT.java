package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.faultline.harness.Seed;
import dev.faultline.harness.linux.task.Instrumentation;
import dev.faultline.harness.linux.task.StallSchedule;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.plan.FailpointText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code counter.c} and {@code counter.go} with thread stalls and with function coverage. */
class BreakpointsIT {

  private static final int INCREMENTS = 200;

  @TempDir private static Path folder;

  private final List<NodeEvent> events = new ArrayList<>();
  private final CallSites sites =
      new CallSites(
          new VirtualScheduler(),
          new CallSites.Nodes() {
            @Override
            public boolean contains(String name) {
              return true;
            }

            @Override
            public void freeze(String node) {
              throw new AssertionError("no node should crash");
            }

            @Override
            public void crash(String node, boolean losesPower) {
              freeze(node);
            }
          });

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    ConformanceIT.compile(folder, "counter");
  }

  /** Returns the final value of the counter. A failpoint's stall ends after a second. */
  private int run(String program, String mode, NodeWatch watch, SimulatorFault... faults)
      throws IOException {
    StallSchedule stalls = new StallSchedule(new Seed(1).random());
    stalls.setFaultRates(SimulatorFaultRates.CALM.with(List.of(faults)));
    events.clear();
    OneProgram result =
        OneProgram.run(
            folder,
            node -> node.instrument(new Instrumentation(sites, stalls, watch)),
            event -> {
              events.add(event);
              if (event.nanos() > Duration.ofSeconds(1).toNanos()) {
                sites.disarm("p1");
              }
            },
            folder.resolve(program).toString(),
            mode);
    return Integer.parseInt(result.output().strip());
  }

  private void arm(String failpoint) {
    sites.setCounting(true);
    var _ = sites.arm("p1", FailpointText.parse(failpoint).failpoint(), List.of("n1"));
  }

  @ParameterizedTest
  @CsvSource({"split, LOCK_STALLS, lock:2:split", "unlocked, ACCESS_STALLS, access:2:unlocked"})
  void stallsExposeARaceDeterministically(String mode, SimulatorFault fault, String site)
      throws IOException {
    assertThat(run("counter", mode, NodeWatch.NONE)).isEqualTo(INCREMENTS);

    assertThat(run("counter", mode, NodeWatch.NONE, fault)).isLessThan(INCREMENTS);
    assertThat(sites.stalls()).map(ThreadStall::site).contains(site);

    List<NodeEvent> first = List.copyOf(events);
    run("counter", mode, new FunctionCoverage(), fault);
    assertThat(events).as("the same run, with coverage").isEqualTo(first);
  }

  @Test
  void stallsDoNotBreakACorrectProgram() throws IOException {
    assertThat(
            run(
                "counter",
                "correct",
                NodeWatch.NONE,
                SimulatorFault.LOCK_STALLS,
                SimulatorFault.ACCESS_STALLS))
        .isEqualTo(INCREMENTS);
    assertThat(sites.stalls()).map(ThreadStall::function).contains("correct");
  }

  /** The messages are those of BoringSSL and V8. Without one, the program notices a breakpoint. */
  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"FIPS integrity test, 0", "v8::HandleScope::CreateHandle(), 0", "anything, 1"})
  void aStrippedProgramThatReadsItsOwnCodeGetsNoBreakpoints(
      String message, int changedCode, @TempDir Path sources) throws Exception {
    ConformanceIT.build(
        new ProcessBuilder(
            "cc",
            "-s",
            "-pthread",
            "-DMESSAGE=\"" + message + "\"",
            "-o",
            folder.resolve("checksum").toString(),
            ConformanceIT.copy(sources, "checksum.c").toString()));

    assertThat(run("checksum", "", new FunctionCoverage(), SimulatorFault.LOCK_STALLS))
        .isEqualTo(changedCode);
  }

  @ParameterizedTest
  @CsvSource({
    "lock:1:split, false",
    "lock:2:split, true",
    "lock:*:split call 3, false",
    "lock:*:split call 4, true"
  })
  void aFailpointStallsAtExactlyOneLock(String site, boolean losesUpdates) throws IOException {
    arm("stall before " + site);

    assertThat(run("counter", "split", NodeWatch.NONE) < INCREMENTS).isEqualTo(losesUpdates);
  }

  @Tag("nightly")
  @Test
  void otherGoroutinesKeepRunningDuringAStall() throws Exception {
    String source = ConformanceIT.copy(folder, "counter.go").toString();
    ProcessBuilder go =
        new ProcessBuilder(
            "go", "build", "-ldflags=-s -w", "-o", folder.resolve("go").toString(), source);
    go.environment().put("GOTOOLCHAIN", "local");
    ConformanceIT.build(go);
    FunctionCoverage coverage = new FunctionCoverage();
    arm("stall before lock:2:main.split");

    assertThat(run("go", "", coverage)).isLessThan(INCREMENTS - 10);
    assertThat(coverage.takeChanges())
        .containsOnlyKeys("main: main", "main: split", "main: work")
        .doesNotContainValue(false);
  }

  @Test
  void coverageAccumulatesOverRuns() throws IOException {
    FunctionCoverage coverage = new FunctionCoverage();

    run("counter", "split", coverage);
    assertThat(coverage.takeChanges())
        .containsOnly(
            entry("counter: main", true),
            entry("counter: work", true),
            entry("counter: split", true),
            entry("counter: unlocked", false),
            entry("counter: correct", false));

    run("counter", "correct", coverage);
    assertThat(coverage.takeChanges()).containsOnly(entry("counter: correct", true));
  }
}
