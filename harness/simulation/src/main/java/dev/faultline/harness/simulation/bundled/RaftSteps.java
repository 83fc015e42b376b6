package dev.faultline.harness.simulation.bundled;

import com.google.common.collect.EvictingQueue;
import dev.faultline.checkers.Conjunctions;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.raft.core.RaftMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Produces the story steps of Raft nodes: votes, leaders and log changes. */
final class RaftSteps extends NodeSteps {

  /** The invariants that can be violated by the handling of a single message. */
  private static final SafetyInvariant[] PER_MESSAGE_INVARIANTS = {
    ServerInvariant.VOTES_IF_IT_CAN,
    ServerInvariant.MAJORITY_ELECTS,
    ServerInvariant.MAJORITY_COMMITS,
    ServerInvariant.ANSWERS_LEADERS,
    ServerInvariant.COMMITTED_STAYS,
    ServerInvariant.READS_ARE_CURRENT
  };

  private static final int MAX_SHOWN_READ_INDEXES = 3;

  /** The last write shown for each key, until the key is deleted. */
  private final Map<String, String> lastWriteByKey = new HashMap<>();

  /** The time of each node's latest start. */
  private final Map<String, Long> beginNanos = new HashMap<>();

  /** The latest read index request, by node name and request number. */
  private final Map<String, RaftEvent.RequestedReadIndex> readRequests = new HashMap<>();

  /** The most recent responses to read index requests. */
  private final Queue<RaftEvent.AllowedRead> readIndexResponses =
      EvictingQueue.create(MAX_SHOWN_READ_INDEXES);

  /** The last relevant entry that any leader has committed. */
  private @Nullable LogEntry committed;

  RaftSteps(LogSubject subject) {
    super(subject);
  }

  @Override
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.Applied appliedEvent -> onApplied(appliedEvent);
      case RaftEvent.Voted voted -> onVoted(voted);
      case RaftEvent.PreVoted preVote -> {
        if (isEvidence(preVote)) {
          addEssentialStep(
              preVote,
              "granted %s a pre-vote for term %d".formatted(preVote.candidate(), preVote.term()));
        }
      }
      case RaftEvent.BecameLeader elected -> {
        unmarkSeen(elected.node() + " is to leave");
        addStep(
            elected,
            Importance.TURNING_POINT,
            "became leader of term %d%s"
                .formatted(
                    elected.term(),
                    elected.voters().isEmpty()
                        ? ""
                        : " with votes from " + Conjunctions.and(elected.voters())));
      }
      case RaftEvent.Appended appended -> onAppended(appended);
      case RaftEvent.Truncated truncation ->
          addStep(
              truncation,
              truncation.lost().stream().anyMatch(subject::includes)
                  ? Importance.ESSENTIAL
                  : Importance.TURNING_POINT,
              (truncation.leader() == null ? "" : "followed " + truncation.leader() + " and ")
                  + "truncated "
                  + describeEntries(truncation.lost()));
      case RaftEvent.Committed commitEvent -> onCommitted(commitEvent);
      case RaftEvent.AllowedRead allowed -> onReadAllowed(allowed);
      case RaftEvent.AcknowledgedEarly early -> {
        if (subject.includes(early.entry())) {
          addEssentialStep(
              early,
              "acknowledged "
                  + describeEntry(early.entry())
                  + " to its client before it was committed");
        }
      }
      case NodeEvent.Sent late when mayBeCausedBySingleMessage() ->
          RaftMessageText.of(late.message())
              .ifPresent(text ->
                  addEssentialStep(
                      late, "sent %s %s; the message was delayed".formatted(late.peer(), text)));
      case IncarnationEvent.FailedOnMessage received -> onFailedOnMessage(received);
      case RaftEvent.SelfRemovalRequested request -> {
        if (subject.isLivenessFailure() && markSeen(request.node() + " is to leave")) {
          addStep(
              request,
              Importance.TURNING_POINT,
              "was asked to remove itself, which requires a leadership transfer");
        }
      }
      case RaftEvent.RequestedReadIndex request -> onReadRequest(request);
      case NodeEvent.Failed failed -> {
        if (subject.violates(ServerInvariant.READS_ARE_CURRENT) && markSeen("reads")) {
          readIndexResponses.forEach(this::addReadIndexSteps);
        }
        processCommon(failed);
      }
      case NodeEvent.Started began -> {
        beginNanos.put(began.node(), began.nanos());
        processCommon(began);
      }
      default -> processCommon(event);
    }
  }

  /**
   * Adds a step for the last message that a node received before it failed, if handling that
   * message may be the cause.
   */
  private void onFailedOnMessage(IncarnationEvent.FailedOnMessage received) {
    List<String> replies =
        received.responses().stream()
            .filter(reply ->
                reply instanceof RaftMessage.VoteResponse
                    == received.message() instanceof RaftMessage.VoteRequest)
            .flatMap(reply -> RaftMessageText.of(reply).stream())
            .toList();
    RaftMessageText.of(received.message())
        .filter(_ -> mayBeCausedBySingleMessage())
        .ifPresent(text ->
            addEssentialStep(
                received,
                "received %s from %s%s"
                    .formatted(
                        text,
                        received.peer(),
                        replies.isEmpty() ? "" : ", and replied with " + replies.getFirst())));
  }

  private boolean mayBeCausedBySingleMessage() {
    return hasThrown() || subject.violates(PER_MESSAGE_INVARIANTS);
  }

  /**
   * Adds a step if a node reuses a request number from before its restart, since a delayed response
   * could then be matched to the wrong read.
   */
  private void onReadRequest(RaftEvent.RequestedReadIndex request) {
    RaftEvent.RequestedReadIndex before =
        readRequests.put(request.node() + " " + request.token(), request);
    long startNanos = beginNanos.getOrDefault(request.node(), Long.MIN_VALUE);
    if (before != null
        && before.nanos() < startNanos
        && markSeen("read numbers of " + request.node() + " " + startNanos)) {
      addEssentialStep(
          request,
          "sent %s read index request %d, reusing a number from before its restart"
              .formatted(request.leader(), request.token()));
    }
  }

  private void onVoted(RaftEvent.Voted voted) {
    String vote = "voted for " + voted.candidate() + " in term " + voted.term();
    if (!markSeen(voted.node() + " " + vote)) {
      return; // This vote was already shown.
    }
    if (voted.voterLogEnd().compareTo(voted.candidateLogEnd()) > 0) {
      addEssentialStep(
          voted,
          "%s, although the candidate's log ended at %s and its own at %s"
              .formatted(vote, voted.candidateLogEnd(), voted.voterLogEnd()));
    } else if (isEvidence(voted)) {
      addEssentialStep(voted, vote);
      diskSteps.onVoted(voted.node());
    }
  }

  private void onAppended(RaftEvent.Appended appended) {
    LogEntry entry = appended.entry();
    // After a deletion, the same write is shown again.
    if (entry.key() != null && entry.value() == null) {
      unmarkSeen("held " + lastWriteByKey.remove(entry.key()));
    }
    if (LogEntry.MEMBERS.equals(entry.key())) {
      if (markSeen("held " + entry)) {
        addStep(appended, importanceOfMembers(entry), "appended " + describeEntry(entry));
      }
    } else if (subject.includes(entry) && markSeen("held " + effectKey(entry))) {
      if (entry.key() != null && entry.value() != null) {
        lastWriteByKey.put(entry.key(), effectKey(entry));
      }
      addStep(appended, Importance.BACKGROUND, "appended " + describeEntry(entry));
    }
  }

  /**
   * Returns the importance of a membership entry. Membership defines the majority, so it is
   * relevant to every invariant among nodes.
   */
  private Importance importanceOfMembers(LogEntry entry) {
    return subject.includes(entry)
        ? Importance.ESSENTIAL
        : subject.invocations().isEmpty() ? Importance.TURNING_POINT : Importance.BACKGROUND;
  }

  /**
   * Returns a key that is equal for entries with the same effect, so that only the first is shown.
   */
  private static String effectKey(LogEntry entry) {
    return entry.effect().orElse(entry.toString());
  }

  private void onCommitted(RaftEvent.Committed commitEvent) {
    String holders =
        commitEvent.storedOn().isEmpty() ? "no node" : Conjunctions.and(commitEvent.storedOn());
    for (LogEntry entry : commitEvent.entries()) {
      if (LogEntry.MEMBERS.equals(entry.key())) {
        if (markSeen("committed " + entry)) {
          addStep(
              commitEvent,
              importanceOfMembers(entry),
              "committed the membership change in entry " + entry.index());
        }
      } else if (subject.includes(entry) && markSeen("committed " + effectKey(entry))) {
        committed = entry;
        boolean isNamed = subject.about().entries().contains(entry.index());
        addStep(
            commitEvent,
            isNamed ? Importance.ESSENTIAL : Importance.BACKGROUND,
            "committed " + describeEntry(entry) + ", stored on " + holders);
      }
    }
  }

  /**
   * Adds the request and response for a read index. Together with the commits, they show when the
   * leader chose that index.
   */
  private void addReadIndexSteps(RaftEvent.AllowedRead allowed) {
    RaftEvent.RequestedReadIndex request =
        readRequests.get(allowed.reader() + " " + allowed.token());
    if (request != null) {
      addEssentialStep(
          request, "sent %s read index request %d".formatted(request.leader(), request.token()));
    }
    addEssentialStep(
        allowed,
        "answered %s's request %d with read index %d%s"
            .formatted(
                allowed.reader(),
                allowed.token(),
                allowed.index(),
                allowed.confirmed()
                    ? ""
                    : ", although no majority had answered a heartbeat since the request"));
  }

  /** Adds a step for a read index below a relevant committed entry, which explains a stale read. */
  private void onReadAllowed(RaftEvent.AllowedRead allowed) {
    readIndexResponses.add(allowed);
    if (committed != null
        && allowed.index() < committed.index()
        && !subject.invocations().isEmpty()) {
      addEssentialStep(
          allowed,
          "gave %s read index %d, although %s was committed"
              .formatted(allowed.reader(), allowed.index(), describeEntry(committed)));
    }
  }
}
