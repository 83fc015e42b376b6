package dev.faultline.checkers.history;

import dev.faultline.checkers.json.CanonicalOrder;
import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether the values of a history embed their keys, either as {@code [key value]} like
 * {@code jepsen.independent}, or as a map with {@code :key} and {@code :value}.
 *
 * <p>They do if every client invocation has such a value. A plain read has the value nil, and the
 * two values of a plain compare-and-set do not count as such a pair. A read may also be invoked
 * with only its key. An invocation with nil that did not complete {@code ok} is ignored, because it
 * may have been generated after the keys ran out.
 */
final class IndependentKeys {

  private static final int PAIR_LENGTH = 2;

  private final Set<Integer> processesPendingWithoutKey = new HashSet<>();
  private boolean sawKeyedInvocation;
  private boolean sawKeyedRead;
  private boolean sawNullKey;
  private boolean embeddedKeysRuledOut;

  void observeEvent(int process, EventType type, String f, Json value) {
    if (type == EventType.INVOKE) {
      boolean bareKey = bareKey(f, value) != null;
      boolean keyed = !bareKey && isKeyed(f, value);
      sawKeyedInvocation |= keyed;
      if (keyed) {
        List<Json> pair = parts(value);
        sawKeyedRead |= pair.getLast() instanceof Json.Null;
        sawNullKey |= pair.getFirst() instanceof Json.Null;
      }
      sawKeyedRead |= bareKey;
      embeddedKeysRuledOut |= !keyed && !bareKey && !(value instanceof Json.Null);
      if (!keyed && !bareKey) {
        processesPendingWithoutKey.add(process);
      }
    } else if (processesPendingWithoutKey.remove(process) && type == EventType.OK) {
      embeddedKeysRuledOut = true;
    }
  }

  /** Returns whether all events seen so far have embedded keys. */
  boolean isDetected() {
    return sawKeyedInvocation && !embeddedKeysRuledOut;
  }

  /**
   * Like {@code isDetected}, but also requires a keyed read such as {@code [key null]}. JSON
   * histories have a separate member for the key, so a pair there is more likely to be a plain
   * value.
   */
  private boolean isDetectedInJson() {
    return isDetected() && sawKeyedRead && !sawNullKey;
  }

  /**
   * Returns whether all values of a history read from JSON embed their keys, and no event has an
   * explicit key.
   */
  static boolean areEmbeddedIn(History history) {
    IndependentKeys keys = new IndependentKeys();
    // The first operation usually rules out embedded keys.
    for (int i = 0; i < history.size() && !keys.embeddedKeysRuledOut; i++) {
      if (history.key(i) != null) {
        return false;
      }
      if (history.process(i) >= 0) {
        keys.observeEvent(history.process(i), history.type(i), history.f(i), history.value(i));
      }
    }
    return keys.isDetectedInJson();
  }

  /**
   * Moves the embedded key of each event from its value to its key, converting it with {@code
   * keyNamer}.
   */
  static void extractKeys(List<LocatedEvent> events, Function<Json, @Nullable String> keyNamer) {
    Map<Integer, Json> pendingKeys = new HashMap<>();
    events.replaceAll(located -> {
      Event event = located.event();
      if (event.isNemesis()) {
        return located;
      }
      boolean isInvocation = event.type() == EventType.INVOKE;
      Json bareKey =
          isInvocation ? bareKey(event.f(), event.value()) : pendingKeys.remove(event.process());
      if (bareKey == null) {
        return located.withExtractedKey(keyNamer);
      }
      if (isInvocation) {
        pendingKeys.put(event.process(), bareKey);
      }
      List<Json> parts = parts(event.value());
      boolean isOk = event.type() == EventType.OK;
      Json value = parts.getFirst().equals(bareKey) ? parts.getLast() : event.value();
      return located.withKeyAndValue(keyNamer.apply(bareKey), isOk ? value : Json.NULL);
    });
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
    if (value instanceof Json.Obj(Map<String, Json> members) && isKeyValueMap(members)) {
      return List.of(
          members.getOrDefault("key", Json.NULL), members.getOrDefault("value", Json.NULL));
    }
    return isPair(value) ? ((Json.Array) value).values() : List.of(Json.NULL, value);
  }

  /**
   * Returns the key if {@code f} is a read and {@code value} consists of only a key. Otherwise
   * returns null.
   */
  private static @Nullable Json bareKey(String f, Json value) {
    boolean isScalar = value instanceof Json.Text || value instanceof Json.Int;
    if (!Synonyms.canonical(f).equals("read")) {
      return null;
    }
    return isScalar
        ? value
        : value instanceof Json.Array(List<Json> values) && values.size() == 1
            ? bareKey(f, values.getFirst())
            : null;
  }

  private static boolean isKeyValueMap(Map<String, Json> members) {
    return members.containsKey("key")
        && members.size() == (members.containsKey("value") ? PAIR_LENGTH : 1);
  }

  /** Returns whether the value of an invocation looks like a key-value pair. */
  private static boolean isKeyed(String f, Json value) {
    return (value instanceof Json.Obj(Map<String, Json> members) && isKeyValueMap(members))
        || (value instanceof Json.Array(List<Json> pair)
            && pair.size() == PAIR_LENGTH
            && !(pair.getFirst() instanceof Json.Array)
            && !(pair.getFirst() instanceof Json.Obj)
            && (!f.equals("cas") || isPair(pair.get(1))));
  }

  static boolean isPair(Json value) {
    return value instanceof Json.Array(List<Json> values) && values.size() == PAIR_LENGTH;
  }
}
