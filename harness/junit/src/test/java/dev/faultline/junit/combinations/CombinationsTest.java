package dev.faultline.junit.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the table of {@link CombinationsIT} without running it. */
class CombinationsTest {

  private static final Path PAGE = Path.of("../../docs/reference/combinations.md");

  @Test
  void theManualShowsTheTable() throws IOException {
    String expected = Files.readString(PAGE).replaceFirst("(?m)(^\\|.*\\n)+", table());
    if (Boolean.getBoolean("reference.write")) {
      Files.writeString(PAGE, expected);
    }

    assertThat(PAGE)
        .as("update the page with -Dreference.write=true")
        .content()
        .isEqualTo(expected)
        .contains(table());
  }

  @Test
  void everyRemedyLeadsToATestedCell() {
    assertThat(Cell.all().stream().flatMap(cell -> cell.remedy().stream()))
        .isNotEmpty()
        .allMatch(remedy -> remedy.alternative().isSupported());
  }

  @Test
  void thePairwiseSelectionHasEverySupportedPair() {
    assertThat(Cell.pairsOf(Cell.pairwise().stream())).isEqualTo(Cell.pairsOf(Cell.all().stream()));
  }

  private static String table() {
    StringBuilder table =
        new StringBuilder(
            line("System", column -> column == Column.JUNIT ? "JUnit" : "`" + column.word() + "`"));
    table.append(line("---", column -> "---"));
    for (Row row : Row.values()) {
      table.append(line(row.title, column -> clusters(row, column)));
    }
    return table.toString();
  }

  private static String line(String title, Function<Column, String> text) {
    return Stream.of(Column.values())
        .map(text)
        .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private static String clusters(Row row, Column column) {
    StringJoiner initials = new StringJoiner(" ").setEmptyValue("–");
    Cell.CLUSTERS.stream()
        .filter(cluster -> new Cell(row, column, cluster).isSupported())
        .forEach(cluster -> initials.add(cluster.name().substring(0, 1)));
    return initials.toString();
  }
}
