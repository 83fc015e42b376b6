package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Observations;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.HistorySize;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.checkers.history.Origin;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.recognition.Recognition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history file that is too large for memory by reading it in several passes, each of which
 * loads as many keys as fit.
 *
 * <p>Keys are independent, so this does not affect the verdict. No temporary files are written. The
 * first pass counts the events per key in order to divide the keys into parts that fit in memory. A
 * part that needs more memory than estimated is halved, and a key that does not fit on its own is
 * reported as UNKNOWN with that reason. All parts share one {@link Report}, and events keep their
 * positions in the full history, so the verdict, findings and messages are the same as for an
 * in-memory check.
 *
 * <pre>{@code
 * LargeHistory history = LargeHistory.scan(file, Set.of(), budget);
 * Model<?> model = Models.named("cas-register").orElseThrow();
 * CheckResult result = history.check(new LinearizabilityChecker(model));
 * }</pre>
 *
 * <p>The budget's time limit covers all passes and checks together; its memory limit applies to
 * each part. This class is not thread-safe.
 */
public final class LargeHistory {

  /** A set of hash buckets whose keys are loaded together, and their total number of events. */
  private record Part(BitSet buckets, long size) {

    boolean containsKey(@Nullable String key) {
      return buckets.get(HistoryScan.bucket(key));
    }
  }

  private final Path file;
  private final PartSizes sizes;
  private final LongSupplier clock;
  private final long startNanos;
  private final long deadlineNanos;
  private final HistoryScan scan;
  private final Map<Integer, Event> evidenceEventsByPosition = new TreeMap<>();
  private @Nullable String timeoutReason;
  private long uncheckedEventCount;

  /** The number of keys in the parts checked so far. Written by several threads. */
  private volatile int keysDone;

  private LargeHistory(
      Path file, Set<String> keys, Duration timeLimit, PartSizes sizes, LongSupplier clock) {
    this.file = file;
    this.sizes = sizes;
    this.clock = clock;
    startNanos = clock.getAsLong();
    deadlineNanos = startNanos + timeLimit.toNanos();
    scan = new HistoryScan(keys, limits());
  }

  /**
   * Returns whether {@code file} is estimated to be too large to check as a whole in {@code
   * memoryBytes} of memory.
   */
  public static boolean isTooLarge(Path file, long memoryBytes) throws IOException {
    return HistorySize.of(file).events() > memoryBytes / PartSizes.BYTES_PER_EVENT;
  }

  /**
   * Makes the first pass over {@code file}, which must be in Faultline's own history format.
   *
   * @param keys the keys to check, or an empty set for all keys
   * @throws dev.faultline.checkers.history.HistoryFormatException if the file is malformed
   * @throws IOException if the file cannot be read
   */
  public static LargeHistory scan(Path file, Set<String> keys, Budget budget) throws IOException {
    return scan(file, keys, budget.time(), PartSizes.within(budget), System::nanoTime);
  }

  static LargeHistory scan(
      Path file, Set<String> keys, Duration timeLimit, PartSizes sizes, LongSupplier clock)
      throws IOException {
    LargeHistory history = new LargeHistory(file, keys, timeLimit, sizes, clock);
    try {
      HistoryReader.scan(file, history.scan);
    } catch (BudgetExceededException _) {
      int seen = history.scan.eventCount;
      history.timeoutReason =
          String.format(
              Locale.ROOT,
              "the check timed out after %s while counting events, at event %,d of about %,d; give the check more time",
              history.formatElapsed(),
              seen,
              Math.max(HistorySize.of(file).events(), seen));
    }
    return history;
  }

  public Recognition recognition() {
    return scan.models.recognition();
  }

  /** Returns the number of client invocations, regardless of key and outcome. */
  public long operations() {
    return scan.clientOperationCount;
  }

  /** Returns the total number of events in the file. */
  public int size() {
    return scan.eventCount;
  }

  /** Returns whether the file {@linkplain History#isCutOff is truncated}. */
  public boolean isTruncated() {
    return scan.isTruncated;
  }

  /** Returns the number of client events on the selected keys. */
  public long events() {
    return IntStream.of(scan.bucketSizes).asLongStream().sum();
  }

  /**
   * Returns the requested keys that do not occur in the file, or an empty set if the first pass
   * timed out.
   */
  public Set<String> absentKeys() {
    return timeoutReason == null ? scan.unseenSelectedKeys : Set.of();
  }

  /**
   * Returns the keys that occur in the file, or only the first ones if there are too many to store.
   */
  public Set<String> knownKeys() {
    return scan.knownKeys;
  }

  /**
   * Checks the history with {@code checker}, one part at a time.
   *
   * @throws IOException if the file cannot be read again
   */
  public CheckResult check(LinearizabilityChecker checker) throws IOException {
    Report report = checker.report();
    if (timeoutReason != null) {
      return LinearizabilityChecker.unknown(report, timeoutReason);
    }
    if (operations() == 0) {
      return LinearizabilityChecker.unknown(report, LinearizabilityChecker.NO_OPERATION);
    }
    evidenceEventsByPosition.clear();
    uncheckedEventCount = events();
    keysDone = 0;
    try {
      checkParts(checker, report);
    } catch (BudgetExceededException _) {
      report.addUnknown(
          String.format(
              Locale.ROOT,
              "the check timed out after %s with %,d events unchecked; give the check more time",
              formatElapsed(),
              uncheckedEventCount));
    }
    CheckResult result = report.result();
    Observations observations = scan.observations;
    if (result.verdict() instanceof Verdict.Valid && Observations.isOfSequence(result)) {
      observations = new Observations(/* isSequence= */ true); // The scan did not know the model.
      HistoryReader.scan(file, observations);
    }
    result = observations.require(result);
    // The verdict becomes UNKNOWN if another interpretation of the file could change it.
    Doubt ambiguity = scan.doubt;
    return ambiguity == null ? result : result.doubted(ambiguity);
  }

  /**
   * Returns an excerpt of the history with the nemesis events and the events that the findings
   * refer to.
   */
  public History evidence() {
    Map<Integer, Event> events = new TreeMap<>(scan.nemesisEventsByPosition);
    events.putAll(evidenceEventsByPosition);
    HistoryBuilder builder = new HistoryBuilder();
    for (Event event : events.values()) {
      var _ = builder.append(event);
    }
    int[] positions = events.keySet().stream().mapToInt(Integer::intValue).toArray();
    return builder.buildExcerpt(positions, scan.hasTimestamps);
  }

  /** Checks the buckets in parts that fit in memory, smallest buckets first. */
  private void checkParts(LinearizabilityChecker checker, Report report) throws IOException {
    int[] buckets =
        Operations.sorted(
            HistoryScan.BUCKETS,
            i -> scan.bucketSizes[i] == 0 ? Operations.NEVER : scan.bucketSizes[i]);
    long maxSize = sizes.maxEvents();
    int next = 0;
    while (next < buckets.length) {
      limits().check();
      Part part = part(buckets, next, maxSize);
      int count = part.buckets().cardinality();
      boolean fits = tryCheck(part, checker, report);
      if (!fits && count > 1) {
        maxSize = part.size() / 2;
        continue;
      }
      if (!fits) {
        report.addUnknown(tooLargeReason(part));
      }
      uncheckedEventCount -= part.size();
      next += count;
    }
  }

  /**
   * Returns the longest run of buckets from index {@code next} that has at most {@code maxSize}
   * events, or a single bucket if that alone has more.
   */
  private Part part(int[] buckets, int next, long maxSize) {
    BitSet selected = new BitSet(HistoryScan.BUCKETS);
    long size = 0;
    for (int i = next; i < buckets.length; i++) {
      int bucketSize = scan.bucketSizes[buckets[i]];
      if (size > 0 && size + bucketSize > maxSize) {
        break;
      }
      selected.set(buckets[i]);
      size += bucketSize;
    }
    return new Part(selected, size);
  }

  /** Loads and checks {@code part}. Returns false if it does not fit in memory. */
  private boolean tryCheck(Part part, LinearizabilityChecker checker, Report report)
      throws IOException {
    if (sizes.exceedsHeap(part.size())) {
      return false;
    }
    int before = keysDone;
    try {
      History history = read(part);
      int keys = scan.estimateKeyCount();
      CheckProgress progress =
          (done, keysInPart) -> {
            keysDone = before + keysInPart;
            checker.progress.advanced(before + done, Math.max(keys, before + keysInPart));
          };
      checker.checkPart(history, limitsFor(part.size()), progress, report);
      for (Finding finding : report.findings()) {
        for (int position : finding.events()) {
          int index = history.indexOf(position);
          if (index >= 0) { // Otherwise it belongs to another part.
            evidenceEventsByPosition.put(position, history.event(index));
          }
        }
      }
      return true;
    } catch (HistoryTooLargeException | OutOfMemoryError _) {
      keysDone = before;
      return false; // The partial results can now be collected.
    }
  }

  private History read(Part part) throws IOException {
    Limits limits = limits();
    HistoryBuilder builder = new HistoryBuilder().importedAs(new Origin("", false, false));
    int[] positions = new int[Math.toIntExact(part.size())];
    HistoryReader.scan(
        file,
        (position, event, key) -> {
          limits.checkPeriodically(position);
          if (!event.isNemesis() && scan.isSelected(key) && part.containsKey(key)) {
            if (builder.size() == positions.length) {
              throw new IOException(file + " changed during the check; check a copy of it");
            }
            positions[builder.size()] = position;
            var _ = builder.append(event);
          }
        });
    return builder.buildExcerpt(positions, scan.hasTimestamps);
  }

  /**
   * Returns the limits for a part of {@code events} events: its proportional share of the remaining
   * time, but at least half of that time.
   */
  private Limits limitsFor(long events) {
    long now = clock.getAsLong();
    long left = deadlineNanos - now;
    long share = Math.max((long) ((double) left * events / uncheckedEventCount), left / 2);
    return new Limits(now + share, sizes.memoryBytes(), clock);
  }

  private Limits limits() {
    return new Limits(deadlineNanos, sizes.memoryBytes(), clock);
  }

  private String formatElapsed() {
    return Times.duration(clock.getAsLong() - startNanos);
  }

  private String tooLargeReason(Part part) {
    return String.format(
        Locale.ROOT,
        "%s: %,d events do not fit in memory; give the JVM more memory (-Xmx), or use fewer operations per key",
        scan.knownKeys.stream()
            .filter(key -> scan.isSelected(key) && part.containsKey(key))
            .findFirst()
            .orElse("operations without a key"),
        part.size());
  }
}
