package dev.faultline.results.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Text stays text in Markdown and in XML, and verdicts get their colours. */
class MarkupTest {

  @Test
  void markdownShowsWhatWasWritten() {
    assertThat(MarkdownDocument.tableOf(List.of("a", "b"), List.of(List.of("x|y", "[1]\n*"))))
        .isEqualTo("| a | b |\n|---|---|\n| x\\|y | \\[1\\] \\* |\n");
  }

  @Test
  void xmlGetsNothingThatItCannotHold() {
    assertThat(MarkupWriter.escaped("a\u0007\tb\ud800é")).isEqualTo("a\\u0007\tb\\ud800é");
  }

  @Test
  void coloursTheWordsOfVerdictsAlone() {
    assertThat(new ScreenStyle(80, true).colourVerdicts("INVALID 1, VALID 2, INVALIDATED"))
        .isEqualTo("\u001b[1;31mINVALID\u001b[0m 1, \u001b[1;32mVALID\u001b[0m 2, INVALIDATED");
  }
}
