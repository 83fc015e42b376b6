package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SA_FLAGS;
import static dev.faultline.harness.linux.abi.Signal.SA_NOCLDSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGCHLD;
import static dev.faultline.harness.linux.abi.Signal.SIGCONT;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGTSTP;
import static dev.faultline.harness.linux.abi.Signal.SIGTTOU;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Emulates job control: SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU and SIGCONT. A signal that stops a
 * process is kept from the kernel, which would report the stop to the tracer instead of the parent.
 */
record StopSignals(SimulatedKernel kernel, Signals signals) {

  /**
   * Stops or continues a process if the signal has that effect.
   *
   * @return true if the signal is consumed and must not be delivered
   */
  boolean intercept(LinuxProcess process, int signal) {
    if (signal == SIGCONT) {
      if (process.groupStop().isStopped()) {
        for (LinuxThread each : process.groupStop().end()) {
          each.setOnRunQueue(false);
          kernel.makeReady(each);
        }
        notifyParent(process, signal);
      }
      return false; // The program may also have a handler for it.
    }
    if (signal != SIGSTOP && !wouldStopOnTerminalSignal(process, signal)) {
      return false;
    }
    if (!process.groupStop().isStopped()) {
      process.groupStop().markStoppedBy(signal);
      notifyParent(process, signal);
    }
    return true;
  }

  private static boolean wouldStopOnTerminalSignal(LinuxProcess process, int signal) {
    return signal >= SIGTSTP
        && signal <= SIGTTOU
        && !process.isInOrphanedGroup()
        && process.threads().stream().anyMatch(each -> !Signals.isMasked(each, signal))
        && !isHandled(process, signal);
  }

  /** Returns whether the process catches or ignores a signal, according to {@code /proc}. */
  static boolean isHandled(LinuxProcess process, int signal) {
    Path status = Path.of("/proc", "" + process.hostPid(), "status");
    try (Stream<String> lines = Files.lines(status, StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("SigIgn:") || line.startsWith("SigCgt:"))
          .map(line -> Long.parseUnsignedLong(line.substring("SigIgn:".length()).strip(), 16))
          .anyMatch(set -> (set >>> (signal - 1) & 1) != 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void notifyParent(LinuxProcess child, int signal) {
    LinuxProcess parent = child.parent();
    if (parent == null) {
      return;
    }
    for (LinuxThread each : parent.threads()) {
      if (each.isInCall()) { // A call can only be injected into a thread that is stopped in one.
        if ((Signals.sigaction(each, SIGCHLD).getLong(SA_FLAGS) & SA_NOCLDSTOP) != 0) {
          Signals.wakeChildWaits(parent);
          return;
        }
        break;
      }
    }
    Signals.wakeChildWaits(parent);
    signals.send(parent, SignalInfo.ofChild(child, signal));
  }
}
