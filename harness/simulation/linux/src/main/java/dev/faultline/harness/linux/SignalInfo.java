package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.CLD_CONTINUED;
import static dev.faultline.harness.linux.abi.Signal.CLD_STOPPED;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIGCONT;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMIN;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_KERNEL;
import static dev.faultline.harness.linux.abi.Signal.SI_PID;
import static dev.faultline.harness.linux.abi.Signal.SI_QUEUE;
import static dev.faultline.harness.linux.abi.Signal.SI_SIGNO;
import static dev.faultline.harness.linux.abi.Signal.SI_TKILL;
import static dev.faultline.harness.linux.abi.Signal.SI_UID;
import static dev.faultline.harness.linux.abi.Signal.SI_USER;
import static dev.faultline.harness.linux.abi.Signal.SI_VALUE;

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

  static SignalInfo toProcess(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? SI_KERNEL : SI_USER, 0);
  }

  static SignalInfo toThread(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? SI_KERNEL : SI_TKILL, 0);
  }

  /** Makes one that was sent with {@code info}, a struct siginfo. */
  static SignalInfo withValue(int signal, int sender, byte[] info) {
    long value = ByteBuffer.wrap(info).order(ByteOrder.LITTLE_ENDIAN).getLong(SI_VALUE);
    return new SignalInfo(signal, sender, SI_QUEUE, value);
  }

  /** Makes the one by which a parent hears that a signal has stopped a child, or let it go on. */
  static SignalInfo ofChild(LinuxProcess child, int cause) {
    int code = cause == SIGCONT ? CLD_CONTINUED : CLD_STOPPED;
    return new SignalInfo(SIGCHLD, child.pid(), code, cause);
  }

  boolean isRealTime() {
    return signal >= SIGRTMIN;
  }

  /** Makes {@code info}, a struct siginfo, tell of this one. */
  void writeTo(ByteBuffer info) {
    info.putInt(SI_CODE, code);
    if (sender != 0) {
      info.putInt(SI_PID, sender);
      info.putInt(SI_UID, FileMetadata.UID);
      info.putLong(SI_VALUE, value);
    }
  }

  /** Corrects what the kernel tells {@code process} of a signal in a struct siginfo. */
  static void virtualize(ByteBuffer info, LinuxProcess process) {
    int signal = info.getInt(SI_SIGNO);
    int code = info.getInt(SI_CODE);
    if (signal == SIGCHLD && code > 0) {
      info.putInt(SI_PID, process.node().virtualPid(info.getInt(SI_PID)));
    } else if (code <= 0) { // Sent by a process: us.
      SignalInfo sent = process.takeSent(signal);
      if (sent != null) {
        sent.writeTo(info);
      }
    }
  }
}
