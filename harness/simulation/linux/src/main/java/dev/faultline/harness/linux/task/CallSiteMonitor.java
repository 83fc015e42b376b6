package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_TRUNC;
import static dev.faultline.harness.linux.task.SyscallHandler.PASS_THROUGH;
import static dev.faultline.harness.linux.task.SyscallHandler.WAIT;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.programs.SharedMapping;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.CallSites.Trigger;
import dev.faultline.harness.simulation.sites.CallSites.Visit;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** Reports system calls to their node's {@link CallSites}, and carries out failpoints. */
final class CallSiteMonitor {

  /** A call that triggers a failpoint, from its first dispatch to its end. */
  private static final class TriggeringCall {
    final Trigger trigger;
    boolean hasFired;

    /** The result of the call's handler, or {@link SyscallHandler#WAIT} until there is one. */
    long result = WAIT;

    TriggeringCall(Trigger trigger) {
      this.trigger = trigger;
    }
  }

  /** How {@code /proc} marks a file without a name. It may get one, or get its old one back. */
  private static final String DELETED = " (deleted)";

  private final SyscallTable table;
  private final Map<LinuxThread, TriggeringCall> triggeringCalls = new HashMap<>();
  private final Map<LinuxThread, Visit> visits = new HashMap<>();

  CallSiteMonitor(SyscallTable table) {
    this.table = table;
  }

  /** Like {@link SyscallTable#dispatch}, but a failpoint may fail or block the call. */
  long dispatch(LinuxThread thread) {
    try {
      if (!thread.isRetry()
          && !report(thread, visit -> follow(thread, visit), trigger -> follow(thread, trigger))) {
        return 0;
      }
      TriggeringCall call = triggeringCalls.isEmpty() ? null : triggeringCalls.get(thread);
      long result = call == null ? table.dispatch(thread) : advanceFailpoint(thread, call);
      endVisit(thread, result);
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void endVisit(LinuxThread thread, long result) {
    Visit visit = visits.isEmpty() || result == WAIT ? null : visits.remove(thread);
    if (visit != null && (result >= 0 || (result == PASS_THROUGH && !oftenFails(thread)))) {
      visit.end();
    }
  }

  /**
   * Programs create directories that exist, and remove files that do not. Such a call is no crash
   * point, and the result of a call that is passed to the kernel is unknown here.
   */
  private static boolean oftenFails(LinuxThread thread) {
    return switch (thread.syscall()) {
      case MKDIR, MKDIRAT, UNLINK, UNLINKAT, RMDIR -> true;
      default -> false;
    };
  }

  // Failpoints.

  /**
   * Fires the call's failpoint once it is due. Returns the call's result, or {@code WAIT} while it
   * is blocked.
   */
  private long advanceFailpoint(LinuxThread thread, TriggeringCall call) throws IOException {
    if (!call.hasFired) {
      Timing timing = call.trigger.failpoint().timing();
      if (timing != Timing.BEFORE) {
        long result = table.dispatch(thread);
        call.result =
            result == PASS_THROUGH ? thread.inject(thread.syscall(), thread.arguments()) : result;
      }
      boolean isDue = call.result == WAIT ? timing != Timing.AFTER : call.result >= 0;
      if (!isDue) {
        return call.result;
      }
      endVisit(thread, call.result);
      boolean isSkipped =
          timing == Timing.INSIDE
              && !disk(thread)
                  .canTearWrite(
                      FdInfo.procLink(thread, thread.argument(0)), call.trigger.failpoint());
      if (isSkipped || !call.trigger.fire(thread::wake)) {
        triggeringCalls.remove(thread);
        return timing == Timing.BEFORE ? table.dispatch(thread) : call.result;
      }
      call.hasFired = true;
      thread.setUninterruptible();
      if (call.trigger.failpoint().action() == Action.ERROR) {
        return injectError(thread, call.trigger);
      }
      if (call.trigger.interruptsWrite()) {
        disk(thread)
            .interruptWrite(FdInfo.procLink(thread, thread.argument(0)), call.trigger.failpoint());
      }
    }
    if (call.trigger.holdsThread()) {
      return WAIT;
    }
    return call.result == WAIT ? table.dispatch(thread) : call.result;
  }

  /**
   * Fails a file call with ENOSPC or EIO, or resets a send's connection. Returns the call's result.
   */
  private long injectError(LinuxThread thread, Trigger trigger) throws IOException {
    SiteCall kind = trigger.failpoint().site().call();
    if (kind == SiteCall.SEND) { // TCP never loses a part of a stream, so the connection must end.
      StreamSocket socket = streamSocketArgument(thread);
      if (socket != null) {
        socket.resetBothEnds();
      }
      return table.dispatch(thread);
    }
    LinuxDisk disk = disk(thread);
    disk.noteError();
    if (trigger.failpoint().timing() == Timing.DURING && thread.syscall() != SystemCall.MSYNC) {
      CrashModel.Sync sync =
          disk.syncOfFile(FdInfo.procLink(thread, thread.argument(0)), /* isDataOnly= */ false);
      disk.model().fail(sync);
      WritebackErrors.recordFailure(thread.process(), (int) thread.argument(0), sync);
    }
    return trigger.failsWithFullDisk() ? -Errno.ENOSPC : -Errno.EIO;
  }

  // Call sites.

  /** Returns whether no send of {@code node} may bypass the tracer. */
  static boolean needsAllSends(LinuxNode node) {
    CallSites sites = node.callSites();
    return sites != null && sites.needsAllSends(node.name());
  }

  /** Counts a call that bypasses the scheduler, which none does while a failpoint could act. */
  static void countUnscheduled(LinuxThread thread) {
    Uncheck.run(() -> report(thread, oftenFails(thread) ? _ -> {} : Visit::end, _ -> {}));
  }

  /** Counts a new call if it has a site. Returns false if a mutation replaces the call. */
  private static boolean report(
      LinuxThread thread, Consumer<Visit> onVisit, Consumer<@Nullable Trigger> onTrigger)
      throws IOException {
    CallSites sites = thread.process().node().callSites();
    SiteCall kind =
        sites != null && sites.isCounting() && thread.isKnownSyscall()
            ? siteCallKind(thread)
            : null;
    if (sites == null || kind == null || thread.process().command() != null) {
      return true;
    }
    String node = thread.process().nodeName();
    if (kind == SiteCall.SEND) {
      StreamSocket socket = streamSocketArgument(thread);
      onTrigger.accept(
          socket == null ? null : sites.onSend(node, socket.peerName(), thread::stack));
      return true;
    }
    Path name = siteName(thread);
    if (name == null) {
      return true;
    }
    List<StackFrame> stack = thread.stack();
    LinuxDisk disk = disk(thread);
    disk.onFileCall();
    if (kind == SiteCall.FSYNC
        && thread.syscall() != SystemCall.MSYNC
        && disk.breaksSync(name, stack)) {
      sites.onBrokenSync(node, name, stack);
      disk.breakSync(
          FdInfo.procLink(thread, thread.argument(0)), thread.syscall() == SystemCall.FDATASYNC);
      return false;
    }
    Visit visit = sites.onFileCall(node, kind, name, stack);
    onVisit.accept(visit);
    onTrigger.accept(visit.trigger());
    return true;
  }

  private void follow(LinuxThread thread, Visit visit) {
    visits.put(thread, visit);
    thread.onCompletion(() -> visits.remove(thread));
  }

  private void follow(LinuxThread thread, @Nullable Trigger trigger) {
    if (trigger != null) {
      triggeringCalls.put(thread, new TriggeringCall(trigger));
      thread.onCompletion(() -> triggeringCalls.remove(thread));
    }
  }

  /** Returns the name on the disk of the file that a call acts on, if it has a site. */
  private static @Nullable Path siteName(LinuxThread thread) {
    try {
      Path file = file(thread);
      Path name = file == null ? null : disk(thread).layout().nameOf(file);
      if (name == null || !name.toString().endsWith(DELETED)) {
        return name;
      }
      return Path.of(name.toString().replace(DELETED, ""));
    } catch (IOException | BadAddressException _) {
      return null; // The kernel rejects the call.
    }
  }

  private static @Nullable SiteCall siteCallKind(LinuxThread thread) {
    return switch (thread.syscall()) {
      case WRITE, WRITEV -> OpenDescriptor.of(thread) == null ? SiteCall.WRITE : SiteCall.SEND;
      case SENDTO, SENDMSG, SENDFILE -> SiteCall.SEND;
      case PWRITE64, PWRITEV, PWRITEV2 -> SiteCall.WRITE;
      case FSYNC, FDATASYNC, MSYNC -> SiteCall.FSYNC;
      case OPEN -> kindOfOpen(thread.argument(1));
      case OPENAT -> kindOfOpen(thread.argument(2));
      case CREAT, MKDIR, MKDIRAT, LINK, LINKAT, SYMLINK, SYMLINKAT -> SiteCall.CREATE;
      case RENAME, RENAMEAT, RENAMEAT2 -> SiteCall.RENAME;
      case UNLINK, UNLINKAT, RMDIR -> SiteCall.UNLINK;
      case TRUNCATE, FTRUNCATE, FALLOCATE -> SiteCall.RESIZE;
      default -> null;
    };
  }

  private static @Nullable SiteCall kindOfOpen(long openFlags) {
    return (openFlags & (O_CREAT | O_TRUNC)) == 0 ? null : SiteCall.CREATE;
  }

  /** Returns the file that a call changes. For a rename or a link, that is the new name. */
  private static @Nullable Path file(LinuxThread thread) throws IOException, BadAddressException {
    List<PathArgument> paths = PathArgument.of(thread.syscall());
    if (!paths.isEmpty()) {
      FileSystemView.Lookup lookup =
          paths.getLast().resolve(thread, thread.syscall(), thread.arguments());
      return lookup == null ? null : disk(thread).layout().onHost(lookup.path());
    }
    if (thread.syscall() == SystemCall.MSYNC) {
      List<SharedMapping> mappings =
          MappingMonitor.mappings(thread, thread.argument(0), thread.argument(1));
      return mappings.isEmpty() ? null : mappings.getFirst().file();
    }
    FdInfo file = OpenDescriptor.of(thread) == null ? FdInfo.of(thread, thread.argument(0)) : null;
    return file == null ? null : file.diskPath();
  }

  private static @Nullable StreamSocket streamSocketArgument(LinuxThread thread) {
    OpenDescriptor file = OpenDescriptor.of(thread);
    return file != null && file.descriptor() instanceof StreamSocket socket ? socket : null;
  }

  private static LinuxDisk disk(LinuxThread thread) {
    return thread.process().node().disk();
  }
}
