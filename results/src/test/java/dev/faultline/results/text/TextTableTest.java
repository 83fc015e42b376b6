package dev.faultline.results.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {

  @Test
  void setsNumbersToTheRightAndWordsToTheLeft() {
    assertThat(
            ScreenText.align(
                "  ",
                List.of(
                    List.of("9.5", "–", "10.25 s", "", "read", "ok"),
                    List.of("10.125", "–", "?", "", "write", "info"))))
        .containsExactly("     9.5 – 10.25 s  read   ok", "  10.125 –       ?  write  info");
  }

  @Test
  void noRowsAreNoLines() {
    assertThat(ScreenText.align("", List.of())).isEmpty();
  }

  @Test
  void sideBySideACellGoesOnInTheLineBelow() {
    SideBySideTable<String> table = new SideBySideTable<>(List.of("raft", "etcd"), name -> name);
    table.section("figures");
    table.row("ok", name -> name.equals("raft") ? "1" : "a cell that goes on in the line below it");
    table.section("not on a screen", false);
    table.row("more", name -> "2");
    assertThat(table.lines(60))
        .containsExactly(
            "                        raft               etcd",
            "  figures",
            "    ok                  1                  a cell that goes",
            "                                           on in the line",
            "                                           below it");
    assertThat(table.sections()).hasSize(2);
  }
}
