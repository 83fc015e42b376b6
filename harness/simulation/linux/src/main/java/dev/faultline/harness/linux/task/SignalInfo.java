package dev.faultline.harness.linux.task;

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

import dev.faultline.harness.linux.trace.Structs;
import java.nio.ByteBuffer;

/**
 * The {@code siginfo_t} fields of a signal that the simulator sends. Without them, the kernel would
 * name this JVM as the sender. See sigaction(2).
 *
 * @param sender the sender's virtual pid, or 0 for the kernel
 * @param code the {@code si_code}
 * @param value the {@code si_value}, or the {@code si_status} of a SIGCHLD
 */
public record SignalInfo(int signal, int sender, int code, long value) {

  public static SignalInfo toProcess(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? SI_KERNEL : SI_USER, 0);
  }

  public static SignalInfo toThread(int signal, int sender) {
    return new SignalInfo(signal, sender, sender == 0 ? SI_KERNEL : SI_TKILL, 0);
  }

  /**
   * Creates a signal as sigqueue(3) sends it, with the value from the {@code siginfo_t} in {@code
   * info}.
   */
  public static SignalInfo withValue(int signal, int sender, byte[] info) {
    long value = Structs.of(info).getLong(SI_VALUE);
    return new SignalInfo(signal, sender, SI_QUEUE, value);
  }

  /** Creates the SIGCHLD that reports that signal {@code cause} stopped or continued a child. */
  static SignalInfo ofChild(LinuxProcess child, int cause) {
    int code = cause == SIGCONT ? CLD_CONTINUED : CLD_STOPPED;
    return new SignalInfo(SIGCHLD, child.pid(), code, cause);
  }

  boolean isRealTime() {
    return signal >= SIGRTMIN;
  }

  /** Stores these fields in a {@code siginfo_t}. */
  private void writeTo(ByteBuffer info, LinuxNode node) {
    info.putInt(SI_CODE, code);
    if (sender != 0) {
      info.putInt(SI_PID, sender);
      info.putInt(SI_UID, node.userOf(sender));
      info.putLong(SI_VALUE, value);
    }
  }

  /**
   * Replaces the host's details in a {@code siginfo_t} with those that {@code process} should see.
   */
  static void virtualize(ByteBuffer info, LinuxProcess process) {
    int signal = info.getInt(SI_SIGNO);
    int code = info.getInt(SI_CODE);
    if (signal == SIGCHLD && code > 0) {
      info.putInt(SI_PID, process.node().virtualPid(info.getInt(SI_PID)));
      info.putInt(SI_UID, process.node().userOf(info.getInt(SI_PID)));
    } else if (code <= 0) { // Sent from user space, which means by this JVM.
      SignalInfo sent = process.takeSentSignal(signal);
      if (sent != null) {
        sent.writeTo(info, process.node());
      }
    }
  }
}
