package dev.faultline.harness.linux;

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
 * What SIGSTOP and SIGCONT do, and the signals of a terminal that stop. The kernel never gets the
 * former: it would tell us of a stop, and not the parent.
 */
final class StopSignals {

  private final LinuxWorld world;
  private final Signals signals;

  StopSignals(LinuxWorld world, Signals signals) {
    this.world = world;
    this.signals = signals;
  }

  /**
   * Stops a process, or lets it go on, if that is what a signal does to it now.
   *
   * @return whether there is nothing more to the signal
   */
  boolean intercept(LinuxProcess process, int signal) {
    if (signal == SIGCONT) {
      if (process.groupStop().isStopped()) {
        for (LinuxThread each : process.groupStop().end()) {
          each.setReady(false);
          world.makeReady(each);
        }
        notifyParent(process, signal);
      }
      return false; // The program may do something about it, too.
    }
    if (signal != SIGSTOP && !isStoppedByTerminal(process, signal)) {
      return false;
    }
    if (!process.groupStop().isStopped()) {
      process.groupStop().begin(signal);
      notifyParent(process, signal);
    }
    return true;
  }

  private static boolean isStoppedByTerminal(LinuxProcess process, int signal) {
    return signal >= SIGTSTP
        && signal <= SIGTTOU
        && !process.isInOrphanedGroup()
        && process.threads().stream().anyMatch(each -> !Signals.isMasked(each, signal))
        && !isHandled(process, signal);
  }

  /** Tells whether a program handles or ignores a signal, by what the kernel shows of it. */
  private static boolean isHandled(LinuxProcess process, int signal) {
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
      if (each.isInCall()) { // Else nothing can be asked in its place.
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
