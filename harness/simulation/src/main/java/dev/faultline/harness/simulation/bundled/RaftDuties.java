package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.WatchedLife.Step;
import dev.faultline.harness.system.BrokenPromiseException;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * What one life of a Raft node must do as a leader, and not only may. A node that keeps still
 * breaks none of the paper's safety rules, and clients seldom notice while others serve them.
 *
 * <p>A leader is looked at once in each election timeout of its own clock. What it could do at one
 * look it must have done by the next, so that no write under way and no queue counts against it. A
 * node that was paused in between, or whose clock has leapt, has until one more timeout is over.
 */
final class RaftDuties {

  /**
   * A leader takes a step with each heartbeat, and five at least go into an election timeout. If
   * more than this share of one has passed, it was paused, or its clock has leapt.
   */
  private static final int GAP_SHARE = 4;

  /** How many election timeouts may pass without an answer; a sound leader waits for one. */
  private static final int UNHEARD = 2;

  /**
   * For how many looks a follower that answers may learn nothing; mostly it does with each answer.
   */
  private static final int LOOKS_WITHOUT_NEWS = 20;

  /** For how many looks a leader may leave a proposal alone; to hand over takes it one at most. */
  private static final int IDLE_LOOKS = 2;

  /** What has passed between a leader and one member, in the leader's term. */
  private static final class Follower {
    /** A node that was removed and has come back is another member. */
    final long since;

    /** When it was heard last; long ago if it never was. */
    long heardNanos = Long.MIN_VALUE / 2;

    long matchIndex;

    /** Whether the leader has spoken to it since the last look, if there was one. */
    boolean told = true;

    /**
     * How much of the leader's log it had at the last look, and how much the leader had committed.
     */
    long entries = -1;

    long committedIndex;
    int looksWithoutNews;

    Follower(long since) {
      this.since = since;
    }
  }

  private final String node;
  private final long timeoutNanos;
  private final ClusterLogs cluster;
  private final ReadWitnesses reads;
  private final Map<NodeId, Follower> followers = new HashMap<>(); // Only ever asked for one.

  private long term;

  /** Until when enough followers were heard, as far as that was worked out. */
  private long heardUntilNanos;

  private long steppedNanos;
  private long lookNanos;

  /** For how many looks it has had a proposal and nothing else to do, and how long its log was. */
  private int idleLooks;

  private long lastIndex;

  /** What the leader could commit at the last look, by the members of this entry. */
  private long committableIndex;

  private long membersIndex;

  RaftDuties(String node, Duration electionTimeout, ClusterLogs cluster, ReadWitnesses reads) {
    this.reads = reads;
    this.node = node;
    this.timeoutNanos = electionTimeout.toNanos();
    this.cluster = cluster;
  }

  /** Returns the term that the node leads, or led last. */
  long ledTerm() {
    return term;
  }

  /** Takes that the node sends {@code to} what only a leader sends. */
  void tells(NodeId to) {
    Follower follower = followers.get(to);
    if (follower != null) {
      follower.told = true;
    }
  }

  /** Takes that the node sends {@code to} a part of a snapshot, which stands for entries. */
  void tellsSnapshot(NodeId to) {
    Follower follower = followers.get(to);
    if (follower != null) {
      follower.looksWithoutNews = 0;
    }
  }

  /**
   * Takes a step after which the node leads.
   *
   * @param log what the node has in its log now
   * @param members those that the step began with
   */
  void leads(Step step, LogCopy log, Configuration members) {
    long nowNanos = step.nowNanos();
    if (step.after().term() != term) {
      term = step.after().term();
      followers.clear();
      heardUntilNanos = nowNanos + UNHEARD * timeoutNanos; // Its first moment counts as one.
      committableIndex = 0;
      idleLooks = 0;
      lookNanos = nowNanos + timeoutNanos;
    } else if (nowNanos - steppedNanos > timeoutNanos / GAP_SHARE) {
      followers.values().forEach(follower -> follower.told = true);
      lookNanos = nowNanos + timeoutNanos;
    }
    steppedNanos = nowNanos;
    for (Input input : step.inputs()) {
      if (input instanceof Input.Receive(NodeId from, RaftMessage.AppendResponse answer)
          && answer.term() == term
          && !answer.isToEarlierTerm()) {
        Follower follower = follower(from, members);
        follower.heardNanos = nowNanos;
        follower.matchIndex = Math.max(follower.matchIndex, answer.matchIndex());
      }
    }
    if (nowNanos > heardUntilNanos) {
      makesWay(nowNanos, members);
    }
    if (nowNanos >= lookNanos) {
      lookNanos = nowNanos + timeoutNanos;
      commits(step.after(), log, members);
      takesProposals(step.after());
      answersReads(step.after(), log, members);
      for (Member member : members.members()) {
        if (!member.node().name().equals(node)) {
          speaksTo(member.node(), follower(member.node(), members), step, log);
        }
      }
    }
  }

  private Follower follower(NodeId name, Configuration members) {
    Member member = members.member(name);
    Follower known = followers.get(name);
    if (known == null || (member != null && member.since() != known.since)) {
      known = new Follower(member == null ? 0 : member.since());
      followers.put(name, known);
    }
    return known;
  }

  /** A leader that no majority answers must not keep clients waiting (thesis, section 6.2). */
  private void makesWay(long nowNanos, Configuration members) {
    long heardNanos = ofMajority(members, nowNanos, follower -> follower.heardNanos);
    heardUntilNanos = Math.max(heardUntilNanos, heardNanos + UNHEARD * timeoutNanos);
    if (nowNanos > heardUntilNanos) {
      long silenceNanos = nowNanos - heardUntilNanos + UNHEARD * timeoutNanos;
      throw new BrokenPromiseException(
          ServerPromise.CHECK_QUORUM,
          "%s still leads term %d, %d ms after it last heard from a majority"
              .formatted(node, term, Duration.ofNanos(silenceNanos).toMillis()),
          about());
    }
  }

  /** A leader commits an entry of its term that a majority has told it to have (section 5.3). */
  private void commits(ConsensusStatus now, LogCopy log, Configuration members) {
    if (now.commitIndex() < committableIndex && membersIndex == members.index()) {
      throw new BrokenPromiseException(
          ServerPromise.COMMITS_WHAT_IT_CAN,
          ("%s leads term %d and has committed entry %d, though a majority has had entry %d for long;"
                  + " the next one to be committed is of %s")
              .formatted(
                  node,
                  term,
                  now.commitIndex(),
                  committableIndex,
                  now.commitIndex() + 1 < log.termBegins(term)
                      ? "an earlier term"
                      : "its own term"),
          about().withEntries(committableIndex));
    }
    long index = ofMajority(members, log.durableIndex(), follower -> follower.matchIndex);
    boolean isCommittable =
        index >= log.termBegins(term)
            && cluster.copiesOnDisk(log, index, members) >= members.quorum();
    committableIndex = isCommittable ? index : 0;
    membersIndex = members.index();
  }

  /** A client that has asked the leader itself waits for nothing but the leader. */
  private void takesProposals(ConsensusStatus now) {
    boolean isIdle =
        now.pendingProposals() > 0
            && now.appliedIndex() == now.lastLogIndex()
            && now.lastLogIndex() == lastIndex;
    idleLooks = isIdle ? idleLooks + 1 : 0;
    lastIndex = now.lastLogIndex();
    if (idleLooks > IDLE_LOOKS) {
      throw new BrokenPromiseException(
          ServerPromise.TAKES_PROPOSALS,
          ("%s leads term %d and has applied its whole log, and still has not appended %d client"
                  + " proposals")
              .formatted(node, term, now.pendingProposals()),
          about());
    }
  }

  private void answersReads(ConsensusStatus now, LogCopy log, Configuration members) {
    boolean hasCommittedInTerm = now.commitIndex() >= log.termBegins(term);
    Optional<String> unanswered = reads.unanswered(members, hasCommittedInTerm, now.appliedIndex());
    if (unanswered.isPresent()) {
      throw new BrokenPromiseException(
          ServerPromise.READS_ARE_ANSWERED,
          "%s leads term %d, a majority follows it, and %s".formatted(node, term, unanswered.get()),
          about());
    }
  }

  /** Returns the value that a majority has reached, the leader with its {@code own}. */
  private long ofMajority(Configuration members, long own, ToLongFunction<Follower> value) {
    long[] values =
        members.voters().stream()
            .mapToLong(voter ->
                voter.name().equals(node) ? own : value.applyAsLong(follower(voter, members)))
            .sorted()
            .toArray();
    return values[values.length - members.quorum()];
  }

  /** A leader tries until each member has all entries (section 5.3), also one that has no vote. */
  private void speaksTo(NodeId name, Follower follower, Step step, LogCopy log) {
    if (!follower.told) {
      throw new BrokenPromiseException(
          ServerPromise.MEMBERS_GET_ENTRIES,
          "%s leads term %d, and has sent its member %s nothing for an election timeout"
              .formatted(node, term, name),
          about().withNodes(name.name()));
    }
    follower.told = false;
    LogCopy copy = cluster.logOf(name);
    if (copy == null) {
      return; // It was added before it is started.
    }
    long entries = copy.entries.agreement(log.entries, Long.MAX_VALUE);
    boolean lacksEntries = entries == follower.entries && entries < step.after().commitIndex();
    boolean lacksCommit = copy.committedIndex() < Math.min(follower.committedIndex, entries);
    boolean answers = step.nowNanos() - follower.heardNanos <= timeoutNanos;
    follower.looksWithoutNews =
        answers && (lacksEntries || lacksCommit) ? follower.looksWithoutNews + 1 : 0;
    follower.entries = entries;
    follower.committedIndex = step.after().commitIndex();
    if (follower.looksWithoutNews >= LOOKS_WITHOUT_NEWS) {
      String missing =
          lacksEntries
              ? "it has received no entry after entry "
              : "it has not learned the commit index up to entry ";
      throw new BrokenPromiseException(
          ServerPromise.MEMBERS_GET_ENTRIES,
          "%s leads term %d, and its member %s answers, but for %d election timeouts %s%d"
              .formatted(node, term, name, LOOKS_WITHOUT_NEWS, missing, entries),
          about().withNodes(name.name()).withEntries(entries));
    }
  }

  private About about() {
    return About.NOTHING.withNodes(node).withTerms(term);
  }
}
