package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Explanations;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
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
final class LogViolations {

  /** The maximum number of findings per kind. More would add no information. */
  private static final int MAX_FINDINGS_PER_KIND = 3;

  /** An offset value which means that the finding has no log excerpt. */
  static final long NO_OFFSET = Long.MIN_VALUE;

  private final FindingFactory findingFactory;
  private final Map<LogAnomaly, List<Finding>> findings = new EnumMap<>(LogAnomaly.class);
  private final Map<LogAnomaly, Long> counts = new EnumMap<>(LogAnomaly.class);

  LogViolations(History history) {
    this.findingFactory = new FindingFactory(history);
  }

  /**
   * Records a violation.
   *
   * @param log the affected partition, or null if there are several
   * @param offset the offset around which to show an excerpt of the log, or {@link #NO_OFFSET}
   * @param claim supplies the description; called only if a finding is created
   * @param events one event of each operation in the evidence; negative indexes are ignored
   */
  void add(LogAnomaly kind, @Nullable Log log, long offset, Supplier<String> claim, int... events) {
    List<Finding> shown = findings.computeIfAbsent(kind, _ -> new ArrayList<>());
    if (shown.size() < MAX_FINDINGS_PER_KIND) {

      Finding finding = findingFactory.violation(kind, log == null ? "" : log.key, claim, events);
      List<String> excerpt =
          log == null || offset == NO_OFFSET
              ? List.of()
              : Explanations.lines(() -> List.of(log.excerptAround(offset)));
      shown.add(finding.withLines(excerpt));
    }
    counts.merge(kind, 1L, Long::sum);
  }

  List<Finding> findings() {
    return findings.values().stream().flatMap(List::stream).toList();
  }

  Json.Obj countsByAnomaly() {
    Map<String, Json> all = new LinkedHashMap<>();
    counts.forEach((kind, count) -> all.put(kind.word(), Json.of(count)));
    return new Json.Obj(all);
  }

  /** Returns the client and the time of {@code event}: {@code client 3 (at 1.204 s)}. */
  String clientAndTime(int event) {
    return findingFactory.client(event) + " (at " + findingFactory.timeOf(event) + ")";
  }

  static String text(Json value) {
    return JsonWriter.toString(value);
  }
}
