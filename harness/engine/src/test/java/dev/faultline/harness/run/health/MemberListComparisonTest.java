package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.replicas.StaleMemberList;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberListComparisonTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Each list has one letter for each member, or is null if its node does not answer. */
  private static List<StaleMemberList> compare(
      String a, String b, @Nullable String c, @Nullable String cAtTheEnd) {
    VirtualScheduler scheduler = new VirtualScheduler();
    Function<String, CompletionStage<Set<String>>> list =
        node -> {
          String members =
              switch (node) {
                case "a" -> a;
                case "b" -> b;
                default -> scheduler.nowNanos() < TIMEOUT.toNanos() ? c : cAtTheEnd;
              };
          return members == null
              ? new CompletableFuture<>()
              : CompletableFuture.completedFuture(
                  members.chars().mapToObj(Character::toString).collect(Collectors.toSet()));
        };
    CompletionStage<List<StaleMemberList>> stale =
        new MemberListComparison(scheduler, List.of("a", "b", "c"), list, TIMEOUT, () -> false)
            .findStale();
    scheduler.runUntilIdle();
    return stale.toCompletableFuture().resultNow();
  }

  @Test
  void aListThatStaysIncompleteIsStale() {
    assertThat(compare("abc", "abc", "ac", "ac"))
        .containsExactly(new StaleMemberList("c", List.of("b"), TIMEOUT.toNanos()));
  }

  @Test
  void aNodeMayBeLateOrSilent() {
    assertThat(compare("abc", "abc", "ac", "abc")).isEmpty();
    assertThat(compare("abc", "abc", "ac", null)).isEmpty();
    assertThat(compare("abc", "abc", null, null)).isEmpty();
  }

  @Test
  void followersMayListNothingAndNodesMayOmitThemselves() {
    assertThat(compare("abc", "", "", "")).isEmpty();
    assertThat(compare("bc", "ac", "ab", "ab")).isEmpty();
  }
}
