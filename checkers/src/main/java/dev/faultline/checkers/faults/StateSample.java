package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Records;
import java.util.OptionalLong;

/**
 * One answer of a node about its state. Its values need not have been read atomically, so a pair of
 * them is <em>confirmed</em> only if two consecutive answers had it.
 *
 * @param role {@code leader}, {@code candidate} or {@code follower}; empty if not reported
 * @param hash empty if not reported
 * @param roleChanging whether the role and the term are not confirmed
 * @param hashChanging whether the applied position and the hash are not confirmed
 * @param mayHaveRestarted whether the node was restarted or unreachable since its previous sample
 */
public record StateSample(
    String node,
    String role,
    OptionalLong term,
    OptionalLong commit,
    OptionalLong applied,
    String hash,
    boolean roleChanging,
    boolean hashChanging,
    boolean mayHaveRestarted) {

  /** The function name of the nemesis event that holds a sample. */
  public static final String FUNCTION = "node-state";

  public boolean isRoleConfirmed() {
    return !roleChanging;
  }

  public boolean isLeader() {
    return role.equals("leader");
  }

  public boolean isCandidate() {
    return role.equals("candidate");
  }

  public boolean hasComparableHash() {
    // Until it has loaded its data, a starting node may report position 0 with any hash.
    return !hashChanging && !hash.isEmpty() && applied.orElse(0) > 0;
  }

  /** Returns the form in which a history stores the sample, without what is absent or false. */
  public Json.Obj json() {
    return Records.toJson(this);
  }

  /** Reads the form that {@link #json} returns. */
  public static StateSample of(Json stored) {
    return Records.read(stored, StateSample.class);
  }
}
