package dev.faultline.junit;

import static dev.faultline.junit.ChaosTest.Unknown.ABORT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.testkit.engine.EventConditions.abortedWithReason;
import static org.junit.platform.testkit.engine.EventConditions.displayName;
import static org.junit.platform.testkit.engine.EventConditions.event;
import static org.junit.platform.testkit.engine.EventConditions.finishedSuccessfully;
import static org.junit.platform.testkit.engine.EventConditions.finishedWithFailure;
import static org.junit.platform.testkit.engine.EventConditions.skippedWithReason;
import static org.junit.platform.testkit.engine.EventConditions.test;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.instanceOf;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.message;

import dev.faultline.checkers.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.OutputDirectoryCreator;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

class ChaosTestTest {

  @TempDir Path published;

  static class Passing {

    @ChaosTest(
        cluster = "simulated",
        faults = "partition:isolate-leader",
        duration = "20s",
        seeds = {"1", "2"})
    void recovers(Report report) {
      assertThat(report.verdict()).isEqualTo(Verdict.valid());
      assertThat(report.recovery()).isPresent();
      assertThat(report.directory().resolve("history.ndjson")).exists();
    }
  }

  @Tag("nightly")
  @Test
  void everySeedIsAnInvocationOfItsOwn() {
    Events tests = execute(Passing.class);
    tests.assertStatistics(statistics -> statistics.started(2).succeeded(2));
    tests
        .succeeded()
        .assertEventsMatchLoosely(
            event(displayName("seed 0x0000000000000001"), finishedSuccessfully()),
            event(displayName("seed 0x0000000000000002"), finishedSuccessfully()));
  }

  static class Broken {

    @ChaosTest(
        cluster = "simulated",
        faults = "partition:isolate-leader",
        options = {"deviation=acknowledge-before-commit", "every=4s"},
        duration = "30s",
        seeds = "7")
    void losesWhatItAcknowledged() {}
  }

  @Tag("nightly")
  @Test
  void aBrokenPromiseFailsTheTestWithItsProof() {
    execute(Broken.class)
        .failed()
        .assertEventsMatchExactly(
            event(
                finishedWithFailure(
                    instanceOf(AssertionError.class),
                    message(text ->
                        text.startsWith("INVALID")
                            && text.contains("was acknowledged")
                            && text.contains("-Dfaultline.seed=0x0000000000000007")))));
  }

  @Test
  @Tag("nightly")
  void theReportAndTheCommandThatRepeatsItArePublished() throws IOException {
    Events tests = execute(Broken.class);
    assertThat(tests.reportingEntryPublished().list())
        .extracting(event -> event.getRequiredPayload(ReportEntry.class).getKeyValuePairs())
        .anySatisfy(entries ->
            assertThat(entries)
                .containsEntry("faultline.verdict", "INVALID")
                .containsEntry("faultline.seed", "0x0000000000000007")
                .containsEntry(
                    "faultline.again",
                    "mvn test -Dtest='ChaosTestTest$Broken#losesWhatItAcknowledged'"
                        + " -Dfaultline.seed=0x0000000000000007"));
    assertThat(Files.readString(published.resolve("report.html"))).contains("INVALID");
  }

  static class WithoutItsProgram {

    @ChaosTest(system = "scenarios/not-installed.yaml")
    void isSkipped() {}

    @ChaosTest(system = "etcd", options = "program=/nowhere/etcd")
    void fails() {}
  }

  @Test
  @Tag("nightly")
  void aTestWhoseNamedBuildIsMissingFails() {
    kit(WithoutItsProgram.class)
        .execute()
        .testEvents()
        .failed()
        .assertEventsMatchExactly(
            event(test("fails"), finishedWithFailure(instanceOf(NotReadyException.class))));
  }

  @Test
  @Tag("nightly")
  void aTestThatThisMachineCannotRunIsSkippedWithTheReason() {
    kit(WithoutItsProgram.class)
        .execute()
        .containerEvents()
        .skipped()
        .assertEventsMatchExactly(
            event(
                skippedWithReason(reason -> reason.contains("not-installed is not on the PATH"))));
  }

  /** The runs are over before a fault can strike, so that they prove nothing. */
  static class TooShort {

    @ChaosTest(cluster = "simulated", duration = "1s", unknown = ABORT, seeds = "1")
    void isAborted() {}

    @ChaosTest(cluster = "simulated", duration = "1s", seeds = "1")
    void fails() {}
  }

  @Tag("nightly")
  @Test
  void aRunThatWasNotJudgedFailsOrIsAborted() {
    Events tests = execute(TooShort.class);
    tests.aborted().assertEventsMatchExactly(event(test("isAborted"), abortedWithReason()));
    tests.failed().assertEventsMatchExactly(event(test("fails"), finishedWithFailure()));
  }

  static class Untested {
    @ChaosTest(system = "scenarios/not-built.yaml")
    void notBuilt() {}

    @ChaosTest(faults = "kill", options = "nodes=1")
    void ignoredFaults(Cluster cluster) {}
  }

  @Test
  void aTestThatWouldNotTestWhatItSaysFails() {
    execute(Untested.class)
        .failed()
        .assertEventsMatchLoosely(
            event(test("notBuilt"), finishedWithFailure(instanceOf(NotReadyException.class))),
            event(finishedWithFailure(message(text -> text.contains("Cluster.inject")))));
  }

  static class Mistaken {

    @ChaosTest(cluster = "simulated", options = "nodes")
    void saysHowAnOptionIsWritten() {}

    @ChaosTest
    void saysThatItIsOneOrTheOther(Cluster cluster, Report report) {}
  }

  @Test
  void mistakesFailTheTestInWordsThatHelp() {
    execute(Mistaken.class)
        .failed()
        .assertEventsMatchLooselyInOrder(
            event(finishedWithFailure(message(text -> text.contains("options = \"nodes=3\"")))),
            event(finishedWithFailure(message(text -> text.contains("not both")))));
  }

  @Tag("nightly")
  @Test
  void aPropertyRepeatsOneSeed() {
    kit(Passing.class)
        .configurationParameter("faultline.seed", "0x2a")
        .execute()
        .testEvents()
        .succeeded()
        .assertEventsMatchExactly(event(displayName("seed 0x000000000000002a")));
  }

  /** A day of simulated time takes minutes at least. */
  static class Endless {

    @Timeout(value = 500, unit = MILLISECONDS)
    @ChaosTest(cluster = "simulated", duration = "24h", seeds = "1")
    void sameThread(Report report) {}

    @Timeout(value = 500, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    @ChaosTest(cluster = "simulated", duration = "24h", seeds = "1")
    void separateThread() {}
  }

  @Tag("nightly")
  @Test
  void aTimeoutEndsTheRun() {
    Events tests = execute(Endless.class);
    tests.assertStatistics(statistics -> statistics.failed(2));
    assertThat(tests.failed().list())
        .allSatisfy(event ->
            assertThat(event.getRequiredPayload(TestExecutionResult.class).getThrowable())
                .containsInstanceOf(TimeoutException.class));
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .doesNotContain("faultline-run");
  }

  private Events execute(Class<?> test) {
    return kit(test).execute().testEvents();
  }

  private EngineTestKit.Builder kit(Class<?> test) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(test))
        .outputDirectoryCreator(
            new OutputDirectoryCreator() {
              @Override
              public Path getRootDirectory() {
                return published;
              }

              @Override
              public Path createOutputDirectory(TestDescriptor test) {
                return published;
              }
            });
  }
}
