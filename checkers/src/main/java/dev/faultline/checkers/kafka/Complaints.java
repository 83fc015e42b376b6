package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects violations. All are counted, but only the first few of each kind become findings. */
final class Complaints {

  /** The maximum number of findings per kind. More would add no information. */
  private static final int MAX_SHOWN = 3;

  /** An offset value which means that the finding has no log excerpt. */
  static final long NOWHERE = Long.MIN_VALUE;

  private final Witness witness;
  private final Map<LogAnomaly, List<Finding>> findings = new EnumMap<>(LogAnomaly.class);
  private final Map<LogAnomaly, Long> counts = new EnumMap<>(LogAnomaly.class);

  Complaints(History history) {
    this.witness = new Witness(history);
  }

  /**
   * Records a violation.
   *
   * @param log the affected partition, or null if there are several
   * @param offset the offset around which to show an excerpt of the log, or {@link #NOWHERE}
   * @param claim supplies the description; called only if a finding is created
   * @param events one event of each operation in the evidence; negative indexes are ignored
   */
  void add(LogAnomaly kind, @Nullable Log log, long offset, Supplier<String> claim, int... events) {
    List<Finding> shown = findings.computeIfAbsent(kind, unused -> new ArrayList<>());
    if (shown.size() < MAX_SHOWN) {

      Finding bare = witness.violation(kind, log == null ? "" : log.key, claim.get(), events);
      List<String> around =
          log == null || offset == NOWHERE ? List.of() : List.of(log.around(offset));
      shown.add(bare.withLines(around));
    }
    counts.merge(kind, 1L, Long::sum);
  }

  List<Finding> findings() {
    return findings.values().stream().flatMap(List::stream).toList();
  }

  Json.Obj counts() {
    Map<String, Json> all = new LinkedHashMap<>();
    counts.forEach((kind, count) -> all.put(kind.word(), Json.of(count)));
    return new Json.Obj(all);
  }

  /** Returns the client and the time of {@code event}: {@code client 3 (at 1.204 s)}. */
  String who(int event) {
    return witness.client(event) + " (at " + witness.at(event) + ")";
  }

  static String text(Json value) {
    return JsonWriter.toString(value);
  }
}
