package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.RunSummary.RetainedData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Hand-made runs, for tests. */
public final class Runs {

  static final String STALE_READ =
      """
      {"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"main"}}
      {"time":11000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"kill","targets":["n2"],"effect":"pending","detail":"kill n2"}}
      {"time":11900000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f2","fault":"partition","targets":["n4"],"effect":"pending","detail":"isolate n4 (leader)"}}
      {"time":12000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f3","fault":"pause","targets":["n1"],"effect":"pending","detail":"pause n1"}}
      {"time":12001000000,"process":"nemesis","type":"info","f":"stop","value":{"id":"f3","fault":"pause","targets":["n1"],"effect":"skipped","detail":"pause n1"}}
      {"time":12371000000,"process":0,"type":"invoke","f":"write","key":"k3","value":18,"node":"n1"}
      {"time":12388000000,"process":0,"type":"ok","f":"write","key":"k3","value":18,"node":"n1"}
      {"time":12390000000,"process":5,"type":"invoke","f":"cas","key":"k3","value":[17,99],"node":"n3"}
      {"time":12391000000,"process":5,"type":"fail","f":"cas","key":"k3","value":[17,99],"node":"n3","error":{"code":"compare-failed","message":"k3 was 18","definite":true}}
      {"time":12402000000,"process":2,"type":"invoke","f":"read","key":"k3","value":null,"node":"n4"}
      {"time":12409000000,"process":2,"type":"ok","f":"read","key":"k3","value":17,"node":"n4"}
      {"time":12410000000,"process":7,"type":"invoke","f":"write","key":"k3","value":20,"node":"n4"}
      {"time":13410000000,"process":7,"type":"info","f":"write","key":"k3","value":20,"node":"n4","error":{"code":"timeout","message":"","definite":false}}
      {"time":14000000000,"process":"nemesis","type":"info","f":"stop","value":{"id":"f2","fault":"partition","targets":["n4"],"effect":"effective","detail":"isolate n4 (leader)"}}
      """;

  private Runs() {}

  public static History history(Path directory, String lines) {
    try {
      Path file = Files.createTempFile(directory, "history", ".ndjson");
      Files.writeString(file, lines);
      return HistoryReader.read(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static CheckResult result(
      String checker, Verdict verdict, String summary, Finding... findings) {
    return new CheckResult(
        checker,
        verdict,
        summary,
        List.of(findings),
        new Json.Obj(
            Map.of(
                "keys", Json.of(312),
                "states", Json.array(Json.of(1), Json.NULL, Json.of(true), Json.of("é\u0007")),
                "ratio", new Json.Real(0.5))),
        1_400_000_000L,
        4096);
  }

  public static Finding staleRead() {
    return new Finding(
        Finding.Severity.VIOLATION,
        ObjectAnomaly.STALE_READ,
        "register k3: process 2 read 17 at 12.402 s, 14 ms after write 18 had been acknowledged",
        "k3",
        List.of(5, 6, 7, 8, 9, 10, 11, 12),
        List.of());
  }

  public static RunSummary summary(String verdict, @Nullable String reason, int exitCode) {
    return summary("register", verdict, reason, exitCode);
  }

  static RunSummary named(String name) {
    return summary(name, "VALID", null, 0);
  }

  private static RunSummary summary(
      String name, String verdict, @Nullable String reason, int exitCode) {
    return new RunSummary(
        RunSummary.VERSION,
        name,
        "0x9e3779b97f4a7c15",
        "0.1.0",
        Instant.parse("2026-11-23T02:14:07Z"),
        63_500_000_000L,
        new RunSummary.Deployment(
            "raft", null, null, null, null, List.of("n1", "n2", "n3", "n4", "n5")),
        "register",
        List.of("partition", "kill", "pause"),
        verdict,
        reason,
        exitCode,
        new RunSummary.Measurements(new OutcomeCounts(23_804, 96, 218), 312, 5, 1_900_000_000L),
        new HarnessHealth(400_000, 12_000_000, 9_000_000),
        List.of("./faultline run -f register.yaml --seed 0x9e3779b97f4a7c15"),
        "./faultline analyze results/runs/2026-11-23T02-14-07Z-register",
        List.of(
            new FaultAvailability("partition", 3, 0, 0, 410_000_000L, 1_912_000_000L),
            new FaultAvailability("kill", 1, 0, 0, 12_300_000L, 12_300_000L),
            new FaultAvailability("pause", 2, 1, 0, null, null)),
        null,
        null,
        List.of());
  }

  public static RunSummary inDocker(RunSummary run, String systemVersion) {
    return with(run, "systemVersion", systemVersion, "cluster", "docker", "links", "packets");
  }

  public static RunSummary simulated(RunSummary run) {
    return with(run, "cluster", "simulated", "links", "simulated");
  }

  static RunSummary deviating(RunSummary run, String deviation) {
    return with(run, "deviation", deviation, "leaderChanges", null, "recoveryNanos", null);
  }

  /** Returns {@code run} with what later releases store. */
  static RunSummary with(
      RunSummary run, @Nullable WallClockAnchor clock, @Nullable RetainedData data) {
    return with(run, "clock", clock, "data", data);
  }

  static RunSummary starved(RunSummary run) {
    return with(run, "harness", new HarnessHealth(40_000_000, 3_500_000_000L, 0));
  }

  /** Returns {@code run} as if the harness had been {@code late} once. */
  public static RunSummary late(RunSummary run, Duration late) {
    long usually = run.harness().loopLatenessP99Nanos();
    return with(run, "harness", new HarnessHealth(usually, late.toNanos(), 0));
  }

  /** Returns {@code run} with other components, which are given as names and values in turn. */
  private static RunSummary with(RunSummary run, @Nullable Object... changes) {
    Map<String, @Nullable Object> changed = new HashMap<>();
    for (int i = 0; i < changes.length; i += 2) {
      changed.put(String.valueOf(changes[i]), changes[i + 1]);
    }
    RunSummary copy = (RunSummary) copy(run, changed);
    assertThat(changed).as("unknown components").isEmpty();
    return copy;
  }

  /** Copies a record and its unwrapped parts, and removes the changes that it has applied. */
  private static Object copy(Object original, Map<String, @Nullable Object> changes) {
    RecordComponent[] components = original.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    @Nullable Object[] values = new @Nullable Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        String name = components[i].getName();
        types[i] = components[i].getType();
        Object value = components[i].getAccessor().invoke(original);
        if (value instanceof RunSummary.Deployment || value instanceof RunSummary.Measurements) {
          value = copy(value, changes);
        }
        values[i] = changes.containsKey(name) ? changes.remove(name) : value;
      }
      return original.getClass().getDeclaredConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
