package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the output of {@code faultline check} for random files with an exhaustive search. */
final class OracleCheck {
  static final int HISTORIES = Integer.getInteger("faultline.oracle.files", 100);

  /**
   * An operation between two times. {@code step} returns the next state, or null if the result is
   * impossible.
   */
  record Interval<S>(int call, int end, boolean isKnown, Function<S, @Nullable S> step) {}

  private final Path file;
  private int valid;
  private int invalid;

  OracleCheck(Path directory) {
    file = directory.resolve("history");
  }

  /**
   * Tries every order that respects real time, with every subset of the operations whose outcome is
   * unknown.
   */
  static <S> boolean isLinearizable(S state, List<Interval<S>> operations) {
    int deadline =
        operations.stream().filter(Interval::isKnown).mapToInt(Interval::end).min().orElse(-1);
    for (int i = 0; i < operations.size(); i++) {
      List<Interval<S>> rest = new ArrayList<>(operations);
      Interval<S> next = rest.remove(i);
      S after = next.call() <= deadline ? next.step().apply(state) : null;
      if (after != null && isLinearizable(after, rest)) {
        return true;
      }
    }
    return deadline < 0;
  }

  /** Checks {@code text}, in which backticks stand for double quotes. */
  void expect(boolean isValid, String text, String... options) throws IOException {
    Files.writeString(file, text.replace('`', '"'));
    Ran ran =
        run(
            Stream.concat(Stream.of("check", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    assertThat(ran.err()).as(text).doesNotContain("faultline:");
    if (isValid && ran.status() == 2) {
      assertThat(ran.out())
          .as(text)
          .containsPattern("no (final )?read.* succeeded|nothing was tested");
      return;
    }
    assertThat(ran.out())
        .as(text)
        .startsWith(isValid ? "VALID" : "INVALID")
        .doesNotContain("bug in Faultline");
    if (isValid) {
      valid++;
    } else {
      assertThat(ran.out().lines()).as(text).hasSizeGreaterThan(1);
      invalid++;
    }
  }

  void assertBothVerdictsOccurred() {
    assertThat(List.of(valid, invalid)).allMatch(count -> count > HISTORIES / 25);
  }
}
