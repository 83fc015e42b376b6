package dev.faultline.harness.story;

import com.google.common.collect.MapMaker;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.PaxosEvent;
import dev.faultline.harness.simulation.bundled.RaftEvent;
import dev.faultline.harness.story.Story.StoryStep;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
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

/**
 * Collects the events of a run's nodes for the story of its finding. Nodes that are real processes
 * report no events.
 */
public final class NodeStory implements NodeWatch {

  /** A message that takes longer than this counts as delayed. */
  private static final long LATE_NANOS = 100_000_000;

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
  private record Channel(String from, String to, Class<?> sort, boolean hasEntries) {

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
  public void happened(NodeEvent event) {
    switch (event) {
      case NodeEvent.Sent sent -> {
        if (!hasFailure) {
          lastMessages.put(Channel.of(sent), sent);
          sentNanos.put(sent.message(), sent.nanos());
        }
      }
      case IncarnationEvent.HeardLast heard -> onLastMessage(heard);
      case NodeEvent.Ran unused -> {}
      case NodeEvent.LostTurn unused -> {}
      case NodeEvent.Called unused -> {}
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
  private void onLastMessage(IncarnationEvent.HeardLast heard) {
    int first = events.size();
    while (first > 0
        && events.get(first - 1).nanos() == heard.nanos()
        && events.get(first - 1).node().equals(heard.node())) {
      first--;
    }
    events.add(first, heard);
    long nanos = sentNanos.getOrDefault(heard.message(), heard.nanos());
    if (heard.nanos() - nanos > LATE_NANOS) {
      events.add(
          first,
          new NodeEvent.Sent(
              nanos, /* node= */ heard.peer(), /* peer= */ heard.node(), heard.message(), 0));
    }
  }

  /**
   * Returns whether the nodes reported no events, as is the case for unmodified servers and real
   * processes.
   */
  boolean isEmpty() {
    return events.isEmpty();
  }

  /**
   * Returns the steps that are relevant to {@code subject}.
   *
   * @param offsetNanos the history time that corresponds to simulator time 0
   * @param endNanos the history time at which the finding was established
   */
  List<StoryStep> steps(History history, Subject subject, long offsetNanos, long endNanos) {
    NodeSteps ofNodes =
        events.stream().anyMatch(PaxosEvent.class::isInstance)
            ? new PaxosSteps(subject)
            : new RaftSteps(subject);
    List<NodeEvent> before = until(endNanos - offsetNanos, NodeEvent.class).toList();
    List<StoryStep> steps = new ArrayList<>(ofNodes.of(before));
    if (subject.isLivenessFailure()) {
      steps.addAll(
          new StallExplainer(subject, before, endNanos - offsetNanos).of(lastMessages.values()));
    }
    for (int invocation : subject.invocations()) {
      String node = history.node(invocation);
      int completion = history.counterpart(invocation);
      if (node == null || completion < 0) {
        continue;
      }
      long askedNanos = history.timeNanos(invocation) - offsetNanos;
      long answeredNanos = history.timeNanos(completion) - offsetNanos;
      String place = Subject.place(history, invocation);
      if (place != null) {
        describeEarlierWaiter(node, place, askedNanos, answeredNanos)
            .ifPresent(text -> steps.add(new StoryStep(answeredNanos, Weight.PROOF, text)));
      }
      if (Subject.onlyReads(history, invocation) && Subject.isAnswered(history, invocation)) {
        explainEarlyRead(node, askedNanos, answeredNanos, subject).ifPresent(steps::add);
      }
    }
    return steps.stream()
        .map(step -> new StoryStep(step.nanos() + offsetNanos, step.weight(), step.text()))
        .toList();
  }

  /**
   * Explains why a read was served too early, if it was: the serving node had not confirmed the
   * read, or had not yet applied an entry that another node had. Times are in simulator time.
   */
  private Optional<StoryStep> explainEarlyRead(
      String node, long askedNanos, long answeredNanos, Subject subject) {
    Optional<IncarnationEvent.ServedRead> served =
        until(answeredNanos, IncarnationEvent.ServedRead.class)
            .filter(read -> read.nanos() >= askedNanos && read.node().equals(node))
            .min(
                Comparator.comparing(IncarnationEvent.ServedRead::confirmed)); // Unconfirmed first.
    long servedNanos = served.map(NodeEvent::nanos).orElse(answeredNanos);
    List<String> reasons = new ArrayList<>();
    served
        .filter(read -> !read.confirmed())
        .ifPresent(read ->
            reasons.add(
                read.leads()
                    ? "answers as the leader of term "
                        + read.term()
                        + ", although no majority has confirmed its leadership since the request"
                    : "answers without contacting a leader"));
    // The last relevant entry that any node had applied when the read was invoked.
    until(askedNanos, IncarnationEvent.Applied.class)
        .map(IncarnationEvent.Applied::entry)
        .filter(subject::includes)
        .max(Comparator.comparingLong(LogEntry::index))
        .filter(entry -> entry.index() > appliedIndex(node, servedNanos))
        .ifPresent(entry ->
            reasons.add(
                "has not applied "
                    + NodeSteps.entry(entry)
                    + " yet"
                    + (hadToWait(node, askedNanos, servedNanos, entry)
                        ? ", though its leader told it to wait for that"
                        : "")));
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StoryStep(servedNanos, Weight.PROOF, node + " " + String.join("; it ", reasons)));
  }

  /**
   * Returns whether every read index that a leader gave the node in this interval covered {@code
   * entry}.
   */
  private boolean hadToWait(String node, long askedNanos, long servedNanos, LogEntry entry) {
    List<RaftEvent.AllowedRead> allowed =
        until(servedNanos, RaftEvent.AllowedRead.class)
            .filter(read -> read.nanos() >= askedNanos && read.reader().equals(node))
            .toList();
    return !allowed.isEmpty() && allowed.stream().allMatch(read -> read.index() >= entry.index());
  }

  /**
   * Describes who was first in line when the node granted a lock or leadership to the queue key
   * {@code place}, if another waiter was ahead of it from request to response. Keys and leases that
   * may have ended are ignored even if they reappear in the log, since that write may have been
   * rejected.
   */
  Optional<String> describeEarlierWaiter(
      String node, String place, long askedNanos, long answeredNanos) {
    SortedMap<Long, LogEntry> applied = new TreeMap<>();
    until(answeredNanos, IncarnationEvent.Applied.class)
        .map(IncarnationEvent.Applied::entry)
        .forEach(entry -> applied.put(entry.index(), entry));
    String line = place.substring(0, place.lastIndexOf('/') + 1);
    long askedIndex = appliedIndex(node, askedNanos);
    Map<String, Long> waiting = new LinkedHashMap<>(); // Entry index by key, oldest first.
    Set<String> ended = new HashSet<>();
    for (LogEntry entry : applied.headMap(appliedIndex(node, answeredNanos) + 1).values()) {
      String key = Objects.requireNonNullElse(entry.key(), "");
      if (entry.value() == null && !key.isEmpty()) {
        ended.add(key);
        waiting.keySet().removeIf(each -> each.equals(key) || Subject.lease(each).equals(key));
      } else if (!line.isEmpty()
          && key.startsWith(line)
          && !ended.contains(key)
          && !ended.contains(Subject.lease(key))) {
        waiting.putIfAbsent(key, entry.index());
      }
      if (entry.index() >= askedIndex
          && !waiting.isEmpty()
          && waiting.keySet().iterator().next().equals(place)) {
        return Optional.empty();
      }
    }
    Long since = waiting.get(place);
    return since == null
        ? Optional.empty()
        : Optional.of(
            ("%s grants the turn to %s, waiting since entry %d, although %s has been waiting since"
                    + " entry %d")
                .formatted(
                    node,
                    place,
                    since,
                    waiting.keySet().iterator().next(),
                    waiting.values().iterator().next()));
  }

  /** Returns the events of type {@code kind} up to time {@code nanos}, in order. */
  private <E extends NodeEvent> Stream<E> until(long nanos, Class<E> kind) {
    return events.stream()
        .filter(event -> event.nanos() <= nanos)
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  private long appliedIndex(String node, long nanos) {
    long index = 0;
    for (NodeEvent event : events) {
      if (event.nanos() <= nanos && event.node().equals(node)) {
        index =
            switch (event) {
              case IncarnationEvent.Found found -> found.snapshotIndex();
              case IncarnationEvent.TookSnapshot took -> took.index();
              case IncarnationEvent.Applied applied -> applied.entry().index();
              default -> index;
            };
      }
    }
    return index;
  }
}
