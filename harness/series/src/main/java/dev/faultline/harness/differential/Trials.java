package dev.faultline.harness.differential;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.List;

/** Executes sequences on the reference and on one other server. */
interface Trials {

  /** Returns one trial for each of {@code sequences}. */
  List<Trial> execute(List<List<Step>> sequences, WatchTimeouts timeouts)
      throws EnvironmentException, IOException;
}
