package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.MapMaker;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.simulation.story.RecordedOperations;
import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.raft.core.RaftMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Explains a finding with the internal events of the bundled server's Raft or Paxos nodes. */
final class BundledNarrator implements Narrator {

  /** A message that takes longer than this counts as delayed. */
  private static final long DELAY_THRESHOLD_NANOS = 100_000_000;

  private final List<NodeEvent> events = new ArrayList<>();

  /** The last message of each type between each pair of nodes, up to the first node failure. */
  private final Map<Channel, NodeEvent.Sent> lastMessages = new LinkedHashMap<>();

  /** The send time of each message that may still arrive. */
  private final Map<Object, Long> sentNanos = new MapMaker().weakKeys().makeMap();

  private boolean hasFailure;

  /**
   * A sender, receiver and message type. Heartbeats count as a separate type, because they continue
   * when replication has stopped.
   */
  private record Channel(String from, String to, Class<?> messageType, boolean hasEntries) {

    static Channel of(NodeEvent.Sent sent) {
      return new Channel(
          sent.node(),
          sent.peer(),
          sent.message().getClass(),
          sent.message() instanceof RaftMessage.AppendRequest request
              && !request.entries().isEmpty());
    }
  }

  /**
   * Records {@code event}. Messages are omitted because other events describe their effects, except
   * for the last ones before a node fails.
   */
  @Override
  public void onEvent(NodeEvent event) {
    switch (event) {
      case NodeEvent.Sent sent -> {
        if (!hasFailure) {
          lastMessages.put(Channel.of(sent), sent);
          sentNanos.put(sent.message(), sent.nanos());
        }
      }
      case IncarnationEvent.FailedOnMessage received -> onFailedOnMessage(received);
      case NodeEvent.Failed failed -> {
        hasFailure = true;
        events.add(failed);
      }
      default -> events.add(event);
    }
  }

  /**
   * Inserts a received message before the events that it caused, since it is reported only after
   * them.
   */
  private void onFailedOnMessage(IncarnationEvent.FailedOnMessage received) {
    int first = events.size();
    while (first > 0
        && events.get(first - 1).nanos() == received.nanos()
        && events.get(first - 1).node().equals(received.node())) {
      first--;
    }
    events.add(first, received);
    long nanos = sentNanos.getOrDefault(received.message(), received.nanos());
    if (received.nanos() - nanos > DELAY_THRESHOLD_NANOS) {
      events.add(
          first,
          new NodeEvent.Sent(
              nanos,
              /* node= */ received.peer(),
              /* peer= */ received.node(),
              received.message(),
              0));
    }
  }

  @Override
  public List<StoryStep> steps(StorySubject story) {
    History history = story.history();
    LogSubject subject = LogSubject.of(story);
    NodeSteps nodeSteps =
        events.stream().anyMatch(PaxosEvent.class::isInstance)
            ? new PaxosSteps(subject)
            : new RaftSteps(subject);
    List<NodeEvent> before = eventsUntil(story.endNanos(), NodeEvent.class).toList();
    List<StoryStep> steps = new ArrayList<>(nodeSteps.buildSteps(before));
    if (subject.isLivenessFailure()) {
      steps.addAll(
          new StallExplainer(subject, before, story.endNanos()).explain(lastMessages.values()));
    }
    for (int invocation : subject.invocations()) {
      String node = history.node(invocation);
      int completion = history.counterpart(invocation);
      if (node == null || completion < 0) {
        continue;
      }
      long invokedNanos = story.simulatorNanos(invocation);
      long completedNanos = story.simulatorNanos(completion);
      String queueKey = RecordedOperations.queueKey(history, invocation);
      if (queueKey != null) {
        describeEarlierWaiter(node, queueKey, invokedNanos, completedNanos)
            .ifPresent(
                text -> steps.add(new StoryStep(completedNanos, Importance.ESSENTIAL, text)));
      }
      if (LogSubject.isReadOnly(history, invocation)
          && RecordedOperations.hasKnownOutcome(history, invocation)) {
        explainEarlyRead(node, invokedNanos, completedNanos, subject).ifPresent(steps::add);
      }
    }
    return steps;
  }

  /**
   * Explains why a read was served too early, if it was: the serving node had not confirmed the
   * read, or had not yet applied an entry that another node had. Times are in simulator time.
   */
  private Optional<StoryStep> explainEarlyRead(
      String node, long invokedNanos, long completedNanos, LogSubject subject) {
    Optional<IncarnationEvent.ServedRead> served =
        eventsUntil(completedNanos, IncarnationEvent.ServedRead.class)
            .filter(read -> read.nanos() >= invokedNanos && read.node().equals(node))
            .min(
                Comparator.comparing(IncarnationEvent.ServedRead::confirmed)); // Unconfirmed first.
    long servedNanos = served.map(NodeEvent::nanos).orElse(completedNanos);
    List<String> reasons = new ArrayList<>();
    served
        .filter(read -> !read.confirmed())
        .ifPresent(read ->
            reasons.add(
                read.isLeader()
                    ? "served a read as leader of term "
                        + read.term()
                        + " without confirming its leadership with a majority"
                    : "served a read without contacting the leader"));
    // The last relevant entry that any node had applied when the read was invoked.
    eventsUntil(invokedNanos, IncarnationEvent.Applied.class)
        .map(IncarnationEvent.Applied::entry)
        .filter(subject::includes)
        .max(Comparator.comparingLong(LogEntry::index))
        .filter(entry -> entry.index() > appliedIndexAt(node, servedNanos))
        .ifPresent(entry ->
            reasons.add(
                "had not yet applied "
                    + NodeSteps.describeEntry(entry)
                    + (readIndexCovered(node, invokedNanos, servedNanos, entry)
                        ? ", although the read index included it"
                        : "")));
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StoryStep(
                servedNanos, Importance.ESSENTIAL, node + " " + String.join("; it ", reasons)));
  }

  /**
   * Returns whether every read index that a leader gave the node in this interval covered {@code
   * entry}.
   */
  private boolean readIndexCovered(
      String node, long invokedNanos, long servedNanos, LogEntry entry) {
    List<RaftEvent.AllowedRead> allowed =
        eventsUntil(servedNanos, RaftEvent.AllowedRead.class)
            .filter(read -> read.nanos() >= invokedNanos && read.reader().equals(node))
            .toList();
    return !allowed.isEmpty() && allowed.stream().allMatch(read -> read.index() >= entry.index());
  }

  /**
   * Describes who was first in line when the node granted a lock or leadership to the queue key
   * {@code queueKey}, if another waiter was ahead of it from request to response. Keys and leases
   * that may have ended are ignored even if they reappear in the log, since that write may have
   * been rejected.
   */
  Optional<String> describeEarlierWaiter(
      String node, String queueKey, long invokedNanos, long completedNanos) {
    SortedMap<Long, LogEntry> applied = new TreeMap<>();
    eventsUntil(completedNanos, IncarnationEvent.Applied.class)
        .map(IncarnationEvent.Applied::entry)
        .forEach(entry -> applied.put(entry.index(), entry));
    String queuePrefix = queueKey.substring(0, queueKey.lastIndexOf('/') + 1);
    long indexAtInvocation = appliedIndexAt(node, invokedNanos);
    Map<String, Long> waiting = new LinkedHashMap<>(); // Entry index by key, oldest first.
    Set<String> ended = new HashSet<>();
    for (LogEntry entry : applied.headMap(appliedIndexAt(node, completedNanos) + 1).values()) {
      String key = Objects.requireNonNullElse(entry.key(), "");
      if (entry.value() == null && !key.isEmpty()) {
        ended.add(key);
        waiting
            .keySet()
            .removeIf(each -> each.equals(key) || RecordedOperations.lease(each).equals(key));
      } else if (!queuePrefix.isEmpty()
          && key.startsWith(queuePrefix)
          && !ended.contains(key)
          && !ended.contains(RecordedOperations.lease(key))) {
        waiting.putIfAbsent(key, entry.index());
      }
      if (entry.index() >= indexAtInvocation
          && !waiting.isEmpty()
          && waiting.keySet().iterator().next().equals(queueKey)) {
        return Optional.empty();
      }
    }
    Long since = waiting.get(queueKey);
    return since == null
        ? Optional.empty()
        : Optional.of(
            "%s chose the waiter %s, queued in entry %d, ahead of %s, queued in entry %d"
                .formatted(
                    node,
                    queueKey,
                    since,
                    waiting.keySet().iterator().next(),
                    waiting.values().iterator().next()));
  }

  /** Returns the events of type {@code kind} up to time {@code nanos}, in order. */
  private <E extends NodeEvent> Stream<E> eventsUntil(long nanos, Class<E> kind) {
    return events.stream()
        .filter(event -> event.nanos() <= nanos)
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  private long appliedIndexAt(String node, long nanos) {
    long index = 0;
    for (NodeEvent event : events) {
      if (event.nanos() <= nanos && event.node().equals(node)) {
        index =
            switch (event) {
              case IncarnationEvent.Recovered found -> found.snapshotIndex();
              case IncarnationEvent.InstalledSnapshot installed -> installed.index();
              case IncarnationEvent.Applied applied -> applied.entry().index();
              default -> index;
            };
      }
    }
    return index;
  }
}
