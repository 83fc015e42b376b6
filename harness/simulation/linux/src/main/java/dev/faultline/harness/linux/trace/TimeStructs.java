package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Time.SIZEOF_TIMESPEC;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** Converts between nanoseconds and {@code struct timespec} or {@code struct timeval}. */
public final class TimeStructs {

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MICRO_NANOS = 1_000;

  /** Longer times are clamped to this, so that sums of nanoseconds do not overflow. */
  private static final long MAX_SECONDS = 1L << 32;

  private TimeStructs() {}

  /** Reads a {@code struct timespec} as nanoseconds. Returns -1 if it is invalid. */
  public static long readTimespec(StoppedThread thread, long address) throws BadAddressException {
    return readNanos(thread, address, 1);
  }

  /** Reads a {@code struct timeval} as nanoseconds. Returns -1 if it is invalid. */
  public static long readTimeval(StoppedThread thread, long address) throws BadAddressException {
    return readNanos(thread, address, MICRO_NANOS);
  }

  private static long readNanos(StoppedThread thread, long address, long fractionUnitNanos)
      throws BadAddressException {
    ByteBuffer data = Structs.of(thread.read(address, SIZEOF_TIMESPEC));
    long seconds = data.getLong();
    long fraction = data.getLong();
    if (seconds < 0 || fraction < 0 || fraction >= SECOND_NANOS / fractionUnitNanos) {
      return -1;
    }
    return Math.min(seconds, MAX_SECONDS) * SECOND_NANOS + fraction * fractionUnitNanos;
  }

  public static void writeTimespec(StoppedThread thread, long address, long nanos)
      throws BadAddressException {
    thread.write(address, timespec(nanos));
  }

  public static void writeTimeval(StoppedThread thread, long address, long nanos)
      throws BadAddressException {
    thread.write(address, timeval(nanos));
  }

  public static byte[] timespec(long nanos) {
    return encode(nanos / SECOND_NANOS, nanos % SECOND_NANOS);
  }

  public static byte[] timeval(long nanos) {
    return encode(nanos / SECOND_NANOS, nanos % SECOND_NANOS / MICRO_NANOS);
  }

  private static byte[] encode(long seconds, long fraction) {
    return Structs.allocate(SIZEOF_TIMESPEC).putLong(seconds).putLong(fraction).array();
  }
}
