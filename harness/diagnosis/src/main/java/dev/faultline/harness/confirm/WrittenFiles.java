package dev.faultline.harness.confirm;

import com.google.common.collect.Sets;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.SiteReach;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the files that two builds write. A change that makes snapshots rarer, for example,
 * passes only because the runs no longer reach the code that writes them.
 *
 * <p>Writes during the recovery from a crash do not count. They take other paths through the code,
 * and may be a consequence of the bug.
 */
final class WrittenFiles {

  private final Set<String> byOldBuild = new TreeSet<>();
  private final Set<String> byNewBuild = new TreeSet<>();

  /** Empty until a run of the old build has failed. */
  private Optional<Set<String>> inEveryFailure = Optional.empty();

  void addOldRun(List<SiteCount> sites, boolean hasFailed) {
    Set<String> files = filesOf(sites);
    byOldBuild.addAll(files);
    if (hasFailed) {
      inEveryFailure.ifPresent(files::retainAll);
      inEveryFailure = Optional.of(files);
    }
  }

  void addNewRun(List<SiteCount> sites) {
    byNewBuild.addAll(filesOf(sites));
  }

  /**
   * Returns a file that every failure wrote, and the new build never did. Empty if that build
   * writes other files instead, which may replace it.
   */
  Optional<String> untested() {
    return inEveryFailure
        .filter(_ -> byOldBuild.containsAll(byNewBuild))
        .flatMap(files -> Sets.difference(files, byNewBuild).stream().findFirst());
  }

  private static Set<String> filesOf(List<SiteCount> sites) {
    return sites.stream()
        .filter(each -> each.reaches().stream().anyMatch(SiteReach::isOrdinary))
        .map(each -> each.site().name())
        .filter(site -> site.call() == SiteCall.WRITE)
        .map(SitePattern::target)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
