package dev.faultline.checkers.recovery;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Notices when errors in the driver may hide whether the cluster would answer. Not thread-safe. */
final class DriverErrors {

  private static final int WINDOW = 10;

  /** A driver may have a pool for each node, and separate ones for reads and writes. */
  private record Route(String node, boolean isReadOnly) {}

  /** The latest errors since the last success. */
  private final Map<Route, Deque<Reply>> errorsByRoute = new LinkedHashMap<>();

  /** For each node, when each error code last occurred. */
  private final Map<String, Map<String, Long>> errorNanos = new LinkedHashMap<>();

  void observe(long nowNanos, Reply reply, boolean isReadOnly) {
    Route route = new Route(reply.node(), isReadOnly);
    String code = reply.code();
    if (reply.isOk()) {
      errorsByRoute.remove(route);
    } else if (!code.equals("not-sent") && !code.equals(Reply.NO_OUTCOME)) {
      Deque<Reply> errors = errorsByRoute.computeIfAbsent(route, _ -> new ArrayDeque<>());
      errors.add(reply);
      if (errors.size() > WINDOW) {
        errors.remove();
      }
      if (!isStall(reply) && !code.equals(OperationError.COMPARE_FAILED)) {
        errorNanos.computeIfAbsent(reply.node(), _ -> new LinkedHashMap<>()).put(code, nowNanos);
      }
    }
  }

  /**
   * Returns an excuse if most requests to one of {@code nodes} time out behind a lock or a pool.
   */
  Optional<Excuse> excuse(List<String> nodes) {
    for (Map.Entry<Route, Deque<Reply>> errors : errorsByRoute.entrySet()) {
      List<Reply> stalls = errors.getValue().stream().filter(DriverErrors::isStall).toList();
      if (nodes.contains(errors.getKey().node()) && 2 * stalls.size() > errors.getValue().size()) {
        return Optional.of(Excuse.Kind.CLIENT_BUG.because(stalls.getLast().message()));
      }
    }
    return Optional.empty();
  }

  private static boolean isStall(Reply reply) {
    return reply.code().equals(ClientErrors.DRIVER_TIMEOUT);
  }

  /** Returns the nodes whose errors in the second half of a wait may arise in the driver. */
  List<String> suspects(List<String> nodes, long fromNanos, long untilNanos) {
    List<String> suspects = new ArrayList<>();
    for (String node : nodes) {
      Map<String, Long> codes = new LinkedHashMap<>(errorNanos.getOrDefault(node, Map.of()));
      codes.values().removeIf(nanos -> nanos < (fromNanos + untilNanos) / 2);
      // A hung node also exhausts a pool, but then some requests get through and fail differently.
      if (codes.size() > 1 || codes.containsKey("timeout")) {
        return List.of();
      } else if (!codes.isEmpty()) {
        suspects.add(node);
      }
    }
    return Collections.unmodifiableList(suspects);
  }
}
