package dev.faultline.harness.system.model;

import com.google.common.collect.Sets;
import dev.faultline.checkers.Labelled;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.nemeses.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A role's replication guarantees, which determine the checks of its nodes' states.
 *
 * @param mode empty if the system does not declare it; consensus is then assumed
 * @param skipped the checks that the system opts out of
 * @param witnesses the nodes that hold no data
 * @param nonVoters the nodes that count towards no quorum
 * @param shardedBy the arguments that decide which nodes serve a request; empty if all serve all
 *     data
 */
public record Replication(
    Optional<Mode> mode,
    Set<StateCheck> skipped,
    List<String> witnesses,
    List<String> nonVoters,
    List<String> shardedBy)
    implements Ability {

  /** When a node may apply an entry. */
  public enum Mode implements Labelled {
    /** Only once it is committed, so that a position always means the same entry. */
    CONSENSUS,
    /** At once, so that a failover may discard it. */
    ASYNCHRONOUS
  }

  public Replication {
    skipped = Sets.immutableEnumSet(skipped);
  }

  /** Returns what the system file declares for {@code role} or, without one, its driver. */
  public static Replication of(RoleDescription role) {
    SystemDriver driver = role.driver();
    return role.ability(Replication.class)
        .orElseGet(() ->
            new Replication(
                Optional.empty(), Set.of(), driver.witnesses(), List.of(), driver.shardedBy()));
  }

  /** Returns whether the system declares its members, so that all unlisted ones are ordinary. */
  public boolean declaresMembers() {
    return mode.isPresent() || !witnesses.isEmpty() || !nonVoters.isEmpty();
  }

  public boolean isAsynchronous() {
    return mode.equals(Optional.of(Mode.ASYNCHRONOUS));
  }

  /** Returns whether the role must pass {@code check}, if its nodes report enough for it. */
  public boolean requires(StateCheck check) {
    boolean needsElections = check == StateCheck.ONE_LEADER || check == StateCheck.TERM_ORDER;
    return !skipped.contains(check) && !(needsElections && isAsynchronous());
  }

  /** Returns the values that {@code check} needs, and the nodes of {@code role} do not report. */
  public static List<NodeState.Field> missingFields(RoleDescription role, StateCheck check) {
    List<NodeState.Field> needed =
        switch (check) {
          case ONE_LEADER ->
              role.has(StatusReporting.class)
                  ? List.of(NodeState.Field.TERM)
                  : List.of(NodeState.Field.ROLE, NodeState.Field.TERM);
          case TERM_ORDER -> List.of(NodeState.Field.TERM);
          case HASHES -> List.of(NodeState.Field.APPLIED, NodeState.Field.HASH);
          case CATCH_UP -> List.of(NodeState.Field.APPLIED);
        };
    return needed.stream()
        .filter(field -> !role.driver().nodeStateFields().contains(field))
        .toList();
  }

  /**
   * Returns whether any majority must make progress. A leader alone is no sign of that: it may be a
   * primary that is never replaced.
   */
  public static boolean usesConsensus(RoleDescription role) {
    return of(role)
        .mode()
        .map(mode -> mode == Mode.CONSENSUS)
        .orElseGet(() ->
            role.driver().nodeStateFields().contains(NodeState.Field.TERM)
                && role.driver().nodeStateFields().contains(NodeState.Field.COMMIT));
  }
}
