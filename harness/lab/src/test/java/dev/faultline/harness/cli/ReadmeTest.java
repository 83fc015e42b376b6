package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The commands and classes that the documentation names are there. Some commands are the lab's. */
class ReadmeTest {

  private static final Path ROOT = Path.of("..", "..");
  private static final CommandLine PARSER = Main.commandLine();

  /** A shell's word: quotes keep blanks together. */
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|[^\\s'\"])+");

  private static final Pattern QUOTED = Pattern.compile("`[^`\n]+`");
  private static final Pattern CLASS = Pattern.compile("\\b(?:[A-Z][a-z0-9]+){2,}\\b");

  private static final List<String> MODULES =
      List.of(
          "checkers",
          "docker/raft-server",
          "harness",
          "harness/cli",
          "harness/clusters",
          "harness/diagnosis",
          "harness/engine",
          "harness/junit",
          "harness/lab",
          "harness/series",
          "harness/system-model",
          "harness/simulation",
          "harness/simulation/linux",
          "harness/simulation/java",
          "nemeses",
          "results",
          "workloads");

  /** A command on a line of its own, which may go on in the next one, or within a sentence. */
  private static final Pattern COMMAND =
      Pattern.compile("(?m)^\\./faultline (?:.*\\\\\n)*.*|`\\./faultline [^`]*`");

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandShownIsUnderstood(String command) {
    String[] words =
        WORD.matcher(command)
            .results()
            .map(word -> word.group().replaceAll("['\"]", ""))
            .toArray(String[]::new);
    String[] arguments = Stream.of(words).skip(1).toArray(String[]::new);
    assertThatCode(() -> PARSER.parseArgs(arguments)).doesNotThrowAnyException();
    for (int i = 0; i + 1 < words.length; i++) {
      if (words[i].equals("-f")) {
        assertThat(ROOT.resolve(words[i + 1])).isRegularFile();
      }
    }
  }

  /** Leaves out what has a gap for the reader to fill in, and options of the reader's plugins. */
  static List<String> commands() throws IOException {
    List<String> commands = new ArrayList<>();
    for (Path page : pages()) {
      COMMAND
          .matcher(Files.readString(page))
          .results()
          .map(found -> found.group().replaceAll("`|\\\\\n|\\s+#.*| >.*", ""))
          .filter(command -> !command.contains("…") && !command.contains("--plugin"))
          .forEach(commands::add);
    }
    assertThat(commands).hasSizeGreaterThan(100);
    return commands;
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
    pages.add(ROOT.resolve("CONTRIBUTING.md"));
    pages.add(ROOT.resolve("ARCHITECTURE.md"));
    for (String directory : List.of("docs", "docker", "harness/systems")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
        files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
      }
    }
    return pages;
  }

  /** Names of libraries count too: whoever renames a class finds the pages that speak of it. */
  @Tag("nightly")
  @Test
  void everyClassThatTheMapNamesIsKnownToTheSources() throws IOException {
    Set<String> known = new HashSet<>(List.of("GenericContainer")); // The page says why not.
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          CLASS.matcher(Files.readString(file)).results().forEach(name -> known.add(name.group()));
        }
      }
    }
    for (String page :
        List.of("ARCHITECTURE.md", "docs/extending.md", "docs/reference/java-api.md")) {
      assertThat(QUOTED.matcher(Files.readString(ROOT.resolve(page))).results())
          .flatMap(
              quoted -> CLASS.matcher(quoted.group()).results().map(MatchResult::group).toList())
          .as(page)
          .isNotEmpty()
          .allMatch(known::contains);
    }
  }

  @Test
  void continuousIntegrationRunsBothCommandsOfTheFirstPage() throws IOException {
    assertThat(ROOT.resolve(".ci/run")).content().contains("./mvnw verify", "./faultline run");
    assertThat(ROOT.resolve("README.md")).content().contains("./mvnw verify", "./faultline run");
  }
}
