package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MethodCoverageFileTest {

  @TempDir Path directory;

  @Test
  void aMethodIsCoveredIfAnyRunExecutedIt() throws IOException {
    MethodCoverageFile code = new MethodCoverageFile(directory);
    code.add(Map.of("a.A.begin", true, "a.A.end", false, "a.A.fail", false));
    code.add(Map.of("a.A.begin", false, "a.A.end", true, "b.B.late", false));
    assertThat(directory.resolve("code.txt"))
        .hasContent("never a.A.fail\nnever b.B.late\nran   a.A.begin\nran   a.A.end");
    assertThat(code.summary().orElseThrow())
        .startsWith("2 of 4 methods in the server's loaded classes never ran; ")
        .endsWith("code.txt");
  }

  @Test
  void anUnrelatedFileOfTheSameNameIsNotDeleted() throws IOException {
    Path own = Files.writeString(directory.resolve("code.txt"), "my notes");
    assertThatThrownBy(new MethodCoverageFile(directory)::reset)
        .hasMessageContaining("would overwrite");
    assertThat(own).hasContent("my notes");
  }

  @Test
  void aHuntKnowsNothingOfTheOneBefore() throws IOException {
    MethodCoverageFile code = new MethodCoverageFile(directory);
    code.add(Map.of("a.A.begin", true));
    code.reset();
    assertThat(code.summary()).isEmpty();
    code.add(Map.of());
    assertThat(directory).isEmptyDirectory();
  }
}
