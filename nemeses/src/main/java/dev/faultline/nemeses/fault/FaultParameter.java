package dev.faultline.nemeses.fault;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * The parameters of faults, in the order in which a plan file lists them. Several kinds may share
 * one.
 */
@SuppressWarnings("ImmutableEnumChecker") // The default values are immutable.
public enum FaultParameter {
  LATENCY("latency", Duration.ZERO),
  JITTER("jitter", Duration.ZERO),
  STALL_PROBABILITY("stallProbability", 0.0),
  STALL("stall", Duration.ZERO),
  RESET_EVERY("resetEvery", Duration.ZERO),
  BYTES_PER_SECOND("bytesPerSecond", 0L),
  PIECE_BYTES("pieceBytes", 0),
  PIECE_DELAY("pieceDelay", Duration.ZERO),
  /** The only duration that may be negative. */
  CLOCK_OFFSET("ahead", Duration.ZERO),
  PERIOD("period", Duration.ZERO),
  CLOCK_RATE("rate", 1.0),
  CALL_NUMBER("exchange", 0),
  TIMING("timing", ""),
  SITE("site", ""),
  SITE_CALL_NUMBER("call", 1),
  OPTIONAL("optional", false),
  CRASH_STATE("leaving", ""),
  CRASH_CHECK("then", ""),
  HOLD("hold", false);

  private final String key;
  private final Object defaultValue;

  FaultParameter(String key, Object defaultValue) {
    this.key = key;
    this.defaultValue = defaultValue;
  }

  /** Returns the parameter that has {@code key} in a plan file, if there is one. */
  public static Optional<FaultParameter> fromKey(String key) {
    return Arrays.stream(values()).filter(parameter -> parameter.key.equals(key)).findFirst();
  }

  /** Returns its key in a plan file. */
  public String key() {
    return key;
  }

  /** Returns the value that applies if a plan omits the key. */
  public Object defaultValue() {
    return defaultValue;
  }

  /** Returns the class of its values. */
  public Class<?> type() {
    return defaultValue.getClass();
  }
}
