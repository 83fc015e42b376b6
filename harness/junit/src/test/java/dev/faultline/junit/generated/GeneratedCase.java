package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.junit.Report;
import dev.faultline.junit.SeededSeries;
import dev.faultline.junit.generated.Behavior.What;
import dev.faultline.junit.generated.Behavior.When;
import dev.faultline.junit.generated.Behavior.Where;
import dev.faultline.junit.generated.GeneratedSystem.Build;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A store, a scenario and a command, all chosen by one seed. */
final class GeneratedCase {
  enum Command {
    RUN(4),
    ANALYZE(3),
    HUNT(2),
    HUNT_MERGE(1),
    CAMPAIGN(2),
    CAMPAIGN_MERGE(1),
    COMPARE(1),
    CONFIRM(1),
    JUNIT(4);

    /** Commands with many runs are chosen less often. */
    private final int weight;

    Command(int weight) {
      this.weight = weight;
    }

    static Command choose(RandomGenerator random) {
      return Behavior.pick(
          Stream.of(values())
              .flatMap(each -> Collections.nCopies(each.weight, each).stream())
              .toArray(Command[]::new),
          random);
    }
  }

  private final long seed;
  private final Path directory;
  private final RandomGenerator random;
  private final Command command;
  private final Build build;
  private final Map<String, String> options = new LinkedHashMap<>();
  private final StringWriter output = new StringWriter();

  GeneratedCase(long seed, Path directory) {
    this.seed = seed;
    this.directory = directory;
    this.random = new SplittableRandom(seed).split();
    this.build = new Build(Behavior.of(seed, false));
    boolean hasNoFaults =
        List.of(When.FOR_A_WHILE, When.FOR_A_MOMENT, When.AGAIN_AND_AGAIN)
            .contains(build.behavior.when());
    Command chosen = Command.choose(random);
    // The bug whose fix is to be confirmed needs a fault.
    this.command = hasNoFaults && chosen == Command.CONFIRM ? Command.ANALYZE : chosen;
    options.put("system", build.systemName());
    options.put("arguments", build.argument);
    options.put("cluster", "simulated");
    options.put("seed", Long.toString(seed));
    options.put("nodes", random.nextInt(3) == 0 ? "1" : "3");
    options.put("rate", random.nextBoolean() ? "15" : "40");
    if (build.behavior.what() == What.HANGS_AT_TIMES
        && !build.behavior.has(Behavior.Oddity.SELLS_OUT)) {
      // This is evident only after many successes before the first fault. A store that sells
      // out has too few successes for such a rate.
      options.put("rate", "120");
    }
    options.put("duration", GeneratedSystem.RUN_DURATION.toSeconds() + "s");
    options.put("faults", "kill");
    options.put("every", "3s");
    options.put("fault-duration", "500ms");
    if (Behavior.restartsLate(seed)) {
      options.put("duration", "30s");
      options.put("every", "20s");
      if (random.nextBoolean()) {
        options.keySet().removeAll(List.of("every", "fault-duration"));
        options.put("faults", "none");
        options.put("final-restart", "true");
      }
    }
    if (hasNoFaults) {
      options.keySet().removeAll(List.of("every", "fault-duration"));
      options.putAll(Map.of("faults", "none", "duration", "15s"));
    }
    if (build.behavior.when() == When.AGAIN_AND_AGAIN) {
      options.putAll(Map.of("duration", "26s", "rate", "80"));
    } else if (build.behavior.when() == When.SOON_AFTER_A_FAULT) {
      options.putAll(Map.of("duration", "30s", "every", "60s"));
    }
    // Faultline cannot repeat a custom operation, so it does not judge such operations key by key.
    boolean isByKey =
        List.of(Where.ONE_KEY, Where.WRITES_OF_ONE_KEY, Where.NEW_KEYS)
            .contains(build.behavior.where());
    switch (random.nextInt(isByKey ? 2 : 4)) {
      case 0 -> {
        options.put("workload", "register");
        options.put("values", "unique");
        options.put("ops-per-key", "40");
      }
      case 1 -> {
        options.put("workload", "append");
        options.put("txn-length", build.behavior.hasMultiStepWrites() ? "3" : "1");
      }
      case 2 -> options.put("workload", "rules");
      default -> options.put("workload", "custom");
    }
    // An operation that cannot be repeated is judged by the arguments that recur.
    if (build.behavior.where() == Where.SOME_ARGUMENTS && !options.containsValue("register")) {
      options.remove("txn-length");
      options.put("workload", CustomWorkload.FEW_VALUES);
    }
  }

  Truth truth() {
    return build.truth;
  }

  /** Returns everything that the commands printed. */
  String output() {
    return output.toString();
  }

  /** Executes the command, and returns its exit code. */
  int execute() throws IOException {
    return switch (command) {
      case RUN -> withOptions("run", out("run"));
      case ANALYZE -> {
        int original = withOptions("run", out("run"));
        int again = faultline("analyze", directory.resolve("run/latest").toString());
        assertThat(again == 0 ? original : again).as("%s", this).isEqualTo(original);
        yield again;
      }
      case HUNT -> hunt(out("hunt"));
      case HUNT_MERGE -> {
        hunt("--shard=1/2", out("a"));
        String second = maybeKillSecondShard();
        hunt("--shard=2/2", out("b"));
        yield faultline("hunt", "merge", path("a"), second, out("merged"), regressions());
      }
      case CAMPAIGN -> campaign(out("campaign"));
      case CAMPAIGN_MERGE -> {
        campaign("--shard=1/2", out("a"));
        String second = maybeKillSecondShard();
        campaign("--shard=2/2", out("b"));
        yield faultline("campaign", "merge", path("a"), second, out("merged"));
      }
      case COMPARE -> {
        options.keySet().removeAll(List.of("system", "arguments"));
        yield withOptions(
            "compare",
            "--systems=a=%1$s %2$s,b=%1$s %3$s"
                .formatted(build.systemName(), control(What.NOTHING).argument, build.argument),
            "--runs=2",
            out("compare"));
      }
      case CONFIRM -> {
        What bug = options.containsValue("rules") ? What.REPEATS : What.CORRUPTS;
        options.put("arguments", control(bug).argument);
        assertThat(withOptions("run", out("run"))).as("%s", output).isEqualTo(1);
        yield faultline(
            "confirm", "latest", "--arguments=" + build.argument, "--runs=150", out("run"));
      }
      case JUNIT -> {
        Report report = SeededSeries.run(options);
        output.append(report.text());
        FileTree.delete(report.directory());
        yield catchThrowable(report::assertValid) == null ? 0 : 1;
      }
    };
  }

  private static Build control(What what) {
    return new Build(
        new Behavior(
            what,
            Where.EVERYTHING,
            When.AFTER_A_FAULT,
            0,
            Set.of(),
            Behavior.Connections.ORDINARY));
  }

  /** Returns the directory of shard b or, at times, of what a kill in its first run would leave. */
  private String maybeKillSecondShard() {
    if (random.nextInt(6) > 0) {
      return path("b");
    }
    build.onRunStart =
        () -> {
          build.onRunStart = () -> {};
          build.truth.met("a shard was killed");
          try {
            new RunDirectory(directory.resolve("b")).copyTo(directory.resolve("killed"));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return path("killed");
  }

  private int hunt(String... more) {
    List<String> words = new ArrayList<>(List.of("hunt", "--runs=6", "--threads=1", regressions()));
    words.addAll(List.of(more));
    return withOptions(words.toArray(String[]::new));
  }

  private int campaign(String... more) throws IOException {
    Path file = directory.resolve("generated.yaml");
    Files.writeString(file, JsonMapper.shared().writeValueAsString(options));
    List<String> words = new ArrayList<>(List.of("campaign", file.toString(), "--runs=4"));
    words.addAll(List.of(more));
    return faultline(words.toArray(String[]::new));
  }

  private String regressions() {
    return "--regressions=" + path("regressions.txt");
  }

  private String out(String name) {
    return "--out=" + path(name);
  }

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private int withOptions(String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    options.forEach((key, value) -> words.add("--" + key + "=" + value));
    return faultline(words.toArray(String[]::new));
  }

  private int faultline(String... words) {
    return EmbeddedCommandLine.execute(List.of(words), output, output);
  }

  @Override
  public String toString() {
    return "case %d: %s of %s on %s nodes, %s"
        .formatted(seed, command, options.get("workload"), options.get("nodes"), build.behavior);
  }
}
