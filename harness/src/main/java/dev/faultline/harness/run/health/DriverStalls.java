package dev.faultline.harness.run.health;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Notices when most requests time out inside the driver, behind a lock. They then do not show
 * whether the cluster would answer. Not thread-safe.
 */
final class DriverStalls {

  private static final int WINDOW = 10;

  /** The latest errors since the last success. */
  private final Deque<OperationError> errors = new ArrayDeque<>();

  void observe(Outcome outcome) {
    switch (outcome) {
      case Outcome.Ok unused -> errors.clear();
      case Outcome.Fail(OperationError error) -> add(error);
      case Outcome.Info(OperationError error) -> add(error);
    }
  }

  private void add(OperationError error) {
    if (!error.code().equals(BlockingClients.NOT_SENT_CODE)) {
      errors.add(error);
    }
    if (errors.size() > WINDOW) {
      errors.remove();
    }
  }

  Optional<Excuse> excuse() {
    List<OperationError> stalls =
        errors.stream().filter(error -> error.code().equals(Defects.DRIVER_TIMEOUT_CODE)).toList();
    return 2 * stalls.size() > errors.size()
        ? Optional.of(Excuse.Kind.CLIENT_BUG.because(stalls.getLast().message()))
        : Optional.empty();
  }
}
