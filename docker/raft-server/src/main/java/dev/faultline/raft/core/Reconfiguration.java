package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.Standing;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.MemberChange.Refusal;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Rule;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles membership changes and leadership transfer on the leader (thesis, chapter 4 and section
 * 3.10).
 *
 * <p>The membership changes by one server at a time, so that any majority of the old configuration
 * overlaps any majority of the new one. This requires each change to be committed before the next
 * starts. It also requires the leader to commit an entry of its own term before its first change,
 * because an earlier leader may have started a change that this one does not know of (Ongaro,
 * raft-dev, July 2015).
 *
 * <p>A new member becomes a voter once it has caught up. Until then it counts toward no quorum, so
 * it can be added before it is started. A leader that is to be removed first transfers its
 * leadership.
 */
final class Reconfiguration {

  /** The same limit as etcd's. A learner costs the leader as much as a voter. */
  private static final int MAX_LEARNERS = 1;

  private final Replica replica;
  private final Leader leader;
  private final Deque<Payload.Command> waiting = new ArrayDeque<>();

  /** The members that are promoted automatically once they have caught up. */
  private List<Member> joining = List.of();

  /**
   * The index of the last entry that may hold a decision on a change. Until that entry is applied,
   * a retransmitted request is indistinguishable from a new one, and could be accepted after the
   * original was rejected.
   */
  private long decidedIndex;

  private @Nullable NodeId successor;
  private long handOverEndsNanos;

  Reconfiguration(Replica replica, Leader leader) {
    this.replica = replica;
    this.leader = leader;
    decidedIndex = replica.log.lastIndex();
  }

  void membersChanged() {
    joining = members(Standing.JOINING);
  }

  private List<Member> members(Standing standing) {
    return replica.configuration().members().stream()
        .filter(member -> member.standing() == standing)
        .toList();
  }

  /**
   * Returns whether {@code command} must not be appended now. A membership change is queued here
   * until its turn. During a leadership transfer, the leader drops other commands so that its
   * successor can catch up; their senders retry with the new leader.
   */
  boolean holdsBack(Payload.Command command) {
    boolean change = MemberChange.isIn(command.command());
    if (change) {
      waiting.add(command);
    }
    return change || successor != null;
  }

  void conclude() {
    while (successor == null && !waiting.isEmpty() && mayChange()) {
      Payload.Command next = waiting.remove();
      if (replica.isOver(next.id())) {
        continue; // Skip a duplicate request.
      }
      MemberChange wish = MemberChange.read(next.command());
      handOverTo(wantedSuccessor(wish));
      if (successor == null) {
        append(next.id(), wish);
      }
    }
    if (successor != null) {
      if (leader.hasAll(successor) || handOverEndsNanos <= replica.nowNanos()) {
        leader.makeWay(successor);
      }
      return;
    }
    for (Member member : joining) {
      if (leader.mayVote(member.node()) && mayChange()) {
        var ofNoClient = new ProposalId(replica.self(), 0, 0, 0);
        append(ofNoClient, new MemberChange(Action.PROMOTE, member));
      }
    }
  }

  void handOverTo(@Nullable NodeId next) {
    if (successor == null) {
      successor = next;
      handOverEndsNanos = replica.nowNanos() + replica.config().electionTimeout().toNanos();
    }
  }

  private boolean mayChange() {
    return replica.configuration().index() <= replica.appliedIndex()
        && ((leader.hasCommittedInTerm() && decidedIndex <= replica.appliedIndex())
            || !replica.keeps(Rule.CHANGE_IN_OWN_TERM));
  }

  /**
   * Returns the node to which leadership must be transferred before {@code wish} can be carried
   * out, or null if no transfer is needed or possible.
   */
  private @Nullable NodeId wantedSuccessor(MemberChange wish) {
    NodeId node = wish.member().node();
    Member member = replica.configuration().member(node);
    if (member == null || member.since() != wish.member().since()) {
      return null;
    }
    boolean leads = node.equals(replica.self());
    return switch (wish.action()) {
      case ADD, PROMOTE, UPDATE -> null;
      case REMOVE -> leads ? leader.mostAdvanced() : null;
      case LEAD -> !leads && replica.counts(node) && leader.hears(node) ? node : null;
    };
  }

  private void append(ProposalId id, MemberChange wish) {
    decidedIndex = leader.append(new Payload.Command(id, decide(wish).toBytes()));
  }

  private MemberChange decide(MemberChange wish) {
    Configuration now = replica.configuration();
    boolean replaces = wish.action() == Action.ADD || wish.action() == Action.REMOVE;
    if (replaces
        && now.member(wish.member().node()) != null
        && !replica.keeps(Rule.NEW_DISK_IS_NEW_MEMBER)) {
      return new MemberChange(wish.action(), null, wish.member(), List.copyOf(now.members()));
    }
    Refusal refusal =
        wish.action() == Action.ADD ? refusalToAdd(wish.member(), now) : refusal(wish, now);
    return refusal == null
        ? wish.accepted(now, replica.log.lastIndex() + 1)
        : wish.refused(refusal);
  }

  private @Nullable Refusal refusalToAdd(Member wanted, Configuration now) {
    if (now.member(wanted.node()) != null) {
      return Refusal.EXISTS;
    }
    if (replica.config().addsOnlyToAll() && !now.voters().stream().allMatch(leader::hears)) {
      return Refusal.UNHEALTHY;
    }
    return wanted.standing() == Standing.LEARNER && members(Standing.LEARNER).size() >= MAX_LEARNERS
        ? Refusal.TOO_MANY_LEARNERS
        : null;
  }

  private @Nullable Refusal refusal(MemberChange wish, Configuration now) {
    Member member = now.member(wish.member().node());
    if (member == null || member.since() != wish.member().since()) {
      return Refusal.NOT_FOUND;
    }
    boolean votes = member.standing() == Standing.VOTER;
    boolean leads = member.node().equals(replica.self());
    boolean mayVote = leads || leader.mayVote(member.node());
    return switch (wish.action()) {
      case PROMOTE -> votes ? Refusal.NO_LEARNER : unless(mayVote, Refusal.NOT_CAUGHT_UP);
      case REMOVE -> votes ? refusalToRemove(member.node(), now) : null;
      case LEAD -> votes ? unless(leads, Refusal.UNHEALTHY) : Refusal.NO_VOTER;
      case ADD, UPDATE -> null;
    };
  }

  private static @Nullable Refusal unless(boolean fulfilled, Refusal refusal) {
    return fulfilled ? null : refusal;
  }

  /**
   * Returns why {@code voter} cannot be removed, or null if a majority of the remaining voters is
   * responsive.
   */
  private @Nullable Refusal refusalToRemove(NodeId voter, Configuration now) {
    List<NodeId> rest = now.voters().stream().filter(other -> !other.equals(voter)).toList();
    long heard = rest.stream().filter(leader::hears).count();
    return rest.isEmpty() ? Refusal.LAST_VOTER : unless(heard > rest.size() / 2, Refusal.UNHEALTHY);
  }
}
