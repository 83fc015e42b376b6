package dev.faultline.harness.run.worker;

import java.util.Arrays;
import java.util.Optional;

/** The lines that a coordinator and its worker exchange, in the order in which they occur. */
public enum WorkerSignal {
  /** From the worker, once: its JVM has started. */
  READY,
  /** To the worker: execute the job in the shared directory. */
  RUN,
  /** From the worker: the run has a finding. It waits for {@link #STORE} or {@link #DISCARD}. */
  FOUND,
  STORE,
  DISCARD,
  /** To the worker: abandon the run. */
  CANCEL,
  /** From the worker: its reply is in the shared directory. */
  DONE;

  String line() {
    return "faultline-worker:" + name();
  }

  /** Returns the signal at the end of {@code line}, which other output may precede. */
  static Optional<WorkerSignal> in(String line) {
    return Arrays.stream(values()).filter(signal -> line.endsWith(signal.line())).findFirst();
  }
}
