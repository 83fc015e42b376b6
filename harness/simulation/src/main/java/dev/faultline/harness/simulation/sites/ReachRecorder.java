package dev.faultline.harness.simulation.sites;

import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint.Timing;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the {@link SiteReach situations} in which one site is called. */
final class ReachRecorder {

  private record Streak(long oldestChange, int calls) {}

  private final List<SiteReach> reaches;
  private final Map<String, Map<CrashState, Streak>> streaksByNode = new HashMap<>();

  /** Creates a recorder that updates {@code reaches}. */
  ReachRecorder(List<SiteReach> reaches) {
    this.reaches = reaches;
  }

  /**
   * Ends the streaks of a node that restarts. Otherwise, a crash point in the recovery would wait
   * for several restarts.
   */
  void onStart(String node) {
    streaksByNode.remove(node);
  }

  /** Records a call that has succeeded; see {@link CallSites.Disk#exposure}. */
  void afterCall(
      String node,
      Map<CrashState, Long> exposure,
      boolean isOrdinary,
      @Nullable String precedingFault) {
    add(new SiteReach(Timing.AFTER, null, 1, isOrdinary, precedingFault));
    Map<CrashState, Streak> streaks =
        streaksByNode.computeIfAbsent(node, _ -> new EnumMap<>(CrashState.class));
    for (Map.Entry<CrashState, Long> exposed : exposure.entrySet()) {
      Streak last = streaks.get(exposed.getKey());
      long oldest = exposed.getValue();
      int calls = last != null && last.oldestChange == oldest ? last.calls + 1 : 1;
      streaks.put(exposed.getKey(), new Streak(oldest, calls));
      add(
          new SiteReach(
              Timing.AFTER,
              exposed.getKey(),
              Math.min(calls, SiteReach.MAX_STREAK),
              isOrdinary,
              precedingFault));
    }
  }

  /** Records the start of a sync, during which other threads continue. */
  void duringSync(
      Map<CrashState, Long> exposure, boolean isOrdinary, @Nullable String precedingFault) {
    if (exposure.containsKey(CrashState.OLD_DATA)) {
      add(new SiteReach(Timing.DURING, CrashState.OLD_DATA, 1, isOrdinary, precedingFault));
    }
  }

  private void add(SiteReach reach) {
    for (int i = 0; i < reaches.size(); i++) {
      if (reaches.get(i).isSameSituation(reach)) {
        reaches.set(i, reaches.get(i).merge(reach));
        return;
      }
    }
    reaches.add(reach);
  }
}
