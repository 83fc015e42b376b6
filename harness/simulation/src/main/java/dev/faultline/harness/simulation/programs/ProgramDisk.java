package dev.faultline.harness.simulation.programs;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.sites.BrokenSync;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a simulated machine that runs an unmodified program: its injected faults, and the
 * {@link CrashModel} of its data directory. Each simulator extends it with the latency of syncs.
 */
public abstract class ProgramDisk implements CallSites.Disk {

  /** After this many writes without a sync, each further write can trigger a power loss. */
  private static final int MAX_UNSYNCED_WRITES = 16;

  private final CrashModel model;
  private final RandomGenerator random;
  private final boolean tracksWrites;
  private final CrashRules rules;
  private final Runnable onPowerLoss;

  /** Wakes blocked syncs when the injected faults change. */
  private final List<Runnable> faultListeners = new ArrayList<>();

  private DiskLayout layout;
  private SimulatorFaultRates faultRates;
  private DiskState faults = DiskState.HEALTHY;
  private int writesSinceSync;
  private boolean hasReturnedError;
  private LongSupplier runClock = () -> 0;
  private long stalledUntilNanos = Long.MIN_VALUE;

  /** Whether the workload has not begun yet. */
  private boolean isStarting = true;

  private @Nullable DiskTracer tracer;
  private Consumer<List<DiskLoss>> lossListener = losses -> {};
  private Consumer<String> limitListener = limit -> {};

  /** The crash state that the next power loss must produce; null for a random one. */
  private @Nullable CrashState nextState;

  private Optional<BrokenSync> brokenSync = Optional.empty();

  /** Syncs that {@code --break-sync} has postponed until after the next call on a file. */
  private CrashModel.Sync postponedSync = CrashModel.Sync.NONE;

  /** Postponed syncs whose next call has begun. They complete before the call after it. */
  private CrashModel.Sync dueSync = CrashModel.Sync.NONE;

  /**
   * Creates a disk without faults.
   *
   * @param directory the machine's data directory, which must exist
   * @param tracksWrites whether changes are intercepted, which is slower but necessary to undo or
   *     reject them
   * @param onPowerLoss called to request a randomly chosen power loss
   */
  protected ProgramDisk(
      Path directory,
      CrashRules rules,
      DataFile.Opener opener,
      RandomGenerator random,
      SimulatorFaultRates faultRates,
      boolean tracksWrites,
      Runnable onPowerLoss)
      throws IOException {
    this.model = new CrashModel(directory, rules, opener);
    this.rules = rules;
    this.layout = new DiskLayout(model.directory(), List.of(), UnaryOperator.identity());
    this.random = random;
    this.faultRates = faultRates;
    this.tracksWrites = tracksWrites;
    this.onPowerLoss = onPowerLoss;
  }

  /**
   * Makes this the disk of {@code node} in a run. It reports its losses to the run, and everything
   * to the run's {@link Tracer}, if there is one.
   */
  public final void attach(String node, SimulationContext context, LongSupplier now) {
    runClock = now;
    lossListener = losses -> context.events().diskLost(node, losses);
    limitListener = limit -> context.events().writesKept(node, limit);
    brokenSync = context.disks().brokenSync();
    brokenSync.ifPresent(
        sync -> context.events().featureIgnored("syncs, for --break-sync " + sync));
    if (context.watch() instanceof Tracer observer) {
      tracer = new DiskTracer(observer, node, this::layout, now);
      model.setListener(tracer);
    }
  }

  /** Returns whether changes must be reported to the {@link #model} before they happen. */
  public final boolean tracksWrites() {
    return tracksWrites;
  }

  /** Returns the crash model of the data directory. */
  public final CrashModel model() {
    return model;
  }

  /** Returns where the disk's files are. */
  public final DiskLayout layout() {
    return layout;
  }

  /**
   * Replaces the directories that belong to the disk besides the data directory. All changes so far
   * become durable. No program may be running.
   *
   * @param toHost see {@link DiskLayout#onHost}
   */
  public final void setMounts(List<DiskMount> mounts, UnaryOperator<Path> toHost)
      throws IOException {
    model.removeMounts();
    mounts.forEach(mount -> model.addMount(mount.root(), mount.backups()));
    layout = new DiskLayout(model.directory(), mounts, toHost);
  }

  /** Returns the generator of latencies and of random faults. */
  protected final RandomGenerator random() {
    return random;
  }

  /** Returns the current sync latency and rates of random faults. */
  protected final SimulatorFaultRates faultRates() {
    return faultRates;
  }

  /**
   * Sets the sync latency and the rates of random faults. All earlier writes become durable, unless
   * {@link SimulatorFault#UNSYNCED_STARTUP} is enabled.
   */
  public final void setFaultRates(SimulatorFaultRates rates) throws IOException {
    faultRates = rates;
    isStarting = false;
    model.setWriter(null);
    if (!rules.losesFirstStart() && rates.rate(SimulatorFault.UNSYNCED_STARTUP) == 0) {
      model.syncAll();
    }
  }

  /** Attributes the following changes to {@code process}, for {@link #endSetUpStep}. */
  public final void setCaller(Object process) {
    if (isStarting && rules.losesFirstStart()) {
      model.setWriter(process);
    }
  }

  /**
   * Makes the changes of {@code process} durable if it exits or calls exec before the workload
   * begins. Such a process is a setup step, like initdb or a script that writes a configuration
   * file. On a real machine, its changes would reach the disk long before a power loss.
   */
  public final void endSetUpStep(Object process) {
    try {
      if (isStarting) {
        model.syncChangesOf(process);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // Planned faults.

  /** Sets the faults that the fault plan injects, in addition to the random ones. */
  public final void setFaults(DiskState state) {
    faults = state;
    List<Runnable> all = List.copyOf(faultListeners);
    faultListeners.clear();
    all.forEach(Runnable::run);
  }

  /** Returns the faults that the fault plan injects. */
  public final DiskState faults() {
    return faults;
  }

  /** Runs {@code listener} once, at the next call of {@link #setFaults}. */
  public final void addFaultListener(Runnable listener) {
    faultListeners.add(listener);
  }

  /** Cancels {@link #addFaultListener}. */
  public final void removeFaultListener(Runnable listener) {
    faultListeners.remove(listener);
  }

  /** Returns whether the disk is full. If so, the caller must fail or shorten the write. */
  public final boolean rejectsWrite() {
    hasReturnedError |= faults.full();
    return faults.full();
  }

  /** Notes that a failpoint has failed a call, after which the program may exit. */
  public final void noteError() {
    hasReturnedError = true;
  }

  /**
   * Returns whether {@code failpoint} can act inside the write that has just completed. {@code
   * link} is the descriptor's entry in {@code /proc}.
   */
  public final boolean canTearWrite(Path link, Failpoint failpoint) throws IOException {
    return model.canTearWrite(link, failpoint.action() == Failpoint.Action.POWER_LOSS);
  }

  /** Undoes the end of the write that has just completed, at which {@code failpoint} has fired. */
  public final void interruptWrite(Path link, Failpoint failpoint) throws IOException {
    if (failpoint.timing() == Failpoint.Timing.INSIDE) {
      model.tearWrite(link, failpoint.action() == Failpoint.Action.POWER_LOSS, random);
    } else {
      model.interruptWrite(link, random);
    }
  }

  @Override
  public final Map<CrashState, Long> exposure() {
    try {
      return tracksWrites ? readExposure() : Map.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the {@link #exposure} from the crash model. */
  protected Map<CrashState, Long> readExposure() throws IOException {
    return model.exposure();
  }

  @Override
  public final void leaveAtPowerLoss(CrashState state) {
    nextState = state;
  }

  // Syncs that --break-sync skips or postpones.

  /** Returns whether the sync of {@code file} that {@code stack} makes is to be broken. */
  public final boolean breaksSync(Path file, List<StackFrame> stack) {
    return brokenSync.isPresent()
        && CallSite.of(SiteCall.FSYNC, CallSite.fileKind(file), stack)
            .matches(brokenSync.get().site());
  }

  /** Skips or postpones a sync for which {@link #breaksSync} holds. The caller must not block. */
  public final void breakSync(Path link, boolean isDataOnly) throws IOException {
    if (brokenSync.orElseThrow().isPostponed() && tracksWrites) {
      postponedSync =
          postponedSync.and(
              model.beginSync(layout.targetOf(link), CrashModel.inode(link), isDataOnly));
    }
  }

  /** Must precede each call on a file. Completes the postponed syncs that are due. */
  public void onFileCall() throws IOException {
    if (brokenSync.isPresent()) {
      model.complete(dueSync);
      dueSync = postponedSync;
      postponedSync = CrashModel.Sync.NONE;
    }
  }

  // Random power losses.

  /** Counts an unsynced write. Many of them may trigger a power loss, for nodes that never sync. */
  public final void countWrite() {
    writesSinceSync++;
    if (writesSinceSync > MAX_UNSYNCED_WRITES) {
      maybeLosePower();
    }
  }

  /** Restarts the count of {@link #countWrite}. */
  protected final void countSync() {
    writesSinceSync = 0;
  }

  /** Requests a power loss with the probability of the background fault. */
  protected final void maybeLosePower() {
    if (faultRates.occurs(SimulatorFault.POWER_LOSS, random)) {
      requestPowerLoss();
    }
  }

  /** Requests a power loss, which takes place in a later task of the event loop. */
  protected final void requestPowerLoss() {
    if (tracer == null || tracer.allows(InjectedFault.Kind.POWER_LOSS, 0)) {
      onPowerLoss.run();
    }
  }

  // Syncs.

  /**
   * Begins an fsync(2) or fdatasync(2), and returns the changes that it covers, for {@link
   * #finishSync}. {@code link} is the descriptor's entry in {@code /proc}.
   */
  public final CrashModel.Sync syncOfFile(Path link, boolean isDataOnly) throws IOException {
    return tracksWrites
        ? syncOfFile(link, layout.targetOf(link), CrashModel.inode(link), isDataOnly)
        : traceSyncStart(link, CrashModel.Sync.NONE);
  }

  /**
   * Like {@link #syncOfFile(Path, boolean)}, for a caller that knows the file's path and inode
   * number.
   */
  public final CrashModel.Sync syncOfFile(Path link, Path name, long inode, boolean isDataOnly)
      throws IOException {
    return traceSyncStart(
        link, tracksWrites ? model.beginSync(name, inode, isDataOnly) : CrashModel.Sync.NONE);
  }

  /** Like {@link #syncOfFile}, for a write with O_DSYNC, which syncs only what it has written. */
  public final CrashModel.Sync syncOfRange(
      Path link, long position, long length, boolean isDataOnly) throws IOException {
    return traceSyncStart(
        link,
        tracksWrites
            ? model.beginRangeSync(
                layout.targetOf(link), CrashModel.inode(link), position, length, isDataOnly)
            : CrashModel.Sync.NONE);
  }

  /**
   * Reports the start of a sync to the tracer, if any. Returns the sync to pass to {@code
   * finishSync}.
   */
  private CrashModel.Sync traceSyncStart(Path file, CrashModel.Sync sync) throws IOException {
    return tracer == null ? sync : tracer.beginSync(sync, file);
  }

  /** Returns a random stall of {@code nanos}, or 0 if the tracer suppresses it. */
  protected final long stall(long nanos) {
    if (tracer != null && !tracer.allows(InjectedFault.Kind.STALL, nanos)) {
      return 0;
    }
    stalledUntilNanos = Math.max(stalledUntilNanos, runClock.getAsLong() + nanos);
    return nanos;
  }

  /** Returns when its latest random stall ends; {@link Long#MIN_VALUE} if it has had none. */
  public final long stalledUntilNanos() {
    return stalledUntilNanos;
  }

  /** Returns the mappings of this disk's files in a range of memory; see {@link SharedMapping}. */
  public final List<SharedMapping> mappings(Path maps, long address, long length)
      throws IOException {
    return SharedMapping.findInRange(maps, address, length, layout).stream()
        .filter(mapping -> model.contains(mapping.file()))
        .toList();
  }

  /** Begins an msync(2) with MS_SYNC, and returns the changes that it covers. */
  public final CrashModel.Sync syncOfMappings(List<SharedMapping> mappings) throws IOException {
    CrashModel.Sync sync = CrashModel.Sync.NONE;
    for (SharedMapping each : mappings) {
      sync =
          sync.and(
              model.beginRangeSync(
                  each.file(),
                  each.inode(),
                  each.position(),
                  each.length(),
                  /* isDataOnly= */ true));
    }
    return mappings.isEmpty() ? sync : traceSyncStart(mappings.getFirst().file(), sync);
  }

  /** Makes the changes that a sync covers durable. Returns false if an injected fault fails it. */
  public final boolean finishSync(CrashModel.Sync sync) throws IOException {
    if (faults.failing()) {
      hasReturnedError = true;
      model.fail(sync);
    } else {
      model.complete(sync);
    }
    if (tracer != null) {
      tracer.endSync(sync, !faults.failing());
    }
    return !faults.failing();
  }

  // Program exit and power loss.

  /** Notes that a new incarnation of the program starts. */
  public final void onProgramStart() {
    hasReturnedError = false;
    postponedSync = CrashModel.Sync.NONE;
    dueSync = CrashModel.Sync.NONE;
  }

  /** Returns whether a write or a sync has failed since the program started. */
  public final boolean hasReturnedError() {
    return hasReturnedError;
  }

  /** Applies a power loss if the fault plan asks for one after an exit. Returns whether it did. */
  public final boolean onProgramExit() throws IOException {
    faultListeners.clear();
    if (faults.losesUnsyncedWrites()) {
      losePower();
    }
    return faults.losesUnsyncedWrites();
  }

  /** Undoes a part of the unsynced changes. Half of the planned power losses undo all. */
  public void losePower() throws IOException {
    boolean losesAll = faults.losesUnsyncedWrites() && random.nextBoolean();
    CrashState state = nextState;
    nextState = null;
    DiskTracer.PowerLoss loss =
        () -> state == null ? model.losePower(random, losesAll) : model.losePower(random, state);
    List<DiskLoss> losses = tracer == null ? loss.apply() : tracer.losePower(loss);
    model.takeKeptWrites().forEach(limitListener);
    if (!losses.isEmpty()) {
      lossListener.accept(losses);
    }
  }

  /** Releases the disk's host resources. */
  public void close() throws IOException {
    model.close();
  }
}
