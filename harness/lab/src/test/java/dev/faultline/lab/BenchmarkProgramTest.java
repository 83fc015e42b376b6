package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchmarkProgramTest {
  @Test
  void everyBugHasASeededPlan() throws IOException {
    assertThat(BenchmarkProgram.all())
        .isNotEmpty()
        .allSatisfy(program ->
            assertThat(program.bugs())
                .allSatisfy(bug ->
                    assertThat(program.plan(bug))
                        .content()
                        .contains("cluster: simulated", "seed: ")));
  }

  @Test
  void everyProgramHasBugsOrMutants() throws IOException {
    assertThat(BenchmarkProgram.all())
        .noneMatch(program -> program.bugs().isEmpty() && program.mutants().isEmpty());
  }

  @Test
  void bugsThatShareAHuntCanBeToldApart() throws IOException {
    for (BenchmarkProgram program : BenchmarkProgram.all()) {
      for (List<BenchmarkBug> build : program.bugsByBuild()) {
        assertThat(build).map(bug -> bug.kind() + " " + bug.triggered()).doesNotHaveDuplicates();
      }
    }
  }

  @Test
  void aProgramIsBuiltAgainOnlyIfItsSourceChanged(@TempDir Path source, @TempDir Path parent)
      throws IOException {
    Files.writeString(source.resolve("bugs.yaml"), "{buggy: a, fixed: b, bugs: {x: {what: y}}}");
    Files.writeString(source.resolve("install"), "cat store.c >>../builds");
    BenchmarkProgram program = BenchmarkProgram.read(source);

    for (String content : List.of("a", "a", "b")) {
      Files.writeString(source.resolve("store.c"), content);
      assertThat(program.install(parent).resolve("store.c")).hasContent(content);
    }

    assertThat(parent.resolve("builds")).hasContent("ab");
  }
}
