package dev.faultline.harness.system.client;

import com.google.common.collect.ImmutableMap;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** The body of a message to a client program, without its ID. */
record Request(String type, Json.Obj fields) {

  Request(String type) {
    this(type, new Json.Obj(Map.of()));
  }

  Request with(String name, Json value) {
    return new Request(type, fields.with(name, value));
  }

  /** Returns the whole message as one line. */
  byte[] encode(String source, String destination, long messageId) {
    Map<String, Json> body = new LinkedHashMap<>();
    body.put("type", Json.of(type));
    body.put("msg_id", Json.of(messageId));
    body.putAll(fields.members());
    Json message =
        new Json.Obj(
            ImmutableMap.of(
                "src", Json.of(source), "dest", Json.of(destination), "body", new Json.Obj(body)));
    return (JsonWriter.toString(message) + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
