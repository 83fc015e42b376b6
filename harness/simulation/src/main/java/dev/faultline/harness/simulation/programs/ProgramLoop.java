package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.Optional;

/** The event loop of a {@link ProgramCluster}. A run cannot continue after a hung task. */
public class ProgramLoop extends SimulationLoop {

  /** A time slice normally takes microseconds, unless it loads classes. */
  private static final Duration TASK_TIMEOUT = Duration.ofSeconds(30);

  /** Creates a loop for the tasks of {@code scheduler}. */
  public ProgramLoop(VirtualScheduler scheduler) {
    super(scheduler, TASK_TIMEOUT, _ -> Optional.empty());
  }

  @Override
  protected final void checkEnvironment() throws EnvironmentException {
    ScratchFolder.checkFreeSpace();
  }
}
