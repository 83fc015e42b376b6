package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class YamlNodeTest {

  @TempDir Path directory;

  @Test
  void textBeyondAsciiChangesNoOtherValue() {
    YamlNode.Mapping all =
        (YamlNode.Mapping)
            YamlReader.parse(
                Path.of("a.yaml"),
                "# 🚀\na: &x 1\nb: *x\nc: ~\nd: 'to: “you”,\u00a0me'\ne: |\n  say: “hi”\nf:\u00a0“g”\n");

    assertThat(all.entries().values())
        .extracting(entry -> ((YamlNode.Text) entry.value()).value())
        .containsExactly("1", "1", "", "to: “you”,\u00a0me", "say: “hi”\n", "g");
  }

  @Test
  void oversizedDocumentsAreRejectedAtALimit() {
    assertThatThrownBy(() -> read("a: " + "[".repeat(100_000))).hasMessageContaining("100 levels");
    assertThatThrownBy(() -> read(aliases(200, 1))).hasMessageContaining("100 levels");
    assertThatThrownBy(() -> read(aliases(10, 9))).hasMessageContaining("200,000 values");
    assertThatThrownBy(
            () -> read("a: &a " + "x".repeat(100_000) + "\nb: [" + "*a,".repeat(200) + "]"))
        .hasMessageContaining("16,000,000 characters");
    assertThatThrownBy(() -> read("#".repeat(4 << 20))).hasMessageContaining("limit of 3 MB");
  }

  @Test
  void aliasesWithinTheLimitsAreAccepted() throws Exception {
    assertThat(read(aliases(90, 1)).entries()).hasSize(91);
    assertThat(read(aliases(4, 9)).entries()).hasSize(5);
  }

  /** Returns {@code levels} lists, each with {@code width} aliases of the previous one. */
  private static String aliases(int levels, int width) {
    StringBuilder text = new StringBuilder("a0: &a0 x\n");
    for (int i = 1; i <= levels; i++) {
      text.append("a%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ", ").repeat(width)));
    }
    return text.toString();
  }

  @Test
  void anAliasStandsForWhatItsAnchorMarksAndMergedKeysForThoseThatAreMissing() throws Exception {
    YamlNode.Mapping read =
        read(
            """
            common: &common
              image: &image store:1
              user: root
            more: &more {user: nobody, shell: sh}
            one:
              <<: *common
              user: me
            both:
              <<: [*common, *more]
              same: *image
            """);
    assertThat(text(read, "one", "image")).isEqualTo("store:1");
    assertThat(text(read, "one", "user")).isEqualTo("me");
    assertThat(text(read, "both", "user")).isEqualTo("root");
    assertThat(text(read, "both", "shell")).isEqualTo("sh");
    assertThat(text(read, "both", "same")).isEqualTo("store:1");
  }

  @Test
  void undefinedAndRecursiveAliasesAreReported() {
    assertThatThrownBy(() -> read("a: *b\n"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("&b");
    assertThatThrownBy(() -> read("a: &a\n  b: *a\n"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("2:6");
  }

  @Test
  void onlyMappingsAreMerged() {
    assertThatThrownBy(() -> read("a: &a text\nb:\n  <<: *a\n"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("'<<' requires");
  }

  private static String text(YamlNode.Mapping read, String mapping, String key) {
    return read.childMapping(mapping, List.of()).text(key).orElseThrow().value();
  }

  private YamlNode.Mapping read(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("some.yaml"), text);
    return YamlNode.read(file).mapping("a file", List.of());
  }
}
