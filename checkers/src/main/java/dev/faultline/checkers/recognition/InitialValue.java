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
 * read that returns one before any write determines it, unless a later write has that value, so
 * that the read may have seen the future. If there is no such read and null was never read, an
 * empty value read later is also a candidate. So is a non-empty value that all reads before the
 * first write returned. If such reads returned different values for different registers, the
 * database may have contained data already.
 */
final class InitialValue {

  /** The maximum number of registers that are examined. */
  private static final int MAX_REGISTERS = 50_000;

  private final Set<Object> writtenRegisters = new HashSet<>();

  /** The non-empty values that were read from registers before their first write. */
  private final Map<Object, Json> readBeforeWrite = new HashMap<>();

  /** An empty value, such as null or 0, that was read from a register before its first write. */
  private @Nullable Json confirmedEmptyValue;

  /** The first empty value that was read, even after a write. */
  private @Nullable Json possibleEmptyValue;

  /**
   * Whether {@link #confirmedEmptyValue} was written to each register that returned it before its
   * first write. Empty if that value is null.
   */
  private final Map<Object, Boolean> isEmptyValueWritten = new HashMap<>();

  private boolean hasConflictingReads;
  private boolean nullWasRead;
  private @Nullable Object lastWrittenRegister;

  void recordWrite(Object register, Json value) {
    if (value.equals(confirmedEmptyValue)) {
      isEmptyValueWritten.replace(register, true);
    }
    if (!(confirmedEmptyValue instanceof Json.Null)
        && !register.equals(lastWrittenRegister)
        && writtenRegisters.size() < MAX_REGISTERS) {
      lastWrittenRegister = register;
      writtenRegisters.add(register);
    }
  }

  void recordRead(Object register, Json value) {
    if (confirmedEmptyValue != null) {
      recordEmptyRead(register, value);
      return;
    }
    boolean isEmptyValue = isEmptyValue(value);
    if (writtenRegisters.size() < MAX_REGISTERS && !writtenRegisters.contains(register)) {
      if (isEmptyValue) {
        confirmedEmptyValue = value;
        recordEmptyRead(register, value);
      } else {
        Json before = readBeforeWrite.putIfAbsent(register, value);
        hasConflictingReads |= before != null && !before.equals(value);
      }
    }
    nullWasRead |= value instanceof Json.Null;
    if (isEmptyValue && possibleEmptyValue == null) {
      possibleEmptyValue = value;
    }
  }

  private void recordEmptyRead(Object register, Json value) {
    if (!(value instanceof Json.Null)
        && value.equals(confirmedEmptyValue)
        && isEmptyValueWritten.size() < MAX_REGISTERS
        && !writtenRegisters.contains(register)) {
      isEmptyValueWritten.putIfAbsent(register, false);
    }
  }

  /** Returns whether each read of the initial value may have seen a later write of that value. */
  boolean mayBeFutureRead() {
    return !isEmptyValueWritten.isEmpty() && !isEmptyValueWritten.containsValue(false);
  }

  /** Returns the possible initial values, most likely first. */
  List<Json> values() {
    Set<Json> different = new HashSet<>(readBeforeWrite.values());
    return confirmedEmptyValue == null
            && !hasConflictingReads
            && different.size() == 1
            && !writtenRegisters.isEmpty()
            && !nullWasRead
        ? List.of(Json.NULL, different.iterator().next())
        : emptyValues();
  }

  /**
   * Returns only the possible initial values that are null or empty, for models that allow no
   * others.
   */
  List<Json> emptyValues() {
    if (confirmedEmptyValue != null) {
      return mayBeFutureRead()
          ? List.of(Json.NULL, confirmedEmptyValue)
          : List.of(confirmedEmptyValue);
    }
    boolean several = hasConflictingReads || new HashSet<>(readBeforeWrite.values()).size() > 1;
    return several || nullWasRead || possibleEmptyValue == null
        ? List.of(Json.NULL)
        : List.of(Json.NULL, possibleEmptyValue);
  }

  /**
   * Returns whether each register may have had its own initial value, which its first read
   * returned. An empty register indicates a new database, and rules this out.
   */
  boolean mayDifferPerRegister() {
    return confirmedEmptyValue == null && !hasConflictingReads && readBeforeWrite.size() > 1;
  }

  static boolean isEmptyValue(Json value) {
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
