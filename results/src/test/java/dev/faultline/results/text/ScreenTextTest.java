package dev.faultline.results.text;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScreenTextTest {

  @Test
  void aLongListIsCutAfterItsFirstNumbers() {
    String numbers =
        IntStream.rangeClosed(1, 110).mapToObj(Integer::toString).collect(joining(", "));
    assertThat(ScreenText.withoutLongLists("lost " + numbers + " at 3 s"))
        .isEqualTo("lost 1, 2, 3, 4, 5, … 105 more at 3 s");
    assertThat(ScreenText.withoutLongLists("read [" + numbers.replace(" ", "") + "] late"))
        .isEqualTo("read [1,2,3,4,5,… 105 more] late");
    assertThat(ScreenText.withoutLongLists("read [1,2,3,4,5,6] late"))
        .isEqualTo("read [1,2,3,4,5,6] late");
  }

  @Test
  void listsWordsAsASentenceDoes() {
    assertThat(ScreenText.joinWithAnd(List.of())).isEmpty();
    assertThat(ScreenText.joinWithAnd(List.of("kill"))).isEqualTo("kill");
    assertThat(ScreenText.joinWithAnd(List.of("kill", "pause", "slow")))
        .isEqualTo("kill, pause and slow");
  }

  @Test
  void laterLinesStandUnderTheText() {
    assertThat(ScreenText.wrap("  also  ", "one  two\nthree four", 16))
        .containsExactly("  also  one two", "        three", "        four");
  }

  @Test
  void keepsTogetherWhatIsMarked() {
    String text = "broken by " + ScreenText.nonBreaking("2 kills");

    assertThat(ScreenText.wrap("", text, 12)).containsExactly("broken by", "2 kills");
    assertThat(ScreenText.withPlainSpaces(text)).isEqualTo("broken by 2 kills");
  }

  @Test
  void breaksLongWordsOnlyOnRequest() {
    assertThat(ScreenText.wrap("", "see results/runs/latest now", 10))
        .containsExactly("see", "results/runs/latest", "now");
    assertThat(ScreenText.hardWrap("see results/runs/latest now", 10))
        .containsExactly("see", "results/ru", "ns/latest", "now");
  }

  @Test
  void putsARemarkBeneathALineThatHasNoRoomForIt() {
    assertThat(ScreenText.withRemark("read", "n1 paused", 100)).containsExactly("read   n1 paused");
    assertThat(ScreenText.withRemark("read", "", 100)).containsExactly("read");
    assertThat(ScreenText.withRemark("r".repeat(95), "n1 paused", 100))
        .containsExactly("r".repeat(95), "        n1 paused");
  }

  @Test
  void foldsARowOfATableAndKeepsItsBlanks() {
    assertThat(ScreenText.fold("  #1   0.000 – 1.000 s  read  x", 100))
        .containsExactly("  #1   0.000 – 1.000 s  read  x");
    assertThat(ScreenText.fold("  #1   0.000 – 1.000 s  read  x", 24))
        .containsExactly("  #1   0.000 – 1.000 s", "        read  x");
    assertThat(ScreenText.fold("results/runs/latest", 10)).containsExactly("results/runs/latest");
  }

  @Test
  void breaksWhatBelongsTogetherIfALineHasNoRoomForIt() {
    assertThat(ScreenText.wrap("", ScreenText.nonBreaking("after kill 1.2 s"), 10))
        .containsExactly("after kill", "1.2 s");
  }

  @Test
  void countsColumnsAsATerminalDoes() {
    assertThat(ScreenText.displayWidth("nacht")).isEqualTo(5);
    assertThat(ScreenText.displayWidth("ü")).isEqualTo(1);
    assertThat(ScreenText.displayWidth("夜間")).isEqualTo(4);
    assertThat(ScreenText.displayWidth("e\u0301")).isEqualTo(1);
  }
}
