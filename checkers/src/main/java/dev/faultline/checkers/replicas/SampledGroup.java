package dev.faultline.checkers.replicas;

import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Records;
import java.util.List;

/**
 * Nodes that replicate one log, and whose {@linkplain StateSample states} a history records.
 *
 * @param role their role; empty for the nodes that get the workload's clients
 * @param fields the values that they are declared to report, such as {@code term}
 * @param asynchronous whether a node may apply entries that a failover later discards
 */
public record SampledGroup(
    String role,
    List<String> nodes,
    List<String> fields,
    List<StateCheck> checks,
    boolean asynchronous) {

  /** The function name of the nemesis event that holds a group. */
  public static final String FUNCTION = "state-checks";

  /** Returns the form in which a history stores the group. */
  public Json json() {
    return Records.toJson(this);
  }

  /** Reads the form that {@link #json} returns. */
  public static SampledGroup of(Json stored) {
    return Records.read(stored, SampledGroup.class);
  }
}
