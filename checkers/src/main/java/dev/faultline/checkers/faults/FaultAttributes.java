package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Records;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The properties of a fault that its events record, so that checkers and reports need not know each
 * kind. A text that does not apply is empty.
 *
 * @param variant the variant of the kind, such as {@code isolate-leader}
 * @param peers the nodes at the other end of the affected links; empty if that is any node
 * @param description a phrase for users about the severity, or about the call that was hit
 * @param restarts whether the targets are restarted when the fault ends
 * @param down whether the targets are also down from the start of the fault until then
 * @param custom whether it is a custom fault or a maintenance operation. Unlike built-in faults,
 *     these may send requests to the system.
 * @param timing whether a failpoint acts {@code before}, {@code during} or {@code after} its call
 * @param site the call site of a failpoint
 * @param occasion the protocol event that triggered the fault, as in "just after n2 was elected"
 */
public record FaultAttributes(
    String variant,
    List<String> peers,
    String description,
    boolean restarts,
    boolean down,
    boolean custom,
    String timing,
    String site,
    String occasion) {

  public FaultAttributes {
    peers = List.copyOf(peers);
  }

  /** Reads the value of a fault event; empty if an earlier release or another tool wrote it. */
  static Optional<FaultAttributes> read(Json value) {
    return Optional.of(Records.read(value, FaultAttributes.class))
        .filter(each -> !each.variant.isEmpty());
  }

  /** Returns the members to add to a fault event. Those that are empty or false are omitted. */
  public Map<String, Json> members() {
    return Records.toJson(this).members();
  }
}
