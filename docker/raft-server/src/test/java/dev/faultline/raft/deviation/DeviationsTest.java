package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Rule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeviationsTest {

  static List<Deviation> deviations() {
    return Stream.<Deviation>concat(
            Stream.of(RaftDeviation.values()), Stream.of(PaxosDeviation.values()))
        .toList();
  }

  @Test
  void namesAreUnique() {
    assertThat(deviations()).extracting(Deviation::flag).doesNotHaveDuplicates();
  }

  @Test
  void eachRuleIsBrokenByOneDeviation() {
    assertThat(RaftDeviation.values())
        .extracting(deviation -> Stream.of(Rule.values()).filter(r -> !deviation.keeps(r)).toList())
        .allSatisfy(broken -> assertThat(broken).hasSize(1))
        .doesNotHaveDuplicates()
        .hasSameSizeAs(Rule.values());
  }

  @Test
  void aNameIsFoundOrNot() {
    List<RaftDeviation> known = List.of(RaftDeviation.values());
    assertThat(Deviation.fromFlag("forget-vote", known)).contains(RaftDeviation.FORGET_VOTE);
    assertThat(Deviation.fromFlag("forget-everything", known)).isEmpty();
  }
}
