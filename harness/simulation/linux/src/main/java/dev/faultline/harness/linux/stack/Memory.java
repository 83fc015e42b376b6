package dev.faultline.harness.linux.stack;

import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import dev.faultline.harness.linux.trace.Tracee;
import java.nio.ByteBuffer;

/** Reads the memory of a stopped thread a page at a time, since its frames are adjacent. */
final class Memory {

  private final Tracee tracee;
  private final ByteBuffer window = ByteBuffer.allocate(PAGE_SIZE).order(LITTLE_ENDIAN);
  private long windowAddress;
  private int windowLength;

  Memory(Tracee tracee) {
    this.tracee = tracee;
  }

  /** Returns the 64-bit word at {@code address}, or 0 if that is not mapped. */
  long word(long address) {
    if (address <= 0) {
      return 0;
    }
    if (address < windowAddress || address - windowAddress > windowLength - Long.BYTES) {
      windowAddress = address;
      windowLength = tracee.readSome(address, window.array());
    }
    return windowLength < Long.BYTES ? 0 : window.getLong((int) (address - windowAddress));
  }

  /** Returns a copy of a range. The part that is not mapped reads as zeros. */
  ByteBuffer copy(long address, int size) {
    byte[] data = new byte[size];
    tracee.readSome(address, data);
    return ByteBuffer.wrap(data).order(LITTLE_ENDIAN);
  }
}
