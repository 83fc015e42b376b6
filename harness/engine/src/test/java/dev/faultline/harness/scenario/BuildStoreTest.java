package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.commons.io.function.Uncheck;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildStoreTest {
  private static final int PROGRAM_BYTES = 10_000;

  @TempDir Path directory;
  private final List<String> notes = new ArrayList<>();
  private Path out;
  private Path program;

  /** Has room for two builds. */
  private BuildStore store;

  @BeforeEach
  void createTheProject() throws IOException {
    out = Files.createDirectory(directory.toRealPath().resolve("out"));
    program = Files.createDirectory(out.resolveSibling("project")).resolve("server");
    store = new BuildStore(out, PROGRAM_BYTES * 5 / 2);
  }

  private RunDirectory newRun(String name) throws IOException {
    RunDirectory run = new RunDirectory(Files.createDirectories(out.resolve(name)));
    RunOrigin.write(run, Optional.empty());
    return run;
  }

  private static StoredBuild manifest(String path, String checksum, List<String> neighbours) {
    return new StoredBuild(
        List.of(new StoredBuild.Entry(path, path, checksum, true, 0)),
        new TreeMap<>(Map.of(Path.of(path).resolveSibling("").toString(), neighbours)),
        List.of());
  }

  private RunDirectory fail(String name, String version) throws IOException {
    RunDirectory run = newRun(name);
    String checksum = Checksums.of(Files.writeString(program, version.repeat(PROGRAM_BYTES)));
    store.add(
        run,
        manifest(program.toString(), checksum, FileTree.names(program.resolveSibling(""))),
        Map.of(checksum, program),
        notes::add);
    // File times are too coarse to order builds that follow each other so quickly.
    Files.setLastModifiedTime(
        stored(RunOrigin.buildOf(run).orElseThrow()), FileTime.fromMillis(version.charAt(0)));
    return run;
  }

  private Path stored(String name) {
    return out.resolve(RunDirectory.BUILDS).resolve(name);
  }

  private long programs() {
    return FileTree.names(stored("")).stream()
        .filter(name -> stored(name).toFile().length() == PROGRAM_BYTES)
        .count();
  }

  private RunDirectory move(RunDirectory run, String name) throws IOException {
    Files.createDirectories(out.resolve(name).resolveSibling(""));
    return new RunDirectory(Files.move(run.path(), out.resolve(name)));
  }

  @Test
  void aBuildIsStoredOnceAndRemovedWithItsLastRun() throws IOException {
    RunDirectory first = fail("first", "a");
    RunDirectory second = fail("night/runs/hunt/second", "a");
    assertThat(programs()).isEqualTo(1);

    FileTree.delete(first.path());
    store.removeUnused(notes::add);
    assertThat(StoredBuild.isLost(second)).isFalse();

    FileTree.delete(second.path());
    store.removeUnused(notes::add);
    assertThat(FileTree.names(stored(""))).containsExactly("lock");
    assertThat(notes).isEmpty();
  }

  @Test
  void nothingIsSearchedWhileEachBuildHasItsRun() throws IOException {
    fail("run", "a");
    Path orphan = Files.createFile(stored("0".repeat(64)));

    store.removeUnused(notes::add);
    fail("other", "b");

    assertThat(orphan).exists();
  }

  @Test
  void theOldestBuildIsEvictedButThatOfAFindingLast() throws IOException {
    RunDirectory finding = move(fail("first", "a"), "series-state/findings/F-1");
    RunDirectory second = fail("second", "b");
    RunDirectory third = fail("third", "c");

    assertThat(StoredBuild.isLost(finding)).isFalse();
    assertThat(StoredBuild.isLost(second)).isTrue();
    assertThat(StoredBuild.isLost(third)).isFalse();
    assertThat(notes).singleElement().asString().contains("second was removed", "limited to 25");
    assertThat(FileTree.sizeBytes(stored(""))).isLessThan(store.maxBytes());
  }

  @Test
  void aBuildThatExceedsTheLimitOrHasChangedIsRefused() throws IOException {
    RunDirectory kept = fail("kept", "a");
    assertThatThrownBy(() -> fail("large", "abc")).hasMessageContaining("larger than");

    RunDirectory run = newRun("changed");
    String checksum = Checksums.of(Files.writeString(program, "executed"));
    Files.writeString(program, "rebuilt");
    StoredBuild build = manifest(program.toString(), checksum, List.of());
    assertThatThrownBy(() -> store.add(run, build, Map.of(checksum, program), notes::add))
        .hasMessageContaining("has changed");

    assertThat(RunOrigin.buildOf(run)).isEmpty();
    assertThat(StoredBuild.isLost(kept)).isFalse();
  }

  @Test
  void aRestoredBuildHasItsEarlierNeighboursButNoLaterOnes() throws IOException {
    Path data = Files.writeString(program.resolveSibling("data"), "present");
    RunDirectory run = fail("run", "a");
    assertThat(StoredBuild.restore(run)).isEmpty();
    Files.writeString(program, "rebuilt");
    Path later = Files.createFile(program.resolveSibling("later.jar"));

    RestoredFiles restored = StoredBuild.restore(run).orElseThrow();

    assertThat(restored.pathOf(program)).isExecutable().hasContent("a".repeat(PROGRAM_BYTES));
    assertThat(restored.pathOf(data)).hasContent("present");
    assertThat(restored.pathOf(later)).doesNotExist();
    String arguments = "--jar=" + program + ":" + data + " /tmp";
    assertThat(restored.redirect(arguments))
        .isEqualTo("--jar=" + restored.pathOf(program) + ":" + data + " /tmp");
    assertThat(RestoredFiles.originalPaths(restored.redirect(arguments))).isEqualTo(arguments);
  }

  @Test
  void aDamagedFileIsNotRestoredUntilAnotherRunRepairsIt() throws IOException {
    RunDirectory run = fail("run", "a");
    Files.writeString(stored(Checksums.of(program)), "damaged");
    Files.delete(program);

    assertThat(StoredBuild.restore(run)).isEmpty();
    assertThat(StoredBuild.isLost(run)).isTrue();

    fail("again", "a");
    assertThat(StoredBuild.isLost(run)).isFalse();
  }

  @Test
  void pathsInAManifestCannotLeaveTheTemporaryDirectory() throws IOException {
    Path source = Files.writeString(out.resolveSibling("source"), "stored");
    Files.writeString(program, "the user's");
    RunDirectory run = newRun("run");
    Path outside = out.resolveSibling("outside");
    String checksum = Checksums.of(source);
    List<String> neighbours = List.of("..", "../out", "../out/link", outside.toString());
    StoredBuild build = manifest("/../../.." + program, checksum, neighbours);
    store.add(run, build, Map.of(checksum, source), notes::add);

    assertThat(StoredBuild.restore(run).orElseThrow().pathOf(program)).hasContent("stored");

    assertThat(program).hasContent("the user's");
    assertThat(FileTree.names(out)).containsExactly(RunDirectory.BUILDS, "run");
    assertThat(FileTree.names(directory)).containsExactly("out", "project", "source");
  }

  @Test
  void concurrentRunsKeepTheirBuilds() throws IOException {
    List<RunDirectory> runs =
        IntStream.range(0, 16)
            .parallel()
            .mapToObj(i ->
                Uncheck.get(() -> {
                  Path file = Files.writeString(program.resolveSibling("v" + i), "" + i % 4);
                  RunDirectory run = newRun("run" + i);
                  String checksum = Checksums.of(file);
                  StoredBuild build = manifest(file.toString(), checksum, List.of());
                  store.add(run, build, Map.of(checksum, file), notes::add);
                  if (i % 2 == 0) {
                    FileTree.delete(run.path());
                    store.removeUnused(notes::add);
                  }
                  return run;
                }))
            .toList();

    assertThat(runs)
        .noneMatch(run -> Files.exists(run.path()) && Uncheck.get(() -> StoredBuild.isLost(run)));
    assertThat(notes).isEmpty();
  }
}
