package dev.faultline.harness.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.FileTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes real file systems after random programs, and compares what they leave with the crash
 * model, in both directions.
 */
@Tag("scheduled")
class RealFileSystemsIT {
  private static final long FIRST_SEED = Long.getLong("filesystems.seed", 1);
  private static final int PROGRAMS = Integer.getInteger("filesystems.programs", 40);

  /** Programs after which btrfs or XFS left states that surprised an earlier model. */
  private static final long[] REGRESSIONS = {
    1134, 1274, 1309, 1380, 1395, 1435, 1447, 1462, 1569, 1587, 1978, 1995, 3651, 3739, 3862, 4015,
    4099, 6668, 910245, 910815
  };

  private static final int POWER_LOSSES = 60;
  private static final int MAX_ATTEMPTS = 5_000;
  private static final int ATTEMPTS_PER_RESTART = 250;

  /** More than a power loss draws for these programs. */
  private static final int CHOICES = 128;

  private static final int HEX_DIGITS_PER_BLOCK = 2 * DataFile.BLOCK_BYTES;

  /** Finds the differences between the model and a real file system. */
  private interface Comparison {
    void addDifferences(RealFileSystem real, Path scratch, List<String> differences)
        throws IOException;
  }

  private record RealFileSystem(Writer programs, BufferedReader states) {
    Map<String, String> crashAfter(List<FileOperation> program) throws IOException {
      programs.append(text(program)).append('\n').flush();
      return parse(requireNonNull(states.readLine(), text(program)));
    }
  }

  /** The model must also name that file system as one on which the state can happen. */
  @ParameterizedTest
  @EnumSource(names = {"EXT4", "XFS", "BTRFS"})
  void theModelCanProduceTheStatesThatARealFileSystemLeaves(FileSystemType type) throws Exception {
    compare(
        type,
        "contents",
        seeds().length,
        (real, scratch, missing) -> {
          for (long seed : seeds()) {
            List<FileOperation> program = FileOperation.generate(seed);
            Map<String, String> state = real.crashAfter(program);
            if (!canProduce(program, state, type, scratch)) {
              missing.add(
                  "seed %d: %s%n  leaves %s".formatted(seed, text(program), describe(state)));
            }
          }
        });
  }

  /** Names depend only on when the journal was last committed, so all moments can be tried. */
  @ParameterizedTest
  @EnumSource(names = {"EXT4", "XFS", "BTRFS"})
  void aRealFileSystemCanLeaveTheNamesThatTheModelProduces(FileSystemType type) throws Exception {
    compare(
        type,
        "modes",
        PROGRAMS,
        (real, scratch, impossible) -> {
          for (long seed = FIRST_SEED; seed < FIRST_SEED + PROGRAMS; seed++) {
            List<FileOperation> program = FileOperation.generateWithNames(seed);
            Set<Map<String, String>> states = modelledNames(program, type, scratch);
            for (List<FileOperation> withCommit : FileOperation.withEachCommit(program)) {
              if (!states.isEmpty()) {
                states.remove(real.crashAfter(withCommit));
              }
            }
            if (!states.isEmpty()) {
              impossible.add(
                  "seed %d: %s%n  never leaves %s".formatted(seed, text(program), states));
            }
          }
        });
  }

  private static Set<Map<String, String>> modelledNames(
      List<FileOperation> program, FileSystemType type, Path scratch) throws IOException {
    Set<Map<String, String>> states = new HashSet<>();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < POWER_LOSSES; i++) {
      CrashRules rules =
          new CrashRules(
              DiskModel.valueOf(type.name()),
              /* reordersWrites= */ true,
              /* losesSyncedRenames= */ false);
      try (ModelledProgram modelled = new ModelledProgram(scratch, rules, program)) {
        modelled.model.losePower(random, /* losesAll= */ i == 0);
        states.add(modelled.names());
      }
    }
    return states;
  }

  /** ext4 and XFS must agree with the model. Of the log of btrfs, it has only the main rules. */
  private static void compare(
      FileSystemType fileSystem, String listing, int programCount, Comparison comparison)
      throws Exception {
    String type = Ascii.toLowerCase(fileSystem.label());
    assumeTrue(
        Files.isWritable(Path.of("/dev/loop-control"))
            && Files.exists(Path.of("/sbin/mkfs." + type))
            && Files.readString(Path.of("/proc/filesystems")).contains(type),
        "this machine cannot mount " + type + " on a loop device");
    Path images = Files.createTempDirectory(Path.of("/dev/shm"), "images");
    Path scratch = Files.createTempDirectory(Path.of("/dev/shm"), "model");
    String script =
        Resources.toString(
            Resources.getResource(RealFileSystemsIT.class, "crash_file_system.py"), UTF_8);
    Process real =
        new ProcessBuilder(
                "unshare", "-m", "python3", "-c", script, type, images.toString(), listing)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    List<String> differences = new ArrayList<>();
    try (Writer programs = real.outputWriter(UTF_8);
        BufferedReader states = real.inputReader(UTF_8)) {
      assertThat(states.readLine()).isEqualTo("ready");
      comparison.addDifferences(new RealFileSystem(programs, states), scratch, differences);
    } finally {
      real.waitFor();
      FileTree.delete(images);
      FileTree.delete(scratch);
    }
    System.out.printf(
        "%s, %s: %d of %d programs differ%n%s%n",
        type, listing, differences.size(), programCount, String.join("\n", differences));
    assertThat(differences)
        .hasSizeLessThanOrEqualTo(fileSystem == FileSystemType.BTRFS ? programCount / 10 : 0);
  }

  private static String text(List<FileOperation> program) {
    return program.stream().map(FileOperation::toString).collect(joining(";"));
  }

  private static long[] seeds() {
    return LongStream.concat(
            LongStream.of(REGRESSIONS), LongStream.range(FIRST_SEED, FIRST_SEED + PROGRAMS))
        .toArray();
  }

  private static Map<String, String> parse(String line) {
    Map<String, String> files = new TreeMap<>();
    for (String entry : Splitter.on(' ').omitEmptyStrings().split(line)) {
      String[] parts = entry.split("=", 2);
      files.put(parts[0], parts.length == 1 ? "" : parts[1]);
    }
    return files;
  }

  /**
   * Searches for random numbers with which a power loss leaves {@code state}. Most states are too
   * rare to be met by chance, so this changes one number at a time, and keeps improvements.
   */
  private static boolean canProduce(
      List<FileOperation> program, Map<String, String> state, FileSystemType type, Path scratch)
      throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    long[] best = {};
    int bestDistance = 0;
    int usedChoices = 0;
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      boolean restarts = attempt % ATTEMPTS_PER_RESTART == 0 || usedChoices == 0;
      long[] choices = restarts ? random.longs(CHOICES).toArray() : best.clone();
      if (!restarts) {
        do {
          choices[random.nextInt(usedChoices)] = random.nextLong();
        } while (!random.nextBoolean());
      }
      int[] used = {0};
      RandomGenerator script = () -> choices[used[0]++ % CHOICES];
      try (ModelledProgram modelled =
          new ModelledProgram(scratch, CrashRules.standard(), program)) {
        List<DiskLoss> losses = modelled.model.losePower(script, /* losesAll= */ false);
        boolean namesType = losses.stream().allMatch(loss -> loss.fileSystems().contains(type));
        int distance = distance(modelled.files(), state) + (namesType ? 0 : 1);
        if (distance == 0) {
          return true;
        }
        if (restarts || distance <= bestDistance) {
          best = choices;
          bestDistance = distance;
          usedChoices = Math.min(used[0], CHOICES);
        }
      }
    }
    return false;
  }

  /** Counts the names, sizes and blocks that differ. */
  private static int distance(Map<String, String> first, Map<String, String> second) {
    int distance = 10 * Sets.symmetricDifference(first.keySet(), second.keySet()).size();
    for (String name : Sets.intersection(first.keySet(), second.keySet())) {
      String one = first.getOrDefault(name, "");
      String other = second.getOrDefault(name, "");
      int common = Math.min(one.length(), other.length());
      distance += one.length() == other.length() ? 0 : 5;
      for (int at = 0; at < common; at += HEX_DIGITS_PER_BLOCK) {
        int length = Math.min(HEX_DIGITS_PER_BLOCK, common - at);
        distance += one.regionMatches(at, other, at, length) ? 0 : 1;
      }
    }
    return distance;
  }

  /** Shows each file as runs of equal bytes, such as {@code [100*02, 50*00]}. */
  private static Map<String, List<String>> describe(Map<String, String> state) {
    Map<String, List<String>> files = new TreeMap<>();
    state.forEach((name, hex) -> {
      List<String> runs = new ArrayList<>();
      for (int start = 0, end = 0; start < hex.length(); start = end) {
        while (hex.regionMatches(end, hex, start, 2)) {
          end += 2;
        }
        runs.add((end - start) / 2 + "*" + hex.substring(start, start + 2));
      }
      files.put(name, runs);
    });
    return files;
  }
}
