package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Follows a finding through the recipes in {@code docs/ci}, with a directory for each machine. */
@Tag("scheduled")
class CiRecipesIT {

  private static final Path ROOT = Path.of("..").toAbsolutePath();
  private static final List<Integer> SHARDS = List.of(1, 2);

  @TempDir Path directory;
  private DocumentedProject worker;
  private DocumentedProject merger;

  @BeforeEach
  void createTheMachines() throws Exception {
    worker = DocumentedProject.empty(Files.createDirectory(directory.resolve("worker")));
    merger = DocumentedProject.empty(Files.createDirectory(directory.resolve("merger")));
    shell(
        worker,
        0,
        """
        mkdir chaos ../merger/shards
        echo '#!/bin/sh' >chaos/build.sh
        chmod +x chaos/build.sh
        echo '{cluster: simulated, deviation: acknowledge-before-flush, workload: set, nodes: 1, rate: 50,
          duration: 4s, every: 1s, fault-duration: 300ms, seeds: [1, 2], matrix: {faults: ["kill:all"]}}' >chaos/nightly.yaml
        """);
  }

  @Test
  void gitHubMergesACampaign() throws Exception {
    uploadShards("campaign chaos/nightly.yaml");

    assertPublished(action(merger, "campaign merge shards/* --keep 14 --keep-size 2GB", true, 1));
    assertThat(merger.directory().resolve("summary")).content().contains("INVALID");
    shell(merger, 254, actionStep("campaign missing.yaml", false));
    assertThat(merger.directory().resolve("output")).hasContent("exit-code=254");
  }

  @Test
  void gitHubMergesAHuntWithoutTheSystem() throws Exception {
    buildTheStore("-DMAX_REQUESTS=20");
    shell(worker, 0, "touch upload-unmasked ../merger/upload-unmasked");
    uploadShards("\nhunt --system kv.yaml --seed 1 --runs 1 --recovery 1s");
    FileTree.delete(worker.directory());

    Path artifact = action(merger, "hunt merge shards/*", true, 1);

    assertThat(names(artifact))
        .contains("hunt.json", "12%3A30%3F")
        .filteredOn("report.html"::equals)
        .as("the run, the replay that named its finding, and the copy in the state")
        .hasSize(3);
    assertThat(merger.directory().resolve("summary")).content().contains("INVALID");
    assertThat(merger.directory().resolve("hunt-regressions.txt")).content().contains("# build ");
    shell(merger, 1, "rm -r shards/*/2*; ./faultline hunt merge shards/* --out without-runs");
  }

  @Test
  void gitHubPublishesNoBuild() throws Exception {
    buildTheStore("-DMAX_REQUESTS=20");

    Path artifact =
        action(worker, "hunt --system kv.yaml --seed 1 --runs 1 --recovery 1s", true, 1);

    assertThat(worker.directory().resolve("out/.faultline-builds")).isNotEmptyDirectory();
    assertThat(names(artifact)).contains("report.html").doesNotContain(".faultline-builds");
  }

  @Test
  void gitHubUploadsAShardThatItsTimeLimitHasStopped() throws Exception {
    shell(
        worker,
        0,
        """
        sed -i "s/seeds: .1, 2./seeds: 1000/" chaos/nightly.yaml
        %s &
        until grep -qs INVALID out/2*/runs/2*/run.json; do sleep 0.1; done
        kill $!
        wait $! || [ $? -gt 2 ]
        mv "$(sed -n s/^upload=//p output)" ../merger/shards/shard-1
        """
            .formatted(actionStep("campaign chaos/nightly.yaml --shard 1/2", false).strip()));

    action(merger, "campaign merge shards/*", true, 1);
  }

  @Test
  void aHuntWithoutFindingsPassesOnlyWithAllShards() throws Exception {
    buildTheStore("-DATOMIC");
    uploadShards(
        "hunt --system kv.yaml --seed 1 --runs 1 --faults pause --every 1s --fault-duration 200ms --duration 4s --without power-loss");
    shell(worker, 0, "cp kv.yaml ../merger"); // Checked out, but not built.
    FileTree.delete(worker.directory());

    shell(merger, 0, "./faultline hunt merge shards/*");
    shell(merger, 2, "./faultline hunt merge shards/shard-1");
  }

  @Test
  void gitLabMergesACampaign() throws Exception {
    JsonNode recipe = new YAMLMapper().readTree(recipe("gitlab-ci.yml"));
    for (int shard : SHARDS) {
      shell(
          worker,
          0,
          "CI_COMMIT_SHORT_SHA=abc CI_NODE_TOTAL=2 CI_NODE_INDEX="
              + shard
              + "\n"
              + lines(recipe.at("/faultline-shard/script")));
    }
    transfer(lines(recipe.at("/faultline-shard/artifacts/paths")));

    assertThat(names(merger.directory())).doesNotContain("data");
    shell(merger, 1, lines(recipe.at("/faultline-merge/script")));

    assertPublished(
        merger.directory().resolve(lines(recipe.at("/faultline-merge/artifacts/paths"))));
  }

  @Test
  void jenkinsMergesACampaign() throws Exception {
    String recipe = recipe("Jenkinsfile");
    for (int shard : SHARDS) {
      shell(
          worker,
          0,
          "commit=abc shards=2 shard="
              + shard
              + "\n"
              + find(recipe, "(?s)sh \"{3}(.*?)\"{3}").replace("\\$", "$"));
    }
    assertThat(worker.directory().resolve("shard-failed")).doesNotExist();
    transfer(find(recipe, "includes: '(.*?)'"));

    shell(merger, 1, find(recipe, "script: '(.*)'"));
    shell(merger, 0, find(recipe, "sh '(cp .*)'"));

    assertPublished(merger.directory().resolve(find(recipe, "archiveArtifacts '(\\w+)")));
  }

  @Test
  void kubernetesMergesACampaign() throws Exception {
    String recipe =
        recipe("kubernetes.yaml").replace("/results/", "../merger/").replace("/4", "/2");
    for (int shard : SHARDS) {
      shell(
          worker,
          0,
          "COMMIT=abc JOB_COMPLETION_INDEX="
              + (shard - 1)
              + "\n"
              + find(recipe, "(?s)(chaos/build.sh.*?)resources:"));
    }

    shell(
        merger,
        1,
        "PATH=.:$PATH\n"
            + find(recipe, "(?s)(faultline campaign merge.*?)apiVersion").replace("\n#", "\n"));

    assertPublished(merger.directory().resolve("faultline-results/latest").toRealPath());
    assertThat(merger.directory().resolve("shards")).doesNotExist();
  }

  /** Builds a store with a data file whose name GitHub rejects. */
  private void buildTheStore(String flags) throws Exception {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    shell(
        worker,
        0,
        """
        cp '%s'/harness/src/test/resources/confirm/kv.* .
        echo 'files: {"12:30?": text}' >>kv.yaml
        cc -o kv kv.c %s
        """
            .formatted(ROOT, flags));
  }

  private void uploadShards(String command) throws Exception {
    for (int shard : SHARDS) {
      Path artifact = action(worker, command + "\n--shard " + shard + "/2", false, 0);
      Files.move(artifact, merger.directory().resolve("shards/shard-" + shard));
      FileTree.delete(worker.directory().resolve("out"));
    }
  }

  /** Runs the action's script, and returns the directory that it would upload. */
  private static Path action(
      DocumentedProject machine, String command, boolean failOnVerdict, int status)
      throws Exception {
    shell(machine, status, actionStep(command, failOnVerdict));
    Path artifact =
        Path.of(find(Files.readString(machine.directory().resolve("output")), "upload=(.*)"));
    assertThat(String.join("/", names(artifact))).doesNotContainPattern("[\":<>|*?\r\n]");
    return artifact;
  }

  private static String actionStep(String command, boolean failOnVerdict) {
    return """
    rm -f output
    [ ! -e upload-unmasked ] || export FAULTLINE_UPLOAD_UNMASKED=true
    export RUNNER_TEMP="$PWD" GITHUB_OUTPUT=output GITHUB_STEP_SUMMARY=summary OUT=out
    COMMAND='%s' FAIL_ON_VERDICT=%s bash '%s/.github/actions/faultline/run.sh' ./faultline
    """
        .formatted(command, failOnVerdict, ROOT);
  }

  private void transfer(String pattern) throws Exception {
    shell(worker, 0, "tar cf - " + pattern + " | tar xf - -C ../merger; rm -r shards");
  }

  private static void assertPublished(Path results) throws IOException {
    assertThat(results.resolve("junit.xml")).content().contains("<failure");
    assertThat(names(results))
        .filteredOn("report.html"::equals)
        .as("each shard's run, and the replay that named its finding")
        .hasSize(2 * SHARDS.size());
  }

  private static List<String> names(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  private static String recipe(String name) throws IOException {
    return Files.readString(ROOT.resolve("docs/ci").resolve(name))
        .replace("/tmp/faultline/docs", ROOT + "/docs")
        .replace("/tmp/faultline/", "./");
  }

  private static String lines(JsonNode list) {
    return list.valueStream().map(JsonNode::asString).collect(Collectors.joining("\n"));
  }

  private static String find(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  private static void shell(DocumentedProject machine, int status, String script) throws Exception {
    Ran ran = machine.follow(script);
    assertThat(ran.status()).as("%s%n%s", script, ran.said()).isEqualTo(status);
  }
}
