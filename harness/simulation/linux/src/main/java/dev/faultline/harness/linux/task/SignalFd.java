package dev.faultline.harness.linux.task;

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
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;

/** An emulated signalfd(2), from which a process reads its pending signals. */
public final class SignalFd extends Descriptor {

  private final LinuxProcess process;

  /** The signals that this descriptor accepts, one bit each. */
  private long mask;

  /** The signals that may be pending, one bit each. */
  private long pending;

  /** Creates a descriptor and registers it with the process of {@code creator}. */
  public SignalFd(LinuxThread creator, long mask) {
    super(creator.process().node());
    this.process = creator.process();
    this.mask = mask;
    this.pending = Signals.pending(creator);
    process.signalFds().add(this);
  }

  public void setMask(long signals) {
    mask = signals;
    changed(POLLIN);
  }

  /** Marks {@code signal} as pending and wakes any pollers. */
  void onSignal(int signal) {
    pending |= 1L << (signal - 1);
    changed(POLLIN);
  }

  @Override
  protected int events() {
    return (pending & mask) == 0 ? 0 : POLLIN;
  }

  /**
   * Dequeues as many pending signals of {@code reader} as fit. Returns the byte count or a negated
   * errno.
   */
  public int read(LinuxThread reader, ByteBuffer to) throws BadAddressException {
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

  /** Converts a {@code siginfo_t} to a {@code struct signalfd_siginfo}. */
  private static byte[] toSignalfdSiginfo(ByteBuffer info) {
    int signal = info.getInt(SI_SIGNO);
    ByteBuffer entry = Structs.allocate(SIZEOF_SIGNALFD_SIGINFO);
    entry.putInt(signal).putInt(info.getInt(SI_ERRNO)).putInt(info.getInt(SI_CODE));
    entry.putInt(info.getInt(SI_PID)).putInt(info.getInt(SI_UID));
    if (signal == SIGCHLD) {
      entry.putInt(SSI_STATUS, info.getInt(SI_STATUS));
    } else {
      entry.putInt(SSI_INT, info.getInt(SI_VALUE)).putLong(SSI_PTR, info.getLong(SI_VALUE));
    }
    return Structs.bytes(entry);
  }

  @Override
  protected void onClose() {
    process.signalFds().remove(this);
  }
}
