package dev.faultline.checkers.service;

import dev.faultline.checkers.faults.StateSample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Establishes the role in which a node has served a request: the one that it reported both before
 * and afterwards, while the cluster had a leader and no fault.
 */
final class ReportedRoles {
  /** A node's latest sample, and the kinds of the requests that it has since got and served. */
  private record Report(StateSample sample, long nanos, List<OperationKind> served) {}

  private final Map<String, Report> latest = new HashMap<>();

  void succeeded(OperationKind kind, Attempt success) {
    Report report = latest.get(success.node());
    if (report != null && success.invokedNanos() >= report.nanos && !report.served.contains(kind)) {
      report.served.add(kind);
    }
  }

  void add(StateSample sample, long nanos) {
    Report earlier = latest.put(sample.node(), new Report(sample, nanos, new ArrayList<>()));
    if (earlier != null
        && !sample.role().isEmpty()
        && sample.role().equals(earlier.sample.role())
        && sample.term().equals(earlier.sample.term())
        && !sample.mayHaveRestarted()
        && latest.values().stream().anyMatch(each -> each.sample.isLeader())) {
      earlier.served.forEach(kind -> kind.servingNodes.servedAs(sample.isLeader()));
    }
  }

  /** Discards the samples so far, because reports may lag behind a failover. */
  void disturbed() {
    latest.clear();
  }
}
