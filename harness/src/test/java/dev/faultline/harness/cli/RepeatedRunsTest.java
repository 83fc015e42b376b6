package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.model.InProcessNodes;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.workloads.WorkloadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seed leads to the same run in every JVM, with every workload and every system that can be
 * simulated: the same plan, history, events of nodes, and evidence of checkers. Whether the events
 * are asked for changes nothing.
 */
@Tag("nightly")
class RepeatedRunsTest {

  /**
   * The exit code of a run that cannot be, such as one of a workload that a system's clients lack.
   */
  private static final int REFUSED = 254;

  /** Objects have other identity hash codes with it, so that an order that rests on them shows. */
  private static final String OTHER_HASH_CODES = "-XX:hashCode=3";

  /** Kept, so that a second try of this test does not forgive what differed in the first. */
  private static final List<String> DIFFERENCES = new ArrayList<>();

  @TempDir Path directory;

  @Test
  void aSeedLeadsToTheSameRunInAnotherJvm() throws Exception {
    Path errors = directory.resolve("errors");
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UnlockExperimentalVMOptions",
                OTHER_HASH_CODES,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                directory.resolve("there").toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(errors.toFile())
            .start();
    SortedMap<String, List<String>> here = runAll(directory.resolve("here"), true);
    SortedMap<String, List<String>> unwatched = runAll(directory.resolve("unwatched"), false);
    assertThat(other.waitFor()).as(() -> text(errors)).isZero();

    assertThat(here.keySet())
        .extracting(run -> run.substring(run.indexOf(' ') + 1))
        .containsAll(
            WorkloadCatalog.ofClassPath().all().stream().map(WorkloadFactory::name).toList());
    for (var run : here.entrySet()) {
      List<String> there = Files.readAllLines(directory.resolve("there").resolve(run.getKey()));
      if (!there.equals(run.getValue())) {
        DIFFERENCES.add(run.getKey() + firstDifference(run.getValue(), there));
      }
      List<String> alone = unwatched.getOrDefault(run.getKey(), List.of());
      if (!alone.equals(run.getValue().subList(0, Math.min(alone.size(), run.getValue().size())))
          || alone.isEmpty()) {
        DIFFERENCES.add(run.getKey() + " unwatched" + firstDifference(run.getValue(), alone));
      }
    }
    assertThat(DIFFERENCES).isEmpty();
  }

  /** Writes what {@link #runAll} returns, a file for each run. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
      Path directory = Path.of(arguments[0]);
      for (var run : runAll(directory, true).entrySet()) {
        Files.write(directory.resolve(run.getKey()), run.getValue());
      }
      System.exit(0);
    }
  }

  /** Returns all that must not differ of each run, by the names of its system and workload. */
  private static SortedMap<String, List<String>> runAll(Path directory, boolean watched)
      throws Exception {
    SortedMap<String, List<String>> runs = new TreeMap<>();
    for (SystemInfo system : Systems.ofClassPath().all()) {
      if (Systems.ofClassPath().named(system.name()).has(InProcessNodes.class)) {
        for (WorkloadFactory workload : WorkloadCatalog.ofClassPath().all()) {
          String name = system.name() + " " + workload.name();
          Path out = directory.resolve("of " + name);
          List<String> lines = run(system.name(), workload.name(), out, watched);
          if (!lines.isEmpty()) {
            runs.put(name, lines);
          }
        }
      }
    }
    return runs;
  }

  /**
   * Returns nothing if the system's clients lack what the workload needs. The events of nodes come
   * last, if the run is {@code watched}.
   */
  private static List<String> run(String system, String workload, Path out, boolean watched)
      throws IOException {
    Files.createDirectories(out);
    Path events = out.resolve("events");
    List<String> words =
        List.of(
            "run",
            "--cluster",
            "simulated",
            "--system",
            system,
            "--workload",
            workload,
            "--duration",
            "3s",
            "--rate",
            "200",
            "--seed",
            "7",
            "--progress",
            "none",
            "--out",
            out.toString(),
            "--events",
            events.toString());
    Ran ran =
        CommandLineFixture.run(
            words.subList(0, words.size() - (watched ? 0 : 2)).toArray(String[]::new));
    if (ran.status() == REFUSED) {
      assertThat(ran.err()).contains("do not support");
      return List.of();
    }
    Path run = out.resolve("latest");
    List<Path> files =
        List.of(
            run.resolve("plan.json"),
            run.resolve("history.ndjson"),
            run.resolve("results.json"),
            events);
    List<String> lines = new ArrayList<>();
    for (Path file : files.subList(0, watched ? 4 : 3)) {
      try (Stream<String> all = Files.lines(file)) {
        all.filter(line -> !tellsWhatItCost(line)).forEach(lines::add);
      }
    }
    return Collections.unmodifiableList(lines);
  }

  /** Such lines of {@code results.json} are about the machine. */
  private static boolean tellsWhatItCost(String line) {
    return line.startsWith("    \"milliseconds\"") || line.startsWith("    \"peakBytes\"");
  }

  private static String firstDifference(List<String> here, List<String> there) {
    int same = 0;
    while (same < Math.min(here.size(), there.size()) && here.get(same).equals(there.get(same))) {
      same++;
    }
    return " differs after " + same + " lines: " + line(here, same) + " | " + line(there, same);
  }

  private static String line(List<String> lines, int number) {
    return number < lines.size() ? lines.get(number) : "(the end)";
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
