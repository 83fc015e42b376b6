package dev.faultline.junit.generated;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notices the wrong answers in one run that are plain from what the clients sent and received. It
 * judges answers only while no value has been written twice. Times are positions in the order of
 * events.
 */
final class AnswerLog {
  private static final AtomicLong CLOCK = new AtomicLong();

  private record Acknowledged(long sent, long received) {}

  private final Map<String, Map<Long, Acknowledged>> writesByKey = new LinkedHashMap<>();
  private final Truth truth;
  private final Set<String> writtenValues = new HashSet<>();
  private boolean areValuesUnique = true;

  AnswerLog(Truth truth) {
    this.truth = truth;
  }

  static long now() {
    return CLOCK.incrementAndGet();
  }

  /** Notes that a node has received {@code request}. */
  void received(Store.Request request) {
    if (request.isOfWorkload() && request.verb() != Store.Verb.READ) {
      areValuesUnique &= writtenValues.add(request.key() + "=" + request.value());
    }
  }

  /** Notes the success of a request that was sent at the time {@code sent}. */
  void succeeded(Store.Request request, long sent, List<Long> values, boolean isList) {
    Map<Long, Acknowledged> writes =
        writesByKey.computeIfAbsent(request.key(), _ -> new LinkedHashMap<>());
    if (request.verb() != Store.Verb.READ) {
      writes.put(request.value(), new Acknowledged(sent, now()));
    } else if (areValuesUnique
        && request.isOfWorkload()
        && (isList
            ? isWrongList(request.key(), writes, sent, values)
            : isWrongValue(writes, sent, values))) {
      truth.met("a wrong answer to ", request);
    }
  }

  private static boolean isWrongList(
      String key, Map<Long, Acknowledged> writes, long sent, List<Long> values) {
    // The application's rule says nothing about values that no client sent.
    return (!key.equals(Store.ORDERS) && values.contains(Store.CORRUPT_VALUE))
        || values.stream().filter(writes::containsKey).distinct().count()
            < values.stream().filter(writes::containsKey).count()
        || writes.entrySet().stream()
            .anyMatch(
                write -> write.getValue().received() < sent && !values.contains(write.getKey()));
  }

  private static boolean isWrongValue(
      Map<Long, Acknowledged> writes, long sent, List<Long> values) {
    Acknowledged seen = values.isEmpty() ? new Acknowledged(0, 0) : writes.get(values.getLast());
    return seen == null
        ? values.getLast() == Store.CORRUPT_VALUE
        : writes.values().stream()
            .anyMatch(later -> later.sent() > seen.received() && later.received() < sent);
  }
}
