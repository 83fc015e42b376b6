package dev.faultline.harness.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.crash.FileOperation.Kind;
import dev.faultline.nemeses.CrashState;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The model must keep what careful programs rely on, on any file system. The oracle lists all names
 * after each step of a random program.
 */
@Tag("nightly")
class NameGuaranteesTest {
  private static final int SEEDS = Integer.getInteger("crash.seeds", 600);

  /** A name in the directory with this inode number. */
  private record Name(long directory, Path name) {}

  @TempDir Path temporary;

  @Test
  void syncedNamesSurviveAndNoFileVanishesInARename() throws IOException {
    for (long seed = 0; seed < SEEDS; seed++) {
      check(seed);
    }
  }

  private void check(long seed) throws IOException {
    List<FileOperation> operations = FileOperation.generate(seed);
    CrashRules rules =
        new CrashRules(DiskModel.ALL, /* reordersWrites= */ true, /* losesSyncedRenames= */ true);
    List<FileChannel> handles = new ArrayList<>();
    try (ModelledProgram program = new ModelledProgram(temporary, rules, List.of())) {
      Path root = program.model.directory();
      List<Map<Name, Long>> states = new ArrayList<>(List.of(Map.of()));
      Map<Long, Integer> lastSyncByDirectory = new HashMap<>();
      int lastSyncOfAll = 0;
      for (FileOperation operation : operations) {
        Path path = root.resolve(operation.path());
        if (operation.kind() == Kind.REMOVE && Files.isDirectory(path)) {
          return; // It would come back with another inode number.
        }
        program.perform(operation);
        states.add(names(root, handles));
        if (operation.kind() == Kind.SYNCFS) {
          lastSyncOfAll = states.size() - 1;
        } else if (operation.kind() == Kind.FSYNC && Files.isDirectory(path)) {
          lastSyncByDirectory.put(CrashModel.inode(path), states.size() - 1);
        }
      }

      SplittableRandom random = new SplittableRandom(seed);
      if (random.nextBoolean()) {
        program.model.losePower(random, /* losesAll= */ false);
      } else {
        List<CrashState> named = List.of(CrashState.values());
        program.model.losePower(random, named.get(random.nextInt(named.size())));
      }

      Map<Name, Long> left = names(root, handles);
      List<Name> all = new ArrayList<>(left.keySet());
      states.forEach(state -> all.addAll(state.keySet()));
      for (Name name : all) {
        boolean hasDirectory =
            name.directory == CrashModel.inode(root) || left.containsValue(name.directory);
        int oldest = Math.max(lastSyncOfAll, lastSyncByDirectory.getOrDefault(name.directory, 0));
        assertThat(
                !hasDirectory
                    || states.subList(oldest, states.size()).stream()
                        .anyMatch(state -> Objects.equals(state.get(name), left.get(name))))
            .as("%s after seed %d: %s", name, seed, operations)
            .isTrue();
      }
      for (long inode : states.get(lastSyncOfAll).values()) {
        // Without a sync, a new link may be lost although the old name is gone.
        if (states.getLast().containsValue(inode)
            && operations.stream().noneMatch(each -> each.kind() == Kind.LINK)) {
          assertThat(left).as("seed %d: %s", seed, operations).containsValue(inode);
        }
      }
    } finally {
      for (FileChannel handle : handles) {
        handle.close();
      }
    }
  }

  /** Lists the names, and keeps the files open so that no inode number is reused. */
  private static Map<Name, Long> names(Path root, List<FileChannel> handles) throws IOException {
    Map<Name, Long> names = new HashMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.skip(1).toList()) {
        handles.add(FileChannel.open(path));
        Name name = new Name(CrashModel.inode(path.resolveSibling("")), path.getFileName());
        names.put(name, CrashModel.inode(path));
      }
    }
    return names;
  }
}
