package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pages of {@code docs/findings} that name a seed of a simulated run show what that run says today.
 * A change of the simulation gives seeds other histories; then a page needs another seed.
 */
@Tag("nightly")
@Tag("deterministic")
class WrittenFindingsIT {

  private static final Path HOME = Path.of(System.getProperty("faultline.home"));

  private static final Pattern RUN_AND_HEADLINE =
      Pattern.compile("```sh\n\\./faultline (run [^`]*)```[^`]*```text\n(INVALID .*)");

  private static final Pattern SEEDED =
      Pattern.compile("(?s)--system ([a-z-]+) .*--cluster simulated.*--seed");

  static List<Arguments> pages() throws IOException {
    List<Arguments> pages = new ArrayList<>();
    try (Stream<Path> files = Files.list(HOME.resolve("docs/findings"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        Matcher page = RUN_AND_HEADLINE.matcher(Files.readString(file));
        if (page.find() && isOfAJavaServer(page.group(1))) {
          pages.add(Arguments.of(file.getFileName(), page.group(1), page.group(2)));
        }
      }
    }
    return pages;
  }

  /** What a seed leads to with other programs depends on the build that the machine has. */
  private static boolean isOfAJavaServer(String command) throws IOException {
    Matcher seeded = SEEDED.matcher(command);
    return seeded.find()
        && Files.readString(
                HOME.resolve("harness/systems/%1$s/%1$s.yaml".formatted(seeded.group(1))))
            .contains("{java}");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pages")
  @Tag("scheduled")
  void theSeedShowsIt(Path page, String command, String headline, @TempDir Path runs)
      throws Exception {
    List<String> words = new ArrayList<>(List.of(command.strip().split("[\\s\\\\]+")));
    words.addAll(List.of("--progress=none", "--out=" + runs));
    var run = HarnessProcess.toItsEnd(words);
    assertThat(run.status()).as("%s: %s", page, run.screen()).isEqualTo(1);
    assertThat(run.screen()).containsIgnoringWhitespaces(headline);
  }
}
