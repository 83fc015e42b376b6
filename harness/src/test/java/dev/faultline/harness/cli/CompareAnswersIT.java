package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.results.compare.SystemComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class CompareAnswersIT {

  private static final String WATCH_BUG = "repeat-event-on-resume";

  @TempDir Path directory;

  @Test
  void theBundledServerAnswersAsEtcdDoes() throws IOException {
    assumeThat(EtcdSystem.PROGRAM.onPath())
        .as("etcd is not on the path: nothing to compare with")
        .isPresent();

    Ran ran = compare("--systems=raft,etcd --runs=0 --fail-if-different");

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    assertThat(answers().reference()).isEqualTo("etcd");
    assertThat(answers().features())
        .filteredOn(feature -> feature.support().containsValue(AnswerComparison.Support.NOT_TESTED))
        .extracting(AnswerComparison.Feature::name)
        .containsExactly("Watch.progress_notify");
  }

  @Test
  @Tag("scheduled")
  void aDifferenceFailsOnlyOnRequest() throws IOException {
    String options =
        "--systems=paxos,raft:"
            + WATCH_BUG
            + " --cluster=simulated --requests=1 --runs=1 --duration=1s --rate=50 --faults=none";

    assertThat(compare(options).status()).isZero();
    assertThat(answers().differences())
        .isNotEmpty()
        .allMatch(
            each -> each.summary().contains("Watch.start_revision") && each.requests().size() <= 3);
    assertThat(compare(options + " --fail-if-different").status()).isEqualTo(3);
  }

  @Test
  void anExistingClusterIsRefused() {
    Ran ran =
        compare("--systems=a=etcd,b=etcd --runs=0 --cluster=existing --endpoints=127.0.0.1:1");

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("would compact");
  }

  @Test
  @Tag("scheduled")
  void aCampaignFailsUntilItsDifferencesAreAccepted() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("gate.yaml"),
            "matrix: {same-answers-as: paxos, cluster: simulated, nodes: 1, deviation: "
                + WATCH_BUG
                + "}");

    Ran first = run("campaign", file.toString(), "--seed=1", "--out=" + directory);
    assertThat(first.status()).as(first.out() + first.err()).isEqualTo(1);

    Files.write(
        directory.resolve("accepted.yaml"),
        Pattern.compile("F-\\w{8}")
            .matcher(first.out())
            .results()
            .map(id -> id.group() + ": known")
            .distinct()
            .toList());
    Ran second = run("campaign", file.toString(), "--seed=2", "--out=" + directory);
    assertThat(second.status()).as(second.out() + second.err()).isZero();
    assertThat(first.out()).doesNotContain("shrink");
    assertThat(second.out()).contains("accepted finding").doesNotContain("not seen");
  }

  private Ran compare(String options) {
    return run(("compare --seed=1 --out=" + directory + " " + options).split(" "));
  }

  private AnswerComparison answers() throws IOException {
    return requireNonNull(
        SystemComparison.read(directory.resolve("latest/compare.json")).answers());
  }
}
