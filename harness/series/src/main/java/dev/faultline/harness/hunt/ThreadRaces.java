package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultSequence;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Stalls the threads of a Linux program in some runs, and makes the clients contend for keys. */
final class ThreadRaces implements Modifier {

  private static final int SINGLE_NODE_CLIENTS = 8;

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("thread races");
    // Stalls can make a node miss heartbeats, so a cluster must tolerate the loss of a node.
    boolean isTolerated =
        run.hasOneNode() || Stream.of(PAUSE, PARTITION, KILL).anyMatch(run.space()::allows);
    if (!isTolerated
        || needsManyWrites(run)
        || replacesMember(run)
        || isExpensive(run)
        || !run.draws("thread-stalls")) {
      return;
    }
    run.stallThreads();
    if (run.hasOneNode()) {
      run.setClientsPerNode(SINGLE_NODE_CLIENTS);
      run.choose(CommonOptions.READERS, random, 0, 50);
    }
  }

  /** Stalls need a full load, and multiply the cost of a run. */
  private static boolean isExpensive(RunDraft run) {
    return run.parts().contains(SequenceMix.LONG_SEQUENCES);
  }

  /** Stalls would keep a lagging node from missing thousands of writes in time. */
  private static boolean needsManyWrites(RunDraft run) {
    return run.get(FaultSettings.UNTIL)
        .flatMap(until -> until)
        .filter(until ->
            until instanceof EndCondition.Writes(int count) && count >= SearchSpace.MANY_WRITES)
        .isPresent();
  }

  /** Stalls would make the faults miss the log entry of the change. */
  private static boolean replacesMember(RunDraft run) {
    return run.get(FaultSettings.SEQUENCES).orElse(List.of()).contains(FaultSequence.MEMBERSHIP);
  }
}
