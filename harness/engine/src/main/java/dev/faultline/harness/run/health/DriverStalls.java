package dev.faultline.harness.run.health;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.Outcome;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Notices when most requests time out inside the driver, behind a lock or a pool. They then do not
 * show whether the cluster would answer. Not thread-safe.
 */
final class DriverStalls {

  private static final int WINDOW = 10;

  /** A driver may have a pool for each node, and separate ones for reads and writes. */
  private record Route(String node, boolean isReadOnly) {}

  /** The latest errors since the last success. */
  private final Map<Route, Deque<OperationError>> errorsByRoute = new LinkedHashMap<>();

  void observe(String node, boolean isReadOnly, Outcome outcome) {
    Route route = new Route(node, isReadOnly);
    switch (outcome) {
      case Outcome.Ok unused -> errorsByRoute.remove(route);
      case Outcome.Fail(OperationError error) -> add(route, error);
      case Outcome.Info(OperationError error) -> add(route, error);
    }
  }

  private void add(Route route, OperationError error) {
    Deque<OperationError> errors =
        errorsByRoute.computeIfAbsent(route, unused -> new ArrayDeque<>());
    if (!error.code().equals(BlockingClients.NOT_SENT_CODE)) {
      errors.add(error);
    }
    if (errors.size() > WINDOW) {
      errors.remove();
    }
  }

  /** Returns an excuse if the driver holds up the requests to one of {@code nodes}. */
  Optional<Excuse> excuse(Collection<String> nodes) {
    return errorsByRoute.entrySet().stream()
        .filter(each -> nodes.contains(each.getKey().node()))
        .flatMap(each -> excuseFor(each.getValue()).stream())
        .findFirst();
  }

  private static Optional<Excuse> excuseFor(Deque<OperationError> errors) {
    List<OperationError> stalls =
        errors.stream().filter(error -> error.code().equals(ClientErrors.DRIVER_TIMEOUT)).toList();
    return 2 * stalls.size() > errors.size()
        ? Optional.of(Excuse.Kind.CLIENT_BUG.because(stalls.getLast().message()))
        : Optional.empty();
  }
}
