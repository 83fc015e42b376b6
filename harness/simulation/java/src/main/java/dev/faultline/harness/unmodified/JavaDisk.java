package dev.faultline.harness.unmodified;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.programs.ProgramDisk;
import dev.faultline.harness.simulation.programs.SharedMapping;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a simulated Java node. It passes the file operations that the patched JDK reports on
 * to the {@link CrashModel}, and makes the node's threads wait for their syncs.
 */
final class JavaDisk extends ProgramDisk implements FileHooks.Disk {

  private static final long MAX_STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /** Where Linux describes this JVM. See proc(5). */
  private static final Path PROC = Path.of("/proc/self");

  private static final String FDINFO_FLAGS_PREFIX = "flags:";
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /** This bit is also set in O_SYNC. See open(2). */
  private static final int O_DSYNC = 0x1000;

  private static final int O_SYNC = 0x101000;
  private static final int O_ACCMODE = 3;

  /**
   * How long a thread sleeps after it has triggered a power failure. The failure takes effect
   * within this time.
   */
  private static final long POWER_FAILURE_NANOS = Duration.ofMillis(1).toNanos();

  /** The number of changes to files of one kind that halves the probability of a power failure. */
  private static final double HALVING_CHANGES = 10;

  /** A descriptor that the node has written to or synced. */
  private static final class OpenFile {
    final FileDescriptor descriptor;

    /** Its entry in {@code /proc}, which leads to the file even after a rename. */
    final Path link;

    /** The file's path when the descriptor was first used. */
    final Path name;

    /** Whether it is a regular file in the data directory. Servers also open directories. */
    final boolean isDataFile;

    /** Whether each write is durable when it returns. */
    final boolean isSynchronous;

    /** Whether that includes all of its metadata. */
    final boolean syncsMetadata;

    /** Whether a sync through another descriptor has lost data, and the next one must fail too. */
    boolean hasWritebackError;

    // The range of the write in progress.
    long position;
    long length;

    OpenFile(FileDescriptor descriptor, CrashModel model) throws IOException {
      int fd = Jdk.fd(descriptor);
      this.descriptor = descriptor;
      this.link = procFdLink(fd);
      this.name = Files.readSymbolicLink(link);
      this.isDataFile = model.contains(name) && Files.isRegularFile(link);
      int flags = isDataFile ? openFlags(fd) : 0;
      this.isSynchronous = (flags & O_DSYNC) != 0;
      this.syncsMetadata = (flags & O_SYNC) == O_SYNC;
    }
  }

  private final RandomGenerator crashAfterWriteRandom;
  private final Map<Integer, OpenFile> openFilesByFd = new LinkedHashMap<>();

  /** The files whose sync failed while they were open as a descriptor that is yet to be used. */
  private final Map<Integer, Long> failedInodesByUnusedFd = new HashMap<>();

  /**
   * The number of writes, renames and deletions per kind of file. A kind is a file name with its
   * numbers masked.
   */
  private final Map<String, Integer> changesByKind = new LinkedHashMap<>();

  private long syncCount;

  /** The thread that is running the model's code, whose file operations are not the node's. */
  private @Nullable Thread modelThread;

  /**
   * Creates a disk without faults. The other parameters are those of {@link ProgramDisk}.
   *
   * @param crashAfterWriteRandom decides after which file change the power fails
   */
  JavaDisk(
      Path directory,
      CrashRules rules,
      RandomGenerator random,
      RandomGenerator crashAfterWriteRandom,
      SimulatorFaultRates faultRates,
      boolean tracksWrites,
      Runnable onPowerLoss)
      throws IOException {
    super(directory, rules, DataFile::new, random, faultRates, tracksWrites, onPowerLoss);
    this.crashAfterWriteRandom = crashAfterWriteRandom;
  }

  static Path procFdLink(int descriptor) {
    return PROC.resolve("fd").resolve(Integer.toString(descriptor));
  }

  private static int openFlags(int descriptor) throws IOException {
    Path info = PROC.resolve("fdinfo").resolve(Integer.toString(descriptor));
    for (String line : Files.readAllLines(info)) {
      if (line.startsWith(FDINFO_FLAGS_PREFIX)) {
        return Integer.parseInt(line.substring(FDINFO_FLAGS_PREFIX.length()).strip(), 8);
      }
    }
    return 0;
  }

  /**
   * Returns the file behind {@code descriptor}, or null unless it is a regular file on this disk.
   */
  private @Nullable OpenFile dataFile(FileDescriptor descriptor) throws IOException {
    int fd = Jdk.fd(descriptor);
    if (fd < 0) { // The file is closed, which the JDK is about to report.
      return null;
    }
    OpenFile file = openFilesByFd.get(fd);
    if (file == null || file.descriptor != descriptor) { // The kernel reuses descriptor numbers.
      file = new OpenFile(descriptor, model());
      file.hasWritebackError = isWriterOf(fd, failedInodesByUnusedFd.remove(fd));
      openFilesByFd.put(fd, file);
    }
    return file.isDataFile ? file : null;
  }

  /** Forgets the descriptors of a process that has ended. */
  void forgetDescriptors() {
    openFilesByFd.clear();
    failedInodesByUnusedFd.clear();
  }

  /** Returns whether the current thread's file operations are the crash model's, not the node's. */
  boolean isInModel() {
    return Thread.currentThread().equals(modelThread);
  }

  /** Runs {@code call}, attributing its file operations to the crash model, not to the node. */
  private <T> T callModel(IOSupplier<T> call) throws IOException {
    modelThread = Thread.currentThread();
    try {
      return call.get();
    } finally {
      modelThread = null;
    }
  }

  private void updateModel(IORunnable change) throws IOException {
    callModel(() -> {
      change.run();
      return true;
    });
  }

  // Changes to the contents of files.

  @Override
  public void beforeWrite(FileDescriptor descriptor, long position, long length)
      throws IOException {
    OpenFile file = tracksWrites() ? dataFile(descriptor) : null;
    if (file == null) {
      return;
    }
    if (length > 0 && rejectsWrite()) {
      throw new IOException(FileHooks.NO_SPACE);
    }
    file.position =
        Jdk.appends(descriptor)
            ? Files.size(file.link)
            : position >= 0 ? position : Jdk.seek(descriptor, -1);
    file.length = length;
    updateModel(() -> model().beforeWrite(file.link, file.position, length));
  }

  @Override
  public void beforeResize(FileDescriptor descriptor, long size) throws IOException {
    OpenFile file = tracksWrites() ? dataFile(descriptor) : null;
    if (file != null) {
      file.length = 0;
      updateModel(() -> model().beforeResize(file.link, size));
    }
  }

  @Override
  public void beforeCopy(int descriptor) throws IOException {
    Path link = procFdLink(descriptor);
    if (tracksWrites() && model().contains(Files.readSymbolicLink(link))) {
      if (rejectsWrite()) {
        throw new IOException(FileHooks.NO_SPACE);
      }
      updateModel(() -> model().beforeWrite(link, 0, Long.MAX_VALUE));
    }
  }

  @Override
  public void beforeMap(FileDescriptor descriptor, long position, long length) throws IOException {
    OpenFile file = tracksWrites() ? dataFile(descriptor) : null;
    if (file != null) {
      updateModel(() -> model().beforeMap(file.link, position, length));
    }
  }

  @Override
  public void afterWrite(FileDescriptor descriptor) throws IOException {
    OpenFile file = dataFile(descriptor);
    if (file == null) {
      return;
    }
    if (file.isSynchronous) {
      awaitSync(
          callModel(() -> syncOfRange(file.link, file.position, file.length, !file.syncsMetadata)),
          file);
    } else {
      countWrite();
    }
    afterChange(file.name.toString());
  }

  // Changes to directories.

  @Override
  public void beforeOpen(String path, boolean creates, boolean truncates) throws IOException {
    Path real = resolve(path, /* followsFinalLink= */ true);
    if (real == null) {
      return;
    }
    if (truncates && Files.isRegularFile(real, LinkOption.NOFOLLOW_LINKS)) {
      updateModel(() -> model().beforeResize(real, 0));
    } else if (creates) {
      beforeCreate(path, real);
    }
    // The new descriptor may get the number of a closed one.
    failedInodesByUnusedFd.entrySet().removeIf(each -> !isWriterOf(each.getKey(), each.getValue()));
  }

  @Override
  public void beforeCreate(String path) throws IOException {
    Path realPath = resolve(path, /* followsFinalLink= */ false);
    if (realPath != null) {
      beforeCreate(path, realPath);
    }
  }

  private void beforeCreate(String path, Path realPath) throws IOException {
    if (!Files.exists(realPath, LinkOption.NOFOLLOW_LINKS) && rejectsWrite()) {
      throw new FileSystemException(path, null, FileHooks.NO_SPACE);
    }
    updateModel(() -> model().beforeCreate(realPath));
  }

  @Override
  public void beforeRemove(String path) throws IOException {
    Path real = resolve(path, /* followsFinalLink= */ false);
    if (real != null) {
      updateModel(() -> model().beforeRemove(real));
    }
  }

  @Override
  public void beforeRename(String from, String to) throws IOException {
    Path source = resolve(from, /* followsFinalLink= */ false);
    Path target = resolve(to, /* followsFinalLink= */ false);
    if (source != null && target != null) {
      updateModel(() -> model().beforeRename(source, target));
    } else if (source != null || target != null) {
      // Such a move cannot be undone.
      updateModel(() -> model().keepAll("a file was moved to or from another disk"));
    }
  }

  /** Returns the real path, or null unless changes to it must be reported to the model. */
  private @Nullable Path resolve(String path, boolean followsFinalLink) {
    if (!tracksWrites()) {
      return null;
    }
    try {
      Path real = JavaProcess.realPath(Path.of(path).toAbsolutePath(), followsFinalLink);
      return model().contains(real) ? real : null;
    } catch (IOException _) {
      return null; // Such as /dev/stdout, if that is a pipe.
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>The power may fail now. The probability falls with the number of earlier changes to files of
   * this kind, because servers write their logs constantly, but rarely write the files that
   * recovery depends on.
   */
  @Override
  public void afterChange(String path) {
    double probability = faultRates().rate(SimulatorFault.CRASH_AFTER_WRITE);
    if (probability == 0) {
      return;
    }
    String kind = NUMBER.matcher(Path.of(path).getFileName().toString()).replaceAll("#");
    int earlierChanges = changesByKind.merge(kind, 1, Integer::sum) - 1;
    if (crashAfterWriteRandom.nextDouble() < probability / (1 + earlierChanges / HALVING_CHANGES)) {
      requestPowerLoss();
      sleepUntil(System.nanoTime() + POWER_FAILURE_NANOS);
    }
  }

  /** Undoes the end of the write that has just completed; see {@link CrashModel#interruptWrite}. */
  void interruptWrite(FileDescriptor descriptor, Failpoint failpoint) throws IOException {
    updateModel(() -> interruptWrite(procFdLink(Jdk.fd(descriptor)), failpoint));
  }

  boolean canTearWrite(FileDescriptor descriptor, Failpoint failpoint) throws IOException {
    return callModel(() -> canTearWrite(procFdLink(Jdk.fd(descriptor)), failpoint));
  }

  @Override
  protected Map<CrashState, Long> readExposure() throws IOException {
    return callModel(super::readExposure);
  }

  // Syncs.

  /** See {@link #breakSync(Path, boolean)}. */
  void breakSync(FileDescriptor descriptor, boolean isDataOnly) throws IOException {
    updateModel(() -> breakSync(procFdLink(Jdk.fd(descriptor)), isDataOnly));
  }

  @Override
  public void onFileCall() throws IOException {
    updateModel(super::onFileCall);
  }

  /** Drops the changes that an fsync would have made durable, as Linux does if it fails. */
  void failSync(FileDescriptor descriptor) throws IOException {
    CrashModel.Sync sync =
        callModel(() -> syncOfFile(procFdLink(Jdk.fd(descriptor)), /* isDataOnly= */ false));
    updateModel(() -> model().fail(sync));
    recordFailure(sync, dataFile(descriptor));
  }

  /** Leaves an error for the other descriptors of the files that a failed sync covered. */
  private void recordFailure(CrashModel.Sync sync, @Nullable OpenFile caller) throws IOException {
    Set<Long> inodes = sync.inodes();
    for (OpenFile each : List.copyOf(openFilesByFd.values())) {
      if (each == caller) {
        each.hasWritebackError = false;
      } else if (each.isDataFile && each.descriptor.valid()) {
        each.hasWritebackError |= inodes.contains(CrashModel.inode(each.link));
      }
    }

    try (Stream<Path> links = Files.list(PROC.resolve("fd"))) {
      for (Path link : links.toList()) {
        int fd = Integer.parseInt(String.valueOf(link.getFileName()));
        inodes.stream()
            .filter(inode -> isWriterOf(fd, inode))
            .forEach(inode -> failedInodesByUnusedFd.put(fd, inode));
      }
    }
  }

  /** Only such descriptors count, because the JDK does not report an open for reading. */
  private boolean isWriterOf(int fd, @Nullable Long inode) {
    try {
      return inode != null
          && inode == CrashModel.inode(procFdLink(fd))
          && model().contains(Files.readSymbolicLink(procFdLink(fd)))
          && (openFlags(fd) & O_ACCMODE) != 0;
    } catch (IOException _) {
      return false; // It has been closed.
    }
  }

  /** Returns the first file of this disk that is mapped in a range of memory, or null. */
  @Nullable Path mappedFile(long address, long length) throws IOException {
    List<SharedMapping> mappings =
        tracksWrites() ? mappings(PROC.resolve("maps"), address, length) : List.of();
    return mappings.isEmpty() ? null : mappings.getFirst().file();
  }

  /** Returns the number of fsyncs so far. */
  long syncCount() {
    return syncCount;
  }

  @Override
  public void sync(FileDescriptor descriptor, boolean isDataOnly) throws IOException {
    Path link = procFdLink(Jdk.fd(descriptor));
    OpenFile file = tracksWrites() ? dataFile(descriptor) : null;
    awaitSync(callModel(() -> syncOfFile(link, isDataOnly)), file);
  }

  /** Waits for a random latency, during which the power may fail, and then finishes the sync. */
  private void awaitSync(CrashModel.Sync sync, @Nullable OpenFile file) throws IOException {
    syncCount++;
    countSync();
    long stallNanos =
        faultRates().occurs(SimulatorFault.STALL, random())
            ? stall(random().nextLong(MAX_STALL_NANOS))
            : 0;
    long endNanos =
        System.nanoTime() + random().nextLong(faultRates().maxSyncNanos()) + 1 + stallNanos;
    if (file != null) {
      maybeLosePower();
    }
    sleepUntil(endNanos);
    finish(sync, file);
  }

  /** {@inheritDoc} It takes time only under a planned fault. */
  @Override
  public void syncMemory(long address, long length) throws IOException {
    List<SharedMapping> mappings =
        tracksWrites() ? mappings(PROC.resolve("maps"), address, length) : List.of();
    if (!mappings.isEmpty()) {
      finish(callModel(() -> syncOfMappings(mappings)), null);
    }
  }

  /**
   * Waits for any injected disk delay, then completes the sync. Throws if a disk fault fails it.
   */
  private void finish(CrashModel.Sync sync, @Nullable OpenFile file) throws IOException {
    if (!faults().syncDelay().isZero()) {
      awaitSlowDisk();
    }
    if (!callModel(() -> finishSync(sync))) {
      recordFailure(sync, file);
      throw new SyncFailedException(Errno.message(Errno.EIO));
    }
    if (file != null && file.hasWritebackError) {
      file.hasWritebackError = false;
      throw new SyncFailedException(Errno.message(Errno.EIO));
    }
  }

  /** Waits for the delay of a planned fault, which may change or end in the meantime. */
  private void awaitSlowDisk() {
    Thread thread = Thread.currentThread();
    Runnable wake = () -> LockSupport.unpark(thread);
    long startNanos = System.nanoTime();
    boolean isInterrupted = false;
    for (long remainingNanos;
        (remainingNanos = faults().syncDelay().toNanos() - (System.nanoTime() - startNanos))
            > 0; ) {
      isInterrupted |= Thread.interrupted(); // An interrupt does not end an fsync.
      addFaultListener(wake);
      LockSupport.parkNanos(remainingNanos);
      removeFaultListener(wake);
    }
    if (isInterrupted) {
      thread.interrupt();
    }
  }

  private static void sleepUntil(long endNanos) {
    for (long remainingNanos; (remainingNanos = endNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(remainingNanos);
    }
  }
}
