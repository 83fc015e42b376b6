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
        .hasContent(
            """
            # a: 1 of 3 never ran
            never a.A.fail
            # b: 1 of 1 never ran
            never b.B.late
            ran   a.A.begin
            ran   a.A.end\
            """);
    assertThat(code.summary().getFirst())
        .startsWith("code coverage: 2 of 4 functions never ran; ")
        .endsWith("code.txt");
  }

  @Test
  void shardsAreMergedAndGapsInUsedCodeComeFirst(@TempDir Path other) throws IOException {
    MethodCoverageFile code = new MethodCoverageFile(directory);
    MethodCoverageFile shard = new MethodCoverageFile(other);
    code.add(
        Map.of("auth.c: login", false, "auth.c: logout", false, "x.io/wal: (*WAL).Save", false));
    shard.add(Map.of("x.io/wal: (*WAL).Save", true, "x.io/wal: Repair", false));

    code.add(shard);

    assertThat(code.summary()).endsWith("  1 of 2 in x.io/wal", "  2 of 2 in auth.c");
  }

  @Test
  void anUnrelatedFileOfTheSameNameIsNotDeleted() throws IOException {
    Path own = Files.writeString(directory.resolve("code.txt"), "my notes");
    assertThatThrownBy(new MethodCoverageFile(directory)::reset)
        .hasMessageContaining("is not a hunt's coverage");
    assertThat(own).hasContent("my notes");
  }

  @Test
  void aHuntKnowsNothingOfTheOneBefore() throws IOException {
    MethodCoverageFile code = new MethodCoverageFile(directory);
    code.add(Map.of("a.A.begin", true, "a.A.end", false));

    code.reset();
    assertThat(code.summary()).isEmpty();
    code.add(Map.of());
    assertThat(directory).isEmptyDirectory();
  }
}
