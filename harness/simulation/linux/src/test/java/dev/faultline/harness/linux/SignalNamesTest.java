package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SignalNamesTest {
  @ParameterizedTest
  @CsvSource({"SIGINT,2", "quit,3", "15,15", "SIGWINCH,28", "SIGRTMIN+3,37", "RTMAX-1,63"})
  void parsesNamesAndNumbers(String text, int signal) {
    assertThat(SignalNames.parse(text)).hasValue(signal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "65", "SIGNOPE", "SIGRTMAX+1"})
  void rejectsOtherText(String text) {
    assertThat(SignalNames.parse(text)).isEmpty();
  }
}
