package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** No option destroys a file of the user. Every option that names a path must be listed here. */
class NamedOutputsTest {

  private static final String SHORT =
      " --cluster simulated --faults none --duration 2s --seed 1 --progress none";

  /** A stale read of a list, which is drawn as a cycle. */
  private static final String HISTORY =
      """
      0 invoke txn [[:append 1 1]]
      0 ok txn [[:append 1 1]]
      1 invoke txn [[:r 1 nil]]
      1 ok txn [[:r 1 []]]
      """;

  private static final Set<String> INPUTS =
      Set.of(
          "--accepted",
          "--against",
          "--chaos-file",
          "--commands",
          "--file",
          "--mapping",
          "--old-program",
          "--plan",
          "--plugin",
          "--program",
          "--ssh-config",
          "--system");

  /** These get a directory with a new name for each result, and the pointer {@code latest}. */
  private static final Set<String> PARENTS_OF_NEW_DIRECTORIES =
      Set.of(
          "run --out",
          "shrink --out",
          "explain --out",
          "inspect --out",
          "confirm --out",
          "campaign --out",
          "campaign merge --out",
          "compare --out",
          "doctor --out");

  /** These share their code with an option in {@link #OUTPUTS}, or have a test of their own. */
  private static final Set<String> TESTED_ELSEWHERE =
      Set.of("inspect --events", "report --svg", "campaign table --into", "init --project");

  /** A command that writes {@code file} because of {@code option}. {@code @} is the directory. */
  record Output(String option, String file, String command) {}

  static final List<Output> OUTPUTS =
      Stream.concat(
              Stream.of(
                  new Output("run --events", "out/e", "run --out @/runs --events @/out/e" + SHORT),
                  new Output("check --export", "out/h", "check @/history --export @/out/h"),
                  new Output(
                      "check --svg",
                      "out/G-single-item-realtime-1.svg",
                      "check @/history --svg @/out"),
                  new Output("report", "history.html", "report @/history"),
                  new Output("jar --out", "out/a.jar", "jar @ --out @/out/a.jar"),
                  new Output(
                      "hunt --regressions",
                      "out/r",
                      "hunt --runs 1 --out @/runs --regressions @/out/r" + SHORT),
                  new Output(
                      "hunt merge --regressions",
                      "out/r",
                      "hunt merge @/shard --out @/runs --regressions @/out/r"),
                  new Output(
                      "hunt merge --out", "out/hunt.json", "hunt merge @/shard --out @/out")),
              Stream.of(
                      "hunt.json",
                      "hunt-runs.ndjson.gz",
                      "series-observations.json",
                      "code.txt",
                      "other-runs.txt",
                      "crash-points.txt",
                      "hunt.html",
                      "summary.md",
                      "junit.xml")
                  .map(name ->
                      new Output("hunt --out", "out/" + name, "hunt --runs 1 --out @/out" + SHORT)))
          .toList();

  @TempDir Path directory;

  @BeforeEach
  void writeInputs() throws IOException {
    Files.createDirectory(directory.resolve("out"));
    Files.writeString(directory.resolve("history"), HISTORY);
    Files.writeString(directory.resolve("A.java"), "class A {}");
  }

  @Test
  void everyOptionThatNamesAPathIsListed() {
    Set<String> unlisted = new TreeSet<>();
    Main.commandLine().getSubcommands().values().stream()
        .filter(command -> !Set.of("bench", "evidence").contains(command.getCommandName()))
        .forEach(command -> addPathOptions(command, "", unlisted));

    OUTPUTS.forEach(output -> unlisted.remove(output.option));
    unlisted.removeAll(PARENTS_OF_NEW_DIRECTORIES);
    unlisted.removeAll(TESTED_ELSEWHERE);
    assertThat(unlisted).as("an output must be written through OutputFile").isEmpty();
  }

  private static void addPathOptions(CommandLine command, String parent, Set<String> options) {
    String name = parent + command.getCommandName() + " ";
    for (OptionSpec option : command.getCommandSpec().options()) {
      if ((List.of(option.auxiliaryTypes()).contains(Path.class)
              || option.paramLabel().matches(".*(FILE|DIR|PATH).*"))
          && !INPUTS.contains(option.longestName())) {
        options.add(name + option.longestName());
      }
    }
    command.getSubcommands().values().forEach(each -> addPathOptions(each, name, options));
  }

  @Tag("nightly")
  @ParameterizedTest
  @FieldSource("OUTPUTS")
  void aFileOfTheUserIsKeptAndACommandCanBeRepeated(Output output) throws IOException {
    if (output.command.contains("@/shard")) {
      run("hunt --runs 1 --out @/shard" + SHORT);
    }
    Path file = directory.resolve(output.file);
    for (String content : List.of("never lose this\n", HISTORY)) {
      Files.writeString(file, content);
      Ran refused = run(output.command);
      assertThat(file).hasContent(content);
      assertThat(refused.err()).contains(file.toString());
      if (!output.option.endsWith("--svg")) { // The names of diagrams depend on the result.
        assertThat(refused.status()).isEqualTo(254);
        assertThat(directory.resolve("runs")).doesNotExist();
        assertThat(file.resolveSibling("latest")).doesNotExist();
      }
    }

    Files.delete(file);
    for (int i = 0; i < 2; i++) {
      Ran ran = run(output.command);
      assertThat(ran.status()).as(ran.err()).isBetween(0, 2);
      assertThat(ran.err()).doesNotContain("faultline:");
    }
  }

  @Tag("nightly")
  @Test
  void aHuntContinuesInADirectoryThatWasCopiedWithoutHiddenFiles() throws IOException {
    String hunt =
        "hunt --runs 6 --seed 1 --deviation half-quorum --faults partition --progress none"
            + " --out @/out";
    assertThat(run(hunt).status()).isEqualTo(1);
    try (var records = Files.newDirectoryStream(directory.resolve("out"), ".*.faultline")) {
      for (Path record : records) {
        Files.delete(record);
      }
    }
    assertThat(directory.resolve("out/other-runs.txt")).exists();

    assertThat(run(hunt).status()).isEqualTo(1);
  }

  @Test
  void anExportIsNotReplacedWhileItIsTheInput() throws IOException {
    run("check @/history --export @/out/h");
    String exported = Files.readString(directory.resolve("out/h"));

    assertThat(run("check @/out/h --export @/out/../out/h").err()).contains("is an input");
    assertThat(directory.resolve("out/h")).hasContent(exported);
  }

  @Test
  void regressionsAreNotAppendedToAnInput() throws IOException {
    Files.writeString(directory.resolve("accepted"), "# None yet.\n");

    assertThat(run("hunt --out @/out --accepted @/accepted --regressions @/accepted").err())
        .contains("is an input");
  }

  private Ran run(String command) {
    return CommandLineFixture.run(
        Stream.of(command.split(" "))
            .map(word -> word.replace("@", directory.toString()))
            .toArray(String[]::new));
  }
}
