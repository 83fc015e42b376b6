package dev.faultline.harness.system.driver;

import com.google.common.primitives.Longs;
import dev.faultline.harness.YamlNode;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeState.Field;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The key {@code status} of an {@code http} or {@code jdbc} section: how to ask a node for its
 * state.
 *
 * @param query the HTTP request or the SQL query
 * @param locations the JSON pointer or the column of each value in the response
 * @param leaderValues the values of the role that mean leader; <code>{node}</code> stands for the
 *     node's name
 * @param candidateValues those that mean candidate
 */
public record StatusDefinition(
    YamlNode.Text query,
    Map<Field, YamlNode.Text> locations,
    List<String> leaderValues,
    List<String> candidateValues) {

  static final String KEY = "status";

  /**
   * Reads the key from {@code section}. Returns null if it is absent.
   *
   * @param queryKey the key that holds the request or the query
   */
  static @Nullable StatusDefinition read(YamlNode.Mapping section, String queryKey) {
    if (section.value(KEY).isEmpty()) {
      return null;
    }
    YamlNode.Mapping keys =
        section.childMapping(
            KEY,
            List.of(queryKey, "role", "leader", "candidate", "term", "commit", "applied", "hash"));
    Map<Field, YamlNode.Text> locations = new EnumMap<>(Field.class);
    for (Field field : Field.values()) {
      keys.text(field.label()).ifPresent(location -> locations.put(field, location));
    }
    require(keys, "role", "leader", "the value that a leader reports");
    require(keys, "leader", "role", "the place of that value in the response");
    require(keys, "candidate", "role", "the place of that value in the response");
    require(keys, "hash", "applied", "since only hashes at the same position can be compared");
    require(keys, "commit", "applied", "the position that must reach it");
    if (locations.isEmpty()) {
      throw keys.error("'status' reports nothing; add 'role', 'term' or 'applied'");
    }
    if (locations.containsKey(Field.ROLE) && section.value("leads").isPresent()) {
      throw keys.error(
          "both 'leads' and the 'role' of 'status' identify the leader; keep only one");
    }
    return new StatusDefinition(
        keys.required(queryKey, "add the " + queryKey + " that returns a node's own state"),
        Collections.unmodifiableMap(locations),
        keys.list("leader").stream().map(YamlNode.Text::value).toList(),
        keys.list("candidate").stream().map(YamlNode.Text::value).toList());
  }

  private static void require(YamlNode.Mapping keys, String given, String needed, String reason) {
    if (!keys.list(given).isEmpty() && keys.list(needed).isEmpty()) {
      throw keys.error("'%s' requires '%s', %s".formatted(given, needed, reason));
    }
  }

  /** Returns a copy in which the name of {@code node} is substituted. */
  StatusDefinition forNode(String node) {
    return new StatusDefinition(
        query,
        locations,
        leaderValues.stream().map(value -> value.replace("{node}", node)).toList(),
        candidateValues);
  }

  /**
   * Returns the state in a response. A term or position that is not a natural number is absent.
   *
   * @param response returns the text at a location; empty if there is none
   */
  NodeState parse(Function<String, Optional<String>> response) {
    Function<Field, Optional<String>> text =
        field ->
            Optional.ofNullable(locations.get(field))
                .map(YamlNode.Text::value)
                .flatMap(response)
                .filter(value -> !value.isEmpty());
    return new NodeState(
        locations.containsKey(Field.ROLE)
            ? Optional.of(role(text.apply(Field.ROLE).orElse("")))
            : Optional.empty(),
        number(text.apply(Field.TERM)),
        number(text.apply(Field.COMMIT)),
        number(text.apply(Field.APPLIED)),
        text.apply(Field.HASH));
  }

  /** A missing value means follower, because many JSON encoders leave out false and null. */
  private NodeState.Role role(String reported) {

    if (leaderValues.contains(reported)) {
      return NodeState.Role.LEADER;
    }
    return candidateValues.contains(reported) ? NodeState.Role.CANDIDATE : NodeState.Role.FOLLOWER;
  }

  private static OptionalLong number(Optional<String> text) {
    return text.map(Longs::tryParse).stream()
        .mapToLong(Long::longValue)
        .filter(number -> number >= 0)
        .findFirst();
  }
}
