package dev.faultline.harness.system;

import java.util.List;

/**
 * A durable, append-only log of objects that survives restarts of a {@link SimulatedNode}, for
 * systems that do not serialize their own data. A machine crash discards the most recent entries
 * that had not {@linkplain SimulatedMachine#awaitDurable reached the disk}.
 */
public interface SimulatedJournal {

  /** Appends {@code entry}, which must not be changed afterwards. */
  void append(Object entry);

  /** Returns all entries, in the order in which they were appended. */
  List<Object> entries();
}
