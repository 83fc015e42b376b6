package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Detects a file to which several runs have appended. Each may have begun with an empty store. */
final class RunIds {

  private static final List<String> NAMES = List.of("run", "run_id", "runId", "Run", "RunID");

  private final FieldMapping mapping;
  private final Ambiguities ambiguities;
  private final Map<String, Json> firstIds = new HashMap<>();

  RunIds(FieldMapping mapping, Ambiguities ambiguities) {
    this.mapping = mapping;
    this.ambiguities = ambiguities;
  }

  /** Adds the members of an event or a record. */
  void add(Map<String, Json> members) {
    for (String name : NAMES) {
      Json id = members.get(name);
      if (id != null
          && !id.equals(firstIds.computeIfAbsent(name, unused -> id))
          && !mapping.meanings().containsKey(name)) {
        ambiguities.add(
            new Doubt(
                "the file has several runs; split it, or add --member " + name + "=nothing",
                /* ofValid= */ true));
      }
    }
  }
}
