package dev.faultline.checkers.faults;

import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.LinkedHashMap;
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
    Json yes = Json.of(true);
    return text(value, "variant").isEmpty()
        ? Optional.empty()
        : Optional.of(
            new FaultAttributes(
                text(value, "variant"),
                Members.texts(value, "peers"),
                text(value, "description"),
                member(value, "restarts").equals(yes),
                member(value, "down").equals(yes),
                member(value, "custom").equals(yes),
                text(value, "timing"),
                text(value, "site"),
                text(value, "occasion")));
  }

  /** Returns the members to add to a fault event. Those that are empty or false are omitted. */
  public Map<String, Json> members() {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("variant", Json.of(variant));
    members.put("peers", new Json.Array(peers.stream().map(Json::of).toList()));
    members.put("description", Json.of(description));
    members.put("restarts", Json.of(restarts));
    members.put("down", Json.of(down));
    members.put("custom", Json.of(custom));
    members.put("timing", Json.of(timing));
    members.put("site", Json.of(site));
    members.put("occasion", Json.of(occasion));
    members.values().removeAll(List.of(Json.of(""), Json.of(false), new Json.Array(List.of())));
    return members;
  }
}
