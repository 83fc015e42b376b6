package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.SiteCall.CREATE;
import static dev.faultline.nemeses.SiteCall.FSYNC;
import static dev.faultline.nemeses.SiteCall.RENAME;
import static dev.faultline.nemeses.SiteCall.RESIZE;
import static dev.faultline.nemeses.SiteCall.UNLINK;
import static dev.faultline.nemeses.SiteCall.WRITE;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FailpointText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The recipes for one node, which has no protocol to test, and no peer that hides its damage. */
final class SingleNodeRecipes {
  private static final int FAILPOINTS_PER_RUN = 12;
  private static final int CLIENTS = 8;
  private static final Duration DOWNTIME = Duration.ofMillis(10);

  /** The calls of failpoints, repeated according to their weight. */
  private static final List<SiteCall> CALLS =
      List.of(WRITE, WRITE, WRITE, FSYNC, FSYNC, RENAME, RENAME, CREATE, RESIZE, UNLINK);

  private SingleNodeRecipes() {}

  static List<Recipe> of(SearchSpace space, Roles roles) {
    if (!space.isLinuxProgram()
        || !roles.supporting().isEmpty()
        || !space.allows(StandardFault.KILL)) {
      return List.of();
    }
    List<Action> actions =
        space.failpointActions().stream().filter(each -> each != Action.STALL).toList();
    return List.of(
        Recipe.of(
            "crash-loop",
            run -> run.hasOneNode() && !actions.isEmpty(),
            (run, random) -> planCrashLoop(run, actions, random)),
        Recipe.of(
            "races", run -> run.hasOneNode() && run.choosesFaults(), SingleNodeRecipes::planRaces));
  }

  /**
   * The node fails at one random file call after another, so each recovery tests the one before.
   */
  private static void planCrashLoop(RunDraft run, List<Action> actions, RandomGenerator random) {
    Duration interval =
        run.get(LoadSettings.DURATION).orElseThrow().dividedBy(FAILPOINTS_PER_RUN + 1);
    List<FailpointText> failpoints = new ArrayList<>();
    while (failpoints.size() < FAILPOINTS_PER_RUN) {
      SiteCall call = RunDraft.pickOne(CALLS, random);
      Action action = RunDraft.pickOne(actions, random);
      Timing timing = RunDraft.pickOne(List.of(Timing.values()), random);
      if (SearchSpace.isUsefulFailpoint(action, timing, call)) {
        Failpoint failpoint =
            new Failpoint(action, timing, SitePattern.any(call), 1, /* isOptional= */ true);
        Duration from = Duration.ofMillis(interval.toMillis() * (failpoints.size() + 1));
        // After an error, the node must get the time to acknowledge the write.
        Duration duration = action == Action.ERROR ? DOWNTIME.multipliedBy(10) : DOWNTIME;
        failpoints.add(new FailpointText(failpoint, "", from, duration));
      }
    }
    run.set(FaultSettings.FAILPOINT, failpoints);
    run.set(CommonOptions.READERS, 0);
    addBriefCrashes(run);
  }

  /** Many clients contend while threads stall. Restarts expose races with background writers. */
  private static void planRaces(RunDraft run, RandomGenerator random) {
    run.stallThreads();
    run.choose(CommonOptions.READERS, random, 0, 50);
    addBriefCrashes(run);
  }

  private static void addBriefCrashes(RunDraft run) {
    run.setClientsPerNode(CLIENTS);
    run.setFaults(
        List.of(
            run.space().diskFaults().contains(SearchSpace.POWER_CUT)
                ? SearchSpace.POWER_CUT
                : StandardFault.KILL.any()));
    run.set(FaultSettings.EVERY, Duration.ofSeconds(1));
    run.set(FaultSettings.FAULT_DURATION, DOWNTIME.multipliedBy(10));
  }
}
