package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.PlanException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * The parameter values of one action, as a plan stores them. An absent one has its default.
 * Immutable.
 */
public final class FaultParameters {
  /** No values. */
  public static final FaultParameters NONE = new FaultParameters(Map.of());

  private final Map<FaultParameter, Object> values;

  private FaultParameters(Map<FaultParameter, Object> values) {
    this.values = values;
  }

  /** Returns one value, to which {@link #with} adds others. */
  public static FaultParameters of(FaultParameter parameter, Object value) {
    return NONE.with(parameter, value);
  }

  /**
   * Returns a copy in which {@code parameter} has {@code value}.
   *
   * @throws ClassCastException if the value is not of the parameter's type
   */
  public FaultParameters with(FaultParameter parameter, Object value) {
    Map<FaultParameter, Object> copy = new EnumMap<>(FaultParameter.class);
    copy.putAll(values);
    copy.put(parameter, parameter.type().cast(value));
    return new FaultParameters(copy);
  }

  /** Returns whether {@code parameter} was given, even if with its default value. */
  public boolean contains(FaultParameter parameter) {
    return values.containsKey(parameter);
  }

  public Object get(FaultParameter parameter) {
    return values.getOrDefault(parameter, parameter.defaultValue());
  }

  Duration getDuration(FaultParameter parameter) {
    return (Duration) get(parameter);
  }

  int getInt(FaultParameter parameter) {
    return (int) get(parameter);
  }

  long getLong(FaultParameter parameter) {
    return (long) get(parameter);
  }

  double getDouble(FaultParameter parameter) {
    return (double) get(parameter);
  }

  boolean getBoolean(FaultParameter parameter) {
    return (boolean) get(parameter);
  }

  /**
   * Returns a text that must be present.
   *
   * @throws PlanException if it is absent or blank
   */
  String requireText(FaultParameter parameter) {
    String text = (String) get(parameter);
    if (text.isBlank()) {
      throw new PlanException(
          "'" + parameter.key() + "' is missing", "Add \"" + parameter.key() + "\".");
    }
    return text;
  }
}
