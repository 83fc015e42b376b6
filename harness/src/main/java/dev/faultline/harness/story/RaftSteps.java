package dev.faultline.harness.story;

import com.google.common.collect.EvictingQueue;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.RaftEvent;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.story.Story.StoryStep.Weight;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.Promise;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.results.text.ScreenText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Produces the story steps of Raft nodes: votes, leaders and log changes. */
final class RaftSteps extends NodeSteps {

  /** The invariants that can be violated by the handling of a single message. */
  private static final Promise[] PER_MESSAGE_INVARIANTS = {
    ServerInvariant.VOTES_IF_IT_CAN,
    ServerInvariant.MAJORITY_ELECTS,
    ServerInvariant.MAJORITY_COMMITS,
    ServerInvariant.ANSWERS_LEADERS,
    ServerInvariant.COMMITTED_STAYS,
    ServerInvariant.READS_ARE_CURRENT
  };

  private static final int MAX_READS = 3;

  /** The last write shown for each key, until the key is deleted. */
  private final Map<String, String> written = new HashMap<>();

  /** The time of each node's latest start. */
  private final Map<String, Long> beginNanos = new HashMap<>();

  /** The latest read index request, by node name and request number. */
  private final Map<String, RaftEvent.AskedRead> questions = new HashMap<>();

  /** The most recent responses to read index requests. */
  private final Queue<RaftEvent.AllowedRead> allowances = EvictingQueue.create(MAX_READS);

  /** The last relevant entry that any leader has committed. */
  private @Nullable LogEntry committed;

  RaftSteps(Subject subject) {
    super(subject);
  }

  @Override
  void process(NodeEvent event) {
    switch (event) {
      case IncarnationEvent.Applied applies -> applied(applies);
      case RaftEvent.Voted voted -> vote(voted);
      case RaftEvent.PreVoted would -> {
        if (isProof(would)) {
          addProof(
              would, "grants %s a pre-vote for term %d".formatted(would.candidate(), would.term()));
        }
      }
      case RaftEvent.Led led -> {
        forget(led.node() + " is to leave");
        addStep(
            led,
            Weight.TURN,
            "leads term %d%s"
                .formatted(
                    led.term(),
                    led.voters().isEmpty()
                        ? ""
                        : ", with the votes of " + ScreenText.listed(led.voters())));
      }
      case RaftEvent.Appended appended -> append(appended);
      case RaftEvent.Cut cut ->
          addStep(
              cut,
              cut.lost().stream().anyMatch(subject::includes) ? Weight.PROOF : Weight.TURN,
              (cut.leader() == null ? "" : "follows " + cut.leader() + " and ")
                  + "discards "
                  + list(cut.lost()));
      case RaftEvent.Committed commits -> commit(commits);
      case RaftEvent.AllowedRead allowed -> allowRead(allowed);
      case RaftEvent.AnsweredEarly early -> {
        if (subject.includes(early.entry())) {
          addProof(
              early,
              "acknowledges " + entry(early.entry()) + " to its client before it is committed");
        }
      }
      case NodeEvent.Sent late when violatesPerMessageInvariant() ->
          RaftMessageText.of(late.message())
              .ifPresent(words ->
                  addProof(late, "sends %s %s, which is delayed".formatted(late.peer(), words)));
      case IncarnationEvent.HeardLast heard -> onLastMessage(heard);
      case RaftEvent.AskedToLeave asked -> {
        if (subject.isLivenessFailure() && isNew(asked.node() + " is to leave")) {
          addStep(
              asked,
              Weight.TURN,
              "is asked to remove itself, and must transfer its leadership first");
        }
      }
      case RaftEvent.AskedRead asked -> onReadRequest(asked);
      case NodeEvent.Failed failed -> {
        if (subject.violates(ServerInvariant.READS_ARE_CURRENT) && isNew("reads")) {
          allowances.forEach(this::addReadIndex);
        }
        processCommon(failed);
      }
      case NodeEvent.Began began -> {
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
  private void onLastMessage(IncarnationEvent.HeardLast heard) {
    List<String> answers =
        heard.answers().stream()
            .filter(answer ->
                answer instanceof RaftMessage.VoteResponse
                    == heard.message() instanceof RaftMessage.VoteRequest)
            .flatMap(answer -> RaftMessageText.of(answer).stream())
            .toList();
    RaftMessageText.of(heard.message())
        .filter(unused -> violatesPerMessageInvariant())
        .ifPresent(words ->
            addProof(
                heard,
                "receives from %s %s%s"
                    .formatted(
                        heard.peer(),
                        words,
                        answers.isEmpty() ? "" : "; it replies with " + answers.getFirst())));
  }

  private boolean violatesPerMessageInvariant() {
    return hasThrown() || subject.violates(PER_MESSAGE_INVARIANTS);
  }

  /**
   * Adds a step if a node reuses a request number from before its restart, since a delayed response
   * could then be matched to the wrong read.
   */
  private void onReadRequest(RaftEvent.AskedRead asked) {
    RaftEvent.AskedRead before = questions.put(asked.node() + " " + asked.token(), asked);
    long begun = beginNanos.getOrDefault(asked.node(), Long.MIN_VALUE);
    if (before != null
        && before.nanos() < begun
        && isNew("read numbers of " + asked.node() + " " + begun)) {
      addProof(
          asked,
          "asks %s for a read index with request number %d, which it also used before its restart"
              .formatted(asked.leader(), asked.token()));
    }
  }

  private void vote(RaftEvent.Voted voted) {
    String vote = "votes for " + voted.candidate() + " in term " + voted.term();
    if (!isNew(voted.node() + " " + vote)) {
      return; // This vote was already shown.
    }
    if (voted.own().compareTo(voted.candidates()) > 0) {
      addProof(
          voted,
          "%s, whose log ends with %s; its own ends with %s"
              .formatted(vote, voted.candidates(), voted.own()));
    } else if (isProof(voted)) {
      addProof(voted, vote);
      disk.voted(voted.node());
    }
  }

  private void append(RaftEvent.Appended appended) {
    LogEntry entry = appended.entry();
    // After a deletion, the same write is shown again.
    if (entry.key() != null && entry.value() == null) {
      forget("held " + written.remove(entry.key()));
    }
    if (LogEntry.MEMBERS.equals(entry.key())) {
      if (isNew("held " + entry)) {
        addStep(appended, weightOfMembers(entry), "appends " + entry(entry) + " to its log");
      }
    } else if (subject.includes(entry) && isNew("held " + effectKey(entry))) {
      if (entry.key() != null && entry.value() != null) {
        written.put(entry.key(), effectKey(entry));
      }
      addStep(appended, Weight.BACKGROUND, "appends " + entry(entry) + " to its log");
    }
  }

  /**
   * Returns the importance of a membership entry. Membership defines the majority, so it is
   * relevant to every invariant among nodes.
   */
  private Weight weightOfMembers(LogEntry entry) {
    return subject.includes(entry)
        ? Weight.PROOF
        : subject.invocations().isEmpty() ? Weight.TURN : Weight.BACKGROUND;
  }

  /**
   * Returns a key that is equal for entries with the same effect, so that only the first is shown.
   */
  private static String effectKey(LogEntry entry) {
    return entry.effect().orElse(entry.toString());
  }

  private void commit(RaftEvent.Committed commits) {
    String holders =
        switch (commits.holders().size()) {
          case 0 -> "disks of no node";
          case 1 -> "disk of " + commits.holders().getFirst();
          default -> "disks of " + ScreenText.listed(commits.holders());
        };
    for (LogEntry entry : commits.entries()) {
      if (LogEntry.MEMBERS.equals(entry.key())) {
        if (isNew("committed " + entry)) {
          addStep(
              commits,
              weightOfMembers(entry),
              "commits the membership change in entry " + entry.index());
        }
      } else if (subject.includes(entry) && isNew("committed " + effectKey(entry))) {
        committed = entry;
        boolean isNamed = subject.about().entries().contains(entry.index());
        addStep(
            commits,
            isNamed ? Weight.PROOF : Weight.BACKGROUND,
            "commits " + entry(entry) + ", which is on the " + holders);
      }
    }
  }

  /**
   * Adds the request and response for a read index. Together with the commits, they show when the
   * leader chose that index.
   */
  private void addReadIndex(RaftEvent.AllowedRead allowed) {
    RaftEvent.AskedRead asked = questions.get(allowed.reader() + " " + allowed.token());
    if (asked != null) {
      addProof(
          asked,
          "asks %s for the read index of its read %d".formatted(asked.leader(), asked.token()));
    }
    addProof(
        allowed,
        "tells %s that its read %d has to see entry %d%s"
            .formatted(
                allowed.reader(),
                allowed.token(),
                allowed.index(),
                allowed.confirmed()
                    ? ""
                    : ", although no majority has answered a heartbeat sent after that request"));
  }

  /** Adds a step for a read index below a relevant committed entry, which explains a stale read. */
  private void allowRead(RaftEvent.AllowedRead allowed) {
    allowances.add(allowed);
    if (committed != null
        && allowed.index() < committed.index()
        && !subject.invocations().isEmpty()) {
      addProof(
          allowed,
          "lets %s answer a read as of entry %d, but %s is committed"
              .formatted(allowed.reader(), allowed.index(), entry(committed)));
    }
  }
}
