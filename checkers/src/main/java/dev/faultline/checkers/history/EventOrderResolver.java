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
    List<LocatedEvent> events,
    boolean truncated,
    Map<Integer, String> processNames,
    @Nullable Doubt ambiguity) {

  private static final String FINER_TIMES = "record finer times";

  /**
   * Builds the history.
   *
   * @param chosenOrder the authoritative order; if empty, it is inferred as far as possible
   * @throws HistoryFormatException if the events do not form a valid history
   */
  History history(Optional<EventOrder> chosenOrder) throws HistoryFormatException {
    if (EqualTimes.isCauseOf(ambiguity)) {
      String remedy =
          EqualTimes.DOUBT.equals(ambiguity)
              ? FINER_TIMES
              : FINER_TIMES + ", or trust the order of the lines with --ordered-by file";
      var certain = new EventOrderResolver(file, events, truncated, processNames, null);
      return chosenOrder.isPresent()
          ? certain.history(chosenOrder)
          : certain.withConcurrentEqualTimes(certain.history(chosenOrder), remedy);
    }
    if (InvocationSynthesizer.isApplicable(events)) {
      return withSynthesizedInvocations(chosenOrder);
    }
    if (chosenOrder.equals(Optional.of(EventOrder.TIME))) {
      return inTimestampOrder(indexesByTime());
    }
    int regressionIndex = indexOfFirstTimeRegression();
    HistoryBuilder inFileOrder =
        appendAll(
            events,
            regressionIndex < 0 ? new HistoryBuilder() : HistoryBuilder.allowingUnorderedTimes());
    return inFileOrder.build(
        truncated,
        regressionIndex < 0 || chosenOrder.isPresent() ? null : otherOrder(regressionIndex),
        processNames,
        ambiguity);
  }

  private History withSynthesizedInvocations(Optional<EventOrder> chosenOrder)
      throws HistoryFormatException {
    Doubt effectiveAmbiguity = ambiguity == null && truncated ? Ambiguities.TRUNCATED : ambiguity;
    History concurrent =
        appendAll(InvocationSynthesizer.allConcurrent(events), new HistoryBuilder())
            .build(truncated, null, processNames, effectiveAmbiguity);
    OtherOrder other =
        chosenOrder.isPresent()
            ? null
            : new OtherOrder(
                concurrent,
                "no operation has a start time, so by their timestamps all may have been concurrent");
    return chosenOrder.equals(Optional.of(EventOrder.TIME))
        ? concurrent
        : appendAll(InvocationSynthesizer.inProcessOrder(events), new HistoryBuilder())
            .build(truncated, other, processNames, effectiveAmbiguity);
  }

  /**
   * Returns the history in timestamp order, or null if that order is impossible or equivalent to
   * the file order.
   */
  private @Nullable OtherOrder otherOrder(int regressionIndex) {
    int[] indexesByTime = indexesByTime();
    try {
      return hasSamePrecedence(indexesByTime) && !ordersClients(indexesByTime)
          ? null
          : new OtherOrder(inTimestampOrder(indexesByTime), describeRegression(regressionIndex));
    } catch (HistoryFormatException _) {
      return null;
    }
  }

  private History inTimestampOrder(int[] indexesByTime) throws HistoryFormatException {
    History history = inOrder(indexesByTime, null);
    return ordersClients(indexesByTime) ? withConcurrentEqualTimes(history, FINER_TIMES) : history;
  }

  private boolean ordersClients(int[] indexesByTime) {
    EqualTimes equalTimes = new EqualTimes();
    Arrays.stream(indexesByTime).forEach(i -> equalTimes.add(event(i), event(i).process()));
    return equalTimes.ordersClients();
  }

  /** Returns the history in which equal times are concurrent, with the other as its other order. */
  private History withConcurrentEqualTimes(History inClientOrder, String remedy)
      throws HistoryFormatException {
    int[] invocationsFirst =
        IntStream.range(0, events.size())
            .boxed()
            .sorted(
                Comparator.comparingLong((Integer i) -> event(i).timeNanos())
                    .thenComparing(i -> !isInvocation(i)))
            .mapToInt(i -> i)
            .toArray();
    return inOrder(invocationsFirst, OtherOrder.ofClients(inClientOrder, remedy));
  }

  private History inOrder(int[] indexes, @Nullable OtherOrder other) throws HistoryFormatException {
    Map<Integer, String> names = new HashMap<>(processNames);
    HistoryBuilder builder;
    try {
      builder =
          appendAll(Arrays.stream(indexes).mapToObj(events::get).toList(), new HistoryBuilder());
    } catch (HistoryFormatException _) {
      builder = appendAll(splitOverlappingCalls(indexes, names), new HistoryBuilder());
    }
    return builder.build(truncated, other, names, ambiguity);
  }

  private HistoryBuilder appendAll(List<LocatedEvent> ordered, HistoryBuilder builder)
      throws HistoryFormatException {
    for (LocatedEvent located : ordered) {
      try {
        var _ = builder.append(located.event());
      } catch (IllegalHistoryException e) {
        throw new HistoryFormatException(
            file, located.line(), located.column(), e.problem(), e.remedy());
      }
    }
    return builder;
  }

  private int indexOfFirstTimeRegression() {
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

  private String describeRegression(int regressionIndex) {
    TimeScale scale =
        TimeScale.infer(
            events.getFirst().event().timeNanos(),
            events.getLast().event().timeNanos(),
            events.size());
    return String.format(
        Locale.ROOT,
        "line %s: time goes back from %.3f s to %.3f s",
        events.get(regressionIndex).line(),
        regressionIndex == 0 ? 0 : scale.toNanos(event(regressionIndex - 1).timeNanos()) / 1e9,
        scale.toNanos(event(regressionIndex).timeNanos()) / 1e9);
  }

  /**
   * Returns the event indexes sorted by timestamp. Events with equal timestamps are treated as
   * concurrent: invocations come first and completions last, as far as each process's own order
   * allows.
   */
  private int[] indexesByTime() {
    Comparator<Integer> byTimestamp = Comparator.comparingLong(i -> event(i).timeNanos());
    List<Integer> indexes = IntStream.range(0, events.size()).boxed().sorted(byTimestamp).toList();
    int[] ranks = new int[indexes.size()];
    Map<Integer, Integer> last = new HashMap<>();
    for (int i : indexes) { // Events with equal timestamps need not be adjacent in the file.
      Integer before = last.put(event(i).process(), i);
      boolean isSimultaneous = before != null && event(before).timeNanos() == event(i).timeNanos();
      ranks[i] = isInvocation(i) && !isSimultaneous ? -1 : 0;
      if (before != null && !isSimultaneous && !isInvocation(before)) {
        ranks[before] = 1;
      }
    }
    last.values().stream().filter(i -> !isInvocation(i)).forEach(i -> ranks[i] = 1);
    return indexes.stream()
        .sorted(byTimestamp.thenComparingInt(i -> ranks[i]))
        .mapToInt(i -> i)
        .toArray();
  }

  /**
   * Returns whether the order {@code other} has the same precedence relation as the file. This
   * holds if every invocation is preceded by the same number n of completions in both orders, and
   * the first n completions are the same set in both.
   */
  private boolean hasSamePrecedence(int[] other) {
    int[] completedBefore = new int[other.length];
    int completed = 0;
    for (int i : other) {
      completedBefore[i] = completed;
      completed += isDefiniteCompletion(i) ? 1 : 0;
    }
    completed = 0;
    int highest = -1;
    for (int i = 0; i < other.length; i++) {
      if (isDefiniteCompletion(i)) {
        completed++;
        highest = Math.max(highest, completedBefore[i]);
      } else if (isInvocation(i) && (completedBefore[i] != completed || highest != completed - 1)) {
        return false;
      }
    }
    return true;
  }

  private Event event(int index) {
    return events.get(index).event();
  }

  private boolean isInvocation(int index) {
    return event(index).type() == EventType.INVOKE;
  }

  private boolean isDefiniteCompletion(int index) {
    EventType type = event(index).type();
    return type == EventType.OK || type == EventType.FAIL;
  }

  /**
   * Returns the events in the order {@code indexesByTime}, with at most one pending operation per
   * process. An operation that starts while its client is waiting for another, as with pipelining
   * clients, is assigned a new process, which gets the client's name in {@code names}.
   */
  private List<LocatedEvent> splitOverlappingCalls(int[] indexesByTime, Map<Integer, String> names)
      throws HistoryFormatException {
    History inFileOrder = appendAll(events, HistoryBuilder.allowingUnorderedTimes()).build();
    ProcessNames numbers = new ProcessNames();
    events.forEach(located -> numbers.reserve(located.event().process()));
    Set<Integer> waiting = new HashSet<>();
    Map<Integer, Integer> reassigned = new HashMap<>();
    List<LocatedEvent> result = new ArrayList<>(indexesByTime.length);
    for (int i : indexesByTime) {
      int process = event(i).process();
      int invocation = isInvocation(i) ? i : inFileOrder.counterpart(i);
      if (!isInvocation(i)) {
        if (!reassigned.containsKey(invocation)) {
          waiting.remove(process);
        }
      } else if (!waiting.add(process)) {
        int further = numbers.allocateUnnamed();
        reassigned.put(i, further);
        names.put(further, names.getOrDefault(process, "client " + process));
      }
      result.add(events.get(i).withProcess(reassigned.getOrDefault(invocation, process)));
    }
    return result;
  }
}
