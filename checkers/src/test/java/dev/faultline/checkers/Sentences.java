package dev.faultline.checkers;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares headlines with {@code sentences.txt}, which lists them by kind. {@code
 * -Dsentences.write=true} adds new headlines to the file; review them before you commit. Delete the
 * file first to drop those that no test produces any more.
 */
public final class Sentences {

  private static final Path FILE = Path.of("src", "test", "resources", "sentences.txt");

  private Sentences() {}

  /** Asserts that {@code finding} is of {@code kind}, and says what the file has. */
  public static void check(Finding.Kind kind, Finding finding) {
    assertThat(finding.kind()).as(finding.claim()).isEqualTo(kind.word());
    if (finding.impossibleEvent() != null) {
      assertThat(finding.events()).as(finding.claim()).contains(finding.impossibleEvent());
    }
    check(kind, finding.claim());
  }

  /** Asserts the same of the first violation in {@code result}, which its summary tells. */
  public static void check(Finding.Kind kind, CheckResult result) {
    assertThat(result.violations()).as(result.summary()).isNotEmpty();
    Finding first = result.violations().getFirst();
    check(kind, first);
    assertThat(result.summary()).contains(first.claim());
  }

  /** Asserts that the file has {@code sentence} among those of {@code kind}. */
  public static synchronized void check(Finding.Kind kind, String sentence) {
    // Transactions and exits may have a more specific title than their kind.
    if (kind instanceof Anomaly || kind == LogsChecker.LogAnomaly.EXITED) {
      assertThat(sentence).matches("(?s)[A-Z][a-z -]+( \\([\\w-]+\\))?: .+");
    } else {
      assertThat(sentence).startsWith(kind.title() + ": ");
    }
    assertThat(sentence).doesNotContainPattern("process \\d");
    try {
      if (Boolean.getBoolean("sentences.write")) {
        add(kind.word(), sentence);
      }
      assertThat(read().getOrDefault(kind.word(), new TreeSet<>())).contains(sentence);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a sentence to those of this process and of others, in which test classes run too. */
  private static void add(String kind, String sentence) throws IOException {
    try (var lock = FileChannel.open(Path.of("target", "sentences.lock"), CREATE, WRITE);
        var _ = lock.lock()) {
      SortedMap<String, SortedSet<String>> all = read();
      if (all.computeIfAbsent(kind, _ -> new TreeSet<>()).add(sentence)) {
        StringBuilder text = new StringBuilder();
        all.forEach((word, sentences) -> {
          text.append(word).append('\n');
          sentences.forEach(each -> text.append("  ").append(each).append('\n'));
        });
        Files.writeString(FILE, text);
      }
    }
  }

  private static SortedMap<String, SortedSet<String>> read() throws IOException {
    SortedMap<String, SortedSet<String>> all = new TreeMap<>();
    SortedSet<String> ofKind = new TreeSet<>();
    for (String line : Files.exists(FILE) ? Files.readAllLines(FILE) : new TreeSet<String>()) {
      if (line.startsWith("  ")) {
        ofKind.add(line.substring(2));
      } else {
        ofKind = all.computeIfAbsent(line, _ -> new TreeSet<>());
      }
    }
    return all;
  }
}
