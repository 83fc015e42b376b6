package dev.faultline.checkers.recognition;

import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the function names of the micro-operations in a history's transactions. */
final class MicroOperationNames {

  private final Set<String> names = new HashSet<>();
  private boolean hasNonListReads;

  /**
   * Records a transaction's invocation or result, and passes its reads and writes to {@code
   * initial}.
   */
  void observe(Json transaction, boolean isResult, InitialValue initial) {
    for (Json operation : ((Json.Array) transaction).values()) {
      List<Json> parts = ((Json.Array) operation).values();
      String name = EventSyntax.microOperation(((Json.Text) parts.getFirst()).value());
      names.add(name);
      Json key = parts.get(1);
      boolean reads = name.equals("r") || name.equals("read") || name.equals("get");
      if (!reads && !isResult) {
        initial.recordWrite(key, parts.getLast());
      } else if (reads && isResult && parts.size() == 3) {
        Json value = parts.get(2);
        hasNonListReads |= !(value instanceof Json.Array || value instanceof Json.Null);
        initial.recordRead(key, value);
      }
    }
  }

  /** Returns whether any read returned a value other than a list or null. */
  boolean hasNonListReads() {
    return hasNonListReads;
  }

  /** Returns whether all names seen so far are among {@code known}. */
  boolean areAmong(String... known) {
    return List.of(known).containsAll(names);
  }

  /** Returns whether the names are those of transactions over registers. */
  boolean areRegisterOperations() {
    return areAmong("r", "w", "insert", "delete", "scan", "rp");
  }
}
