package dev.faultline.nemeses;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One injection of damage into a node's data. The cluster supplies the data directory, and this
 * object chooses the file and the bytes. Its methods may block.
 */
public interface Corruption {
  /** Saves the current contents of the data files, so that one can be restored later. */
  void backUp(Path directory) throws IOException;

  /**
   * Damages one file below {@code directory}, which no process may be using.
   *
   * @return empty if there is no suitable file
   */
  Optional<Damage> apply(Path directory) throws IOException;

  /** Returns whether the file at the relative path {@code file} may be damaged. */
  boolean includes(String file);

  /** Returns the source of randomness, for a cluster whose nodes have no real files. */
  RandomGenerator random();
}
