package dev.faultline.raft.deviation;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A known bug that can be injected into the server. */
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

  /** Returns the name as written on the command line, such as {@code forget-vote}. */
  default String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static <D extends Deviation> Optional<D> fromFlag(String flag, List<D> known) {
    return known.stream().filter(deviation -> deviation.flag().equals(flag)).findFirst();
  }
}
