package dev.faultline.checkers.json;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of a small object, as an immutable map that is searched linearly. It is much cheaper
 * to build than a hash table.
 */
final class SmallMap extends AbstractMap<String, Json> {
  static final int MAX_SIZE = 10;

  private final String[] names;
  private final Json[] values;
  private final int size;

  /** Takes ownership of the arrays, whose first {@code size} elements are the members. */
  SmallMap(String[] names, Json[] values, int size) {
    this.names = names;
    this.values = values;
    this.size = size;
  }

  static int indexOf(Object name, String[] names, int size) {
    int hash = name.hashCode();
    for (int i = 0; i < size; i++) {
      if (names[i].hashCode() == hash && names[i].equals(name)) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public @Nullable Json get(@Nullable Object name) {
    int index = name == null ? -1 : indexOf(name, names, size);
    return index < 0 ? null : values[index];
  }

  @Override
  public boolean containsKey(@Nullable Object name) {
    return get(name) != null;
  }

  @Override
  public void forEach(BiConsumer<? super String, ? super Json> action) {
    for (int i = 0; i < size; i++) {
      action.accept(names[i], values[i]);
    }
  }

  @Override
  public Set<Map.Entry<String, Json>> entrySet() {
    Map<String, Json> copy = new LinkedHashMap<>();
    forEach(copy::put);
    return Collections.unmodifiableMap(copy).entrySet();
  }
}
