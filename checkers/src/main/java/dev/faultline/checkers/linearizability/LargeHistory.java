package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.HistorySize;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
import dev.faultline.checkers.linearizability.operations.Operation;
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
 * Checks a history file that is too large for memory: reads it again and again, each time with as
 * many keys as fit.
 *
 * <p>Keys are independent, so that nothing is lost by it, and nothing is written to a disk. The
 * first reading counts the events of the keys, so that each part has as many as memory holds; one
 * that takes more than was thought is halved, and a key that does not fit by itself is UNKNOWN, and
 * says so. All parts report to one {@link Report}, and their events know their places in the whole,
 * so that verdict, findings and words are those of a history in memory.
 *
 * <pre>{@code
 * LargeHistory history = LargeHistory.survey(file, Set.of(), budget);
 * Model<?> model = Models.named("cas-register").orElseThrow();
 * CheckResult result = history.check(new LinearizabilityChecker(model));
 * }</pre>
 *
 * <p>The time of the budget is that of all readings and checks together, its memory that of one
 * part. Not safe for use by several threads.
 */
public final class LargeHistory {

  /** The keys of some buckets. */
  private record Part(BitSet buckets, long size) {

    boolean has(@Nullable String key) {
      return buckets.get(Survey.bucket(key));
    }
  }

  private final Path file;
  private final PartSizes sizes;
  private final LongSupplier clock;
  private final long startNanos;
  private final long deadlineNanos;
  private final Survey survey;
  private final Map<Integer, Event> shown = new TreeMap<>();
  private @Nullable String outOfTime;
  private long eventsLeft;

  /** How many keys the parts have that were checked; told by several threads. */
  private volatile int keysDone;

  private LargeHistory(
      Path file, Set<String> keys, Duration time, PartSizes sizes, LongSupplier clock) {
    this.file = file;
    this.sizes = sizes;
    this.clock = clock;
    startNanos = clock.getAsLong();
    deadlineNanos = startNanos + time.toNanos();
    survey = new Survey(keys, limits());
  }

  /**
   * Tells whether {@code file} is better not read into {@code memoryBytes} of memory as a whole.
   */
  public static boolean isTooLarge(Path file, long memoryBytes) throws IOException {
    return HistorySize.of(file).events() > memoryBytes / PartSizes.MEMORY_AN_EVENT;
  }

  /**
   * Reads {@code file}, which is in this project's own format, for the first time.
   *
   * @param keys the only keys to look at; all if empty
   * @throws dev.faultline.checkers.history.HistoryFormatException if it is malformed
   * @throws IOException if it cannot be read
   */
  public static LargeHistory survey(Path file, Set<String> keys, Budget budget) throws IOException {
    return survey(file, keys, budget.time(), PartSizes.within(budget), System::nanoTime);
  }

  static LargeHistory survey(
      Path file, Set<String> keys, Duration time, PartSizes sizes, LongSupplier clock)
      throws IOException {
    LargeHistory history = new LargeHistory(file, keys, time, sizes, clock);
    try {
      HistoryReader.scan(file, history.survey);
    } catch (BudgetSpentException unused) {
      int seen = history.survey.events;
      history.outOfTime =
          String.format(
              Locale.ROOT,
              "the check timed out after %s while counting events, at event %,d of about %,d; give the check more time",
              history.spent(),
              seen,
              Math.max(HistorySize.of(file).events(), seen));
    }
    return history;
  }

  public Recognition recognition() {
    return survey.recogniser.recognition();
  }

  /** Returns how many operations clients invoked, of any key and outcome. */
  public long operations() {
    return survey.operations;
  }

  /** Returns how many events the file has, of all keys together. */
  public int size() {
    return survey.events;
  }

  /** Tells whether the file {@linkplain History#isCutOff ends too early}. */
  public boolean isCutOff() {
    return survey.isCutOff;
  }

  /** Returns how many events are looked at. */
  public long events() {
    return IntStream.of(survey.sizes).asLongStream().sum();
  }

  /** Returns those of the keys asked for that do not occur. */
  public Set<String> absentKeys() {
    return outOfTime == null ? survey.absent : Set.of();
  }

  /** Returns the keys that do occur, if they are not too many to be kept. */
  public Set<String> someKeys() {
    return survey.known;
  }

  /**
   * Checks it.
   *
   * @throws IOException if the file cannot be read again
   */
  public CheckResult check(LinearizabilityChecker checker) throws IOException {
    Report report = checker.report();
    if (outOfTime != null) {
      return LinearizabilityChecker.unknown(report, outOfTime);
    }
    if (operations() == 0) {
      return LinearizabilityChecker.unknown(report, LinearizabilityChecker.NO_OPERATION);
    }
    shown.clear();
    eventsLeft = events();
    keysDone = 0;
    try {
      checkParts(checker, report);
    } catch (BudgetSpentException unused) {
      report.unread(
          String.format(
              Locale.ROOT,
              "the check timed out after %s with %,d events unchecked; give the check more time",
              spent(),
              eventsLeft));
    }
    return survey.doubt == null ? report.result() : report.result().doubted(survey.doubt);
  }

  /** Returns the events that the findings name and those of the nemesis, as an excerpt. */
  public History evidence() {
    Map<Integer, Event> events = new TreeMap<>(survey.faults);
    events.putAll(shown);
    HistoryBuilder builder = new HistoryBuilder();
    for (Event event : events.values()) {
      int unused = builder.append(event);
    }
    int[] places = events.keySet().stream().mapToInt(Integer::intValue).toArray();
    return builder.buildExcerpt(places, survey.timed);
  }

  /** Checks as many buckets at once as fit; those that are soon done come first. */
  private void checkParts(LinearizabilityChecker checker, Report report) throws IOException {
    int[] buckets =
        Operations.sorted(
            Survey.BUCKETS, i -> survey.sizes[i] == 0 ? Operation.NEVER : survey.sizes[i]);
    long most = sizes.mostEvents();
    int next = 0;
    while (next < buckets.length) {
      limits().check();
      Part part = part(buckets, next, most);
      int count = part.buckets().cardinality();
      boolean fits = fits(part, checker, report);
      if (!fits && count > 1) {
        most = part.size() / 2;
        continue;
      }
      if (!fits) {
        report.unread(tooLarge(part));
      }
      eventsLeft -= part.size();
      next += count;
    }
  }

  /** Returns the next buckets that have at most so many events, or one that has more. */
  private Part part(int[] buckets, int next, long most) {
    BitSet some = new BitSet(Survey.BUCKETS);
    long size = 0;
    for (int i = next; i < buckets.length; i++) {
      int more = survey.sizes[buckets[i]];
      if (size > 0 && size + more > most) {
        break;
      }
      some.set(buckets[i]);
      size += more;
    }
    return new Part(some, size);
  }

  /** Checks {@code part}; false if it does not fit into memory. */
  private boolean fits(Part part, LinearizabilityChecker checker, Report report)
      throws IOException {
    if (sizes.isHopeless(part.size())) {
      return false;
    }
    int before = keysDone;
    try {
      History history = read(part);
      int keys = survey.keys();
      CheckProgress progress =
          (done, ofPart) -> {
            keysDone = before + ofPart;
            checker.progress.advanced(before + done, Math.max(keys, before + ofPart));
          };
      checker.checkPart(history, share(part.size()), progress, report);
      for (Finding finding : report.findings()) {
        for (int place : finding.events()) {
          int index = history.indexOf(place);
          if (index >= 0) { // Else it is of another part.
            shown.put(place, history.event(index));
          }
        }
      }
      return true;
    } catch (HistoryTooLargeException | OutOfMemoryError unused) {
      keysDone = before;
      return false; // All that was begun is garbage by now.
    }
  }

  private History read(Part part) throws IOException {
    Limits limits = limits();
    HistoryBuilder builder = new HistoryBuilder();
    int[] places = new int[Math.toIntExact(part.size())];
    HistoryReader.scan(
        file,
        (place, event, key) -> {
          limits.look(place);
          if (!event.isNemesis() && survey.isWanted(key) && part.has(key)) {
            if (builder.size() == places.length) {
              throw new IOException(file + " changed during the check; check a copy of it");
            }
            places[builder.size()] = place;
            int unused = builder.append(event);
          }
        });
    return builder.buildExcerpt(places, survey.timed);
  }

  /** Returns what a part may spend: its share of the time that is left, and at least half of it. */
  private Limits share(long events) {
    long now = clock.getAsLong();
    long left = deadlineNanos - now;
    long share = Math.max((long) ((double) left * events / eventsLeft), left / 2);
    return new Limits(now + share, sizes.memoryBytes(), clock);
  }

  private Limits limits() {
    return new Limits(deadlineNanos, sizes.memoryBytes(), clock);
  }

  private String spent() {
    return Times.span(clock.getAsLong() - startNanos);
  }

  private String tooLarge(Part part) {
    return String.format(
        Locale.ROOT,
        "%s: %,d events do not fit in memory; give the JVM more memory (-Xmx), or use fewer operations per key",
        survey.known.stream()
            .filter(key -> survey.isWanted(key) && part.has(key))
            .findFirst()
            .orElse("operations without a key"),
        part.size());
  }
}
