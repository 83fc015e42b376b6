package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HuntRecordTest {

  @TempDir Path out;

  private final HuntRecord record = new HuntRecord();

  /** Stores and records a failed run. All such runs have the same kind and length. */
  private Path store(int number) throws IOException {
    Path path = Files.createDirectory(out.resolve("2024-01-01T00-00-0" + number + "Z-register"));
    RunDirectory directory = new RunDirectory(path);
    for (Path file :
        List.of(directory.planJson(), directory.scenarioYaml(), directory.historyNdjson())) {
      Files.createFile(file);
    }
    directory.makeLatest();
    EnvironmentException failure = new EnvironmentException("no leader", "Wait longer.");
    new KeptRuns(record)
        .add(
            HuntedRun.failedToStart(number, new LinkedHashMap<>(), failure, true)
                .storedIn(Optional.of(path), Optional.empty()));
    return path;
  }

  @Test
  void latestPointsToTheKeptRunAfterADuplicateIsDeleted() throws IOException {
    Path first = store(1);
    Path second = store(2);

    assertThat(second).doesNotExist();
    assertThat(out.resolve(RunDirectory.LATEST).toRealPath()).isEqualTo(first.toRealPath());
  }
}
