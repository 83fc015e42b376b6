package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Records sequential clients of a register with a clock that is slower than their operations. The
 * register is atomic, unless it returns a value that the reading client has itself overwritten.
 */
class GeneratedCoarseTimesTest {

  private static final int SEEDS = Integer.getInteger("values.count", 40);
  private static final int VALID = 0;
  private static final int INVALID = 1;
  private static final int UNKNOWN = 2;

  enum Layout {
    RECORDS_BY_RETURN,
    RECORDS_BY_CALL,
    RECORDS_BY_CLIENT,
    RECORDS_WITHOUT_CLIENTS,
    RECORDS_WITH_A_LONG_CALL,
    RECORD_FILES,
    EVENTS_BY_TIME,
    EVENTS_BY_RETURN,
    EVENTS_BY_CLIENT,
    EVENT_FILES;

    boolean has(String word) {
      return name().contains(word);
    }
  }

  /** The times are steps of the generator, which are all different. */
  private static final class Operation {
    int client;
    boolean isRead;
    int value;
    int callStep;
    int returnStep;
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void equalTimesGiveNoWrongVerdict(Layout layout) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      int clients = random.nextInt(layout.has("FILES") ? 2 : 1, 4);
      boolean hasStaleRead = seed % 2 == 1;
      int stepsPerTick = 1 << random.nextInt(6);
      Path path = directory.resolve("history" + seed);
      List<Operation> operations = generate(random, clients, hasStaleRead);
      write(operations, layout, stepsPerTick, path);
      String export = path + (random.nextBoolean() ? "-export.edn" : "-export.ndjson");

      var result = run("check", "--model", "register", "--export", export, path.toString());
      int statusOfExport = run("check", "--model", "register", export).status();

      // Records that were appended at their return show in which order the clients ran.
      boolean mustBeDecided =
          stepsPerTick == 1 || (layout == Layout.RECORDS_BY_RETURN && !hasStaleRead);
      boolean mayBeUnknown = !mustBeDecided || layout.has("EVENTS_BY");
      if (statusOfExport != result.status()) {
        wrong.add(
            "seed %d: the export gave %d after %s".formatted(seed, statusOfExport, result.out()));
      } else if (layout != Layout.RECORDS_WITHOUT_CLIENTS
          && Pattern.compile("client [%d-9]|client \\d\\d".formatted(clients))
              .matcher(result.out())
              .find()) {
        wrong.add("seed %d: no such client in %s".formatted(seed, result.out()));
      } else if (result.status() != (hasStaleRead ? INVALID : VALID)
          && !(mayBeUnknown && result.status() == UNKNOWN)) {
        wrong.add("seed %d: %s%s".formatted(seed, result.out(), result.err()));
      }
    }
    assertThat(wrong.stream().limit(2)).as("%d of %d are wrong", wrong.size(), SEEDS).isEmpty();
  }

  /** Clients take turns to acquire and release a lock. The last release may be another's. */
  @ParameterizedTest
  @EnumSource(names = {"RECORDS_BY_RETURN", "RECORDS_BY_CLIENT", "RECORD_FILES"})
  void equalTimesDoNotChangeTheOwnerOfALock(Layout layout) throws IOException {
    String format = "{`client`:%d,`op`:`%s`,`call`:%d,`return`:%d}\n".replace('`', '"');
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      int stepsPerTick = 1 << random.nextInt(4);
      boolean isValid = random.nextBoolean();
      Path path = directory.resolve("locks" + seed);
      if (layout.has("FILES")) {
        Files.createDirectory(path);
      }
      List<Map.Entry<Integer, String>> lines = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        int client = i == 7 && !isValid ? 2 : i / 2 % 2;
        String f = i % 2 == 0 ? "acquire" : "release";
        int call = 1000 + 2 * i / stepsPerTick;
        lines.add(
            Map.entry(
                client, format.formatted(client, f, call, 1000 + (2 * i + 1) / stepsPerTick)));
      }
      if (layout.has("BY_CLIENT")) {
        lines.sort(Map.Entry.comparingByKey());
      }
      for (var line : lines) {
        Path file = layout.has("FILES") ? path.resolve("client" + line.getKey() + ".ndjson") : path;
        Files.writeString(file, line.getValue(), CREATE, APPEND);
      }

      var result = run("check", "--model", "owned-mutex", path.toString());

      boolean mayBeUnknown = isValid && stepsPerTick > 2 && layout != Layout.RECORDS_BY_RETURN;
      assertThat(result.status())
          .as("seed %d: %s", seed, result.out())
          .isIn(isValid ? VALID : INVALID, mayBeUnknown ? UNKNOWN : isValid ? VALID : INVALID);
    }
  }

  /**
   * Threads share a client. One reads a list just before another's append returns, within the same
   * tick, or a tick later. A third has a call that overlaps the append.
   */
  @Test
  void theThreadsOfAClientAreNotOneSession() throws IOException {
    String format = "{`client`:1,`op`:`txn`,`value`:[[%s]],`call`:%d,`return`:%d}\n";
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      int delay = random.nextInt(2);
      String history =
          format.formatted("`append`,`x`,1", 1000, 1005)
              + format.formatted("`r`,`x`,[]", 1005 + delay, 1007)
              + format.formatted("`r`,`x`,[1]", random.nextInt(996, 1005), 1100);
      Path file = Files.writeString(directory.resolve("threads"), history.replace('`', '"'));

      var result = run("check", file.toString());

      if ((result.status() == INVALID) != (delay == 1)) {
        wrong.add("seed %d: %s".formatted(seed, result.out()));
      }
    }
    assertThat(wrong.stream().limit(1)).as("%d of %d are wrong", wrong.size(), SEEDS).isEmpty();
  }

  /** A consumer polls each message in turn, or skips one. The lines are in the true order. */
  @Test
  void equalTimesDoNotSplitAConsumer() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      int stepsPerTick = 1 << random.nextInt(5);
      int skipped = random.nextBoolean() ? random.nextInt(1, 7) : -1;
      StringBuilder history = new StringBuilder();
      for (int step = 0; step < 32; step++) {
        int offset = step / 4;
        String message = "[%d,%d]".formatted(offset, 100 + offset);
        String value =
            switch (step % 4) {
              case 0 -> ",`k`," + (100 + offset);
              case 1 -> ",`k`," + message;
              case 2 -> "";
              default -> ",{`k`:[%s]}".formatted(offset == skipped ? "" : message);
            };
        int process = step / 2 % 2;
        history.append(
            "{`process`:%d,`type`:`%s`,`f`:`%s`,`value`:[[`%3$s`%s]],`time`:%d}\n"
                .formatted(
                    process,
                    step % 2 == 0 ? "invoke" : "ok",
                    process == 0 ? "send" : "poll",
                    value,
                    1000 + step / stepsPerTick));
      }
      Path file = Files.writeString(directory.resolve("log"), history.toString().replace('`', '"'));

      var result = run("check", "--model", "kafka", file.toString());

      assertThat(result.status())
          .as("seed %d: %s", seed, result.out())
          .isEqualTo(skipped < 0 ? VALID : INVALID);
    }
  }

  /** The clients of a correct system have each written a log, and those were merged by time. */
  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"register", "append", "log", "watch", "discovery", "election"})
  void aMergedLogOfACorrectSystemHasNoViolation(String workload) throws IOException {
    String options = "run --cluster simulated --seed 1 --duration 20s --workload " + workload;
    run(ObjectArrays.concat((options + " --out").split(" ", -1), directory.toString()));
    Path original = directory.resolve("latest/history.ndjson");
    assertThat(run("check", original.toString()).status()).isEqualTo(VALID);
    Pattern prefix = Pattern.compile("\\{\"index\":\\d+,\"time\":(\\d+),\"process\":([^,]+)");
    for (long tickNanos : List.of(5_000_000L, 20_000_000L, 50_000_000L)) {
      SortedMap<String, StringBuilder> linesByTimeAndProcess = new TreeMap<>();
      for (String line : Files.readAllLines(original)) {
        Matcher event = prefix.matcher(line);
        assertThat(event.lookingAt()).as("%s", line).isTrue();
        long time = Long.parseLong(event.group(1)) / tickNanos * tickNanos;
        linesByTimeAndProcess
            .computeIfAbsent("%020d%s".formatted(time, event.group(2)), _ -> new StringBuilder())
            .append(event.replaceFirst("{\"time\":" + time + ",\"process\":$2"))
            .append('\n');
      }
      Path merged = directory.resolve("merged");
      Files.writeString(merged, String.join("", linesByTimeAndProcess.values()));

      var result = run("check", merged.toString());

      assertThat(result.status()).as("%d ns: %s", tickNanos, result.out()).isIn(VALID, UNKNOWN);
    }
  }

  /** Each operation takes three steps: its call, its effect and its return. */
  private static List<Operation> generate(
      RandomGenerator random, int clients, boolean hasStaleRead) {
    List<Operation> completed = new ArrayList<>();
    Operation[] current = new Operation[clients];
    int[] steps = new int[clients];
    int[] firstWrite = new int[clients];
    int register = 0;
    for (int step = 1; completed.size() < 6 * clients; step++) {
      int client = random.nextInt(clients);
      int number = steps[client] / 3;
      if (number == 6) {
        continue;
      }
      switch (steps[client]++ % 3) {
        case 0 -> {
          current[client] = new Operation();
          current[client].client = client;
          current[client].isRead = number == 2 || (number > 2 && random.nextBoolean());
          current[client].callStep = step;
        }
        case 1 -> {
          register = current[client].isRead ? register : step;
          firstWrite[client] = number == 0 ? register : firstWrite[client];
          boolean isStale = hasStaleRead && client == 0 && number == 2;
          current[client].value = isStale ? firstWrite[client] : register;
        }
        default -> {
          current[client].returnStep = step;
          completed.add(current[client]);
        }
      }
    }
    return completed;
  }

  private static void write(List<Operation> operations, Layout layout, int stepsPerTick, Path path)
      throws IOException {
    if (layout.has("BY_CALL")) {
      operations.sort(Comparator.comparingInt(each -> each.callStep));
    } else if (layout.has("BY_CLIENT") || layout == Layout.EVENTS_BY_TIME) {
      operations.sort(Comparator.comparingInt(each -> each.client));
    } else if (layout.has("FILES")) {
      Files.createDirectory(path);
    }
    String format =
        layout.has("RECORD")
            ? "{`client`:%1$d,`op`:`%2$s`,`value`:%4$d,`call`:%5$d,`return`:%6$d}\n"
            : """
            {`process`:%1$d,`type`:`invoke`,`f`:`%2$s`,`value`:%3$s,`time`:%5$d}
            {`process`:%1$d,`type`:`ok`,`f`:`%2$s`,`value`:%4$d,`time`:%6$d}
            """;
    if (layout == Layout.RECORDS_WITHOUT_CLIENTS) {
      format = format.replace("`client`:%1$d,", "");
    } else if (layout == Layout.RECORDS_WITH_A_LONG_CALL) {
      // Another thread of the first client, whose write can take effect after all others.
      Files.writeString(path, format.formatted(0, "write", 0, -1, 999, 9999).replace('`', '"'));
    }
    for (Operation each : operations) {
      String lines =
          format.formatted(
              each.client,
              each.isRead ? "read" : "write",
              each.isRead ? null : each.value,
              each.value,
              1000 + each.callStep / stepsPerTick,
              1000 + each.returnStep / stepsPerTick);
      Path file = layout.has("FILES") ? path.resolve("client" + each.client + ".ndjson") : path;
      Files.writeString(file, lines.replace('`', '"'), CREATE, APPEND);
    }
    if (layout == Layout.EVENTS_BY_TIME) {
      // Like the clients' logs after a stable sort by their four-digit times.
      List<String> lines = new ArrayList<>(Files.readAllLines(path));
      lines.sort(Comparator.comparing(line -> line.substring(line.lastIndexOf(':'))));
      Files.write(path, lines);
    }
  }
}
