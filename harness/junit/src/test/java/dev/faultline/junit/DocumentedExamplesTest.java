package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual shows the files of the example project, which {@link ExampleProjectIT} runs. */
class DocumentedExamplesTest {

  private static final Path PAGE = Path.of("../../docs/how-to/junit.md");
  private static final Path EXAMPLES = Path.of("../examples/junit/src/test/java");
  private static final Pattern FILE =
      Pattern.compile("(?m)^```java\\n(package ([\\w.]+);[\\s\\S]*?class (\\w+)[\\s\\S]*?)^```$");

  @Test
  void thePageShowsWhatIsRun() throws IOException {
    List<String> shown =
        FILE.matcher(Files.readString(PAGE))
            .results()
            .map(file -> {
              assertThat(EXAMPLES.resolve(file.group(2).replace('.', '/')))
                  .isDirectory()
                  .satisfies(directory ->
                      assertThat(directory.resolve(file.group(3) + ".java"))
                          .hasContent(file.group(1)));
              return file.group(3);
            })
            .toList();
    assertThat(shown)
        .containsExactly("LeaderLossTest", "StoreSystem", "StoreChaosTest", "SharedMapTest");
  }
}
