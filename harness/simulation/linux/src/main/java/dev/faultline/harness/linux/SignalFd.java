package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGNALFD_SIGINFO;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_ERRNO;
import static dev.faultline.harness.linux.abi.Signal.SI_PID;
import static dev.faultline.harness.linux.abi.Signal.SI_SIGNO;
import static dev.faultline.harness.linux.abi.Signal.SI_STATUS;
import static dev.faultline.harness.linux.abi.Signal.SI_UID;
import static dev.faultline.harness.linux.abi.Signal.SI_VALUE;
import static dev.faultline.harness.linux.abi.Signal.SSI_INT;
import static dev.faultline.harness.linux.abi.Signal.SSI_PTR;
import static dev.faultline.harness.linux.abi.Signal.SSI_STATUS;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;

/** Signals that a process reads in place of getting them, as from a signalfd. */
final class SignalFd extends Descriptor {

  private final LinuxProcess process;

  /** Which signals it is for, one bit each. */
  private long mask;

  /** Which signals may be there. */
  private long pending;

  /** Makes one for the process of {@code maker}, of which it hears from now on. */
  SignalFd(LinuxThread creator, long mask) {
    super(creator.process().node());
    this.process = creator.process();
    this.mask = mask;
    this.pending = Signals.pending(creator);
    process.signalFds().add(this);
  }

  void setMask(long signals) {
    mask = signals;
    changed(POLLIN);
  }

  /** A signal has come to the process. */
  void onSignal(int signal) {
    pending |= 1L << (signal - 1);
    changed(POLLIN);
  }

  @Override
  protected int events() {
    return (pending & mask) == 0 ? 0 : POLLIN;
  }

  /** Takes signals that the process of {@code reader} has, as many as there is room for. */
  int read(LinuxThread reader, ByteBuffer to) throws BadAddressException {
    if (to.remaining() < SIZEOF_SIGNALFD_SIGINFO) {
      return -Errno.EINVAL;
    }
    int count = 0;
    while (to.remaining() >= SIZEOF_SIGNALFD_SIGINFO) {
      ByteBuffer info = Signals.dequeue(reader, mask);
      if (info == null) {
        break;
      }
      to.put(toSignalfdSiginfo(info));
      count += SIZEOF_SIGNALFD_SIGINFO;
    }
    pending = Signals.pending(reader);
    return count == 0 ? -Errno.EAGAIN : count;
  }

  /** Returns in the form of this file what {@code info}, a {@code struct siginfo}, tells. */
  private static byte[] toSignalfdSiginfo(ByteBuffer info) {
    int signal = info.getInt(SI_SIGNO);
    ByteBuffer entry = Structs.allocate(SIZEOF_SIGNALFD_SIGINFO);
    entry
        .putInt(signal)
        .putInt(info.getInt(SI_ERRNO))
        .putInt(info.getInt(SI_CODE)); // Its error and code.
    entry.putInt(info.getInt(SI_PID)).putInt(info.getInt(SI_UID)); // Who has sent it.
    if (signal == SIGCHLD) {
      entry.putInt(SSI_STATUS, info.getInt(SI_STATUS)); // How the child has ended.
    } else {
      entry
          .putInt(SSI_INT, info.getInt(SI_VALUE))
          .putLong(SSI_PTR, info.getLong(SI_VALUE)); // What came with it.
    }
    return Structs.bytes(entry);
  }

  @Override
  protected void closing() {
    process.signalFds().remove(this);
  }
}
