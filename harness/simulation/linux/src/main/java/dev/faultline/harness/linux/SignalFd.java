package dev.faultline.harness.linux;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;

/** Signals that a process reads in place of getting them, as from a signalfd. */
final class SignalFd extends Descriptor {

  /** A {@code struct signalfd_siginfo}. */
  private static final int ENTRY_BYTES = 128;

  private final LinuxProcess process;

  /** Which signals it is for, one bit each. */
  private long wanted;

  /** Which signals may be there. */
  private long there;

  /** Makes one for the process of {@code maker}, of which it hears from now on. */
  SignalFd(LinuxThread maker, long wanted) {
    super(maker.process().home());
    this.process = maker.process();
    this.wanted = wanted;
    this.there = Signals.pending(maker);
    process.signalFiles().add(this);
  }

  void setWanted(long signals) {
    wanted = signals;
    changed(IN);
  }

  /** A signal has come to the process. */
  void came(int signal) {
    there |= 1L << (signal - 1);
    changed(IN);
  }

  @Override
  protected int events() {
    return (there & wanted) == 0 ? 0 : IN;
  }

  /** Takes signals that the process of {@code reader} has, as many as there is room for. */
  int read(LinuxThread reader, ByteBuffer to) throws BadAddressException {
    if (to.remaining() < ENTRY_BYTES) {
      return -Errno.EINVAL;
    }
    int count = 0;
    while (to.remaining() >= ENTRY_BYTES) {
      ByteBuffer info = Signals.take(reader, wanted);
      if (info == null) {
        break;
      }
      to.put(entry(info));
      count += ENTRY_BYTES;
    }
    there = Signals.pending(reader);
    return count == 0 ? -Errno.EAGAIN : count;
  }

  /** Returns in the form of this file what {@code info}, a {@code struct siginfo}, tells. */
  private static byte[] entry(ByteBuffer info) {
    int signal = info.getInt(0);
    ByteBuffer entry = Structs.room(ENTRY_BYTES);
    entry.putInt(signal).putInt(info.getInt(4)).putInt(info.getInt(8)); // Its error and code.
    entry.putInt(info.getInt(16)).putInt(info.getInt(20)); // Who has sent it.
    if (signal == Signals.CHILD) {
      entry.putInt(40, info.getInt(24)); // How the child has ended.
    } else {
      entry.putInt(44, info.getInt(24)).putLong(48, info.getLong(24)); // What came with it.
    }
    return Structs.bytes(entry);
  }

  @Override
  protected void closing() {
    process.signalFiles().remove(this);
  }
}
