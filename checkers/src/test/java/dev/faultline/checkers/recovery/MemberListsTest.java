package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.Fact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberListsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Each list has one letter for each member, or is null if its node does not answer. */
  private static List<StaleMemberList> compare(
      String a, String b, @Nullable String c, @Nullable String cAtTheEnd) {
    MemberLists lists =
        new MemberLists(List.of("a", "b", "c"), TIMEOUT.toNanos(), new ArrayList<>());
    do {
      Map<String, List<String>> round = new LinkedHashMap<>();
      round.put("a", letters(a));
      round.put("b", letters(b));
      String third = lists.rounds().size() < MemberLists.REPETITIONS ? c : cAtTheEnd;
      if (third != null) {
        round.put("c", letters(third));
      }
      lists.rounds().add(round);
    } while (lists.isUndecided());
    return Fact.read(lists.json(), MemberLists.class).orElseThrow().stale();
  }

  private static List<String> letters(String members) {
    return members.chars().mapToObj(Character::toString).toList();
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
