package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.core.LocalNode.Fate;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Replaces members of a group one after the other, as the manual says: removes one, throws its disk
 * away, adds it, starts it with an empty one. Now and then it moves the leadership.
 */
final class Replacing {

  private static final long NO_MEMBER = -1;

  private enum Step {
    REMOVE,
    ADD,
    SETTLE
  }

  private final LocalGroup group;
  private final SplittableRandom random;
  private Step step = Step.REMOVE;
  private LocalNode replaced;
  private LocalNode.@Nullable Proposal proposal;
  private int count;

  /** Whether a removal was asked for: it may be agreed on at any later time, answer or not. */
  private boolean begun;

  Replacing(LocalGroup group, SplittableRandom random) {
    this.group = group;
    this.random = random;
    this.replaced = any();
  }

  private LocalNode any() {
    return group.node(1 + random.nextInt(group.nodes().size()));
  }

  /** Returns how many members were replaced. */
  int count() {
    return count;
  }

  /** Finishes what has begun; tells whether that is done. */
  boolean isDone() {
    if (!begun) {
      return true;
    }
    goOn();
    return false;
  }

  void goOn() {
    if (step == Step.SETTLE) {
      if (standing(replaced) == MemberType.VOTER) {
        count++;
        begun = false;
        step = Step.REMOVE;
        replaced = any();
      }
    } else if (proposal == null || proposal.fate() != Fate.WAITING) {
      proposal = null;
      ask(any());
    }
  }

  private @Nullable MemberType standing(LocalNode node) {
    Member member =
        group.leader().map(leader -> leader.status().members().member(node.id())).orElse(null);
    return member == null ? null : member.type();
  }

  private void ask(LocalNode node) {
    if (!node.isRunning() || node == replaced) {
      return;
    }
    if (random.nextInt(4) == 0) {
      LocalNode next = any();
      node.change(new MemberChange(Action.LEAD, next.id(), since(node, next)));
    } else if (step == Step.ADD) {
      var member = new Member(replaced.id(), 0, MemberType.JOINING, List.of());
      ask(node, new MemberChange(Action.ADD, member));
    } else if (random.nextInt(4) == 0) {
      begun = true;
      ask(node, new MemberChange(Action.REMOVE, replaced.id(), since(node, replaced)));
    }
  }

  private static long since(LocalNode asked, LocalNode about) {
    Member member = asked.status().members().member(about.id());
    return member == null ? NO_MEMBER : member.since();
  }

  /** Whatever {@code change} came to: once it is applied, the asked node knows who belongs. */
  private void ask(LocalNode node, MemberChange change) {
    proposal = node.change(change);
    proposal.onceApplied(() -> {
      boolean belongs = since(node, replaced) != NO_MEMBER;
      if (step == Step.REMOVE && !belongs) {
        step = Step.ADD;
        group.later(0, replaced::wipe);
      } else if (step == Step.ADD && belongs) {
        step = Step.SETTLE;
        group.later(0, replaced::startIfDown);
      }
    });
  }
}
