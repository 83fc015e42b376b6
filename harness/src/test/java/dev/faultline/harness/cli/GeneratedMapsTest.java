package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks every sequence of three updates of a map, with every combination of previous values. */
class GeneratedMapsTest {

  /** The arguments are the function, the value, the result and the time. */
  enum Layout {
    NULL_RESULTS("{`client`:0,`op`:`%s`,`value`:%s,`result`:%s,`call`:%4$d1,`return`:%4$d2}"),
    OMITTED_RESULTS(NULL_RESULTS.format),
    EVENTS(
        "{`process`:0,`type`:`invoke`,`f`:`%1$s`,`value`:%2$s}\n"
            + "{`process`:0,`type`:`ok`,`f`:`%1$s`,`value`:%3$s}");

    private final String format;

    Layout(String format) {
      this.format = format;
    }

    /** Returns an update that leaves {@code value}. The number 0 stands for an absent key. */
    String update(int value, int previous, int time) {
      String line =
          format.formatted(
              value == 0 ? "delete" : "put",
              value == 0 ? null : value,
              previous == 0 ? null : previous,
              time);
      return (this == OMITTED_RESULTS ? line.replace("`result`:null,", "") : line).replace('`', '"')
          + "\n";
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void everyPreviousValueIsChecked(Layout layout) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int code = 0; code < 9 * 9 * 9; code++) {
      StringBuilder history = new StringBuilder();
      boolean isValid = true;
      int state = 0;
      for (int time = 1, rest = code; time < 4; time++, rest /= 9) {
        int previous = rest % 9 / 3;
        isValid &= previous == state;
        state = rest % 3;
        history.append(layout.update(state, previous, time));
      }
      // The last updates show how an absent key and a previous value are recorded.
      history.append(layout.update(0, state, 4) + layout.update(3, 0, 5) + layout.update(4, 3, 6));
      Path file = Files.writeString(directory.resolve("history"), history);

      var result = run("check", "--model", "map", file.toString());

      if (result.status() != (isValid ? 0 : 1)) {
        wrong.add(history + result.out());
      }
    }
    assertThat(wrong.stream().limit(1)).as("%d are wrong", wrong.size()).isEmpty();
  }

  @Test
  void aDeclaredModelIsFinal() throws IOException {
    String history = Layout.NULL_RESULTS.update(1, 0, 1) + Layout.NULL_RESULTS.update(2, 0, 2);
    String file = Files.writeString(directory.resolve("history"), history).toString();

    assertThat(run("check", "--model", "map", file).status()).isEqualTo(1);
    assertThat(run("check", "--model", "register", file).status()).isZero();
  }
}
