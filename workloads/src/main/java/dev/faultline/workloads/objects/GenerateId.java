package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import java.util.Map;

/** Issues an ID: adds 1 to the counter under {@code key}, and returns the sum. */
public record GenerateId(String key) implements ObjectOperation {
  @Override
  public String f() {
    return "generate";
  }

  @Override
  public Json value() {
    return Json.NULL;
  }

  @Override
  public Effect on(Map<String, String> texts) {
    long id = StoredObjects.parseNumberOrZero(texts.getOrDefault(key, "")) + 1;
    return new Effect.Changed(Map.of(key, Long.toString(id)), Json.of(id));
  }
}
