package dev.faultline.harness.linux;

/**
 * What the number of an open file stands for if the kernel does not know it, such as a socket. More
 * than one number can stand for the same, in more than one process.
 */
abstract class OpenFile {

  /** How many numbers stand for it, in all processes, and calls that wait for it. */
  private int references;

  /** Keeps it open for one more that uses it: a number, or a call that waits. */
  final void retain() {
    references++;
  }

  /** Ends one use, and the file with the last one. */
  final void release() {
    references--;
    if (references == 0) {
      close();
    }
  }

  /** Ends it: no number stands for it any more. */
  abstract void close();
}
