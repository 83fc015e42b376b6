package dev.faultline.checkers.transactions;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A diagram of one dependency cycle, as a self-contained SVG document drawn without external tools.
 *
 * <p>Diagrams are part of a result's details, so stored results include them.
 *
 * @param name a file name without extension, made of the anomaly and a number, such as {@code
 *     G-single-item-1}
 * @param anomaly the kind of the finding that the diagram illustrates
 * @param events the events of that finding
 * @param svg the SVG document
 */
public record Diagram(String name, String anomaly, List<Integer> events, String svg) {

  /**
   * Returns whether this diagram illustrates {@code finding}. Findings stored by earlier releases
   * have no kind, and are matched by their events alone.
   */
  public boolean illustrates(Finding finding) {
    return events.equals(finding.events())
        && (finding.kind().isEmpty() || finding.kind().equals(anomaly));
  }

  /**
   * Returns the diagrams in {@code result}, those of violations first. The list is empty if no
   * cycle was found.
   */
  public static List<Diagram> of(CheckResult result) {
    return of(result.details());
  }

  /** Returns the diagrams in the stored details of a result. */
  public static List<Diagram> of(Json.Obj details) {
    List<Diagram> diagrams = new ArrayList<>();
    for (String anomalies : List.of(TransactionReport.FORBIDDEN, TransactionReport.ALLOWED)) {
      if (details.members().get(anomalies) instanceof Json.Obj(Map<String, Json> kinds)) {
        kinds.forEach(
            (anomaly, anomalyDetails) -> addExampleDiagrams(anomaly, anomalyDetails, diagrams));
      }
    }
    return List.copyOf(diagrams);
  }

  private static void addExampleDiagrams(
      String anomaly, Json anomalyDetails, List<Diagram> diagrams) {
    if (anomalyDetails instanceof Json.Obj(Map<String, Json> members)
        && members.get("examples") instanceof Json.Array(List<Json> examples)) {
      int number = 0;
      for (Json example : examples) {
        if (example instanceof Json.Obj(Map<String, Json> parts)
            && parts.get("svg") instanceof Json.Text(String svg)) {
          List<Integer> events =
              Members.elements(example, "events").stream()
                  .map(event -> event instanceof Json.Int(long index) ? (int) index : -1)
                  .toList();
          diagrams.add(new Diagram(anomaly + "-" + ++number, anomaly, events, svg));
        }
      }
    }
  }
}
