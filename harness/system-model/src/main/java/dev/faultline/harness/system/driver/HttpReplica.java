package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The request with which the replicas of an HTTP service are compared after a run.
 *
 * @param position a JSON pointer to how much of the replicated log the node has applied
 * @param data a JSON pointer to the node's data: an object with a member for each key, or any other
 *     value, such as a hash
 */
record HttpReplica(Request request, String position, String data) {

  private static final JsonMapper JSON = new JsonMapper();

  /** Reads the value of the key {@code replica}. */
  static HttpReplica read(YamlNode node) {
    YamlNode.Mapping keys = node.mapping("'replica'", List.of("request", "position", "data"));
    YamlNode.Text request =
        keys.required("request", "add the request for a node's own data, such as GET /replica");
    return new HttpReplica(
        HttpDriver.parseRequest(request, List.of(), Optional.empty()),
        requireJsonPointer(
            keys.required("position", "add a JSON pointer to the applied index, such as /applied")),
        requireJsonPointer(
            keys.required("data", "add a JSON pointer to the data or its hash, such as /hash")));
  }

  static String requireJsonPointer(YamlNode.Text text) {
    if (!text.value().startsWith("/")) {
      throw text.error("'" + text.value() + "' is not a JSON pointer; start it with a slash");
    }
    return text.value();
  }

  /**
   * Returns the replica in {@code response}. A redirect fails, since it leads to another replica.
   */
  Outcome outcome(HttpReply response) {
    if (!response.isSuccess()) {
      return unreadableOutcome("HTTP " + response.statusCode());
    }
    JsonNode body;
    try {
      body = JSON.readTree(response.body());
    } catch (JacksonException _) {
      return unreadableOutcome("the response is not JSON");
    }
    for (String pointer : List.of(position, data)) {
      if (body.at(pointer).isMissingNode() || body.at(pointer).isNull()) {
        return unreadableOutcome("the response has no value at " + pointer);
      }
    }
    Map<String, String> contents = new TreeMap<>();
    if (body.at(data).isObject()) {
      body.at(data)
          .properties()
          .forEach(key -> contents.put(key.getKey(), canonicalText(key.getValue())));
    } else {
      contents.put(data, canonicalText(body.at(data)));
    }
    return ReadReplica.atPosition(canonicalText(body.at(position)), contents);
  }

  static String canonicalText(JsonNode value) {
    return value.isString() ? value.asString() : sorted(value).toString();
  }

  /** Sorts the members of all objects, because nodes need not agree on their order. */
  private static JsonNode sorted(JsonNode value) {
    if (value.isObject()) {
      Map<String, JsonNode> members = new TreeMap<>();
      value.properties().forEach(each -> members.put(each.getKey(), sorted(each.getValue())));
      return JSON.createObjectNode().setAll(members);
    }
    return value.isArray()
        ? JSON.createArrayNode().addAll(value.valueStream().map(HttpReplica::sorted).toList())
        : value;
  }

  private static Outcome unreadableOutcome(String message) {
    return new Outcome.Fail(new OperationError("unreadable", message, true));
  }
}
