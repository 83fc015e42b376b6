package dev.faultline.harness.confirm;

import com.google.common.collect.Sets;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FaultStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Follows call sites from the old build to the new one, in which functions or files may have other
 * names.
 *
 * <p>A site that only the new build reaches replaces the most similar of those that only the old
 * build reaches. If a call was removed, the other calls that its function still makes on the same
 * file take its place. The answers can change as further runs reach further sites.
 */
final class MovedSites {

  private final Map<SitePattern, SiteCount> oldSites = new LinkedHashMap<>();
  private final Map<SitePattern, SiteCount> newSites = new LinkedHashMap<>();

  /** Adds the sites that a run of the new or the old build reached. */
  void add(List<SiteCount> sites, boolean isNew) {
    for (SiteCount each : sites) {
      (isNew ? newSites : oldSites)
          .merge(
              each.site().name(),
              each,
              BinaryOperator.maxBy(Comparator.comparingLong(SiteCount::total)));
    }
  }

  /** Returns the patterns that stand for {@code pattern} in the new build. Never empty. */
  List<SitePattern> successors(SitePattern pattern) {
    List<CallSite> vanished = sitesOnlyIn(oldSites, newSites, pattern.call());
    List<SitePattern> successors = new ArrayList<>();
    for (CallSite added : sitesOnlyIn(newSites, oldSites, pattern.call())) {
      double best = vanished.stream().mapToDouble(old -> similarity(old, added)).max().orElse(0);
      if (best > 0
          && !added.matches(pattern)
          && vanished.stream()
              .anyMatch(old -> similarity(old, added) >= best && old.matches(pattern))) {
        successors.add(added.name());
      }
    }
    if (newSites.values().stream().anyMatch(each -> each.site().matches(pattern))) {
      successors.add(pattern);
    } else if (successors.isEmpty()) {
      newSites.values().stream()
          .map(SiteCount::site)
          .filter(
              site -> vanished.stream().anyMatch(it -> it.matches(pattern) && isBeside(site, it)))
          .forEach(site -> successors.add(site.name()));
    }
    return successors.isEmpty() ? List.of(pattern) : successors;
  }

  private static boolean isBeside(CallSite site, CallSite other) {
    return site.name().target().equals(other.name().target())
        && !site.applicationFrames().isEmpty()
        && !other.applicationFrames().isEmpty()
        && site.applicationFrames()
            .getFirst()
            .function()
            .equals(other.applicationFrames().getFirst().function());
  }

  /** Returns {@code step} with its failpoint, if any, at a random one of its successors. */
  FaultStep retarget(FaultStep step, RandomGenerator random) {
    Failpoint failpoint = step.fault().failpoint();
    if (failpoint == null) {
      return step;
    }
    List<SitePattern> successors = successors(failpoint.site());
    SitePattern site = successors.get(random.nextInt(successors.size()));
    if (site.equals(failpoint.site())
        || !Failpoint.isPossible(failpoint.action(), failpoint.timing(), site.call())) {
      return step;
    }
    // The calls of one site may now be spread over several.
    long calls = Collections.max(Objects.requireNonNull(newSites.get(site)).calls().values());
    return step.withFailpoint(failpoint.at(site, Math.clamp(calls, 1, failpoint.call())));
  }

  private static List<CallSite> sitesOnlyIn(
      Map<SitePattern, SiteCount> buildSites,
      Map<SitePattern, SiteCount> otherBuildSites,
      SiteCall call) {
    return buildSites.values().stream()
        .map(SiteCount::site)
        .filter(site -> site.name().call() == call && !otherBuildSites.containsKey(site.name()))
        .toList();
  }

  /** Returns the Jaccard index of the functions on the two stacks, plus 1 for the same target. */
  private static double similarity(CallSite one, CallSite other) {
    Set<String> first = applicationFunctionNames(one);
    Set<String> second = applicationFunctionNames(other);
    return (double) Sets.intersection(first, second).size()
            / Math.max(1, Sets.union(first, second).size())
        + (one.name().target().equals(other.name().target()) ? 1 : 0);
  }

  private static Set<String> applicationFunctionNames(CallSite site) {
    return site.applicationFrames().stream()
        .map(StackFrame::function)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
