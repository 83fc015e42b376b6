package dev.faultline.harness.linux.fs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.programs.ProgramDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The disk of a machine that runs a Linux program, and the other state that outlives a process. */
public final class LinuxDisk extends ProgramDisk {

  private static final long MAX_STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The limit for one in {@link #OUTAGES_ONE_IN} stalls. It is long enough for the other nodes to
   * elect a new leader, and for the old leader's leases to expire.
   */
  private static final long MAX_OUTAGE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final int OUTAGES_ONE_IN = 4;

  /** Syncs become fast once more than this many different files were synced during recovery. */
  private static final int MAX_SLOW_FILES_IN_RECOVERY = 32;

  private static final long FAST_SYNC_NANOS = 50_000;

  private final FileMetadata metadata;
  private final SharedMemory sharedMemory = new SharedMemory();
  private final Map<Integer, SemaphoreSet> semaphores = new LinkedHashMap<>();
  private int nextSemaphoreId;
  private boolean hasMappings;
  private boolean hasDirectIo;
  private boolean isRecovering;
  private final Set<Path> syncedInRecovery = new LinkedHashSet<>();

  /** Creates a disk without faults. The parameters are those of {@link ProgramDisk}. */
  public LinuxDisk(
      Path directory,
      CrashRules rules,
      RandomGenerator random,
      SimulatorFaultRates faultRates,
      boolean tracksWrites,
      Runnable onPowerLoss)
      throws IOException {
    super(directory, rules, sparseFileOpener(), random, faultRates, tracksWrites, onPowerLoss);
    this.metadata = new FileMetadata(model().directory());
  }

  private static DataFile.Opener sparseFileOpener() {
    CLibrary libc = new CLibrary();
    return path -> new SparseFile(path, libc);
  }

  /** Returns whether {@code file} is, or links to, a regular file in the data directory. */
  public boolean hasFile(Path file) {
    try {
      return Files.isRegularFile(file)
          && model().contains(Files.isSymbolicLink(file) ? layout().targetOf(file) : file);
    } catch (IOException _) {
      return false; // Its path is longer than PATH_MAX.
    }
  }

  /**
   * Makes a program durable, because execve(2) fails with ETXTBSY while the crash model has it
   * open.
   */
  public void beforeExec(Path realPath) throws IOException {
    Path file = layout().onHost(realPath);
    if (model().contains(file) && Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      model().forget(CrashModel.inode(file));
    }
  }

  /** Removes the machine's System V shared memory and semaphores. */
  public void clearIpc() {
    sharedMemory.close();
    semaphores.clear();
  }

  /** Returns the deterministic metadata of the machine's files. */
  public FileMetadata metadata() {
    return metadata;
  }

  /** Returns the machine's System V shared memory, which lasts until a power loss. */
  public SharedMemory sharedMemory() {
    return sharedMemory;
  }

  /** Returns the machine's System V semaphore sets by id. They last until a power loss. */
  public Map<Integer, SemaphoreSet> semaphores() {
    return semaphores;
  }

  /** Adds a set to the {@link #semaphores}, and returns its id. */
  public int addSemaphores(SemaphoreSet set) {
    semaphores.put(nextSemaphoreId, set);
    return nextSemaphoreId++;
  }

  /** Notes that a program has mapped one of this disk's files with MAP_SHARED. */
  public void noteMapping() {
    hasMappings = true;
  }

  /** Returns whether {@link #noteMapping} has been called. Until then, mappings need no checks. */
  public boolean hasMappings() {
    return hasMappings;
  }

  /** Notes that a program has asked for O_DIRECT. */
  public void noteDirectIo() {
    hasDirectIo = true;
  }

  /** Returns whether {@link #noteDirectIo} has been called. Until then, reads need no checks. */
  public boolean hasDirectIo() {
    return hasDirectIo;
  }

  /**
   * Makes the disk fast once it has synced many different files from now on. After a crash,
   * PostgreSQL syncs a thousand, and simulating the clients that wait meanwhile tests nothing. A
   * server that syncs only its log keeps the slow disk, which widens the races of its recovery.
   */
  public void beginRecovery() {
    isRecovering = true;
  }

  /** Notes that a program syncs {@code file}. See {@link #beginRecovery}. */
  public void noteSync(Path file) {
    if (isRecovering && model().contains(file)) {
      syncedInRecovery.add(file);
    }
  }

  /**
   * Returns the latency of a sync that begins now, not counting an injected slow-disk fault. The
   * sync may trigger a random power loss.
   */
  public long beginSyncNanos() {
    countSync();
    if (syncedInRecovery.size() > MAX_SLOW_FILES_IN_RECOVERY) {
      return FAST_SYNC_NANOS;
    }
    long stallNanos =
        faultRates().occurs(SimulatorFault.STALL, random()) ? stall(randomStallNanos()) : 0;
    if (tracksWrites()) {
      maybeLosePower();
    }
    return random().nextLong(faultRates().maxSyncNanos()) + 1 + stallNanos;
  }

  private long randomStallNanos() {
    boolean isOutage = random().nextInt(OUTAGES_ONE_IN) == 0;
    return random().nextLong(isOutage ? MAX_OUTAGE_NANOS : MAX_STALL_NANOS);
  }

  @Override
  public void losePower() throws IOException {
    clearIpc();
    super.losePower();
  }

  @Override
  public void close() throws IOException {
    sharedMemory.close();
    super.close();
  }
}
