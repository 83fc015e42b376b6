package dev.faultline.checkers;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An enum whose constants appear in options, messages and stored files, and so keep their names.
 */
public interface Labelled {

  /** Returns the constant's name, as each enum does. */
  String name();

  /** Returns the name that users write and files store: {@code not-shown} for {@code NOT_SHOWN}. */
  default String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the constant with this {@link #label}, if there is one. */
  static <E extends Labelled> Optional<E> find(E[] constants, String label) {
    return Stream.of(constants).filter(each -> each.label().equals(label)).findFirst();
  }

  static List<String> labels(Labelled[] constants) {
    return Stream.of(constants).map(Labelled::label).toList();
  }
}
