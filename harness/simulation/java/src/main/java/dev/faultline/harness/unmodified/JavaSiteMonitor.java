package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.CallSites.Trigger;
import dev.faultline.harness.simulation.sites.CallSites.Visit;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reports the file operations and sends of a simulated Java process to its {@link CallSites}, and
 * carries out failpoints. It wraps the process's disk, and runs on the thread that makes the call.
 */
final class JavaSiteMonitor implements FileHooks.Disk {

  private static final String IO_ERROR = "Input/output error";

  /** A call in progress, and the failpoint that fires when it has ended. */
  private record Pending(Thread thread, Visit visit, @Nullable Trigger trigger) {}

  private final JavaProcess process;
  private final JavaDisk disk;
  private final CallSites sites;
  private final StackCache stacks;
  private @Nullable Pending pending;

  // The most recently used descriptor and its file. A removal or a rename may change the path.
  private @Nullable FileDescriptor lastDescriptor;
  private Path lastFile = Path.of("");

  JavaSiteMonitor(JavaProcess process, JavaDisk disk, CallSites sites, StackCache stacks) {
    this.process = process;
    this.disk = disk;
    this.sites = sites;
    this.stacks = stacks;
  }

  // The hooks. A failpoint acts before the disk's, because nothing may come between a report to the
  // crash model and its change.

  @Override
  public void beforeWrite(FileDescriptor file, long position, long length) throws IOException {
    beginCall(SiteCall.WRITE, file);
    disk.beforeWrite(file, position, length);
  }

  @Override
  public void beforeResize(FileDescriptor file, long size) throws IOException {
    beginCall(SiteCall.RESIZE, file);
    disk.beforeResize(file, size);
  }

  @Override
  public void beforeCopy(int file) throws IOException {
    disk.beforeCopy(file);
  }

  @Override
  public void beforeMap(FileDescriptor file, long position, long length) throws IOException {
    disk.beforeMap(file, position, length);
  }

  @Override
  public void afterWrite(FileDescriptor file) throws IOException {
    Trigger trigger = end(takePending());
    if (trigger != null
        && trigger.failpoint().timing() == Timing.INSIDE
        && !disk.canTearWrite(file, trigger.failpoint())) {
      trigger = null;
    }
    boolean isDuring = trigger != null && trigger.failpoint().timing() != Timing.AFTER;
    if (trigger != null && isDuring && fire(trigger)) {
      if (trigger.interruptsWrite()) {
        disk.interruptWrite(file, trigger.failpoint());
      }
      blockUntilReleased(trigger);
    }
    disk.afterWrite(file);
    if (trigger != null && !isDuring) {
      fireAndBlock(trigger);
    }
  }

  @Override
  public void beforeOpen(String path, boolean creates, boolean truncates) throws IOException {
    if (creates || truncates) {
      beginCall(SiteCall.CREATE, path);
    }
    disk.beforeOpen(path, creates, truncates);
  }

  @Override
  public void beforeCreate(String path) throws IOException {
    beginCall(SiteCall.CREATE, path);
    disk.beforeCreate(path);
  }

  @Override
  public void beforeRemove(String path) throws IOException {
    beginCall(SiteCall.UNLINK, path);
    disk.beforeRemove(path);
    lastDescriptor = null;
  }

  @Override
  public void beforeRename(String from, String to) throws IOException {
    beginCall(SiteCall.RENAME, to);
    disk.beforeRename(from, to);
    lastDescriptor = null;
  }

  @Override
  public void afterChange(String path) {
    endCall();
    disk.afterChange(path);
  }

  @Override
  public void sync(FileDescriptor file, boolean isDataOnly) throws IOException {
    if (!beginCall(SiteCall.FSYNC, file)) {
      disk.breakSync(file, isDataOnly);
      return;
    }
    Pending call = takePending();
    Trigger trigger = call == null ? null : call.trigger;
    if (trigger != null && trigger.failpoint().timing() == Timing.DURING) {
      if (fireAndBlock(trigger)) {
        disk.failSync(file);
        throw recordAndCreateError(trigger, "");
      }
      trigger = null;
    }
    disk.sync(file, isDataOnly);
    end(call);
    if (trigger != null && fireAndBlock(trigger)) {
      throw recordAndCreateError(trigger, "");
    }
  }

  @Override
  public void syncMemory(long address, long length) throws IOException {
    int steps = suspendPreemption();
    Path file = sites.isCounting() ? disk.mappedFile(address, length) : null;
    Statics.stepsLeft = steps;
    if (file != null) {
      beginCall(SiteCall.FSYNC, file, "");
    }
    Pending call = takePending();
    disk.syncMemory(address, length);
    Trigger trigger = end(call);
    if (trigger != null && fireAndBlock(trigger)) {
      throw recordAndCreateError(trigger, "");
    }
  }

  /** Like {@link StreamSocket#write}, but a failpoint may fail or block the call. */
  int send(StreamSocket socket, ByteBuffer data) {
    endCall();
    Trigger trigger = null;
    if (sites.isCounting()) {
      int steps = suspendPreemption();
      trigger = sites.onSend(process.name(), socket.peerName(), stacks::current);
      Statics.stepsLeft = steps;
    }
    boolean isBefore = trigger != null && trigger.failpoint().timing() == Timing.BEFORE;
    if (trigger != null && isBefore && fireAndBlock(trigger)) {
      socket.resetBothEnds(); // TCP never loses a part of a stream.
    }
    int count = socket.write(data);
    if (trigger != null && !isBefore && count >= 0) {
      fireAndBlock(trigger);
    }
    return count;
  }

  /**
   * Records where the current thread is about to stall. Returns false if {@code watch} suppresses
   * the stall.
   */
  boolean reportStall(long nowNanos, long durationNanos, NodeWatch watch) {
    int steps = suspendPreemption();
    ThreadStall stall =
        ThreadStall.of(nowNanos, durationNanos, process.name(), "", JavaStacks.current());
    boolean isAllowed = Tracer.allowsStall(watch, stall);
    if (isAllowed) {
      sites.recordStall(stall);
    }
    Statics.stepsLeft = steps;
    return isAllowed;
  }

  // Call sites.

  private boolean beginCall(SiteCall call, FileDescriptor descriptor) throws IOException {
    if (sites.isCounting() && descriptor.valid()) {
      if (!descriptor.equals(lastDescriptor)) {
        int steps = suspendPreemption();
        lastFile = Files.readSymbolicLink(JavaDisk.procFdLink(Jdk.fd(descriptor)));
        lastDescriptor = descriptor;
        Statics.stepsLeft = steps;
      }
      return beginCall(call, lastFile, "");
    }
    return true;
  }

  private void beginCall(SiteCall call, String path) throws IOException {
    if (sites.isCounting()) {
      Path file;
      int steps = suspendPreemption();
      try {
        file = JavaProcess.realPath(Path.of(path).toAbsolutePath(), /* followsFinalLink= */ false);
      } catch (IOException _) {
        return; // The call fails by itself.
      } finally {
        Statics.stepsLeft = steps;
      }
      beginCall(call, file, path);
    }
  }

  /**
   * Counts a call, and carries out a failpoint that acts before it. One that acts later is left
   * {@link #pending}.
   *
   * @param path the path that the program passed; empty if it passed a descriptor
   * @return false if a mutation replaces the call
   */
  private boolean beginCall(SiteCall call, Path file, String path) throws IOException {
    endCall(); // The JDK reports the end of only some calls.
    if (!disk.model().contains(file)) {
      return true;
    }
    int steps = suspendPreemption();
    List<StackFrame> stack = stacks.current();
    Path name = disk.model().directory().relativize(file);
    disk.onFileCall();
    if (call == SiteCall.FSYNC && disk.breaksSync(name, stack)) {
      sites.onBrokenSync(process.name(), name, stack);
      Statics.stepsLeft = steps;
      return false;
    }
    Visit visit = sites.onFileCall(process.name(), call, name, stack);
    Statics.stepsLeft = steps;
    Trigger trigger = visit.trigger();
    boolean isBefore = trigger != null && trigger.failpoint().timing() == Timing.BEFORE;
    if (trigger != null
        && isBefore
        && (trigger.failpoint().action() != Action.ERROR || canThrow(call, stack))
        && fireAndBlock(trigger)) {
      throw recordAndCreateError(trigger, path);
    }
    // A failpoint that waits for another thread's call takes precedence.
    if (pending == null || pending.trigger == null || (trigger != null && !isBefore)) {
      pending = new Pending(Thread.currentThread(), visit, isBefore ? null : trigger);
    }
    return true;
  }

  /** {@code File.delete} and {@code File.renameTo} return false instead, which a hook cannot. */
  private static boolean canThrow(SiteCall call, List<StackFrame> stack) {
    return call == SiteCall.CREATE
        || stack.isEmpty()
        || !stack.getFirst().function().startsWith("java.io.UnixFileSystem.");
  }

  /** Keeps the following work out of the thread's time slice. Returns the steps to restore. */
  private static int suspendPreemption() {
    int steps = Statics.stepsLeft;
    Statics.stepsLeft = Integer.MAX_VALUE;
    return steps;
  }

  // Failpoints.

  /** Fires the failpoint, if any, that was waiting for the end of this thread's call. */
  private void endCall() {
    Trigger trigger = end(takePending());
    if (trigger != null) {
      fireAndBlock(trigger);
    }
  }

  private @Nullable Pending takePending() {
    Pending taken = pending;
    // A thread that writes the node's log must not block, because the output locks are shared with
    // other nodes and with the code that kills this one.
    if (taken == null
        || !taken.thread.equals(Thread.currentThread())
        || Thread.holdsLock(process.output())) {
      return null;
    }
    pending = null;
    return taken;
  }

  /** Records the end of a call, if there is one, and returns its failpoint. */
  private static @Nullable Trigger end(@Nullable Pending call) {
    if (call == null) {
      return null;
    }
    int steps = suspendPreemption();
    call.visit.end();
    Statics.stepsLeft = steps;
    return call.trigger;
  }

  /**
   * Fires a failpoint and blocks for as long as it requires. Returns whether the call must fail.
   */
  private boolean fireAndBlock(Trigger trigger) {
    if (!fire(trigger)) {
      return false;
    }
    blockUntilReleased(trigger);
    return trigger.failpoint().action() == Action.ERROR;
  }

  /** Fires a failpoint without blocking the thread. Returns whether it fired. */
  private boolean fire(Trigger trigger) {
    Thread thread = Thread.currentThread();
    int steps = suspendPreemption();
    boolean hasFired =
        trigger.fire(() -> {
          if (!process.isDead()) {
            LockSupport.unpark(thread);
          }
        });
    Statics.stepsLeft = steps;
    return hasFired;
  }

  private static void blockUntilReleased(Trigger trigger) {
    boolean isInterrupted = false;
    while (trigger.holdsThread()) {
      isInterrupted |= Thread.interrupted(); // An interrupt does not end a system call on a file.
      LockSupport.park();
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private IOException recordAndCreateError(Trigger trigger, String path) {
    disk.noteError();
    String reason = trigger.failsWithFullDisk() ? FileHooks.NO_SPACE : IO_ERROR;
    if (trigger.failpoint().site().call() == SiteCall.FSYNC) {
      return new SyncFailedException(reason);
    }
    return path.isEmpty() ? new IOException(reason) : new FileSystemException(path, null, reason);
  }
}
