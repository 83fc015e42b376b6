package dev.faultline.harness.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What the one that gets a signal is told of it. The kernel would name this JVM as the sender.
 *
 * @param sender the number of the process that sent it; 0 for the kernel
 * @param code how it was sent, as struct siginfo has it
 * @param value what was sent with it
 */
record SignalInfo(int signal, int sender, int code, long value) {

  // Places in struct siginfo.
  private static final int CODE = 8;
  private static final int SENDER = 16;
  private static final int USER = 20;
  private static final int VALUE = 24;

  // What a code stands for.
  private static final int KILLED = 0;
  private static final int QUEUED = -1;
  private static final int TO_THREAD = -6;
  private static final int BY_KERNEL = 0x80;
  private static final int STOPPED = 5;
  private static final int CONTINUED = 6;

  /** The first signal of which each is kept, however many there are. */
  private static final int REAL_TIME = 32;

  static SignalInfo toProcess(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? BY_KERNEL : KILLED, 0);
  }

  static SignalInfo toThread(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? BY_KERNEL : TO_THREAD, 0);
  }

  /** Makes one that was sent with {@code info}, a struct siginfo. */
  static SignalInfo withValue(int signal, int sender, byte[] info) {
    long value = ByteBuffer.wrap(info).order(ByteOrder.LITTLE_ENDIAN).getLong(VALUE);
    return new SignalInfo(signal, sender, QUEUED, value);
  }

  /** Makes the one by which a parent hears that a signal has stopped a child, or let it go on. */
  static SignalInfo ofChild(LinuxProcess child, int why) {
    int code = why == Signals.CONTINUE ? CONTINUED : STOPPED;
    return new SignalInfo(Signals.CHILD, child.number(), code, why);
  }

  boolean isKeptWithOthers() {
    return signal >= REAL_TIME;
  }

  /** Makes {@code info}, a struct siginfo, tell of this one. */
  void tell(ByteBuffer info) {
    info.putInt(CODE, code);
    if (sender != 0) {
      info.putInt(SENDER, sender);
      info.putInt(USER, FileMetadata.USER);
      info.putLong(VALUE, value);
    }
  }

  /** Corrects what the kernel tells {@code process} of a signal in a struct siginfo. */
  static void correct(ByteBuffer info, LinuxProcess process) {
    int signal = info.getInt(0);
    int code = info.getInt(CODE);
    if (signal == Signals.CHILD && code > 0) {
      info.putInt(SENDER, process.home().numberOf(info.getInt(SENDER)));
    } else if (code <= 0) { // Sent by a process: us.
      SignalInfo sent = process.takeSent(signal);
      if (sent != null) {
        sent.tell(info);
      }
    }
  }
}
