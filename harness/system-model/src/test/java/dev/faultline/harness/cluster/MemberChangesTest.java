package dev.faultline.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.Membership;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Changes of a cluster that agrees at once, unless it is told not to; time passes when asked. */
class MemberChangesTest {

  private final Queue<Runnable> later = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();

  /** The members that the cluster has agreed on, and whether they have a vote. */
  private final Map<String, Boolean> agreed = new LinkedHashMap<>();

  private final Set<String> dead = new HashSet<>();

  /** The nodes that neither remove nor promote members, and do not forward such requests. */
  private final Set<String> followers = new HashSet<>();

  /** What is done without an answer, once each. */
  private final Set<String> unanswered = new HashSet<>();

  /** What is refused as long as it is in here. */
  private final Set<String> refused = new HashSet<>();

  /** What happens while something is done. */
  private final Map<String, Runnable> meanwhile = new HashMap<>();

  private final MemberChanges changes = of("n1", "n2", "n3");

  private MemberChanges of(String... nodes) {
    List.of(nodes).forEach(node -> agreed.put(node, true));
    return new MemberChanges(List.of(nodes), new Agreement(), new Ground(), later::add);
  }

  private void pass(int moments) {
    for (int i = 0; i < moments && !later.isEmpty(); i++) {
      later.remove().run();
    }
  }

  @Test
  void aNodeComesBackAsANewMemberThatKnowsNothing() {
    assertThat(changes.leave("n3")).isCompleted();
    assertThat(agreed).containsOnlyKeys("n1", "n2");
    assertThat(changes.isVoter("n3")).isCompletedWithValue(false);
    assertThat(changes.join("n3")).isCompleted();
    assertThat(agreed).containsEntry("n3", true);
    assertThat(changes.isFullMember("n3")).isTrue();
    assertThat(done)
        .containsExactly(
            "n3 may end",
            "remove n3",
            "erase n3",
            "add n3",
            "start n3 with [n1, n2, n3]",
            "promote n3",
            "n3 must not end");
  }

  /** The answer was lost, not the request: the removal may take effect at any later moment. */
  @Test
  void dataAreErasedOnlyOnceTheRemovalIsCertain() {
    unanswered.add("remove n3");
    refused.add("remove n3");
    CompletionStage<Void> left = changes.leave("n3");
    assertThat(left).isNotCompleted();
    CompletionStage<Void> joined = changes.join("n3");
    pass(10);
    assertThat(left).isCompletedExceptionally();
    assertThat(joined).isNotCompleted();
    assertThat(done).doesNotContain("erase n3");
    refused.clear();
    pass(2);
    assertThat(joined).isCompleted();
    assertThat(done.indexOf("erase n3")).isGreaterThan(done.lastIndexOf("remove n3"));
  }

  @Test
  void noNodeLeavesWhereNoMajorityOfTheOthersIsThere() {
    dead.add("n1");
    CompletionStage<Void> left = changes.leave("n3");
    pass(1000);
    assertThat(left).isCompletedExceptionally();
    assertThat(done).isEmpty();
    assertThat(changes.isFullMember("n3")).isTrue();
    assertThat(changes.join("n3")).isCompleted();
  }

  @Test
  void aNodeThatStaysAfterAllMustNotEnd() {
    meanwhile.put("n3 may end", () -> assertThat(changes.join("n3")).isCompleted());
    CompletionStage<Void> left = changes.leave("n3");
    pass(10);
    assertThat(left).isCompletedExceptionally();
    assertThat(done).containsExactly("n3 may end", "n3 must not end");
  }

  @Test
  void aLeaderIsAskedAboutItselfIfFollowersDoNotForward() {
    followers.addAll(List.of("n1", "n2"));
    assertThat(changes.askingAffectedNode(true).leave("n3")).isCompleted();

    CompletionStage<Void> joined = changes.join("n3");
    pass(3);
    assertThat(joined).as("a node that is no voter cannot lead").isNotCompleted();
    agreed.put("n3", true);
    pass(1);
    assertThat(joined).isCompleted();
  }

  @Test
  void eachRequestIsAnnouncedBeforeItIsSent() {
    assertThat(changes.notifying((node, request) -> done.add(request.label())).leave("n3"))
        .isCompleted();
    CompletionStage<Void> joined = changes.join("n3");
    assertThat(done).endsWith("start n3 with [n1, n2, n3]");
    pass(1);
    assertThat(joined).isCompleted();
    assertThat(done)
        .containsSubsequence(
            "member-remove", "remove n3", "member-add", "add n3", "member-promote", "promote n3");
  }

  @Test
  void noNodeStaysAlone() {
    assertThat(changes.leave("n3")).isCompleted();
    CompletionStage<Void> left = changes.leave("n2");
    pass(1000);
    assertThat(left).isCompletedExceptionally();
    assertThat(agreed).containsOnlyKeys("n1", "n2");
    assertThat(of("n1", "n2").leave("n2")).isCompleted();
  }

  @Test
  void anImpossibleRemovalDoesNotDelayARejoin() {
    assertThat(changes.leave("n3")).isCompleted();
    assertThat(changes.leave("n2")).isCompletedExceptionally();
    assertThat(changes.join("n3")).isCompleted();
  }

  @Test
  void namesTheRequestThatKeepsANodeOut() {
    refused.addAll(List.of("add n3", "promote n3"));
    assertThat(changes.leave("n3")).isCompleted();
    assertThat(changes.join("n3")).isNotCompleted();
    assertThat(changes.notMember("n3")).hasMessageContaining("'add' failed: refused");
    refused.remove("add n3");
    pass(1);
    assertThat(changes.notMember("n3")).hasMessageContaining("'promote' failed: refused");
  }

  @Test
  void oneNodeJoinsAfterTheOther() {
    MemberChanges four = of("n1", "n2", "n3", "n4");
    assertThat(four.leave("n3")).isCompleted();
    assertThat(four.leave("n2")).isCompleted();
    refused.add("promote n3");
    CompletionStage<Void> third = four.join("n3");
    CompletionStage<Void> second = four.join("n2");
    pass(10);
    assertThat(done).contains("add n3").doesNotContain("add n2");
    refused.clear();
    pass(1);
    assertThat(third).isCompleted();
    assertThat(second).isCompleted();
    assertThat(agreed).containsOnlyKeys("n1", "n2", "n3", "n4").doesNotContainValue(false);
  }

  @Test
  void aNodeThatCannotBeStartedIsNotForTheClusterToAnswerFor() {
    assertThat(changes.leave("n3")).isCompleted();
    refused.add("start n3");
    assertThat(changes.join("n3")).isCompletedExceptionally();
    refused.clear();
    assertThat(changes.join("n3")).isCompleted();
  }

  @Test
  void pendingChangesFailWhenTheClusterCloses() {
    assertThat(changes.leave("n3")).isCompleted();
    refused.add("promote n3");
    CompletionStage<Void> joined = changes.join("n3");
    changes.close();
    pass(10);
    assertThat(joined).isCompletedExceptionally();
    assertThat(later).isEmpty();
  }

  private CompletionStage<Void> act(String what, Runnable effect) {
    if (refused.contains(what) && !unanswered.contains(what)) {
      return CompletableFuture.failedFuture(new IOException("refused"));
    }
    done.add(what);
    meanwhile.getOrDefault(what, () -> {}).run();
    if (unanswered.remove(what)) {
      return CompletableFuture.failedFuture(new IOException("no answer"));
    }
    effect.run();
    return CompletableFuture.completedFuture(null);
  }

  private final class Agreement implements Membership {

    @Override
    public CompletionStage<Map<String, Boolean>> members(String through) {
      return dead.contains(through)
          ? CompletableFuture.failedFuture(new IOException(through + " is dead"))
          : CompletableFuture.completedFuture(new LinkedHashMap<>(agreed));
    }

    @Override
    public CompletionStage<Void> remove(String through, String node) {
      if (followers.contains(through)) {
        return CompletableFuture.failedFuture(new IOException("not the leader"));
      }
      return act("remove " + node, () -> agreed.remove(node));
    }

    @Override
    public CompletionStage<Void> add(String through, String node) {
      return act("add " + node, () -> agreed.put(node, false));
    }

    @Override
    public CompletionStage<Void> promote(String through, String node) {
      if (followers.contains(through)) {
        return CompletableFuture.failedFuture(new IOException("not the leader"));
      }
      return act("promote " + node, () -> agreed.put(node, true));
    }

    @Override
    public void close() {}
  }

  private final class Ground implements MemberChanges.Hosts {

    @Override
    public CompletionStage<Void> setExitAllowed(String node, boolean may) {
      return act(node + (may ? " may end" : " must not end"), () -> {});
    }

    @Override
    public CompletionStage<Void> erase(String node) {
      return act("erase " + node, () -> {});
    }

    @Override
    public CompletionStage<Void> startJoining(String node, List<String> members) {
      return refused.contains("start " + node)
          ? CompletableFuture.failedFuture(new IOException("no such program"))
          : act("start " + node + " with " + members, () -> {});
    }
  }
}
