package dev.faultline.harness.linux.trace;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads and writes little-endian integers and C structures in a program's memory. */
public final class Structs {

  private Structs() {}

  /** Wraps {@code data} in a little-endian buffer. */
  public static ByteBuffer of(byte[] data) {
    return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns a zeroed little-endian buffer. */
  public static ByteBuffer allocate(int length) {
    return of(new byte[length]);
  }

  /** Copies the whole buffer, regardless of its position and limit. */
  public static byte[] bytes(ByteBuffer structure) {
    byte[] bytes = new byte[structure.capacity()];
    structure.get(0, bytes);
    return bytes;
  }

  /** Writes the whole buffer to the program's memory. */
  public static void write(StoppedThread thread, long address, ByteBuffer structure)
      throws BadAddressException {
    thread.write(address, bytes(structure));
  }

  /** Reads {@code length} bytes of the program's memory into a little-endian buffer. */
  public static ByteBuffer read(StoppedThread thread, long address, int length)
      throws BadAddressException {
    return of(thread.read(address, length));
  }

  public static int readInt(StoppedThread thread, long address) throws BadAddressException {
    return read(thread, address, Integer.BYTES).getInt();
  }

  public static long readLong(StoppedThread thread, long address) throws BadAddressException {
    return read(thread, address, Long.BYTES).getLong();
  }

  public static void writeInt(StoppedThread thread, long address, int value)
      throws BadAddressException {
    write(thread, address, allocate(Integer.BYTES).putInt(value));
  }

  /** Reads the result of an injected call from the scratch memory, which is always mapped. */
  public static ByteBuffer readScratch(StoppedThread thread, int length) {
    try {
      return read(thread, thread.scratch(length), length);
    } catch (BadAddressException e) {
      throw new IllegalStateException("the program has unmapped the shared page", e);
    }
  }

  /** Copies an argument of an injected call to the scratch memory, and returns its address. */
  public static long writeScratch(StoppedThread thread, byte[] data) {
    long address = thread.scratch(data.length);
    try {
      thread.write(address, data);
    } catch (BadAddressException e) {
      throw new IllegalStateException("the program has unmapped the shared page", e);
    }
    return address;
  }
}
