package dev.faultline.harness.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class OmissionsTest {

  @TempDir Path directory;

  private Omissions of(String keys, String... addedByHunt) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "kv", ".yaml"),
            """
            name: kv
            program: sh
            peers: direct
            http:
              read: GET /{key}
              write: PUT /{key} {value}
            """
                + keys);
    Scenario scenario =
        Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString()));
    return Omissions.of(scenario, scenario.faults().requestedKinds(), List.of(addedByHunt));
  }

  @Test
  void theSuggestedLineEnablesTheChecks() throws IOException {
    Omissions before = of("");
    Omissions after = of("  " + before.notChecked().getFirst().remedy().split("'", -1)[3]);

    assertThat(before.notChecked().getFirst().subject())
        .contains("one leader per term", "followers catch up");
    assertThat(before.notInjected())
        .extracting(Omission::subject)
        .contains("membership changes", "faults aimed at the leader");
    assertThat(after.lines()).noneMatch(line -> line.contains("status"));
  }

  @Test
  void theSuggestedLinesEnableTheFaults() throws IOException {
    List<String> subjects = List.of("membership changes", "lag that forces a snapshot");
    String lines =
        of("").notInjected().stream()
            .filter(each -> subjects.contains(each.subject()))
            .map(each -> each.remedy().split("'", -1)[1].replace(": N", ": 100"))
            .collect(Collectors.joining("\n"));

    assertThat(of(lines).notInjected())
        .extracting(Omission::subject)
        .doesNotContainAnyElementsOf(subjects);
  }

  @Test
  void theSuggestedRequestEnablesAWorkload() throws IOException {
    String line = of("").notChecked().getLast().remedy().split("'", -1)[3];

    assertThat(line).startsWith("append:");
    assertThat(of("  " + line).lines()).noneMatch(each -> each.contains("append"));
  }

  @Test
  void theProgressCheckIsListedUntilHuntsUseIt() throws IOException {
    String status = "  status: {request: GET /s, role: /r, leader: leader, term: /t}\n";

    assertThat(of(status).lines()).anyMatch(line -> line.contains("healthy majority"));
    assertThat(of(status + "replication: consensus").lines())
        .noneMatch(line -> line.contains("healthy majority"));
  }

  @Test
  void optingOutIsReported() throws IOException {
    assertThat(
            of("  status: {request: GET /s, applied: /a}\nreplication: asynchronous\nskip-checks: catch-up")
                .lines())
        .contains(
            "  one leader per term, terms never decrease: only with 'replication: consensus'",
            "  replicas agree during the run: under 'status', add 'hash: /hash'",
            "  followers catch up: remove catch-up from 'skip-checks'");
  }

  @Test
  void aSingleNodeGetsNoAdviceOnReplication() throws IOException {
    assertThat(String.join("\n", of("run: {nodes: 1, faults: [kill]}").lines()))
        .contains("pause")
        .doesNotContain("leader", "member", "kill");
  }

  @Test
  void aFaultThatTheHuntAddsNeedsNoOption() throws IOException {
    assertThat(of("", "corrupt").notInjected())
        .contains(new Omission("corrupt", "enabled, but in no run so far"));
  }
}
