package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gathers anomalies: counts all, keeps the first few of each kind. */
final class AnomalyCollector {

  private final VersionTable versions;
  private final int examples;
  private final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);
  private final List<Found> instances = new ArrayList<>();

  AnomalyCollector(VersionTable versions, int examples) {
    this.versions = versions;
    this.examples = examples;
  }

  /**
   * Adds an instance about {@code key}.
   *
   * @param text what happened, given the key's name; asked for only if it is kept
   */
  void add(Anomaly anomaly, int key, UnaryOperator<String> text, Integer... transactions) {
    add(anomaly, null, key, text, transactions);
  }

  /** Adds an instance that has a more specific {@code commonName} than its class, if not null. */
  void add(
      Anomaly anomaly,
      @Nullable String commonName,
      int key,
      UnaryOperator<String> text,
      Integer... transactions) {
    if (counts.merge(anomaly, 1, Integer::sum) <= examples) {
      String name = versions.keyName(key);
      instances.add(new Found(anomaly, commonName, name, List.of(transactions), text.apply(name)));
    }
  }

  Set<Anomaly> kinds() {
    return Collections.unmodifiableSet(counts.keySet());
  }

  int count(Anomaly anomaly) {
    return counts.getOrDefault(anomaly, 0);
  }

  List<Found> instances() {
    return Collections.unmodifiableList(instances);
  }

  /**
   * One instance of an anomaly that is no cycle of transactions.
   *
   * @param anomaly what it is
   * @param commonName the everyday name of this instance, or null
   * @param key the key that it is about
   * @param transactions those that show it; the text calls the first T1, the next T2…
   * @param text what happened
   */
  record Found(
      Anomaly anomaly,
      @Nullable String commonName,
      @Nullable String key,
      List<Integer> transactions,
      String text) {}
}
