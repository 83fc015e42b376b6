package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Checks pairs of a correct and a faulty history, in the layouts of public recorders and in layouts
 * from which a model or a field could be guessed wrongly.
 */
class RecordersLayoutsTest {
  private static final String DIRECTORY = "src/test/resources/layouts/";
  private static final int REFUSED = 254;
  private static final List<String> VERDICTS = List.of("VALID", "INVALID", "UNKNOWN");

  @ParameterizedTest
  @CsvFileSource(
      resources = "/layouts/expected.tsv",
      delimiter = '\t',
      numLinesToSkip = 1,
      quoteCharacter = '`')
  void getsItsVerdictWithItsDeclarationAndNeverTheOppositeWithout(
      String file, @Nullable String options, @Nullable String declaration, String verdict) {
    assertThat(check(file, options, declaration)).startsWith(verdict);
    assertThat(check(file, options, null)).matches("(?s)(" + verdict + "|UNKNOWN|refused).*");
  }

  private static String check(String file, @Nullable String options, @Nullable String declaration) {
    String line =
        "check %s%s %s %s"
            .formatted(
                DIRECTORY,
                file,
                Objects.toString(options, ""),
                Objects.toString(declaration, "").replace("--mapping ", "--mapping " + DIRECTORY));
    var ran = run(line.strip().split(" +", -1));
    return (ran.status() == REFUSED ? "refused" : VERDICTS.get(ran.status()))
        + ran.out()
        + ran.err();
  }

  @Test
  void twoCommandsLeadFromAnUnknownFileToItsVerdict(@TempDir Path directory) throws IOException {
    String history = DIRECTORY + "req-res-time-bad.csv";
    var refusal = run("check", "--model", "register", history);
    assertThat(refusal.status()).isEqualTo(REFUSED);
    assertThat(refusal.err()).contains("check --mapping " + history + ".map.yaml " + history);

    Path mapping = Files.writeString(directory.resolve("m.yaml"), refusal.out());
    assertThat(run("check", "--mapping", mapping.toString(), history).err())
        .contains("replace the ?");

    Files.writeString(
        mapping, refusal.out().replace("result: ?", "result: none").replace("- ? ", "- "));
    assertThat(run("check", "--mapping", mapping.toString(), history).out()).startsWith("INVALID");
    assertThat(run("check", "--mapping", mapping.toString(), "--model", "map", history).err())
        .contains("the mapping declares the model register");
  }

  @Test
  void theFormerOptionNamesItsReplacement() {
    assertThat(run("check", "--member", "a=key", DIRECTORY + "table-ok.csv").err())
        .contains("--mapping");
  }
}
