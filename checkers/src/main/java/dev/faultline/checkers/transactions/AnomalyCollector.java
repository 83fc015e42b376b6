package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Explanations;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Collects anomalies. It counts all instances and keeps the first few examples of each kind. */
final class AnomalyCollector {

  private final VersionTable versions;
  private final int maxExamples;
  private final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);
  private final List<Instance> instances = new ArrayList<>();

  AnomalyCollector(VersionTable versions, int maxExamples) {
    this.versions = versions;
    this.maxExamples = maxExamples;
  }

  /**
   * Records an instance of {@code anomaly} on {@code key}.
   *
   * @param text builds the description from the key's name; called only if the example is kept
   */
  void add(Anomaly anomaly, int key, UnaryOperator<String> text, Integer... transactions) {
    add(anomaly, null, key, text, transactions);
  }

  /**
   * Records an instance with an optional {@code commonName} that is more specific than its anomaly
   * class.
   */
  void add(
      Anomaly anomaly,
      @Nullable String commonName,
      int key,
      UnaryOperator<String> text,
      Integer... transactions) {
    if (counts.merge(anomaly, 1, Integer::sum) <= maxExamples) {
      String name = versions.keyName(key);
      instances.add(
          new Instance(
              anomaly,
              commonName,
              name,
              List.of(transactions),
              Explanations.sentence(() -> text.apply(name))));
    }
  }

  Set<Anomaly> kinds() {
    return Collections.unmodifiableSet(counts.keySet());
  }

  int count(Anomaly anomaly) {
    return counts.getOrDefault(anomaly, 0);
  }

  List<Instance> instances() {
    return Collections.unmodifiableList(instances);
  }

  /**
   * An instance of an anomaly that is not represented as a dependency cycle.
   *
   * @param anomaly the anomaly class
   * @param commonName the informal name of this instance, or null
   * @param key the affected key
   * @param transactions the transactions involved, which the text calls T1, T2 and so on
   * @param text the description
   */
  record Instance(
      Anomaly anomaly,
      @Nullable String commonName,
      @Nullable String key,
      List<Integer> transactions,
      String text) {}
}
