package dev.faultline.raft.deviation;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

public interface Deviation {

  String name();

  /**
   * Returns the public source that documents the bug, as {@code project#issue} or the title of a
   * report.
   */
  String reference();

  String summary();

  /**
   * Returns whether the bug can occur only in a server that runs its own threads and network
   * connections.
   */
  default boolean needsThreads() {
    return false;
  }

  default String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static <D extends Deviation> Optional<D> fromFlag(String flag, List<D> known) {
    return known.stream().filter(deviation -> deviation.flag().equals(flag)).findFirst();
  }
}
