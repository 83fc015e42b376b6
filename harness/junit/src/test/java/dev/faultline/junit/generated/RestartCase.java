package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.junit.Report;
import dev.faultline.junit.SeededSeries;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import tools.jackson.databind.json.JsonMapper;

/**
 * A store with files, {@code durable.c}, whose loss of data only one of its incarnations shows, or
 * only a power loss after its first start. Consecutive seeds take the {@link Story} values in turn,
 * and a third of the stores are correct.
 */
final class RestartCase {
  /** What happens to the nodes, and in which incarnation a buggy store forgets its old keys. */
  enum Story {
    NEW_VERSION_BEFORE_FULL_ROLLBACK("VERSION == 2", "upgrade-rollback=full"),
    FIRST_START_BEFORE_POWER_LOSS("0", "faults=disk:lost-writes"),
    OLD_VERSION_AFTER_MIXED_ROLLBACK("VERSION == 1 && starts > 0", "upgrade-rollback=mixed"),
    BEFORE_FINAL_RESTART("starts == 0", "final-restart=true"),
    NEW_VERSION_BEFORE_MIXED_ROLLBACK("VERSION == 2 && starts == 1", "upgrade-rollback=mixed"),
    OLD_VERSION_BEFORE_UPGRADE("VERSION == 1", "upgrade-rollback=none"),
    BETWEEN_TWO_KILLS("starts == 1", "faults=kill"),
    BETWEEN_TWO_POWER_LOSSES("starts == 1", "faults=disk:lost-writes");

    private final String forgets;
    private final String option;

    Story(String forgets, String option) {
      this.forgets = forgets;
      this.option = option;
    }
  }

  private enum Command {
    RUN,
    RUN_OF_PROCESSES,
    CAMPAIGN,
    HUNT,
    JUNIT
  }

  private final Path directory;
  private final Story story;
  private final boolean isBuggy;
  private final String format;
  private final Command command;
  private final Map<String, String> options = new LinkedHashMap<>();
  private final StringWriter output = new StringWriter();

  RestartCase(long seed, Path directory) {
    RandomGenerator random = new SplittableRandom(seed).split();
    this.directory = directory;
    this.story = Story.values()[Math.floorMod(seed, Story.values().length)];
    this.isBuggy = random.nextInt(3) > 0;
    boolean isFirstStart = story == Story.FIRST_START_BEFORE_POWER_LOSS;
    this.format =
        Behavior.pick(
            isBuggy && isFirstStart
                ? new String[] {"UNSYNCED", "UNSYNCED_BEFORE_RENAME"}
                : new String[] {"SYNCED", "SYNCED_AFTER_RENAME", "BY_FAULTLINE", "BY_SCRIPT"},
            random);
    // A single power loss may keep what was not synced, so that story needs several runs.
    this.command =
        Behavior.pick(
            isFirstStart
                ? new Command[] {Command.CAMPAIGN, Command.HUNT, Command.JUNIT}
                : new Command[] {Command.RUN, Command.RUN, Command.RUN_OF_PROCESSES},
            random);
    boolean isUpgrade = story.option.startsWith("upgrade");
    options.put("system", directory.resolve("store.yaml").toString());
    options.put("cluster", command == Command.RUN_OF_PROCESSES ? "process" : "simulated");
    options.put("seed", Long.toString(seed));
    options.put(
        "nodes", story.option.endsWith("mixed") || (isUpgrade && random.nextBoolean()) ? "2" : "1");
    options.put("faults", "none");
    options.put("rate", "150");
    options.put("keys", "1");
    options.put("readers", "0"); // They would return to some old keys by chance.
    options.put("ops-per-key", "6");
    options.put("duration", isFirstStart ? "3s" : "8s");
    options.put(story.option.split("=", 2)[0], story.option.split("=", 2)[1]);
    if (isUpgrade) {
      options.put("upgrade-to", directory.resolve("start-2").toString());
    } else if (story.option.startsWith("faults")) {
      options.put("every", "1500ms");
      options.put("fault-duration", "200ms");
    }
  }

  /** Returns the exit code that the command must have. */
  int expectedExitCode() {
    return isBuggy ? 1 : 0;
  }

  /** Builds the store, executes the command, and returns its exit code. */
  int execute() throws IOException, InterruptedException {
    compile(1);
    compile(2);
    Files.writeString(
        directory.resolve("store.yaml"),
        """
        name: store
        program: ./start-1
        arguments: ["{client.port}", "{data}", "{clients:PORT}"]
        peers: direct
        http:
          read: GET /{key}/0
          write: PUT /{key}/{value}
        """
            + (format.equals("BY_FAULTLINE") ? "files: {meta: kv1}\n" : ""));
    return switch (command) {
      case RUN, RUN_OF_PROCESSES -> withOptions("run");
      case HUNT ->
          withOptions("hunt", "--runs=8", "--regressions=" + directory.resolve("regressions.txt"));
      case CAMPAIGN -> {
        Path file = directory.resolve("campaign.yaml");
        Files.writeString(file, JsonMapper.shared().writeValueAsString(options));
        options.clear();
        yield withOptions("campaign", file.toString(), "--runs=8");
      }
      case JUNIT -> {
        Report report = SeededSeries.run(options);
        output.append(report.text());
        FileTree.delete(report.directory());
        yield catchThrowable(report::assertValid) == null ? 0 : 1;
      }
    };
  }

  private void compile(int version) throws IOException, InterruptedException {
    Path source = directory.resolve("durable-" + version + ".c");
    try (InputStream text = getClass().getResourceAsStream("/generated/durable.c")) {
      Files.copy(Objects.requireNonNull(text), source);
    }
    Process compiler =
        new ProcessBuilder(
                "cc",
                "-pthread",
                "-DVERSION=" + version,
                "-DFORMAT=" + format,
                "-DFORGETS=" + (isBuggy ? story.forgets : "0"),
                "-o",
                directory.resolve("store-" + version).toString(),
                source.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertThat(compiler.waitFor()).isZero();
    // Set-up scripts do not sync. On real nodes, they have to.
    String setUp =
        format.equals("BY_SCRIPT")
            ? "[ -e \"$2/log\" ] || printf kv1 > \"$2/meta\"\n"
                + (command == Command.RUN_OF_PROCESSES ? "sync \"$2/meta\"\n" : "")
            : "";
    Path script =
        Files.writeString(
            directory.resolve("start-" + version),
            "#!/bin/sh\n%sexec '%s' \"$@\"\n"
                .formatted(setUp, directory.resolve("store-" + version)));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  private int withOptions(String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--out=" + directory.resolve("out"));
    options.forEach((key, value) -> words.add("--" + key + "=" + value));
    return EmbeddedCommandLine.execute(words, output, output);
  }

  String output() {
    return output.toString();
  }

  @Override
  public String toString() {
    return "%s store in %s: %s of %s, format %s"
        .formatted(isBuggy ? "buggy" : "correct", directory.getFileName(), command, story, format);
  }
}
