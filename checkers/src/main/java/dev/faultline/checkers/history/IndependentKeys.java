package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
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

  private static final int PAIR = 2;

  private final Set<Integer> withoutKey = new HashSet<>();
  private boolean any;
  private boolean readsWithKey;
  private boolean nullIsKey;
  private boolean none;

  void see(int process, EventType type, String f, Json value) {
    if (type == EventType.INVOKE) {
      boolean alone = keyAlone(f, value) != null;
      boolean keyed = !alone && isKeyed(f, value);
      any |= keyed;
      if (keyed) {
        List<Json> pair = parts(value);
        readsWithKey |= pair.getLast() instanceof Json.Null;
        nullIsKey |= pair.getFirst() instanceof Json.Null;
      }
      readsWithKey |= alone;
      none |= !keyed && !alone && !(value instanceof Json.Null);
      if (!keyed && !alone) {
        withoutKey.add(process);
      }
    } else if (withoutKey.remove(process) && type == EventType.OK) {
      none = true;
    }
  }

  /** Returns whether all events seen so far have embedded keys. */
  boolean found() {
    return any && !none;
  }

  /**
   * Like {@code found}, but also requires a keyed read such as {@code [key null]}. JSON histories
   * have a separate member for the key, so a pair there is more likely to be a plain value.
   */
  private boolean foundInJson() {
    return found() && readsWithKey && !nullIsKey;
  }

  /**
   * Returns whether all values of a history read from JSON embed their keys, and no event has an
   * explicit key.
   */
  static boolean areIn(History history) {
    IndependentKeys keys = new IndependentKeys();
    // The first operation usually rules out embedded keys.
    for (int i = 0; i < history.size() && !keys.none; i++) {
      if (history.key(i) != null) {
        return false;
      }
      if (history.process(i) >= 0) {
        keys.see(history.process(i), history.type(i), history.f(i), history.value(i));
      }
    }
    return keys.foundInJson();
  }

  /**
   * Moves the embedded key of each event from its value to its key, converting it with {@code
   * named}.
   */
  static void takeOut(List<PlacedEvent> events, Function<Json, @Nullable String> named) {
    Map<Integer, Json> asked = new HashMap<>();
    events.replaceAll(placed -> {
      Event event = placed.event();
      if (event.isNemesis()) {
        return placed;
      }
      boolean invokes = event.type() == EventType.INVOKE;
      Json alone = invokes ? keyAlone(event.f(), event.value()) : asked.remove(event.process());
      if (alone == null) {
        return placed.withOwnKey(named);
      }
      if (invokes) {
        asked.put(event.process(), alone);
      }
      List<Json> parts = parts(event.value());
      boolean answers = event.type() == EventType.OK;
      Json value = parts.getFirst().equals(alone) ? parts.getLast() : event.value();
      return placed.with(named.apply(alone), answers ? value : Json.NULL);
    });
  }

  /** Converts a JSON key to its string form, or to null if it is JSON null. */
  static @Nullable String name(Json key) {
    if (key instanceof Json.Text(String text)) {
      return text;
    }
    return key instanceof Json.Null ? null : JsonWriter.toString(key);
  }

  /** Splits a value into its key and its plain value. The key is JSON null if none is embedded. */
  static List<Json> parts(Json value) {
    if (value instanceof Json.Obj(Map<String, Json> members) && hasKey(members)) {
      return List.of(
          members.getOrDefault("key", Json.NULL), members.getOrDefault("value", Json.NULL));
    }
    return isPair(value) ? ((Json.Array) value).values() : List.of(Json.NULL, value);
  }

  /**
   * Returns the key if {@code f} is a read and {@code value} consists of only a key. Otherwise
   * returns null.
   */
  private static @Nullable Json keyAlone(String f, Json value) {
    boolean names = value instanceof Json.Text || value instanceof Json.Int;
    if (!Synonyms.usual(f).equals("read")) {
      return null;
    }
    return names
        ? value
        : value instanceof Json.Array(List<Json> values) && values.size() == 1
            ? keyAlone(f, values.getFirst())
            : null;
  }

  private static boolean hasKey(Map<String, Json> members) {
    return members.containsKey("key")
        && members.size() == (members.containsKey("value") ? PAIR : 1);
  }

  /** Returns whether the value of an invocation looks like a key-value pair. */
  private static boolean isKeyed(String f, Json value) {
    return (value instanceof Json.Obj(Map<String, Json> members) && hasKey(members))
        || (value instanceof Json.Array(List<Json> pair)
            && pair.size() == PAIR
            && !(pair.getFirst() instanceof Json.Array)
            && !(pair.getFirst() instanceof Json.Obj)
            && (!f.equals("cas") || isPair(pair.get(1))));
  }

  static boolean isPair(Json value) {
    return value instanceof Json.Array(List<Json> values) && values.size() == PAIR;
  }
}
