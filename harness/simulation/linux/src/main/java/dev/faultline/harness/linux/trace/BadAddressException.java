package dev.faultline.harness.linux.trace;

/** Thrown when a program passes an address that it has not mapped. The call fails with EFAULT. */
public final class BadAddressException extends Exception {

  BadAddressException(long address) {
    super("invalid address 0x" + Long.toHexString(address), null, false, false);
  }
}
