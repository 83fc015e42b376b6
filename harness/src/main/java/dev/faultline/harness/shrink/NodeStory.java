package dev.faultline.harness.shrink;

import com.google.common.collect.MapMaker;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.Story.StoryStep;
import dev.faultline.harness.shrink.Story.StoryStep.Weight;
import dev.faultline.harness.simulation.bundled.LifeEvent;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.PaxosEvent;
import dev.faultline.harness.simulation.bundled.RaftEvent;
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
 * Keeps what the nodes of a run did, to be told with its finding. Nodes of processes tell nothing.
 */
final class NodeStory implements NodeWatch {

  /** A message that takes longer has been held up. */
  private static final long LATE_NANOS = 100_000_000;

  private final List<NodeEvent> events = new ArrayList<>();

  /** The last message of each sort that each node sent to each other, until one of them failed. */
  private final Map<Channel, NodeEvent.Sent> lastWords = new LinkedHashMap<>();

  /** When each message was sent that may still arrive. */
  private final Map<Object, Long> sentNanos = new MapMaker().weakKeys().makeMap();

  private boolean hasFailure;

  /** Heartbeats go on where entries do not, and so are of another sort. */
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
   * Keeps {@code event}. What messages mean is told by other events, but for the last ones before a
   * node fails.
   */
  @Override
  public void happened(NodeEvent event) {
    switch (event) {
      case NodeEvent.Sent sent -> {
        if (!hasFailure) {
          lastWords.put(Channel.of(sent), sent);
          sentNanos.put(sent.message(), sent.nanos());
        }
      }
      case LifeEvent.HeardLast heard -> hear(heard);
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

  /** A message stands before what the node has made of it, and is told of only after that. */
  private void hear(LifeEvent.HeardLast heard) {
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

  /** Tells whether the nodes have told nothing, as released servers and processes do. */
  boolean isSilent() {
    return events.isEmpty();
  }

  /**
   * Returns the steps that matter to {@code subject}.
   *
   * @param offsetNanos what the run's clock shows when the world's shows nothing
   * @param endNanos when the finding was certain, by the run's clock
   */
  List<StoryStep> steps(History history, Subject subject, long offsetNanos, long endNanos) {
    NodeSteps ofNodes =
        events.stream().anyMatch(PaxosEvent.class::isInstance)
            ? new PaxosSteps(subject)
            : new RaftSteps(subject);
    List<NodeEvent> before = until(endNanos - offsetNanos, NodeEvent.class).toList();
    List<StoryStep> steps = new ArrayList<>(ofNodes.of(before));
    if (subject.waits()) {
      steps.addAll(new Standstill(subject, before, endNanos - offsetNanos).of(lastWords.values()));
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
        whoWaitedLonger(node, place, askedNanos, answeredNanos)
            .ifPresent(text -> steps.add(new StoryStep(answeredNanos, Weight.PROOF, text)));
      }
      if (Subject.onlyReads(history, invocation) && Subject.isAnswered(history, invocation)) {
        whyTooEarly(node, askedNanos, answeredNanos, subject).ifPresent(steps::add);
      }
    }
    return steps.stream()
        .map(step -> new StoryStep(step.nanos() + offsetNanos, step.weight(), step.text()))
        .toList();
  }

  /**
   * Says why a read came too early, if it did: the node that answered it had not asked whether it
   * may, or had not applied yet what another node had. Times are the world's.
   */
  private Optional<StoryStep> whyTooEarly(
      String node, long askedNanos, long answeredNanos, Subject subject) {
    Optional<LifeEvent.ServedRead> served =
        until(answeredNanos, LifeEvent.ServedRead.class)
            .filter(read -> read.nanos() >= askedNanos && read.node().equals(node))
            .min(Comparator.comparing(LifeEvent.ServedRead::confirmed)); // The worst of them.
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
    // The last entry that the finding is about and that any node had applied when it was asked.
    until(askedNanos, LifeEvent.Applied.class)
        .map(LifeEvent.Applied::entry)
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
   * Tells whether {@code entry} had to be applied for each read that a leader allowed meanwhile.
   */
  private boolean hadToWait(String node, long askedNanos, long servedNanos, LogEntry entry) {
    List<RaftEvent.AllowedRead> allowed =
        until(servedNanos, RaftEvent.AllowedRead.class)
            .filter(read -> read.nanos() >= askedNanos && read.reader().equals(node))
            .toList();
    return !allowed.isEmpty() && allowed.stream().allMatch(read -> read.index() >= entry.index());
  }

  /**
   * Says whose turn it was when the node gave a lock or an office to {@code place}, if it was
   * another one's all the time from the question to the answer. Places and leases that may have
   * ended count no more, even if a log has them again: that may have been refused.
   */
  Optional<String> whoWaitedLonger(String node, String place, long askedNanos, long answeredNanos) {
    SortedMap<Long, LogEntry> applied = new TreeMap<>();
    until(answeredNanos, LifeEvent.Applied.class)
        .map(LifeEvent.Applied::entry)
        .forEach(entry -> applied.put(entry.index(), entry));
    String line = place.substring(0, place.lastIndexOf('/') + 1);
    long askedIndex = appliedIndex(node, askedNanos);
    Map<String, Long> waiting = new LinkedHashMap<>(); // Since which entry, the oldest first.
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

  /** Returns the events of one kind that had happened by {@code nanos}, in order. */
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
              case LifeEvent.Found found -> found.snapshotIndex();
              case LifeEvent.TookSnapshot took -> took.index();
              case LifeEvent.Applied applied -> applied.entry().index();
              default -> index;
            };
      }
    }
    return index;
  }
}
