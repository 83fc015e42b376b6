package dev.faultline.checkers.replicas;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * One answer of a node about its state. Its values need not have been read atomically, so a pair of
 * them is <em>confirmed</em> only if two consecutive answers had it.
 *
 * @param role {@code leader}, {@code candidate} or {@code follower}; empty if not reported
 * @param hash empty if not reported
 * @param isRoleConfirmed whether the role and the term are confirmed
 * @param isHashConfirmed whether the applied position and the hash are confirmed
 * @param mayHaveRestarted whether the node was restarted or unreachable since its previous sample
 */
public record StateSample(
    String node,
    String role,
    OptionalLong term,
    OptionalLong commit,
    OptionalLong applied,
    String hash,
    boolean isRoleConfirmed,
    boolean isHashConfirmed,
    boolean mayHaveRestarted) {

  /** The function name of the nemesis event that holds a sample. */
  public static final String FUNCTION = "node-state";

  public boolean isLeader() {
    return role.equals("leader");
  }

  public boolean isCandidate() {
    return role.equals("candidate");
  }

  boolean hasComparableHash() {
    // Until it has loaded its data, a starting node may report position 0 with any hash.
    return isHashConfirmed && !hash.isEmpty() && applied.orElse(0) > 0;
  }

  /** Returns the form in which a history stores the sample, without what is absent or false. */
  public Json.Obj json() {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("node", Json.of(node));
    members.put("role", Json.of(role));
    term.ifPresent(value -> members.put("term", Json.of(value)));
    commit.ifPresent(value -> members.put("commit", Json.of(value)));
    applied.ifPresent(value -> members.put("applied", Json.of(value)));
    members.put("hash", Json.of(hash));
    members.put("roleChanging", Json.of(!isRoleConfirmed));
    members.put("hashChanging", Json.of(!isHashConfirmed));
    members.put("mayHaveRestarted", Json.of(mayHaveRestarted));
    members.values().removeAll(List.of(Json.of(""), Json.of(false)));
    return new Json.Obj(members);
  }

  /** Reads the form that {@link #json} returns. */
  public static StateSample of(Json stored) {
    Predicate<String> isSet = name -> Members.member(stored, name).equals(Json.of(true));
    return new StateSample(
        Members.text(stored, "node"),
        Members.text(stored, "role"),
        number(stored, "term"),
        number(stored, "commit"),
        number(stored, "applied"),
        Members.text(stored, "hash"),
        !isSet.test("roleChanging"),
        !isSet.test("hashChanging"),
        isSet.test("mayHaveRestarted"));
  }

  private static OptionalLong number(Json stored, String name) {
    return Members.member(stored, name) instanceof Json.Int(long number)
        ? OptionalLong.of(number)
        : OptionalLong.empty();
  }
}
