package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The set of anomalies that a check forbids, either through the requested consistency models or by
 * name.
 */
final class ForbiddenAnomalies {

  private static final Set<Anomaly> REALTIME_ANOMALIES =
      EnumSet.range(Anomaly.G0_REALTIME, Anomaly.G2_ITEM_REALTIME);

  private static final Set<Anomaly> PROCESS_ANOMALIES =
      EnumSet.range(Anomaly.G0_PROCESS, Anomaly.G2_ITEM_PROCESS);

  private final Set<ConsistencyModel> models;
  private final Set<Anomaly> forbiddenByName;
  private final Set<Anomaly> allForbidden;

  ForbiddenAnomalies(Set<ConsistencyModel> models, Set<Anomaly> forbiddenByName) {
    this.models = models;
    this.forbiddenByName = forbiddenByName;
    this.allForbidden = ModelLattice.withSpecialCases(forbiddenByName);
    models.forEach(model -> allForbidden.addAll(ModelLattice.prohibited(model)));
  }

  /** Forbids {@code anomaly} too, which must not be a cycle. */
  void add(Anomaly anomaly) {
    allForbidden.add(anomaly);
  }

  boolean contains(Anomaly anomaly) {
    return allForbidden.contains(anomaly);
  }

  /**
   * Returns the additional edge kinds, process order and real-time order, that are needed to detect
   * the forbidden anomalies, as a bit mask.
   */
  int orderMask() {
    return (allForbidden.stream().anyMatch(REALTIME_ANOMALIES::contains) ? Dependency.REALTIME : 0)
        | (needsProcessOrder() ? Dependency.PROCESS : 0);
  }

  /**
   * Returns whether a process-order anomaly is forbidden while its real-time variant is not.
   * Otherwise process edges are redundant: a process is sequential, so real-time order includes
   * process order.
   */
  private boolean needsProcessOrder() {
    return allForbidden.stream()
        .filter(PROCESS_ANOMALIES::contains)
        .anyMatch(anomaly ->
            ModelLattice.implied(anomaly).stream()
                .filter(REALTIME_ANOMALIES::contains)
                .noneMatch(allForbidden::contains));
  }

  /**
   * Returns the names of the requested models and anomalies for which this checker can never detect
   * a violation.
   */
  List<String> undetectable() {
    return Stream.concat(
            models.stream()
                .filter(
                    model -> ModelLattice.prohibited(model).stream().noneMatch(Anomaly::isFound))
                .map(ConsistencyModel::word),
            forbiddenByName.stream()
                .filter(each ->
                    ModelLattice.withSpecialCases(Set.of(each)).stream()
                        .noneMatch(Anomaly::isFound))
                .map(Anomaly::word))
        .sorted()
        .toList();
  }
}
