package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Detects a file to which several runs have appended. Each may have begun with an empty store. */
final class RunIds {

  /** Each client may have its own seed, so different seeds only put a violation in doubt. */
  private static final String SEED = "seed";

  private static final Set<String> NAMES = Set.of("run", "runid", "test", "testid", SEED);
  private static final int MAX_CACHED_NAMES = 1_000;

  private final FieldMapping mapping;
  private final Ambiguities ambiguities;
  private final Map<String, Boolean> isIdByName = new HashMap<>();
  private final Map<String, Json> firstIds = new HashMap<>();

  RunIds(FieldMapping mapping, Ambiguities ambiguities) {
    this.mapping = mapping;
    this.ambiguities = ambiguities;
  }

  /** Adds the members of an event or a record. */
  void add(Map<String, Json> members) {
    if (isIdByName.size() > MAX_CACHED_NAMES) {
      isIdByName.clear();
    }
    members.forEach((name, id) -> {
      if (isIdByName.computeIfAbsent(name, this::isId)
          && !id.equals(firstIds.computeIfAbsent(name, unused -> id))) {
        ambiguities.add(
            new Doubt(
                "the file may have several runs; split it, or add --member " + name + "=nothing",
                /* ofValid= */ !EventMember.normalize(name).equals(SEED)));
      }
    });
  }

  private boolean isId(String name) {
    return NAMES.contains(EventMember.normalize(name)) && !mapping.meanings().containsKey(name);
  }
}
