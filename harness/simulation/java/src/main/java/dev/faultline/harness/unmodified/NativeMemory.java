package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Jdk;

/** Copies bytes to and from the off-heap buffers that the JDK passes to its native I/O methods. */
final class NativeMemory {

  private static final long ARRAY_BASE_OFFSET = Jdk.arrayBase(byte[].class);

  private NativeMemory() {}

  static byte[] read(long address, int length) {
    byte[] data = new byte[length];
    Jdk.copy(null, address, data, ARRAY_BASE_OFFSET, length);
    return data;
  }

  static void write(long address, byte[] data, int offset, int length) {
    Jdk.copy(data, ARRAY_BASE_OFFSET + offset, null, address, length);
  }
}
