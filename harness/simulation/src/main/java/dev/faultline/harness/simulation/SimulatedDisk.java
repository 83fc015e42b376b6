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

  private static final long LONGEST_STALL_NANOS = Duration.ofSeconds(2).toNanos();
  private static final String FULL = "No space left on device";
  private static final String FAILING = "Input/output error";

  private final MemoryDirectory directory;
  private final Journal journal = new Journal();
  private final RandomGenerator random;
  private boolean refuses;
  private DiskState planned = DiskState.GOOD;

  SimulatedDisk(String name, RandomGenerator random) {
    this.directory = new MemoryDirectory(name);
    this.random = random;
  }

  /** Applies a planned disk fault, which is in addition to background faults. */
  void setState(DiskState state) {
    planned = state;
    repair();
  }

  DiskState planned() {
    return planned;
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
    for (String name : directory.names()) {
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

  /**
   * Returns a random latency for one fsync. May also inject a disk error that affects later
   * operations.
   */
  long syncNanos(SimulatorFaultRates world) {
    if (world.occurs(SimulatorFault.DISK_ERRORS, random)) {
      refuses = true;
      if (random.nextBoolean()) {
        directory.failWrites(FULL);
      } else {
        directory.failSyncs(FAILING);
      }
    }
    long stallNanos =
        world.occurs(SimulatorFault.STALL, random) ? random.nextLong(LONGEST_STALL_NANOS) : 0;
    return random.nextLong(world.syncNanos()) + 1 + stallNanos + planned.syncDelay().toNanos();
  }

  /** Replaces the disk with an empty one. */
  void erase() {
    directory.erase();
    journal.erase();
  }

  void reachPlatter() {
    directory.reachPlatter();
    journal.reachPlatter();
  }

  /**
   * Simulates a power failure: discards unsynced data, except for a prefix whose length {@code
   * torn} chooses. Half of the planned power failures keep no prefix. Returns a supplier of the
   * surviving files, for tracing.
   */
  Supplier<List<MachineEvent.LeftFile>> crash(RandomGenerator torn, SimulatorFaultRates world) {
    Map<String, Integer> written = directory.sizes();
    RandomGenerator crashRandom = planned.forgetful() && torn.nextBoolean() ? () -> 0 : torn;
    directory.crash(crashRandom);
    journal.crash(crashRandom);
    if (!directory.isDamaged() && world.occurs(SimulatorFault.BIT_ROT, random)) {
      var unused = directory.damage(random, name -> true);
    }
    Map<String, Integer> left = directory.sizes();
    return () ->
        left.entrySet().stream()
            .map(file ->
                new MachineEvent.LeftFile(
                    file.getKey(), file.getValue(), written.getOrDefault(file.getKey(), 0)))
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
  boolean isToBlameFor(Throwable cause) {
    if (!refuses && !planned.refuses() && !isDamaged()) {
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
    refuses = false;
    directory.failWrites(planned.full() ? FULL : null);
    directory.failSyncs(planned.failing() ? FAILING : null);
    directory.repair();
  }

  /** A journal whose entries become durable only when the disk is synced. */
  private static final class Journal implements SimulatedJournal {

    private final List<Object> entries = new ArrayList<>();
    private int durable;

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
      durable = 0;
    }

    /** Makes all appended entries durable. */
    void reachPlatter() {
      durable = entries.size();
    }

    /** Discards the unsynced entries, except for a random prefix. */
    void crash(RandomGenerator torn) {
      if (durable < entries.size()) {
        durable += torn.nextInt(entries.size() - durable + 1);
        entries.subList(durable, entries.size()).clear();
      }
    }
  }
}
