package dev.faultline.checkers.recognition;

import dev.faultline.checkers.history.EventWords;
import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the function names of the micro-operations in a history's transactions. */
final class MicroOperationNames {

  private final Set<String> words = new HashSet<>();
  private boolean readValues;

  /**
   * Records a transaction's invocation or result, and passes its reads and writes to {@code
   * initial}.
   */
  void see(Json transaction, boolean answers, InitialValue initial) {
    for (Json operation : ((Json.Array) transaction).values()) {
      List<Json> parts = ((Json.Array) operation).values();
      String word = EventWords.microOperation(((Json.Text) parts.getFirst()).value());
      words.add(word);
      Json key = parts.get(1);
      boolean reads = word.equals("r") || word.equals("read") || word.equals("get");
      if (!reads && !answers) {
        initial.changes(key);
      } else if (reads && answers && parts.size() == 3) {
        Json value = parts.get(2);
        readValues |= !(value instanceof Json.Array || value instanceof Json.Null);
        initial.read(key, value);
      }
    }
  }

  /** Returns whether any read returned a value other than a list or null. */
  boolean readValues() {
    return readValues;
  }

  /** Returns whether all names seen so far are among {@code known}. */
  boolean areAmong(String... known) {
    return List.of(known).containsAll(words);
  }

  /** Returns whether the names are those of transactions over registers. */
  boolean areOfRegisters() {
    return areAmong("r", "w", "insert", "delete", "scan", "rp");
  }
}
