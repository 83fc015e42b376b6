package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlantedBugTest {

  private static Stream<Map.Entry<String, PlantedBug>> all() throws IOException {
    return PlantedBug.all().entrySet().stream();
  }

  /** Who changes the server moves the bugs along. */
  @ParameterizedTest
  @MethodSource("all")
  void changesTheSourceInOnePlace(Map.Entry<String, PlantedBug> bug) throws IOException {
    PlantedBug planted = bug.getValue();
    assertThat(planted.patchedSource(bug.getKey()))
        .isEqualTo(Files.readString(planted.file()).replace(planted.text(), planted.replacement()))
        .isNotEqualTo(Files.readString(planted.file()));
    assertThat(planted.reportUrl()).startsWith("https://");
  }

  @Test
  void isRefusedByNameWhereItsTextIsNotThereOnce() throws IOException {
    Path file = PlantedBug.all().firstEntry().getValue().file();
    assertThatThrownBy(() -> new PlantedBug("", "", file, "no such text", "").patchedSource("lost"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("lost")
        .hasMessageContaining("no match");
    assertThatThrownBy(() -> new PlantedBug("", "", file, "return", "").patchedSource("twice"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("several matches");
  }
}
