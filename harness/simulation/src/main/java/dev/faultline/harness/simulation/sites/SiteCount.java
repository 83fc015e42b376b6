package dev.faultline.harness.simulation.sites;

import java.util.SortedMap;

/**
 * How often a call site was reached in the main phase of a run.
 *
 * @param calls the number of calls on each node that made any; an estimate for sends
 */
public record SiteCount(CallSite site, SortedMap<String, Long> calls) {

  /** Returns the number of calls on all nodes. */
  public long total() {
    return calls.values().stream().mapToLong(Long::longValue).sum();
  }
}
