package dev.faultline.harness.simulation.sites;

import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.util.List;

/**
 * A mutation of a program: the syncs at some call sites return at once, without their effect.
 *
 * @param isPostponed whether they take effect after the node's next call on a file, or else never
 */
public record BrokenSync(boolean isPostponed, SitePattern site) {

  /**
   * Parses {@code skip:SITE} or {@code postpone:SITE}.
   *
   * @throws IllegalArgumentException if {@code text} has another form
   */
  public static BrokenSync parse(String text) {
    List<String> parts = List.of(text.split(":", 2));
    if (parts.size() < 2
        || !List.of("skip", "postpone").contains(parts.getFirst())
        || SitePattern.parse(parts.getLast()).call() != SiteCall.FSYNC) {
      throw new IllegalArgumentException(
          "'" + text + "' must be skip or postpone and the site of a sync, as in skip:fsync:*.wal");
    }
    return new BrokenSync(parts.getFirst().equals("postpone"), SitePattern.parse(parts.getLast()));
  }

  /** Returns whether it applies to one of the sites that a run has reached. */
  public boolean isAmong(List<SiteCount> reached) {
    return reached.stream().anyMatch(each -> each.site().matches(site));
  }

  @Override
  public String toString() {
    return (isPostponed ? "postpone:" : "skip:") + site;
  }
}
