package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Stat.D_NAME;
import static dev.faultline.harness.linux.abi.Stat.D_TYPE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.faultline.harness.linux.abi.SystemCall.*;
import java.nio.ByteBuffer;

/** A directory entry, with its {@code d_ino} and {@code d_type}. */
public record DirectoryEntry(String name, long inode, byte type) {

  /** Returns the size of this entry as a {@code struct linux_dirent64}: its {@code d_reclen}. */
  public int length() {
    return Math.ceilDiv(D_NAME + name.length() + 1, Long.BYTES) * Long.BYTES;
  }

  /** Decodes the {@code struct linux_dirent64} at offset {@code begin}. */
  public static DirectoryEntry at(ByteBuffer data, int begin) {
    int end = begin + D_NAME;
    while (data.get(end) != 0) {
      end++;
    }
    byte[] name = new byte[end - begin - D_NAME];
    data.get(begin + D_NAME, name);
    return new DirectoryEntry(
        new String(name, ISO_8859_1), data.getLong(begin), data.get(begin + D_TYPE));
  }
}
