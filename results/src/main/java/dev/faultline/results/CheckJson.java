package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Renders the line that {@code check --json} prints for one file. It is a JSON object with the
 * members {@code file, checker, model, workload, models, verdict, valid, reason, truncated,
 * operations, keys, statesExplored, readMilliseconds, milliseconds, peakBytes, anomalies, not,
 * alsoNot, details, counterexample}.
 *
 * <ul>
 *   <li>{@code valid} is true, false or {@code "unknown"}.
 *   <li>{@code operations} counts the checked operations on the requested keys, excluding those
 *       that carry no information. Checkers that check no operations omit it.
 *   <li>{@code truncated} is present, and true, only if the file ends prematurely.
 *   <li>{@code model}, {@code keys} and {@code statesExplored} are present for linearizability.
 *   <li>{@code workload}, {@code models}, {@code anomalies} (each with its count and examples),
 *       {@code not} and {@code alsoNot} are present for transactions.
 *   <li>{@code readMilliseconds} is present if the file was read for this check.
 *   <li>{@code reason} is present only for UNKNOWN.
 *   <li>{@code counterexample} is present only for INVALID, as {@code {claim, key, events, kind,
 *       about}}. {@code events} are zero-based line numbers in the history. Scripts should rely on
 *       {@code kind}, such as {@code stale-read}, because the claim may be reworded.
 * </ul>
 *
 * <p>For a file that cannot be checked, the object has only {@code file} and {@code error}.
 */
public final class CheckJson {

  private CheckJson() {}

  /** Returns the line for a file that cannot be checked because of {@code error}. */
  public static String error(Path file, String error) {
    return JsonWriter.toString(
        new Json.Obj(Map.of("file", Json.of(file.toString()))).with("error", Json.of(error)));
  }

  /** Returns the line for one file, without a line terminator. */
  public static String line(
      Path file, boolean truncated, OptionalLong readNanos, CheckResult result) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("file", Json.of(file.toString()));
    members.put("checker", Json.of(result.checker()));
    Map<String, Json> details = new LinkedHashMap<>(result.details().members());
    move(details, members, "model", "workload", "models");
    members.put("verdict", Json.of(result.verdict().word()));
    members.put("valid", validFieldValue(result.verdict()));
    if (result.verdict() instanceof Verdict.Unknown(String reason)) {
      members.put("reason", Json.of(reason));
    }
    if (truncated) {
      members.put("truncated", Json.of(true));
    }
    move(details, members, "operations");
    if (details.get("transactions") instanceof Json.Int transactions) {
      members.put("operations", transactions);
    }
    move(details, members, "keys", "statesExplored");
    readNanos.ifPresent(nanos -> members.put("readMilliseconds", Json.of(Math.round(nanos / 1e6))));
    members.put("milliseconds", Json.of(Math.round(result.elapsedNanos() / 1e6)));
    members.put("peakBytes", Json.of(result.peakBytes()));
    move(details, members, "anomalies", "not", "alsoNot");
    members.put("details", new Json.Obj(details));
    result.violations().stream()
        .findFirst()
        .ifPresent(finding -> members.put("counterexample", counterexample(finding)));
    return JsonWriter.toString(new Json.Obj(members));
  }

  /** Moves the named members from {@code details} to the top level of the object. */
  private static void move(Map<String, Json> details, Map<String, Json> members, String... names) {
    for (String name : names) {
      members.computeIfAbsent(name, details::remove);
    }
  }

  private static Json validFieldValue(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Valid() -> Json.of(true);
      case Verdict.Invalid() -> Json.of(false);
      case Verdict.Unknown _ -> Json.of("unknown");
    };
  }

  private static Json counterexample(Finding finding) {
    Json.Obj claim = new Json.Obj(Map.of("claim", Json.of(finding.claim())));
    List<Json> events = finding.events().stream().map(index -> Json.of((long) index)).toList();
    return (finding.key() == null ? claim : claim.with("key", Json.of(finding.key())))
        .with("events", new Json.Array(events))
        .with("kind", Json.of(finding.kind()))
        .with("about", finding.about().json());
  }
}
