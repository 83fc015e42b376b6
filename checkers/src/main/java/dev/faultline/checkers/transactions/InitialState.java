package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/** The contents of the database when a history of transactions began. This class is immutable. */
public final class InitialState {
  /** How the values of the keys are determined. */
  enum Source {
    DECLARED,
    /** Presumed empty. A violation that preloaded registers could explain is UNKNOWN. */
    UNDECLARED,
    /** Values that no transaction wrote are initial, and all other keys are absent. */
    INFERRED,
    /**
     * Like {@link #INFERRED}, but the initial state explains any read of the other keys. This can
     * only prove INVALID.
     */
    UNCONSTRAINED
  }

  /** No key exists. */
  public static final InitialState EMPTY = new InitialState(Source.DECLARED, Map.of());

  /** The database was preloaded with unknown values. */
  public static final InitialState ANY = new InitialState(Source.INFERRED, Map.of());

  static final InitialState UNDECLARED = new InitialState(Source.UNDECLARED, Map.of());
  static final InitialState UNCONSTRAINED = new InitialState(Source.UNCONSTRAINED, Map.of());

  final Source source;
  final Map<String, Json> valuesByKey;

  private InitialState(Source source, Map<String, Json> valuesByKey) {
    this.source = source;
    this.valuesByKey = valuesByKey;
  }

  /**
   * Returns the state in which exactly the keys of {@code valuesByKey} exist. The values of lists
   * are arrays.
   */
  public static InitialState of(Json.Obj valuesByKey) {
    return EMPTY.with(valuesByKey);
  }

  InitialState with(Json.Obj additionalRows) {
    Map<String, Json> all = new LinkedHashMap<>(valuesByKey);
    all.putAll(additionalRows.members());
    return new InitialState(source == Source.UNDECLARED ? Source.DECLARED : source, all);
  }
}
