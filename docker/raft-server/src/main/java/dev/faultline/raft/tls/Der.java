package dev.faultline.raft.tls;

import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;

/** Encodes the subset of ASN.1's Distinguished Encoding Rules (X.690) that certificates need. */
final class Der {

  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int UTF8_STRING = 0x0c;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int SET = 0x31;

  /**
   * The base of context-specific tags for primitive values. The next constant is the base for
   * constructed values.
   */
  static final int CONTEXT_PRIMITIVE = 0x80;

  static final int CONTEXT_CONSTRUCTED = 0xa0;
  static final byte[] TRUE = {1, 1, -1};

  private static final int BIT_STRING = 0x03;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int SEQUENCE = 0x30;
  private static final int LONG_FORM = 0x80;

  private Der() {}

  static byte[] encode(int tag, byte[]... parts) {
    byte[] contents = Bytes.concat(parts);
    byte[] length = BigInteger.valueOf(contents.length).toByteArray();
    if (contents.length < LONG_FORM) {
      return Bytes.concat(new byte[] {(byte) tag}, length, contents);
    }
    int zeros = length[0] == 0 ? 1 : 0;
    byte lengthBytes = (byte) (LONG_FORM | (length.length - zeros));
    return Bytes.concat(
        new byte[] {(byte) tag, lengthBytes},
        Arrays.copyOfRange(length, zeros, length.length),
        contents);
  }

  static byte[] sequence(byte[]... parts) {
    return encode(SEQUENCE, parts);
  }

  /** Encodes a BIT STRING whose last {@code unusedBits} bits are padding. */
  static byte[] bitString(int unusedBits, byte[] bits) {
    return encode(BIT_STRING, new byte[] {(byte) unusedBits}, bits);
  }

  /**
   * Encodes an OBJECT IDENTIFIER from its content bytes in hexadecimal. For example, 551d0f is
   * 2.5.29.15.
   */
  static byte[] objectIdentifier(String hex) {
    return encode(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
  }
}
