package dev.faultline.harness.hunt;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.scenario.LoadSettings;
import java.util.List;

/**
 * Lowers the load of runs whose faults follow the protocol. Requests take more than half of a run's
 * time, but a few per term show most of the harm. Other runs keep their load, because randomly
 * timed faults and thread stalls do harm only if they meet a request in progress.
 */
final class LightLoad implements Modifier {

  @Override
  public void apply(RunDraft run) {
    if (!run.choosesFaults()
        || !(run.hasSequences() || run.hasEndCondition())
        || run.stallsThreads()) {
      return;
    }
    if (run.space().variants().profile().rates().isEmpty() && run.draws("light-load")) {
      double rate = RunDraft.pickOne(List.of(25.0, 50.0), run.random("light-load"));
      run.set(LoadSettings.RATE, Math.min(rate, run.options().value(LoadSettings.RATE)));
    }
    // Many followers refuse requests. The other runs keep clients at deposed leaders.
    if (run.hasSequences() && run.draws("roaming-clients")) {
      run.set(LoadSettings.CLIENTS, ClientRouting.ROAMING);
    }
  }
}
