package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.History;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a term has one leader, and that no node returns to an earlier term. Keeps the first
 * violation of each.
 */
final class TermChecks {

  private final FindingFactory findings;
  private final boolean hasPeers;
  private final Map<Long, Observation> leaderByTerm = new HashMap<>();

  /** Each node's highest term since it last may have restarted. */
  private final Map<String, Observation> highestByNode = new HashMap<>();

  /** The highest term in which each node has led. It asked for votes, so that term was durable. */
  private final Map<String, Observation> highestLedByNode = new HashMap<>();

  private Optional<Finding> twoLeaders = Optional.empty();
  private Optional<Finding> decreasedTerm = Optional.empty();

  TermChecks(History history, boolean hasPeers) {
    this.findings = new FindingFactory(history);
    this.hasPeers = hasPeers;
  }

  Optional<Finding> twoLeaders() {
    return twoLeaders;
  }

  Optional<Finding> decreasedTerm() {
    return decreasedTerm;
  }

  /** Allows {@code node} to have lost a term that it had not yet synced. */
  void restart(String node) {
    highestByNode.remove(node);
  }

  /** Forgets all observations, because nodes may have lost their terms and votes. */
  void reset() {
    leaderByTerm.clear();
    highestByNode.clear();
    highestLedByNode.clear();
  }

  void add(Observation now) {
    StateSample sample = now.sample();
    if (!sample.isRoleConfirmed() || now.term() == 0) {
      return;
    }
    requireNotBelow(highestByNode.get(now.node()), now, "was in", "");
    // A restarted follower may still be replaying its log, but it must finish before it campaigns.
    if (hasPeers && (sample.isLeader() || sample.isCandidate())) {
      requireNotBelow(highestLedByNode.get(now.node()), now, "led", ", as leader or candidate");
    }
    if (!sample.isCandidate()) { // During a pre-vote, a node may report the term that it proposes.
      highestByNode.put(now.node(), now);
    }
    if (sample.isLeader()) {
      highestLedByNode.put(now.node(), now);
      requireSameLeader(leaderByTerm.put(now.term(), now), now);
    }
  }

  private void requireNotBelow(
      @Nullable Observation earlier, Observation now, String verb, String suffix) {
    if (decreasedTerm.isEmpty() && earlier != null && now.term() < earlier.term()) {
      String claim =
          "%s %s term %d at %s, but reported term %d at %s%s"
              .formatted(
                  now.node(),
                  verb,
                  earlier.term(),
                  findings.timeOf(earlier.event()),
                  now.term(),
                  findings.timeOf(now.event()),
                  suffix);
      decreasedTerm =
          Optional.of(
              findings
                  .violation(
                      ReplicaAnomaly.DECREASED_TERM, "", () -> claim, earlier.event(), now.event())
                  .with(About.NOTHING.withNodes(now.node()).withTerms(now.term(), earlier.term())));
    }
  }

  private void requireSameLeader(@Nullable Observation earlier, Observation now) {
    if (twoLeaders.isEmpty() && earlier != null && !earlier.node().equals(now.node())) {
      String claim =
          "%s led term %d at %s, and so did %s at %s"
              .formatted(
                  earlier.node(),
                  now.term(),
                  findings.timeOf(earlier.event()),
                  now.node(),
                  findings.timeOf(now.event()));
      twoLeaders =
          Optional.of(
              findings
                  .violation(
                      ReplicaAnomaly.TWO_LEADERS, "", () -> claim, earlier.event(), now.event())
                  .with(About.NOTHING.withNodes(earlier.node(), now.node()).withTerms(now.term())));
    }
  }
}
