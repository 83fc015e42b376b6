package dev.faultline.checkers.recovery;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How far the nodes of one group are in their replicated log. The nodes were not read at one
 * instant.
 *
 * @param applied the applied position of each node that reported one
 * @param committed the highest commit position that a node reported; 0 if none did
 * @param term the highest term that a node reported; 0 if none did
 */
public record Positions(Map<String, Long> applied, long committed, long term) {

  public Positions without(List<String> nodes) {
    Map<String, Long> rest = new LinkedHashMap<>(applied);
    nodes.forEach(rest::remove);
    return new Positions(rest, committed, term);
  }

  void reportTo(LivenessJudge judge, long nowNanos) {
    judge.observe(nowNanos, applied, committed, term);
  }

  /** Returns the position that every node must reach. */
  public long target() {
    return applied.values().stream().reduce(committed, Math::max);
  }

  /** Returns the nodes that are below {@code target}. */
  public List<String> behind(long target) {
    return applied.keySet().stream()
        .filter(node -> applied.getOrDefault(node, 0L) < target)
        .toList();
  }
}
