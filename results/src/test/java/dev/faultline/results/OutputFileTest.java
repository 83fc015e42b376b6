package dev.faultline.results;

import static dev.faultline.results.OutputKind.EVENT_LOG;
import static dev.faultline.results.OutputKind.HISTORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void nameTheFile() {
    file = directory.resolve("out");
  }

  @Test
  void itsOwnFileIsReplacedEvenAfterTheDirectoryHasMoved() throws IOException {
    Path first = Files.createDirectory(directory.resolve("first"));
    write(first.resolve("out"), "one");
    write(first.resolve("out"), "two");
    Path second = Files.move(first, directory.resolve("second"));

    write(second.resolve("out"), "three");

    assertThat(second.resolve("out")).hasContent("three");
    assertThat(second.toFile().list()).containsExactlyInAnyOrder("out", ".out.faultline");
  }

  @Test
  void aCopyOrAnEditedFileIsTheUsers() throws IOException {
    write(file, "one");
    assertRefused(Files.copy(file, directory.resolve("copy")));
    assertRefused(Files.writeString(file, "eno"));
  }

  @Test
  void anotherKindOfOutputIsKept() throws IOException {
    OutputFile.of(file, EVENT_LOG).write("events");
    assertRefused(file);
  }

  @Test
  void anInputIsKeptUnderAnyName() throws IOException {
    write(file, "one");
    for (Path input :
        List.of(
            file,
            Files.createSymbolicLink(directory.resolve("symbolic"), file),
            Files.createLink(directory.resolve("hard"), file))) {
      assertThatThrownBy(() -> OutputFile.of(file, HISTORY, List.of(input)))
          .hasMessageContaining("is an input");
    }
  }

  @Test
  void aSymbolicLinkIsFollowedAndKept() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), file.getFileName());
    write(link, "one");
    write(link, "two");
    assertThat(link).isSymbolicLink();
    assertThat(file).hasContent("two");

    Files.writeString(file, "mine");
    assertRefused(link);
  }

  @Test
  void aHardLinkKeepsTheOldContent() throws IOException {
    write(file, "one");
    Path backup = Files.createLink(directory.resolve("backup"), file);
    write(file, "two");
    assertThat(backup).hasContent("one");
    assertRefused(backup);
  }

  @Test
  void anEmptyFileIsFilledAndKeepsItsPermissions() throws IOException {
    var ownerOnly = PosixFilePermissions.fromString("rw-------");
    write(Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly)), "one");
    assertThat(file).hasContent("one");
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(ownerOnly);
  }

  @Test
  void aFailedWriteChangesNothing() throws IOException {
    write(file, "one");
    OutputFile output = OutputFile.of(file, HISTORY);
    assertThatThrownBy(() ->
            output.write(out -> {
              out.write(new byte[100_000]);
              throw new IOException("broken");
            }))
        .hasMessage("broken");
    assertThat(file).hasContent("one");
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("out", ".out.faultline");
    output.write("two");
  }

  @Test
  void aFileThatAppearsDuringTheWorkIsKept() throws IOException {
    try (OutputFile.Draft draft = OutputFile.of(file, HISTORY).open()) {
      Files.writeString(file, "mine");
      assertThatThrownBy(draft::commit).isInstanceOf(StoredResultsException.class);
    }
    assertThat(file).hasContent("mine");
  }

  @Test
  void aDirectoryIsRefused() {
    assertThatThrownBy(() -> write(directory, "one")).isInstanceOf(StoredResultsException.class);
  }

  private static void write(Path path, String text) throws IOException {
    OutputFile.of(path, HISTORY).write(text);
  }

  private static void assertRefused(Path path) throws IOException {
    String before = Files.readString(path);
    assertThatThrownBy(() -> write(path, "new")).hasMessageContaining("move it away");
    assertThat(path).hasContent(before);
  }
}
