package dev.faultline.checkers.history;

import dev.faultline.checkers.json.CanonicalOrder;
import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether the values of a history are pairs {@code [key value]}, as {@code
 * jepsen.independent} writes them.
 *
 * <p>They are if every client invocation has such a value, and no event has a separate key field. A
 * plain read has the value nil, and the two values of a plain compare-and-set do not count as such
 * a pair. An invocation with nil that did not complete {@code ok} is ignored, because it may have
 * been generated after the keys ran out. Results play no part.
 */
final class IndependentKeys {
  /**
   * The member in which {@link HistoryExport} writes the key, or nil, if the values alone would be
   * ambiguous.
   */
  static final String EXPLICIT_KEY = "faultline/key";

  /** A history that is correct for one register of pairs is also correct for each key. */
  static final Doubt DOUBT =
      new Doubt(
          "every value is a pair, but reads name no key; invoke them with [key nil], or declare functions in a mapping if the pairs are values",
          /* ofValid= */ false);

  private static final int PAIR_LENGTH = 2;
  private static final int LIKELY_INVOCATIONS = 100;

  private final Set<Integer> processesPendingWithoutKey = new HashSet<>();
  private long keyedInvocations;
  private boolean isRuledOut;

  /** Whether a read was invoked with nil and returned a pair, which may be a key and its value. */
  private boolean hasReadWithoutKey;

  private boolean hasOnlyRegisters = true;

  /** Adds the next event. {@code statesKey} is set if it explicitly has a key, or none. */
  void observe(Event event, boolean statesKey) {
    if (isRuledOut || event.isNemesis()) {
      return;
    }
    isRuledOut = statesKey || event.key() != null;
    String f = Synonyms.canonical(event.f());
    hasOnlyRegisters &= EdnTypes.REGISTER_FUNCTIONS.contains(f);
    if (event.type() != EventType.INVOKE) {
      if (processesPendingWithoutKey.remove(event.process()) && event.type() == EventType.OK) {
        hasReadWithoutKey = true;
        isRuledOut |= !hasOnlyRegisters || !isPair(event.value());
      }
    } else if (isKeyed(event.f(), event.value())) {
      keyedInvocations++;
    } else {
      isRuledOut |= !(event.value() instanceof Json.Null);
      processesPendingWithoutKey.add(event.process());
    }
  }

  /** Returns whether all events seen so far have embedded keys. */
  boolean isDetected() {
    return keyedInvocations > 0 && !isRuledOut && !hasReadWithoutKey;
  }

  /** Returns whether the pairs may be keys with their values, or the values of one register. */
  boolean isAmbiguous() {
    return keyedInvocations > 0 && !isRuledOut && hasReadWithoutKey && hasOnlyRegisters;
  }

  /** Returns whether so many do that reading on without extracting them would be wasted. */
  boolean areLikely() {
    return keyedInvocations >= LIKELY_INVOCATIONS && isDetected();
  }

  /** Converts a JSON key to its string form, or to null if it is JSON null. */
  static @Nullable String name(Json key) {
    if (key instanceof Json.Text(String text)) {
      return text;
    }
    return key instanceof Json.Null ? null : CanonicalOrder.text(key);
  }

  /** Splits a value into its key and its plain value. The key is JSON null if none is embedded. */
  static List<Json> parts(Json value) {
    return isPair(value) ? ((Json.Array) value).values() : List.of(Json.NULL, value);
  }

  private static boolean isKeyed(String f, Json value) {
    return value instanceof Json.Array(List<Json> pair)
        && pair.size() == PAIR_LENGTH
        && !(pair.getFirst() instanceof Json.Array
            || pair.getFirst() instanceof Json.Obj
            || pair.getFirst() instanceof Json.Null)
        && (!Synonyms.canonical(f).equals("cas") || isPair(pair.get(1)));
  }

  static boolean isPair(Json value) {
    return value instanceof Json.Array(List<Json> values) && values.size() == PAIR_LENGTH;
  }
}
