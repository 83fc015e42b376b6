package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VariablesTest {

  private final Variables variables =
      new Variables(Map.of("TAG", "v2", "EMPTY", ""), new Warnings());

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "store:$TAG, store:v2",
    "store:${TAG}-slim, store:v2-slim",
    "${TAG:-latest}, v2",
    "${EMPTY:-latest}, latest",
    "'[${EMPTY-latest}]', []",
    "${OTHER-latest}, latest",
    "${OTHER:-${EMPTY:-${TAG}}}, v2",
    "'[${OTHER}]', []",
    "${TAG:+with-tag}, with-tag",
    "'[${EMPTY:+with-tag}]', []",
    "$(hostname) $1 ^ok$, $(hostname) $1 ^ok$",
    "${TAG:-{a}}, v2",
    "$$TAG costs $$1, $TAG costs $1",
    "${PREFIX:-/tmp/data}0:/var/data, /tmp/data0:/var/data"
  })
  void variablesAreFilledInAsInACompose(String written, String filled) {
    assertThat(variables.interpolate(written, "here")).isEqualTo(filled);
  }

  @ParameterizedTest
  @CsvSource({
    "${OTHER:?name a release}, here: the variable OTHER is required but not set: name a release",
    "${TAG, here: missing '}' in '${TAG'",
    "${1}, here: '${1}' is not a valid variable reference"
  })
  void errorsGiveTheirLocation(String written, String message) {
    assertThatThrownBy(() -> variables.interpolate(written, "here"))
        .isInstanceOf(UserError.class)
        .hasMessage(message);
  }

  @Test
  void deepNestingIsRefused() {
    assertThatThrownBy(
            () -> variables.interpolate("${A:-".repeat(20_000) + "}".repeat(20_000), "here"))
        .hasMessage("here: variables are nested more than 100 deep");
  }

  @Test
  void aFileHasALineForEach() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve(".env"),
            """
            # which release
            IMAGE=store:${TAG}   # the newest
            export QUOTED="two words # and a hash"
            PLAIN='$TAG'
            TAG
            UNKNOWN

            URL=http://a/#b
            AGAIN=$IMAGE
            """);
    assertThat(EnvFile.read(file, variables))
        .containsExactly(
            Map.entry("IMAGE", "store:v2"),
            Map.entry("QUOTED", "two words # and a hash"),
            Map.entry("PLAIN", "$TAG"),
            Map.entry("TAG", "v2"),
            Map.entry("URL", "http://a/#b"),
            Map.entry("AGAIN", "store:v2"));
  }
}
