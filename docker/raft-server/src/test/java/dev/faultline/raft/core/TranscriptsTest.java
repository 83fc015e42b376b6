package dev.faultline.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raft as conversations: {@code src/test/resources/transcripts} has commands, and below each what
 * the nodes then say and do. They are there to be read, and a node that says something else fails
 * the build. {@code -Dtranscripts.write=true} writes down what is said now.
 *
 * <p>An entry is written as its index, its term and what it does: {@code 3/1 x}. A message that
 * gets lost has an {@code x} in its arrow.
 */
class TranscriptsTest {

  private static final Path TRANSCRIPTS = Path.of("src", "test", "resources", "transcripts");

  /** Ends the commands; what follows up to an empty line is said. */
  private static final String SAID = "----";

  @ParameterizedTest
  @ValueSource(strings = {"elections", "replication", "snapshots", "members"})
  void nodesMatchTheTranscript(String name) throws IOException {
    Path file = TRANSCRIPTS.resolve(name + ".txt");
    String written = Files.readString(file);
    String said = again(written.lines().toList());
    if (Boolean.getBoolean("transcripts.write")) {
      Files.writeString(file, said);
    }
    assertThat(said).isEqualTo(written);
  }

  private static String again(List<String> transcript) {
    Conversation conversation = new Conversation();
    List<String> lines = new ArrayList<>();
    List<String> said = new ArrayList<>();
    boolean answers = false;
    for (String line : transcript) {
      if (line.isEmpty()) {
        answers = false;
      }
      if (answers) {
        continue; // It is said anew.
      }
      lines.add(line);
      if (line.equals(SAID)) {
        answers = true;
        lines.addAll(said);
        said.clear();
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        said.addAll(conversation.after(line));
      }
    }
    assertThat(said).as("said after the last " + SAID).isEmpty();
    return String.join("\n", lines) + "\n";
  }
}
