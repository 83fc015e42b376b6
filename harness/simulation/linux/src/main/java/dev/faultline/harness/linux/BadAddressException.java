package dev.faultline.harness.linux;

/** A program has named memory that it does not have. */
final class BadAddressException extends Exception {

  private static final long serialVersionUID = 1;

  BadAddressException(long address) {
    super("invalid address 0x" + Long.toHexString(address), null, false, false);
  }
}
