package dev.faultline.harness.linux.fs;

/**
 * A reference-counted open file that the simulator manages, such as a socket. Several descriptors
 * in several processes can refer to it.
 */
public abstract class OpenFile {

  /** The number of descriptors, blocked calls and in-flight messages that refer to this file. */
  private int references;

  /** Adds a reference. */
  public final void retain() {
    references++;
  }

  /** Drops a reference, and closes the file if it was the last. */
  public final void release() {
    references--;
    if (references == 0) {
      close();
    }
  }

  /** Releases the file's resources after its last reference is gone. */
  public abstract void close();
}
