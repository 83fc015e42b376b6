package dev.faultline.checkers.recognition;

import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.json.Json;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Detects objects that are probably wrappers around the stored values, and not such values. */
final class ObjectShapes {
  private static final int MAX_SHAPES = 100;

  /** The member names of the objects that were stored. */
  private final Set<Set<String>> stored = new HashSet<>();

  private final Set<Set<String>> returned = new HashSet<>();
  private boolean storesEmptyObject;
  private boolean returnsEmptyObject;

  /** Records an invocation or, if {@code isResult} is set, an {@code ok} completion. */
  void observe(boolean isResult, String f, Map<String, Json> members) {
    if ((isResult ? List.of("read", "pop", "dequeue") : List.of("write", "push", "enqueue"))
        .contains(f)) {
      Set<Set<String>> shapes = isResult ? returned : stored;
      if (shapes.size() < MAX_SHAPES) {
        shapes.add(members.keySet());
      }
      boolean isEmpty = members.values().stream().allMatch(StructuredValues::isZero);
      storesEmptyObject |= isEmpty && !isResult;
      returnsEmptyObject |= isEmpty && isResult;
    }
  }

  boolean mayBeWrappers() {
    return !stored.isEmpty()
        && !returned.isEmpty()
        && (Collections.disjoint(stored, returned) || (returnsEmptyObject && !storesEmptyObject));
  }
}
