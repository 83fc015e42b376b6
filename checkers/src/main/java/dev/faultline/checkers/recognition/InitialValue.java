package dev.faultline.checkers.recognition;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Infers the initial value of registers, which histories do not record.
 *
 * <p>The initial value is usually null or an empty value, such as 0, an empty string or false. A
 * read that returns one before any write determines it. If there is no such read and null was never
 * read, an empty value read later is also a candidate. So is a non-empty value that all reads
 * before the first write returned. If such reads returned different values for different registers,
 * the database may have contained data already.
 */
final class InitialValue {

  /** The maximum number of registers that are examined. */
  private static final int MAX_REGISTERS = 50_000;

  private final Set<Object> written = new HashSet<>();

  /** The non-empty values that were read from registers before their first write. */
  private final Map<Object, Json> found = new HashMap<>();

  private @Nullable Json observed;
  private @Nullable Json possible;
  private boolean contradicts;
  private boolean nullWasRead;
  private @Nullable Object last;

  void changes(Object register) {
    if (observed == null && !register.equals(last) && written.size() < MAX_REGISTERS) {
      last = register;
      written.add(register);
    }
  }

  void read(Object register, Json value) {
    if (observed != null) {
      return;
    }
    boolean standsForNothing = standsForNothing(value);
    if (written.size() < MAX_REGISTERS && !written.contains(register)) {
      if (standsForNothing) {
        observed = value;
      } else {
        Json before = found.putIfAbsent(register, value);
        contradicts |= before != null && !before.equals(value);
      }
    }
    nullWasRead |= value instanceof Json.Null;
    if (standsForNothing && possible == null) {
      possible = value;
    }
  }

  /** Returns the possible initial values, most likely first. */
  List<Json> values() {
    Set<Json> different = new HashSet<>(found.values());
    return observed == null
            && !contradicts
            && different.size() == 1
            && !written.isEmpty()
            && !nullWasRead
        ? List.of(Json.NULL, different.iterator().next())
        : valuesForNothing();
  }

  /**
   * Returns only the possible initial values that are null or empty, for models that allow no
   * others.
   */
  List<Json> valuesForNothing() {
    if (observed != null) {
      return List.of(observed);
    }
    boolean several = contradicts || new HashSet<>(found.values()).size() > 1;
    return several || nullWasRead || possible == null
        ? List.of(Json.NULL)
        : List.of(Json.NULL, possible);
  }

  /**
   * Returns whether each register may have had its own initial value, which its first read
   * returned. An empty register indicates a new database, and rules this out.
   */
  boolean maySeveralBe() {
    return observed == null && !contradicts && found.size() > 1;
  }

  static boolean standsForNothing(Json value) {
    return switch (value) {
      case Json.Null unused -> true;
      case Json.Int(long number) -> number == 0;
      case Json.Real(double number) -> number == 0;
      case Json.Text(String text) -> text.isEmpty() || text.equals("0");
      case Json.Bool(boolean bool) -> !bool;
      case Json.Array(List<Json> values) -> values.isEmpty();
      case Json.Obj(Map<String, Json> members) -> members.isEmpty();
      case Json.Decimal unused -> false;
    };
  }
}
