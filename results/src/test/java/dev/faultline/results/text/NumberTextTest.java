package dev.faultline.results.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumberTextTest {

  @Test
  void countsThingsWithTheirNoun() {
    assertThat(NumberText.count(24_118)).isEqualTo("24,118");
    assertThat(NumberText.count(1, "kill")).isEqualTo("1 kill");
    assertThat(NumberText.count(3_000, "kill")).isEqualTo("3,000 kills");
  }

  @Test
  void roundsOnlyWhatIsLarge() {
    assertThat(NumberText.rounded(1.46)).isEqualTo("1.5");
    assertThat(NumberText.rounded(12.4)).isEqualTo("12");
    assertThat(NumberText.rounded(1_234.5678)).isEqualTo("1,235");
  }

  @Test
  void formatsTimesInSeconds() {
    assertThat(NumberText.seconds(12_402_300_000L)).isEqualTo("12.402");
    assertThat(NumberText.roundedSeconds(54_249_000_000L)).isEqualTo("54.2 s");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0 kB",
    "1400, 1.4 kB",
    "999600, 1.0 MB",
    "245000000, 245 MB",
    "1400000000000, 1.4 TB"
  })
  void formatsSizesInASuitableUnit(long bytes, String text) {
    assertThat(NumberText.bytes(bytes)).isEqualTo(text);
  }
}
