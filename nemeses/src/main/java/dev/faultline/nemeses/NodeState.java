package dev.faultline.nemeses;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's state in its replication protocol, which is checked throughout a run. A value that the
 * node does not report is absent. Start from {@link #UNKNOWN}, and add those that it does.
 *
 * @param term the node's current term, epoch or view, in which at most one node leads
 * @param commit the highest position in the replicated log that the node knows to be committed
 * @param applied the position of the last entry that the node has applied
 * @param hash a hash of the replicated state after exactly the entries up to {@code applied}
 */
public record NodeState(
    Optional<Role> role,
    OptionalLong term,
    OptionalLong commit,
    OptionalLong applied,
    Optional<String> hash) {

  /** The state of a node that reports nothing. */
  public static final NodeState UNKNOWN =
      new NodeState(
          Optional.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          Optional.empty());

  /** A node's part in elections. */
  public enum Role {
    LEADER,
    CANDIDATE,
    /** Any node that reports neither of the other roles, including a learner. */
    FOLLOWER
  }

  /** The values of a state. */
  public enum Field {
    ROLE,
    TERM,
    COMMIT,
    APPLIED,
    HASH;

    /** Returns the field's key in system files. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns whether the node reports the role {@code expected}. */
  public boolean is(Role expected) {
    return role.equals(Optional.of(expected));
  }

  /** Returns a copy with the given role. */
  public NodeState withRole(Role value) {
    return new NodeState(Optional.of(value), term, commit, applied, hash);
  }

  /** Returns a copy with the given term. */
  public NodeState withTerm(long value) {
    return new NodeState(role, OptionalLong.of(value), commit, applied, hash);
  }

  /** Returns a copy with the given commit position. */
  public NodeState withCommit(long value) {
    return new NodeState(role, term, OptionalLong.of(value), applied, hash);
  }

  /** Returns a copy with the given applied position. */
  public NodeState withApplied(long value) {
    return new NodeState(role, term, commit, OptionalLong.of(value), hash);
  }

  /** Returns a copy with the given hash. */
  public NodeState withHash(String value) {
    return new NodeState(role, term, commit, applied, Optional.of(value));
  }

  /** Returns a copy with the role of a node that reports only whether it {@code leads}. */
  public NodeState withLeadership(boolean leads) {
    return withRole(leads ? Role.LEADER : Role.FOLLOWER);
  }
}
