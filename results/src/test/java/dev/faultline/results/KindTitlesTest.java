package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KindTitlesTest {

  @Test
  void everyEnumOfKindsIsListed() throws IOException {
    Pattern declaration = Pattern.compile("enum (\\w+) implements Finding.Kind");
    List<String> declared = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../checkers/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        declaration
            .matcher(Files.readString(file))
            .results()
            .forEach(found -> declared.add(found.group(1)));
      }
    }
    assertThat(KindTitles.ALL.stream().map(Object::getClass).distinct().map(Class::getSimpleName))
        .containsExactlyInAnyOrderElementsOf(declared);
  }

  @Test
  void everyKindHasATitleThatIsTheSameInAllCheckers() throws NoSuchMethodException {
    for (Finding.Kind kind : KindTitles.ALL) {
      assertThat(kind.getClass().getMethod("title").isDefault()).as(kind.word()).isFalse();
      assertThat(kind.title()).matches("[A-Z][\\w -]+( \\([\\w-]+\\))?");
      assertThat(KindTitles.of(kind.word())).contains(kind.title());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          linearizable: stale-read | linearizable | Stale read
          transactions: G1a | transactions | Dirty read (G1a)
          rules: wrong-answer: >= # (debts) | rules | Rule violated: >= # (debts)
          logs: exited unasked | logs | Node crashed
          logs: exited unasked: java.io.IOException: full | logs | Node crashed: java.io.IOException: full
          logs: exited unasked: it had lost its power before | logs | Node crashed: it had lost its power before
          logs: exited unasked: one-vote | invariants | Invariant violated: one-vote
          logs: exited unasked: All nodes agree | invariants | Invariant violated: All nodes agree
          mine: value # was lost | mine | value # was lost
          """)
  void storedKindsAreShownByTheirTitles(String stored, String checker, String title) {
    FindingKind kind = FindingKinds.parse(stored);
    assertThat(kind.displayName()).isEqualTo(checker);
    assertThat(kind.title()).isEqualTo(title);
    assertThat(kind).hasToString(stored);
  }
}
