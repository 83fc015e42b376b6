package dev.faultline.checkers.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The answers of {@code nodes} to one query of their status.
 *
 * @param nonMembers the nodes that were not queried because they are being replaced, each with a
 *     sentence that says so
 * @param defect a programming error that one of the queries threw
 */
public record StatusPoll(
    List<String> nodes,
    List<Status> answers,
    Map<String, String> nonMembers,
    Optional<String> defect) {

  /** The leader of a follower that does not report who that is. */
  public static final String UNNAMED = "?";

  /**
   * The answer of one node. Values that it does not report are empty or 0.
   *
   * @param isState whether {@code applied} is from its state, which may start at 0 and skip entries
   */
  public record Status(
      String node,
      String leader,
      String role,
      long term,
      long commit,
      Optional<Long> applied,
      boolean isState) {

    public boolean leads() {
      return node.equals(leader);
    }

    String describe() {
      return node
          + ": "
          + (role.isEmpty() ? (leads() ? "leader" : "not the leader") : role)
          + (term > 0 ? " in term " + term : "")
          + applied.map(position -> ", at position " + position).orElse("");
    }
  }

  /** Returns the node that claims leadership in the highest term. */
  public Optional<Status> leader() {
    return answers.stream().filter(Status::leads).max(Comparator.comparingLong(Status::term));
  }

  /** Leaves out the {@code damaged} nodes, but keeps the answer of one that is the only leader. */
  public StatusPoll without(Set<String> damaged) {
    boolean hasOtherLeader =
        answers.stream().anyMatch(each -> each.leads() && !damaged.contains(each.node));
    return new StatusPoll(
        nodes.stream().filter(node -> !damaged.contains(node)).toList(),
        answers.stream()
            .filter(each -> !damaged.contains(each.node) || (each.leads() && !hasOtherLeader))
            .toList(),
        nonMembers,
        defect);
  }

  public Positions positions() {
    Map<String, Long> applied = new LinkedHashMap<>();
    answers.forEach(each -> each.applied.ifPresent(position -> applied.put(each.node, position)));
    return new Positions(
        applied,
        answers.stream().mapToLong(Status::commit).max().orElse(0),
        answers.stream().mapToLong(Status::term).max().orElse(0));
  }

  /** Returns what is lacking until all nodes follow one leader and have applied {@code index}. */
  public Optional<Shortfall> shortfall(long index) {
    List<String> clauses = new ArrayList<>();
    nodes.stream().filter(nonMembers::containsKey).map(nonMembers::get).forEach(clauses::add);
    List<String> silent = new ArrayList<>(nodes);
    silent.removeAll(nonMembers.keySet());
    answers.forEach(each -> silent.remove(each.node));
    if (!silent.isEmpty()) {
      clauses.add("no answer from " + String.join(", ", silent));
    }
    Set<String> named = new LinkedHashSet<>(silent);
    nodes.stream().filter(nonMembers::containsKey).forEach(named::add);
    String leader = leader().map(Status::node).orElse("");
    List<String> others =
        answers.stream()
            .filter(each -> !each.leader.equals(leader) && !each.leader.equals(UNNAMED))
            .map(Status::node)
            .toList();
    if (leader.isEmpty()) {
      clauses.add("no node leads");
    } else if (!others.isEmpty()) {
      named.add(leader);
      named.addAll(others);
      clauses.add(leader + " leads, but not for " + String.join(", ", others));
    }
    for (Status each : answers) {
      long applied = each.applied.orElse(index);
      if (!each.isState && applied < index) {
        named.add(each.node);
        clauses.add(
            String.format(
                Locale.ROOT, "%s has applied %,d of %,d entries", each.node, applied, index));
      }
    }
    Optional<Excuse> excuse =
        defect.map(error -> Excuse.Kind.CLIENT_BUG.because("the status query threw " + error));
    return Shortfall.of(clauses, named).map(each -> each.with(excuse));
  }
}
