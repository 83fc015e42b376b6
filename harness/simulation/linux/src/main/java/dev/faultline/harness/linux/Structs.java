package dev.faultline.harness.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Numbers in the memory of programs, and structures made of them. */
final class Structs {

  private Structs() {}

  /** Returns {@code data} as the processor reads it. */
  static ByteBuffer of(byte[] data) {
    return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns room for a structure. */
  static ByteBuffer allocate(int length) {
    return of(new byte[length]);
  }

  /** Returns all that a structure has. */
  static byte[] bytes(ByteBuffer structure) {
    byte[] bytes = new byte[structure.capacity()];
    structure.get(0, bytes);
    return bytes;
  }

  /** Writes a structure. */
  static void write(Call call, long address, ByteBuffer structure) throws BadAddressException {
    call.write(address, bytes(structure));
  }

  /** Reads a structure. */
  static ByteBuffer read(Call call, long address, int length) throws BadAddressException {
    return of(call.read(address, length));
  }

  static int readInt(Call call, long address) throws BadAddressException {
    return read(call, address, Integer.BYTES).getInt();
  }

  static long readLong(Call call, long address) throws BadAddressException {
    return read(call, address, Long.BYTES).getLong();
  }

  static void writeInt(Call call, long address, int value) throws BadAddressException {
    write(call, address, allocate(Integer.BYTES).putInt(value));
  }
}
