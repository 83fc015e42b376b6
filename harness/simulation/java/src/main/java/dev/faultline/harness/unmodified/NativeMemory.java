package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Jdk;

/** Copies bytes to and from the off-heap buffers that the JDK passes to its native I/O methods. */
final class NativeMemory {

  private static final long BASE = Jdk.arrayBase(byte[].class);

  private NativeMemory() {}

  static byte[] read(long address, int length) {
    byte[] data = new byte[length];
    Jdk.copy(null, address, data, BASE, length);
    return data;
  }

  static void write(long address, byte[] data, int from, int length) {
    Jdk.copy(data, BASE + from, null, address, length);
  }
}
