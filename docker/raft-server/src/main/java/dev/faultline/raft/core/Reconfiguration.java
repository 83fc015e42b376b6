package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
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
  private final Deque<Payload.Command> pendingChanges = new ArrayDeque<>();

  /** The members that are promoted automatically once they have caught up. */
  private List<Member> joining = List.of();

  /**
   * The index of the last entry that may hold a decision on a change. Until that entry is applied,
   * a retransmitted request is indistinguishable from a new one, and could be accepted after the
   * original was rejected.
   */
  private long decidedIndex;

  private @Nullable NodeId successor;
  private long transferDeadlineNanos;

  Reconfiguration(Replica replica, Leader leader) {
    this.replica = replica;
    this.leader = leader;
    decidedIndex = replica.log.lastIndex();
  }

  void membersChanged() {
    joining = members(MemberType.JOINING);
  }

  private List<Member> members(MemberType type) {
    return replica.configuration().members().stream()
        .filter(member -> member.type() == type)
        .toList();
  }

  /**
   * Returns whether {@code command} must not be appended now. A membership change is queued here
   * until its turn. During a leadership transfer, the leader drops other commands so that its
   * successor can catch up; their senders retry with the new leader.
   */
  boolean defers(Payload.Command command) {
    boolean change = MemberChange.isMemberChange(command.command());
    if (change) {
      pendingChanges.add(command);
    }
    return change || successor != null;
  }

  /** Starts queued changes, then completes a leadership transfer or promotes caught-up members. */
  void finishStep() {
    while (successor == null && !pendingChanges.isEmpty() && mayStartChange()) {
      Payload.Command next = pendingChanges.remove();
      if (replica.isFinished(next.id())) {
        continue; // Skip a duplicate request.
      }
      MemberChange change = MemberChange.read(next.command());
      beginTransferTo(requiredSuccessor(change));
      if (successor == null) {
        append(next.id(), change);
      }
    }
    if (successor != null) {
      if (leader.hasAll(successor) || transferDeadlineNanos <= replica.nowNanos()) {
        leader.transferLeadership(successor);
      }
      return;
    }
    for (Member member : joining) {
      if (leader.isPromotable(member.node()) && mayStartChange()) {
        var internalId = new ProposalId(replica.self(), 0, 0, 0);
        append(internalId, new MemberChange(Action.PROMOTE, member));
      }
    }
  }

  void beginTransferTo(@Nullable NodeId next) {
    if (successor == null) {
      successor = next;
      transferDeadlineNanos = replica.nowNanos() + replica.config().electionTimeout().toNanos();
    }
  }

  private boolean mayStartChange() {
    return replica.configuration().index() <= replica.appliedIndex()
        && ((leader.hasCommittedInTerm() && decidedIndex <= replica.appliedIndex())
            || !replica.keeps(Rule.COMMIT_BEFORE_RECONFIGURING));
  }

  /**
   * Returns the node to which leadership must be transferred before {@code change} can be carried
   * out, or null if no transfer is needed or possible.
   */
  private @Nullable NodeId requiredSuccessor(MemberChange change) {
    NodeId node = change.member().node();
    Member member = replica.configuration().member(node);
    if (member == null || member.since() != change.member().since()) {
      return null;
    }
    boolean isLeader = node.equals(replica.self());
    return switch (change.action()) {
      case ADD, PROMOTE, UPDATE -> null;
      case REMOVE -> isLeader ? leader.mostUpToDateVoter() : null;
      case LEAD -> !isLeader && replica.counts(node) && leader.isRecentlyActive(node) ? node : null;
    };
  }

  /** Accepts or refuses {@code change}, and appends the decision to the log. */
  private void append(ProposalId id, MemberChange change) {
    decidedIndex = leader.append(new Payload.Command(id, decide(change).toBytes()));
  }

  /**
   * Returns {@code change} either accepted, with the new membership, or refused, with the reason.
   */
  private MemberChange decide(MemberChange change) {
    Configuration current = replica.configuration();
    boolean isAddOrRemove = change.action() == Action.ADD || change.action() == Action.REMOVE;
    if (isAddOrRemove
        && current.member(change.member().node()) != null
        && !replica.keeps(Rule.NEW_DISK_IS_NEW_MEMBER)) {
      return new MemberChange(
          change.action(), null, change.member(), List.copyOf(current.members()));
    }
    Refusal refusal =
        change.action() == Action.ADD
            ? refusalToAdd(change.member(), current)
            : refusalToChangeMember(change, current);
    return refusal == null
        ? change.accepted(current, replica.log.lastIndex() + 1)
        : change.refused(refusal);
  }

  private @Nullable Refusal refusalToAdd(Member newMember, Configuration current) {
    if (current.member(newMember.node()) != null) {
      return Refusal.EXISTS;
    }
    if (replica.config().strictReconfigCheck()
        && !current.voters().stream().allMatch(leader::isRecentlyActive)) {
      return Refusal.UNHEALTHY;
    }
    return newMember.type() == MemberType.LEARNER
            && members(MemberType.LEARNER).size() >= MAX_LEARNERS
        ? Refusal.TOO_MANY_LEARNERS
        : null;
  }

  private @Nullable Refusal refusalToChangeMember(MemberChange change, Configuration current) {
    Member member = current.member(change.member().node());
    if (member == null || member.since() != change.member().since()) {
      return Refusal.NOT_FOUND;
    }
    boolean isVoter = member.type() == MemberType.VOTER;
    boolean isLeader = member.node().equals(replica.self());
    boolean isPromotable = isLeader || leader.isPromotable(member.node());
    return switch (change.action()) {
      case PROMOTE ->
          isVoter ? Refusal.NO_LEARNER : refuseUnless(isPromotable, Refusal.NOT_CAUGHT_UP);
      case REMOVE -> isVoter ? refusalToRemove(member.node(), current) : null;
      case LEAD -> isVoter ? refuseUnless(isLeader, Refusal.UNHEALTHY) : Refusal.NO_VOTER;
      case ADD, UPDATE -> null;
    };
  }

  private static @Nullable Refusal refuseUnless(boolean condition, Refusal refusal) {
    return condition ? null : refusal;
  }

  /**
   * Returns why {@code voter} cannot be removed, or null if a majority of the remaining voters is
   * responsive.
   */
  private @Nullable Refusal refusalToRemove(NodeId voter, Configuration current) {
    List<NodeId> rest = current.voters().stream().filter(other -> !other.equals(voter)).toList();
    long active = rest.stream().filter(leader::isRecentlyActive).count();
    return rest.isEmpty()
        ? Refusal.LAST_VOTER
        : refuseUnless(active > rest.size() / 2, Refusal.UNHEALTHY);
  }
}
