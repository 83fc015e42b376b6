package dev.faultline.harness.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.RootedPaths;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayerUnpackerTest {
  @TempDir Path directory;
  private Path root;
  private ImageTree tree;

  @BeforeEach
  void createTree() throws IOException {
    root = directory.resolve("root");
    tree = new ImageTree(root);
  }

  private void apply(TestTar layer) throws IOException {
    byte[] bytes = layer.toBytes();
    new LayerUnpacker(tree, 1 << 24)
        .apply(new ByteArrayInputStream(bytes), TestTar.digest(bytes), "layer");
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.skip(1).map(file -> root.relativize(file).toString()).toList();
    }
  }

  @Test
  void whiteoutsHideOnlyLowerLayers() throws IOException {
    apply(new TestTar().files("gone/a", "kept", "opaque/old", "opaque/sub/old"));
    apply(
        new TestTar()
            .files(
                ".wh.gone", "new", ".wh.new", "opaque/sub/new", "opaque/.wh..wh..opq", "no/.wh.x"));

    assertThat(files()).containsOnly("kept", "new", "opaque", "opaque/sub", "opaque/sub/new");
  }

  @Test
  void entriesReplaceFilesOfAnyTypeButDirectoriesAreMerged() throws IOException {
    apply(new TestTar().files("./", "a/x", "b", "c/x", "null").symbolicLink("d", "c"));
    apply(new TestTar().files("a", "b/", "b/y", "c/", "c/y", "d/", "d/z").device("null"));

    assertThat(files()).containsOnly("a", "b", "b/y", "c", "c/x", "c/y", "d", "d/z");
  }

  @Test
  void replacingAFileLeavesItsHardLinksUnchanged() throws IOException {
    apply(new TestTar().file("a", "old").hardLink("b", "a"));
    apply(new TestTar().hardLink("c", "/b").file("a", "new"));

    assertThat(root.resolve("b")).hasContent("old");
    assertThat(Files.isSameFile(root.resolve("b"), root.resolve("c"))).isTrue();
  }

  @Test
  void ownersAndModesAreRecordedAndTimesAreKept() throws IOException {
    apply(
        new TestTar()
            .owned("data/", 999, 0500)
            .files("data/plain")
            .owned("su", 0, 04755)
            .owned("tmp/", 0, 01777)
            .owned("Főtanúsítvány", 7, 0644)
            .symbolicLink("link", "./Főtanúsítvány"));

    assertThat(tree.finish().byPath())
        .containsOnly(
            entry("/data", new ImageOwners.Entry(999, 999, 0500)),
            entry("/su", new ImageOwners.Entry(0, 0, 04755)),
            entry("/Főtanúsítvány", new ImageOwners.Entry(7, 7, 0644)));
    assertThat(Files.getAttribute(root.resolve("su"), "unix:mode")).isEqualTo(0100755);
    assertThat(Files.getLastModifiedTime(root.resolve("data"))).isEqualTo(TestTar.MODIFIED);
    assertThat(RootedPaths.resolve(root, "/link")).isRegularFile();
  }

  @Test
  void linksAreResolvedInsideTheImage() throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path file = Files.writeString(outside.resolve("file"), "mine");
    Map<String, Object> attributes = Files.readAttributes(file, "unix:mode,lastModifiedTime");
    apply(
        new TestTar()
            .symbolicLink("absolute", outside.toString())
            .symbolicLink("relative", "../outside/")
            .symbolicLink("direct", file.toString())
            .hardLink("second", "direct"));
    apply(
        new TestTar()
            .files(
                "absolute/.wh.file",
                "relative/.wh..wh..opq",
                "absolute/a",
                "relative/b",
                "direct"));
    assertThatThrownBy(() -> apply(new TestTar().hardLink("hard", "absolute/file")))
        .hasMessageContaining("not in the image");
    apply(new TestTar().files(".wh.absolute", file.toString()));
    tree.finish();

    assertThat(outside.toFile().list()).containsOnly("file");
    assertThat(file).hasContent("mine");
    assertThat(Files.readAttributes(file, "unix:mode,lastModifiedTime")).isEqualTo(attributes);
    assertThat(files()).contains("outside/b", outside.toString().substring(1) + "/a");
  }

  @ParameterizedTest
  @CsvSource({
    "a/../../x, leads out of the image",
    ".wh..., whiteout without a file name",
    ".wh., whiteout without a file name",
    "file/x, not a directory",
    "loop/x, too many levels"
  })
  void invalidEntriesAreRejected(String name, String message) throws IOException {
    apply(new TestTar().files("file").symbolicLink("loop", "loop"));

    assertThatThrownBy(() -> apply(new TestTar().files(name))).hasMessageContaining(message);
    assertThat(directory.toFile().list()).containsOnly("root");
  }

  @Test
  void anOversizedHeaderIsRejected() {
    assertThatThrownBy(() -> apply(new TestTar().commented("file", "x".repeat(1 << 21))))
        .hasMessageContaining("oversized tar header");
  }
}
