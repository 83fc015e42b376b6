package dev.faultline.checkers.history;

import dev.faultline.checkers.Times;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out in which order the events of a file happened.
 *
 * <p>A checker reasons from which operations were over before others began. Mostly the order of the
 * file and that of the times are one. Where times go back they are two, and either may be the true
 * one: a recorder that writes both events of an operation at its end puts invocations too late into
 * the file, and clocks of several machines tell nothing about what happened first. No time is ever
 * changed. If both orders have the same operations over before the same others, nothing hangs on
 * it. Otherwise the history also tells its {@linkplain History#otherOrder other order}, so that
 * only what holds in both is taken for proved.
 *
 * <p>Times in which a process is answered before it asks are in no order in which anything can have
 * happened; then the file alone tells. Calls of one process that overlap are taken for concurrent.
 */
record EventOrderResolver(
    Path file,
    List<PlacedEvent> events,
    boolean cutOff,
    Map<Integer, String> processNames,
    @Nullable Doubt doubt) {

  /**
   * Returns the history.
   *
   * @param chosen which order is the true one; if empty, it is found out as far as possible
   * @throws HistoryFormatException if the events do not go together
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
    History atOnce =
        filled(LoneCompletions.atOnce(events), new HistoryBuilder())
            .build(cutOff, null, processNames, doubt);
    OtherOrder other =
        chosen.isPresent()
            ? null
            : new OtherOrder(
                atOnce,
                "no operation has a start time, so by their timestamps all may have been concurrent");
    return chosen.equals(Optional.of(EventOrder.TIME))
        ? atOnce
        : filled(LoneCompletions.inTurn(events), new HistoryBuilder())
            .build(cutOff, other, processNames, doubt);
  }

  /** Returns the order of the times, if it is another one in which the events can have happened. */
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
    return "line %s: time goes back from %s to %s"
        .formatted(
            events.get(back).line(),
            Times.moment(back == 0 ? 0 : scale.nanos(events.get(back - 1).event().timeNanos())),
            Times.moment(scale.nanos(events.get(back).event().timeNanos())));
  }

  /**
   * Returns the places of the events by their times. What happened at the same time is taken for
   * concurrent: invocations come first and completions last, as far as the order of each process
   * allows.
   */
  private int[] byTime() {
    Comparator<Integer> inTime = Comparator.comparingLong(i -> event(i).timeNanos());
    List<Integer> places = IntStream.range(0, events.size()).boxed().sorted(inTime).toList();
    int[] ranks = new int[places.size()];
    Map<Integer, Integer> last = new HashMap<>();
    for (int i : places) { // In the file, others may stand between those of one time.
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
   * Tells whether the same operations are over before each invocation in {@code other} as in the
   * file. They are if their number is the same, and the first so many to end in one order are the
   * first in the other.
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
   * Returns the events {@code byTime}, with processes that do one thing at once: an operation gets
   * a process of its own that begins while its client waits for another, as clients do it that do
   * not wait for an answer.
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
