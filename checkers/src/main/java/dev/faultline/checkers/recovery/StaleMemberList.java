package dev.faultline.checkers.recovery;

import dev.faultline.checkers.Times;
import java.util.List;

/**
 * A node that kept omitting members from its list, while a majority listed them all.
 *
 * @param observedNanos for how long it did so
 */
public record StaleMemberList(String node, List<String> missing, long observedNanos) {
  public String claim() {
    return "%s has caught up, but did not list %s for %s after all faults were healed; a majority lists all nodes"
        .formatted(node, String.join(", ", missing), Times.duration(observedNanos));
  }
}
