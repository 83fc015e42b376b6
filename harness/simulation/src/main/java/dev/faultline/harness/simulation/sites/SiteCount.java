package dev.faultline.harness.simulation.sites;

import java.util.List;
import java.util.SortedMap;

/**
 * How often a call site was reached in the main phase of a run.
 *
 * @param calls the number of calls on each node that made any; an estimate for sends
 * @param reaches the situations in which it was called
 */
public record SiteCount(CallSite site, SortedMap<String, Long> calls, List<SiteReach> reaches) {

  /** Returns the number of calls on all nodes. */
  public long total() {
    return calls.values().stream().mapToLong(Long::longValue).sum();
  }
}
