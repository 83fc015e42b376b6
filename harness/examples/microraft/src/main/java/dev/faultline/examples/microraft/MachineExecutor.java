package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedMachine;
import io.microraft.executor.RaftNodeExecutor;
import java.util.concurrent.TimeUnit;

/** Runs a node's tasks on the simulation's single thread. */
record MachineExecutor(SimulatedMachine machine) implements RaftNodeExecutor {

  /**
   * Runs {@code task} immediately. MicroRaft calls this only from outside the node's own tasks, so
   * no other task can be in progress.
   */
  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void submit(Runnable task) {
    machine.at(machine.nowNanos(), task);
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    machine.at(machine.nowNanos() + unit.toNanos(delay), task);
  }
}
