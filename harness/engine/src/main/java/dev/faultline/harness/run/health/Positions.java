package dev.faultline.harness.run.health;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.replicas.ReplicaReport;
import dev.faultline.nemeses.NodeStatus;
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

  /** Returns the positions among {@code statuses}. */
  public static Positions of(List<NodeStatus> statuses) {
    Map<String, Long> applied = new LinkedHashMap<>();
    statuses.stream()
        .filter(NodeStatus::reportsAppliedIndex)
        .forEach(status -> applied.put(status.node(), status.appliedIndex()));
    return new Positions(
        applied,
        statuses.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0),
        statuses.stream().mapToLong(NodeStatus::term).max().orElse(0));
  }

  /** Returns the positions among {@code samples} that are non-negative integers. */
  public static Positions ofReplicas(List<ReplicaReport.Sample> samples) {
    Map<String, Long> applied = new LinkedHashMap<>();
    for (ReplicaReport.Sample sample : samples) {
      Long position = Longs.tryParse(sample.position());
      if (position != null && position >= 0) {
        applied.put(sample.node(), position);
      }
    }
    return new Positions(applied, 0, 0);
  }

  /**
   * Reports to {@code members} which nodes have applied entries, and leaves out possible witnesses.
   */
  public Positions withoutWitnesses(MemberKinds members) {
    Maps.filterValues(applied, position -> position > 0).keySet().forEach(members::holdsData);
    return new Positions(
        new LinkedHashMap<>(Maps.filterKeys(applied, node -> !members.mayBeWitness(node))),
        committed,
        term);
  }

  void reportTo(LivenessJudge judge, long nowNanos) {
    judge.observe(nowNanos, applied, committed, term);
  }

  private long highestApplied() {
    return applied.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /** Returns the position that every node must reach. */
  public long target() {
    return Math.max(highestApplied(), committed);
  }

  /** Returns the nodes that are below {@code target}. */
  public List<String> behind(long target) {
    return List.copyOf(Maps.filterValues(applied, position -> position < target).keySet());
  }
}
