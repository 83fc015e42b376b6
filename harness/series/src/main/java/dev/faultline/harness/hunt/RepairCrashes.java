package dev.faultline.harness.hunt;

import static com.google.common.collect.ImmutableMultiset.toImmutableMultiset;

import com.google.common.collect.Multiset;
import dev.faultline.harness.hunt.CrashPoints.Entry;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.SiteCall;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Combines each crash point that damages a file with the power losses during the recovery, whose
 * effect depends on the damage that is being repaired. Not thread-safe.
 */
final class RepairCrashes {
  record Pair(CrashPoint damage, CrashPoint inRecovery) {}

  private static final List<SiteCall> REPAIRS =
      List.of(SiteCall.WRITE, SiteCall.RESIZE, SiteCall.RENAME);

  private final Set<Pair> planned = new HashSet<>();

  /** Returns up to {@code limit} new pairs with the same damage; none if all have been planned. */
  List<Pair> next(Map<CrashPoint, Entry> points, boolean onlyTornWrites, int limit) {
    List<CrashPoint> inRecovery =
        points.entrySet().stream()
            .filter(each -> !each.getValue().isOrdinary() && each.getKey().losesData())
            .map(Map.Entry::getKey)
            .toList();
    for (CrashPoint damage : damagingPoints(points)) {
      if (onlyTornWrites && !damage.leaves(CrashState.TORN_WRITE)) {
        break;
      }
      List<Pair> pairs =
          inRecovery.stream()
              .map(point -> new Pair(damage.withoutPowerLossAfterwards(), point))
              .filter(pair -> !planned.contains(pair))
              .limit(limit)
              .toList();
      if (planned.addAll(pairs)) {
        return pairs;
      }
    }
    return List.of();
  }

  /** Torn writes come first, and then the sites after which the recovery has repaired the most. */
  private static List<CrashPoint> damagingPoints(Map<CrashPoint, Entry> points) {
    Multiset<String> causes =
        points.entrySet().stream()
            .filter(each -> REPAIRS.contains(each.getKey().site().call()))
            .map(Map.Entry::getValue)
            .filter(entry -> !entry.isOrdinary() && !entry.cause().isEmpty())
            .map(entry -> CrashPoint.siteIn(entry.cause()))
            .collect(toImmutableMultiset());
    return points.entrySet().stream()
        .filter(each -> each.getValue().isOrdinary() && each.getKey().damagesFile())
        .map(Map.Entry::getKey)
        .sorted(
            Comparator.<CrashPoint, Boolean>comparing(point -> !point.leaves(CrashState.TORN_WRITE))
                .thenComparingInt(point -> -causes.count(point.site().toString())))
        .toList();
  }
}
