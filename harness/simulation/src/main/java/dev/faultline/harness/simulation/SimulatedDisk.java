package dev.faultline.harness.simulation;

import dev.faultline.harness.system.SimulatedJournal;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.raft.log.LogDirectory;
import dev.faultline.raft.log.LogFile;
import dev.faultline.raft.log.MemoryDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory disk of a simulated machine, with its latency and faults. All simulated damage is
 * recoverable, so it never excuses an invariant violation.
 */
final class SimulatedDisk {

  private static final long MAX_STALL_NANOS = Duration.ofSeconds(2).toNanos();
  private static final String ENOSPC_MESSAGE = "No space left on device";
  private static final String EIO_MESSAGE = "Input/output error";

  private final MemoryDirectory directory;
  private final Journal journal = new Journal();
  private final RandomGenerator random;
  private boolean hasInjectedError;
  private DiskState plannedState = DiskState.HEALTHY;

  SimulatedDisk(String name, RandomGenerator random) {
    this.directory = new MemoryDirectory(name);
    this.random = random;
  }

  /** Applies a planned disk fault, which is in addition to background faults. */
  void setState(DiskState state) {
    plannedState = state;
    repair();
  }

  DiskState plannedState() {
    return plannedState;
  }

  /** Sets the listener that is called after each file change. Null removes it. */
  void setChangeListener(@Nullable Consumer<String> listener) {
    directory.setChangeListener(listener);
  }

  LogDirectory directory() {
    return directory;
  }

  /** Returns the content of each file by name, including unsynced changes. */
  Map<String, byte[]> contents() throws IOException {
    Map<String, byte[]> contents = new LinkedHashMap<>();
    for (String name : directory.fileNames()) {
      try (LogFile file = directory.open(name)) {
        ByteBuffer content = ByteBuffer.allocate((int) file.sizeBytes());
        file.read(content, 0);
        contents.put(name, content.array());
      }
    }
    return contents;
  }

  SimulatedJournal journal() {
    return journal;
  }

  /** Makes later writes or syncs fail, until the disk is repaired. */
  void injectError() {
    hasInjectedError = true;
    if (random.nextBoolean()) {
      directory.failWrites(ENOSPC_MESSAGE);
    } else {
      directory.failSyncs(EIO_MESSAGE);
    }
  }

  /** Returns a random latency for one fsync. */
  long syncNanos(SimulatorFaultRates faultRates) {
    long stallNanos =
        faultRates.occurs(SimulatorFault.STALL, random) ? random.nextLong(MAX_STALL_NANOS) : 0;
    return random.nextLong(faultRates.maxSyncNanos())
        + 1
        + stallNanos
        + plannedState.syncDelay().toNanos();
  }

  /** Replaces the disk with an empty one. */
  void erase() {
    directory.erase();
    journal.erase();
  }

  void completeSyncs() {
    directory.completeSyncs();
    journal.completeSyncs();
  }

  /**
   * Simulates a power failure: discards unsynced data, except for a prefix whose length {@code
   * tearRandom} chooses. Half of the planned power failures keep no prefix. Returns a supplier of
   * the surviving files, for tracing.
   */
  Supplier<List<MachineEvent.SurvivingFile>> crash(
      RandomGenerator tearRandom, SimulatorFaultRates faultRates) {
    Map<String, Integer> sizesBefore = directory.sizes();
    RandomGenerator crashRandom =
        plannedState.losesUnsyncedWrites() && tearRandom.nextBoolean() ? () -> 0 : tearRandom;
    directory.crash(crashRandom);
    journal.crash(crashRandom);
    if (!directory.isDamaged() && faultRates.occurs(SimulatorFault.BIT_ROT, random)) {
      var _ = directory.damage(random, name -> true);
    }
    Map<String, Integer> sizesAfter = directory.sizes();
    return () ->
        sizesAfter.entrySet().stream()
            .map(file ->
                new MachineEvent.SurvivingFile(
                    file.getKey(), file.getValue(), sizesBefore.getOrDefault(file.getKey(), 0)))
            .toList();
  }

  /** Flips a bit as the background fault does, at a time that the fault plan has chosen. */
  Optional<Damage> corrupt(Corruption corruption) {
    return directory
        .damage(corruption.random(), corruption::includes)
        .map(bit -> Damage.ofFlippedBits(bit.file(), List.of(bit.offset())));
  }

  /** Returns whether a bit on the disk has been flipped, which the node must detect. */
  boolean isDamaged() {
    return directory.isDamaged();
  }

  /** Returns whether an injected disk fault explains why a node exited with {@code cause}. */
  boolean explainsFailure(Throwable cause) {
    if (!hasInjectedError && !plannedState.returnsErrors() && !isDamaged()) {
      return false;
    }
    for (@Nullable Throwable next = cause; next != null; next = next.getCause()) {
      if (next instanceof IOException) {
        return true;
      }
    }
    return false;
  }

  /** Repairs all background faults and keeps the data. Planned faults remain in effect. */
  void repair() {
    hasInjectedError = false;
    directory.failWrites(plannedState.full() ? ENOSPC_MESSAGE : null);
    directory.failSyncs(plannedState.failing() ? EIO_MESSAGE : null);
    directory.repair();
  }

  /** A journal whose entries become durable only when the disk is synced. */
  private static final class Journal implements SimulatedJournal {

    private final List<Object> entries = new ArrayList<>();
    private int durableCount;

    @Override
    public void append(Object entry) {
      entries.add(entry);
    }

    @Override
    public List<Object> entries() {
      return List.copyOf(entries);
    }

    void erase() {
      entries.clear();
      durableCount = 0;
    }

    /** Makes all appended entries durable. */
    void completeSyncs() {
      durableCount = entries.size();
    }

    /** Discards the unsynced entries, except for a random prefix. */
    void crash(RandomGenerator tearRandom) {
      if (durableCount < entries.size()) {
        durableCount += tearRandom.nextInt(entries.size() - durableCount + 1);
        entries.subList(durableCount, entries.size()).clear();
      }
    }
  }
}
