package dev.faultline.harness.run.worker;

import dev.faultline.harness.EnvironmentException;

/** Thrown if a worker process ends during a run. That says nothing about the system under test. */
public final class WorkerLostException extends EnvironmentException {

  WorkerLostException(int exitCode, String output) {
    super(
        "a worker process exited unexpectedly with code " + exitCode,
        "It may have run out of memory. FAULTLINE_HEAP sets its heap size, and FAULTLINE_WORKERS limits the number of workers."
            + (output.isEmpty() ? "" : " Its last output:\n" + output));
  }
}
