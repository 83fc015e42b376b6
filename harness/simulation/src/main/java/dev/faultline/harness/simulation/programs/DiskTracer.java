package dev.faultline.harness.simulation.programs;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reports the changes, syncs and power losses of one {@link ProgramDisk} to a {@link Tracer}. */
final class DiskTracer implements CrashModel.Listener {

  /** Discards unsynced changes, and returns them. */
  interface PowerLoss {
    List<DiskLoss> apply() throws IOException;
  }

  private record PendingSync(CrashModel.Sync sync, long id) {}

  private record Loss(DirectorySnapshot before, TraceEvent.FileLoss event) {}

  private final Tracer tracer;
  private final String node;
  private final Supplier<DiskLayout> layout;
  private final LongSupplier nowNanos;
  private final List<PendingSync> pendingSyncs = new ArrayList<>();
  private long lastSyncId;

  DiskTracer(Tracer tracer, String node, Supplier<DiskLayout> layout, LongSupplier nowNanos) {
    this.tracer = tracer;
    this.node = node;
    this.layout = layout;
    this.nowNanos = nowNanos;
  }

  @Override
  public void beforeChange(String call, Path file, long offset, long length) throws IOException {
    tracer.onEvent(
        new TraceEvent.FileChanged(nowNanos.getAsLong(), node, call, name(file), offset, length));
  }

  @Override
  public void beforeRename(Path from, Path to) throws IOException {
    tracer.onEvent(new TraceEvent.FileRenamed(nowNanos.getAsLong(), node, name(from), name(to)));
  }

  /** Returns the name on the disk of a path, which may be a link in {@code /proc}. */
  private String name(Path path) throws IOException {
    DiskLayout disk = layout.get();
    Path name = disk.nameOf(path);
    if (name == null && path.startsWith("/proc") && Files.isSymbolicLink(path)) {
      Path file = Files.readSymbolicLink(path);
      name = Objects.requireNonNullElse(disk.nameOf(disk.onHost(file)), file);
    }
    String text = Objects.requireNonNullElse(name, path).toString();
    return text.isEmpty() ? "." : text;
  }

  /** Reports that {@code sync} begins, and returns an equivalent one for {@link #endSync}. */
  CrashModel.Sync beginSync(CrashModel.Sync sync, Path file) throws IOException {
    CrashModel.Sync unique = sync.and(CrashModel.Sync.NONE);
    pendingSyncs.add(new PendingSync(unique, ++lastSyncId));
    tracer.onEvent(new TraceEvent.SyncBegan(nowNanos.getAsLong(), node, lastSyncId, name(file)));
    return unique;
  }

  void endSync(CrashModel.Sync sync, boolean succeeded) {
    for (int i = 0; i < pendingSyncs.size(); i++) {
      if (pendingSyncs.get(i).sync.equals(sync)) {
        tracer.onEvent(
            new TraceEvent.SyncEnded(
                nowNanos.getAsLong(), node, pendingSyncs.remove(i).id, succeeded));
        return;
      }
    }
  }

  /** Returns whether the tracer allows a fault of this disk that the simulator has just chosen. */
  boolean allows(InjectedFault.Kind kind, long durationNanos) {
    return tracer.allows(new InjectedFault(nowNanos.getAsLong(), kind, node, "", durationNanos));
  }

  /**
   * Applies a power loss, and then restores each file whose loss the tracer suppresses. Returns the
   * other losses.
   */
  List<DiskLoss> losePower(PowerLoss powerLoss) throws IOException {
    List<DirectorySnapshot> snapshots = new ArrayList<>();
    for (DiskMount mount : layout.get().mounts()) {
      snapshots.add(new DirectorySnapshot(mount));
    }
    List<DiskLoss> remaining = new ArrayList<>(powerLoss.apply());
    pendingSyncs.clear();
    long nanos = nowNanos.getAsLong();
    List<Loss> losses = new ArrayList<>();
    for (DirectorySnapshot before : snapshots) {
      before
          .lossesIn(new DirectorySnapshot(before.mount()))
          .forEach(event -> losses.add(new Loss(before, event)));
    }
    tracer.onEvent(
        new TraceEvent.PowerLost(nanos, node, losses.stream().map(Loss::event).toList()));
    for (Loss loss : losses) {
      String file = loss.event.file();
      if (!tracer.allows(new InjectedFault(nanos, InjectedFault.Kind.LOST_WRITE, node, file, 0))) {
        loss.before.restore(file);
        remaining.removeIf(each -> Path.of(file).endsWith(each.file()));
      }
    }
    return remaining;
  }
}
