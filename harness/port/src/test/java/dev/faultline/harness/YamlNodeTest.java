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
  void anAliasOfNothingAndOneOfItsOwnMappingAreTold() {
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
    return read.within(mapping, List.of()).text(key).orElseThrow().value();
  }

  private YamlNode.Mapping read(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("some.yaml"), text);
    return YamlNode.read(file).mapping("a file", List.of());
  }
}
