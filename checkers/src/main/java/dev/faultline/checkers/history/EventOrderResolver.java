package dev.faultline.checkers.history;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the order in which the events of a file happened.
 *
 * <p>Checkers rely on real-time precedence: which operations completed before others began. File
 * order and timestamp order usually agree. If timestamps go backwards, either may be correct. A
 * recorder that writes both events of an operation at its completion places invocations too late in
 * the file, whereas timestamps from several machines' clocks are not comparable. Timestamps are
 * never changed. If both orders have the same precedence relation, the choice does not matter.
 * Otherwise the history also carries the {@linkplain History#otherOrder timestamp order}, and a
 * verdict is reported only if it holds in both.
 *
 * <p>If the timestamps put a completion before its invocation, that order is impossible and only
 * the file order is used. Overlapping calls of one process are treated as concurrent.
 */
record EventOrderResolver(
    Path file,
    List<PlacedEvent> events,
    boolean cutOff,
    Map<Integer, String> processNames,
    @Nullable Doubt doubt) {

  /**
   * Builds the history.
   *
   * @param chosen the authoritative order; if empty, it is inferred as far as possible
   * @throws HistoryFormatException if the events do not form a valid history
   */
  History history(Optional<EventOrder> chosen) throws HistoryFormatException {
    if (LoneCompletions.are(events)) {
      return ofCompletions(chosen);
    }
    if (chosen.equals(Optional.of(EventOrder.TIME))) {
      return inTime(byTime());
    }
    int back = firstBack();
    HistoryBuilder inFile =
        filled(events, back < 0 ? new HistoryBuilder() : HistoryBuilder.ofAnyTimes());
    return inFile.build(
        cutOff, back < 0 || chosen.isPresent() ? null : otherOrder(back), processNames, doubt);
  }

  private History ofCompletions(Optional<EventOrder> chosen) throws HistoryFormatException {
    Doubt assumed = doubt == null && cutOff ? Doubts.TRUNCATED : doubt;
    History atOnce =
        filled(LoneCompletions.atOnce(events), new HistoryBuilder())
            .build(cutOff, null, processNames, assumed);
    OtherOrder other =
        chosen.isPresent()
            ? null
            : new OtherOrder(
                atOnce,
                "no operation has a start time, so by their timestamps all may have been concurrent");
    return chosen.equals(Optional.of(EventOrder.TIME))
        ? atOnce
        : filled(LoneCompletions.inTurn(events), new HistoryBuilder())
            .build(cutOff, other, processNames, assumed);
  }

  /**
   * Returns the history in timestamp order, or null if that order is impossible or equivalent to
   * the file order.
   */
  private @Nullable OtherOrder otherOrder(int back) {
    int[] byTime = byTime();
    try {
      return hasSamePrecedence(byTime) ? null : new OtherOrder(inTime(byTime), where(back));
    } catch (HistoryFormatException unused) {
      return null;
    }
  }

  private History inTime(int[] byTime) throws HistoryFormatException {
    HistoryBuilder builder;
    try {
      builder = filled(Arrays.stream(byTime).mapToObj(events::get).toList(), new HistoryBuilder());
    } catch (HistoryFormatException unused) {
      builder = filled(apart(byTime), new HistoryBuilder());
    }
    return builder.build(cutOff, null, processNames, doubt);
  }

  private HistoryBuilder filled(List<PlacedEvent> ordered, HistoryBuilder builder)
      throws HistoryFormatException {
    for (PlacedEvent placed : ordered) {
      try {
        int unused = builder.append(placed.event());
      } catch (IllegalHistoryException e) {
        throw new HistoryFormatException(
            file, placed.line(), placed.column(), e.problem(), e.remedy());
      }
    }
    return builder;
  }

  private int firstBack() {
    long last = 0;
    for (int i = 0; i < events.size(); i++) {
      long nanos = events.get(i).event().timeNanos();
      if (nanos < last) {
        return i;
      }
      last = nanos;
    }
    return -1;
  }

  private String where(int back) {
    TimeScale scale =
        TimeScale.of(
            events.getFirst().event().timeNanos(),
            events.getLast().event().timeNanos(),
            events.size());
    return String.format(
        Locale.ROOT,
        "line %s: time goes back from %.3f s to %.3f s",
        events.get(back).line(),
        back == 0 ? 0 : scale.nanos(event(back - 1).timeNanos()) / 1e9,
        scale.nanos(event(back).timeNanos()) / 1e9);
  }

  /**
   * Returns the event indexes sorted by timestamp. Events with equal timestamps are treated as
   * concurrent: invocations come first and completions last, as far as each process's own order
   * allows.
   */
  private int[] byTime() {
    Comparator<Integer> inTime = Comparator.comparingLong(i -> event(i).timeNanos());
    List<Integer> places = IntStream.range(0, events.size()).boxed().sorted(inTime).toList();
    int[] ranks = new int[places.size()];
    Map<Integer, Integer> last = new HashMap<>();
    for (int i : places) { // Events with equal timestamps need not be adjacent in the file.
      Integer before = last.put(event(i).process(), i);
      boolean isAtOnce = before != null && event(before).timeNanos() == event(i).timeNanos();
      ranks[i] = invokes(i) && !isAtOnce ? -1 : 0;
      if (before != null && !isAtOnce && !invokes(before)) {
        ranks[before] = 1;
      }
    }
    last.values().stream().filter(i -> !invokes(i)).forEach(i -> ranks[i] = 1);
    return places.stream()
        .sorted(inTime.thenComparingInt(i -> ranks[i]))
        .mapToInt(i -> i)
        .toArray();
  }

  /**
   * Returns whether the order {@code other} has the same precedence relation as the file. This
   * holds if every invocation is preceded by the same number n of completions in both orders, and
   * the first n completions are the same set in both.
   */
  private boolean hasSamePrecedence(int[] other) {
    int[] overBefore = new int[other.length];
    int over = 0;
    for (int i : other) {
      overBefore[i] = over;
      over += ends(i) ? 1 : 0;
    }
    over = 0;
    int highest = -1;
    for (int i = 0; i < other.length; i++) {
      if (ends(i)) {
        over++;
        highest = Math.max(highest, overBefore[i]);
      } else if (invokes(i) && (overBefore[i] != over || highest != over - 1)) {
        return false;
      }
    }
    return true;
  }

  private Event event(int place) {
    return events.get(place).event();
  }

  private boolean invokes(int place) {
    return event(place).type() == EventType.INVOKE;
  }

  private boolean ends(int place) {
    EventType type = event(place).type();
    return type == EventType.OK || type == EventType.FAIL;
  }

  /**
   * Returns the events in the order {@code byTime}, with at most one pending operation per process.
   * An operation that starts while its client is waiting for another, as with pipelining clients,
   * is assigned a new process.
   */
  private List<PlacedEvent> apart(int[] byTime) throws HistoryFormatException {
    History inFile = filled(events, HistoryBuilder.ofAnyTimes()).build();
    ProcessNames numbers = new ProcessNames();
    events.forEach(placed -> numbers.take(placed.event().process()));
    Set<Integer> waiting = new HashSet<>();
    Map<Integer, Integer> own = new HashMap<>();
    List<PlacedEvent> apart = new ArrayList<>(byTime.length);
    for (int i : byTime) {
      int process = event(i).process();
      int invocation = invokes(i) ? i : inFile.counterpart(i);
      if (!invokes(i)) {
        if (!own.containsKey(invocation)) {
          waiting.remove(process);
        }
      } else if (!waiting.add(process)) {
        own.put(i, numbers.number(own.size() + " more"));
      }
      apart.add(events.get(i).withProcess(own.getOrDefault(invocation, process)));
    }
    return apart;
  }
}
