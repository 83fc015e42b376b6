package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The member lists of a healed cluster, in which every node is a member.
 *
 * <p>A list is stale only if it lacks the same members in every round, while a majority of the
 * nodes list all. That majority includes a follower, which rules out a system in which only the
 * leader has the list, or each node omits itself.
 *
 * @param timeoutNanos how long a node may take to update its list
 * @param rounds the list of each node that answered
 */
public record MemberLists(
    List<String> nodes, long timeoutNanos, List<Map<String, List<String>>> rounds) implements Fact {

  /** The rounds after the first, which are spread over the timeout. */
  public static final int REPETITIONS = 10;

  /** Returns whether a list may be stale, which only more rounds can show. */
  public boolean isUndecided() {
    return rounds.size() <= REPETITIONS && !alwaysIncomplete().isEmpty();
  }

  List<StaleMemberList> stale() {
    return rounds.size() > REPETITIONS ? alwaysIncomplete() : List.of();
  }

  private List<StaleMemberList> alwaysIncomplete() {
    List<StaleMemberList> lists = incomplete(rounds.getFirst());
    rounds.forEach(round -> lists.retainAll(incomplete(round)));
    return lists;
  }

  /** The result is empty unless a majority lists all nodes. */
  private List<StaleMemberList> incomplete(Map<String, List<String>> round) {
    List<StaleMemberList> lists = new ArrayList<>();
    round.forEach((node, members) -> {
      List<String> missing = nodes.stream().filter(each -> !members.contains(each)).toList();
      if (!missing.isEmpty()) {
        lists.add(new StaleMemberList(node, missing, timeoutNanos));
      }
    });
    return round.size() - lists.size() > nodes.size() / 2 ? lists : new ArrayList<>();
  }
}
