package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

  private static final String TEXT = "name: Prüfung\n";

  @TempDir Path directory;

  @Test
  void utf8IsReadWithAndWithoutAMark() throws IOException {
    assertThat(TextFile.read(saved(TEXT, StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TextFile.read(saved('\uFEFF' + TEXT, StandardCharsets.UTF_8))).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16IsDetectedByItsByteOrderMark(String encoding) throws IOException {
    assertThat(TextFile.read(saved('\uFEFF' + TEXT, Charset.forName(encoding)))).isEqualTo(TEXT);
  }

  @Test
  void aMistypedNameIsAnsweredWithTheFileThatIsThere() throws IOException {
    Files.createFile(directory.resolve("store.yaml"));
    Path mistyped = directory.resolve("stroe.yaml");
    assertThat(TextFile.notFoundMessage(mistyped))
        .isEqualTo("there is no file " + mistyped + "; did you mean 'store.yaml'?");
    assertThat(TextFile.notFoundMessage(directory.resolve("another/place.yaml")))
        .endsWith("place.yaml");
  }

  @Test
  void anotherEncodingIsRefusedWithThePlace() throws IOException {
    Path file = saved("nodes: 3\n" + TEXT, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.read(file))
        .isInstanceOf(TextFile.UnreadableException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("is not valid UTF-8")
        .hasMessageContaining("line 2")
        .hasMessageContaining("0xfc");
  }

  @Test
  void aDirectoryIsNoFile() {
    assertThatThrownBy(() -> TextFile.read(directory))
        .isInstanceOf(TextFile.UnreadableException.class)
        .hasMessageContaining("is a directory");
  }

  @Test
  void aMissingFileThrowsNoSuchFileException() {
    assertThatThrownBy(() -> TextFile.read(directory.resolve("none")))
        .isInstanceOf(NoSuchFileException.class);
  }

  private Path saved(String text, Charset encoding) throws IOException {
    return Files.write(directory.resolve("file"), text.getBytes(encoding));
  }
}
