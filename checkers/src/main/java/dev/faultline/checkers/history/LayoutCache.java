package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which member has which meaning, so that names are matched once per layout instead of
 * once per event.
 *
 * <p>A layout consists of the names of an object's members, including those of nested objects, and
 * the {@linkplain MemberResolver#kindOf kinds} of their values. The cache passes the first object
 * of each layout to a resolver, and notes by identity where each value went. The resolver's choices
 * must depend only on the layout. If it computes a value, such as a composite key, it is called for
 * every object of that layout.
 */
final class LayoutCache {
  private static final int MAX_MEMBERS = 64;
  private static final int MAX_LAYOUTS = 1_000;

  /**
   * Resolvers look into a record's input, and into an object inside that, which may hold a result
   * object.
   */
  private static final int MAX_DEPTH = 3;

  /**
   * Copies the value with the given index to a meaning, or else to the unrecognized member {@code
   * name}.
   */
  private record Move(int index, @Nullable EventMember meaning, String name) {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Layout(
      String[] names, int[] kinds, Move @Nullable [] moves, boolean hasUnrecognized) {}

  private final Function<Map<String, Json>, EventFields> resolver;
  private final LongTable layoutIndexByHash = new LongTable();
  private final List<Layout> layouts = new ArrayList<>();
  private final BiConsumer<String, Json> visitor = this::addToCurrentLayout;

  // The members of the current object, depth first. The additional last value is always JSON null.
  private final String[] names = new String[MAX_MEMBERS];
  private final int[] kinds = new int[MAX_MEMBERS];
  private final Json[] values = new Json[MAX_MEMBERS + 1];
  private int size;
  private int depth;
  private long hash;

  LayoutCache(Function<Map<String, Json>, EventFields> resolver) {
    this.resolver = resolver;
    values[MAX_MEMBERS] = Json.NULL;
  }

  /** Returns what the resolver would return for {@code members}. */
  EventFields resolve(Map<String, Json> members) {
    size = 0;
    hash = 0;
    members.forEach(visitor);
    int layoutIndex = layoutIndexByHash.get(hash);
    if (layoutIndex == LongTable.NONE) {
      return cacheLayout(resolver.apply(members));
    }
    Layout layout = layouts.get(layoutIndex);
    Move[] moves = layout.moves();
    if (moves == null || !isCurrentLayout(layout)) {
      return resolver.apply(members);
    }
    EventFields fields =
        new EventFields(layout.hasUnrecognized() ? new LinkedHashMap<>() : Collections.emptyMap());
    for (Move move : moves) {
      if (move.meaning() == null) {
        fields.unrecognized().put(move.name(), values[move.index()]);
      } else {
        fields.put(move.meaning(), values[move.index()]);
      }
    }
    return fields;
  }

  private void addToCurrentLayout(String name, Json value) {
    if (size == MAX_MEMBERS) {
      return;
    }
    int kind = MemberResolver.kindOf(value) * (MAX_DEPTH + 1) + depth;
    names[size] = name;
    kinds[size] = kind;
    values[size++] = value;
    hash = (hash + name.hashCode()) * 1_000_003 + kind;
    if (value instanceof Json.Obj(Map<String, Json> members) && depth < MAX_DEPTH) {
      depth++;
      members.forEach(visitor);
      depth--;
    }
  }

  private boolean isCurrentLayout(Layout layout) {
    if (layout.names().length != size) {
      return false;
    }
    for (int i = 0; i < size; i++) {
      if (layout.kinds()[i] != kinds[i] || !layout.names()[i].equals(names[i])) {
        return false;
      }
    }
    return true;
  }

  /**
   * Remembers how the current object was resolved to {@code fields}, unless a limit is reached.
   * Returns {@code fields}.
   */
  private EventFields cacheLayout(EventFields fields) {
    if (size == MAX_MEMBERS || layouts.size() == MAX_LAYOUTS) {
      return fields;
    }
    IdentityHashMap<Json, Integer> indexes = new IdentityHashMap<>();
    for (int i = 0; i < size; i++) {
      indexes.put(values[i], indexes.containsKey(values[i]) ? -1 : i);
    }
    indexes.put(Json.NULL, MAX_MEMBERS);
    List<Move> moves = new ArrayList<>();
    for (EventMember member : EventMember.values()) {
      if (fields.has(member)) {
        moves.add(new Move(indexes.getOrDefault(fields.get(member), -1), member, ""));
      }
    }
    fields
        .unrecognized()
        .forEach((name, value) -> moves.add(new Move(indexes.getOrDefault(value, -1), null, name)));
    boolean isCacheable = moves.stream().allMatch(move -> move.index() >= 0);
    layoutIndexByHash.put(hash, layouts.size());
    layouts.add(
        new Layout(
            Arrays.copyOf(names, size),
            Arrays.copyOf(kinds, size),
            isCacheable ? moves.toArray(new Move[0]) : null,
            !fields.unrecognized().isEmpty()));
    return fields;
  }
}
