package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanGeneratorTest {

  private static final Set<Capability> ALL = EnumSet.allOf(Capability.class);
  private static final String EVERY_KIND =
      "partition,kill,pause,slow,lossy,reset,bandwidth,slice,disconnect,clock,member,disk";

  private static PlanGenerator.Settings settings(int nodes, String kinds, int total) {
    return new PlanGenerator.Settings(
        IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList(),
        new SupportedFaults(nodes, ALL),
        Stream.of(kinds.split(",")).filter(kind -> !kind.isEmpty()).map(FaultSpec::parse).toList(),
        Duration.ofSeconds(10),
        Duration.ofSeconds(6),
        Duration.ofSeconds(total),
        false);
  }

  private static PlanGenerator.GeneratedPlan draw(long seed, PlanGenerator.Settings settings) {
    return PlanGenerator.generate(new SplittableRandom(seed), settings);
  }

  private static Duration start(FaultStep step) {
    return ((Trigger.At) step.trigger()).sinceStart();
  }

  @Test
  void theSameSeedGivesTheSamePlanAndAnotherSeedAnother() {
    PlanGenerator.Settings settings = settings(5, EVERY_KIND, 120);
    assertThat(draw(3, settings)).isEqualTo(draw(3, settings));
    assertThat(draw(3, settings)).isNotEqualTo(draw(4, settings));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  @Tag("nightly")
  void everyPlanSuitsItsClusterHoldsEveryKindAndLeavesQuietAtBothEnds(int nodes) {
    for (int total : new int[] {10, 20, 60, 300}) {
      for (long seed = 0; seed < 25; seed++) {
        PlanGenerator.Settings settings = settings(nodes, EVERY_KIND, total);
        PlanGenerator.GeneratedPlan drawn = draw(seed, settings);
        drawn.plan().check(settings.nodes(), settings.supported());
        assertThat(drawn.omitted()).isEmpty();
        assertThat(drawn.plan().kinds())
            .containsExactlyInAnyOrderElementsOf(
                settings.kinds().stream().map(FaultSpec::kind).toList());
        for (FaultStep step : drawn.plan().steps()) {
          assertThat(start(step)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
          assertThat(start(step).plus(step.duration()))
              .isLessThanOrEqualTo(
                  settings
                      .mainPhaseDuration()
                      .minus(
                          settings
                                      .mainPhaseDuration()
                                      .dividedBy(13)
                                      .compareTo(Duration.ofSeconds(4))
                                  > 0
                              ? Duration.ofSeconds(4)
                              : settings.mainPhaseDuration().dividedBy(13)));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 7})
  void corruptionStaysOnOneMinority(int nodes) {
    Set<String> everDamaged = new HashSet<>();
    for (long seed = 0; seed < 30; seed++) {
      Set<String> damaged =
          draw(seed, settings(nodes, "corrupt,kill", 900)).plan().nodesOf(StandardFault.CORRUPT);
      assertThat(damaged).hasSize((nodes - 1) / 2);
      everDamaged.addAll(damaged);
    }
    assertThat(everDamaged).hasSize(nodes);
  }

  @Test
  void reportsTheKindsThatDoNotFit() {
    PlanGenerator.GeneratedPlan drawn = draw(1, settings(5, EVERY_KIND, 2));
    assertThat(drawn.omitted()).isNotEmpty();
    assertThat(drawn.plan().steps()).isNotEmpty();
    assertThat(drawn.omitted().size() + drawn.plan().kinds().size())
        .isEqualTo(EVERY_KIND.split(",", -1).length);
  }

  @Test
  void severalKindsOverlapNowAndThen() {
    List<FaultStep> steps = draw(1, settings(5, "partition,kill,pause", 300)).plan().steps();
    long overlaps =
        IntStream.range(1, steps.size())
            .filter(i ->
                start(steps.get(i - 1))
                        .plus(steps.get(i - 1).duration())
                        .compareTo(start(steps.get(i)))
                    > 0)
            .count();
    assertThat(overlaps).isGreaterThanOrEqualTo(5);
  }

  @Test
  void noKindsGiveAnEmptyPlan() {
    assertThat(draw(1, settings(5, "", 60)).plan()).isEqualTo(FaultPlan.EMPTY);
  }

  @Test
  void generatesNoLeaderFaultIfTheLeaderIsUnknown() {
    Set<Capability> leaderless = EnumSet.allOf(Capability.class);
    leaderless.remove(Capability.LEADER);
    PlanGenerator.Settings all = settings(5, EVERY_KIND, 300);
    PlanGenerator.Settings settings =
        new PlanGenerator.Settings(
            all.nodes(),
            new SupportedFaults(5, leaderless),
            all.kinds(),
            all.interval(),
            all.duration(),
            all.mainPhaseDuration(),
            false);
    for (long seed = 0; seed < 20; seed++) {
      draw(seed, settings).plan().check(settings.nodes(), settings.supported());
    }
  }

  @Test
  void refusesWhatTheClusterCannotSuffer() {
    PlanGenerator.Settings all = settings(5, "kill", 60);
    PlanGenerator.Settings settings =
        new PlanGenerator.Settings(
            all.nodes(),
            new SupportedFaults(5, Set.of(Capability.CUT)),
            all.kinds(),
            all.interval(),
            all.duration(),
            all.mainPhaseDuration(),
            false);
    assertThatThrownBy(() -> draw(1, settings))
        .isInstanceOf(PlanException.class)
        .hasMessage("kill needs a cluster that can kill and restart nodes; this one cannot");
  }

  private static PlanGenerator.Settings standard(int nodes, int total) {
    return new PlanGenerator.Settings(
        IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList(),
        new SupportedFaults(nodes, ALL),
        Stream.of("partition,kill,pause".split(",")).map(FaultSpec::parse).toList(),
        Duration.ofSeconds(6),
        Duration.ofSeconds(3),
        Duration.ofSeconds(total),
        false);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 7})
  void everyDefaultPlanTargetsTheLeaderAndHalvesTheCluster(int nodes) {
    for (long seed = 0; seed < 100; seed++) {
      FaultPlan plan = draw(seed, standard(nodes, 30)).plan();
      plan.check(standard(nodes, 30).nodes(), new SupportedFaults(nodes, ALL));
      assertThat(plan.steps())
          .extracting(step -> step.fault().name())
          .contains(
              "partition:isolate-leader",
              "partition:deaf-leader",
              "partition:deaf",
              "partition:lagging-leader",
              "partition:halves",
              "pause:leader",
              "kill:one",
              "kill:minority");
    }
  }

  @Test
  void thoseThatWentOnAreKilledAtOnceAndOneOfThemMeetsTheOthersAlone() {
    for (long seed = 0; seed < 100; seed++) {
      List<FaultStep> steps = draw(seed, standard(5, 30)).plan().steps();
      FaultStep halves = named(steps, "partition:halves");
      FaultStep one = named(steps, "kill:one");
      FaultStep rest = named(steps, "kill:minority");
      assertThat(halves.fault().nodes())
          .doesNotContainAnyElementsOf(one.fault().nodes())
          .doesNotContainAnyElementsOf(rest.fault().nodes());
      assertThat(one.fault().nodes()).doesNotContainAnyElementsOf(rest.fault().nodes());
      assertThat(start(one)).isEqualTo(start(rest)).isBetween(start(halves), end(halves));
      assertThat(end(one)).isBetween(end(halves), end(rest).minusSeconds(2));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void everyNodeIsReplacedOneAfterTheOther(int nodes) {
    for (long seed = 0; seed < 100; seed++) {
      PlanGenerator.Settings settings = settings(nodes, "member", 60);
      List<FaultStep> all = draw(seed, settings).plan().steps().subList(0, nodes);
      assertThat(all)
          .allSatisfy(step -> assertThat(step.fault().name()).isEqualTo("member:one"))
          .flatExtracting(step -> step.fault().nodes())
          .containsExactlyInAnyOrderElementsOf(settings.nodes());
      for (int i = 1; i < nodes; i++) {
        assertThat(end(all.get(i - 1))).isLessThan(start(all.get(i)));
      }
    }
  }

  @Test
  void aNodeThatWasDownMayHaveToLeadAnotherThatStillIs() {
    PlanGenerator.Settings kills = settings(5, "kill", 30);
    PlanGenerator.Settings takingTurns =
        new PlanGenerator.Settings(
            kills.nodes(),
            kills.supported(),
            kills.kinds(),
            kills.interval(),
            kills.duration(),
            kills.mainPhaseDuration(),
            true);
    for (long seed = 0; seed < 100; seed++) {
      List<FaultStep> steps = draw(seed, takingTurns).plan().steps();
      List<FaultStep> both =
          steps.stream().filter(step -> step.fault().name().equals("kill:one")).limit(2).toList();
      FaultStep back = both.get(end(both.get(0)).compareTo(end(both.get(1))) < 0 ? 0 : 1);
      FaultStep away = both.get(back.equals(both.get(0)) ? 1 : 0);
      assertThat(away.fault().nodes()).doesNotContainAnyElementsOf(back.fault().nodes());
      assertThat(start(named(steps, "kill:leader"))).isBetween(end(back), end(away));
    }
  }

  private static Duration end(FaultStep step) {
    return start(step).plus(step.duration());
  }

  private static FaultStep named(List<FaultStep> steps, String fault) {
    return steps.stream()
        .filter(step -> step.fault().name().equals(fault))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void everyKindOccursAtTheRequestedRateIfFaultsCanOverlap() {
    PlanGenerator.Settings all = settings(5, "slow:one,kill:one", 600);
    PlanGenerator.Settings rare =
        new PlanGenerator.Settings(
            all.nodes(),
            all.supported(),
            all.kinds(),
            Duration.ofSeconds(20),
            Duration.ofSeconds(2),
            all.mainPhaseDuration(),
            false);
    List<FaultStep> steps = draw(1, rare).plan().steps();
    for (FaultKind kind : List.of(StandardFault.SLOW, StandardFault.KILL)) {
      assertThat(steps.stream().filter(step -> step.fault().kind().equals(kind)).count())
          .isBetween(28L, 46L);
    }
  }

  @Test
  void faultsAreNotCrowdedForTheSakeOfManyKinds() {
    PlanGenerator.Settings all = settings(5, EVERY_KIND, 600);
    PlanGenerator.Settings crowded =
        new PlanGenerator.Settings(
            all.nodes(),
            all.supported(),
            all.kinds(),
            Duration.ofSeconds(8),
            Duration.ofSeconds(4),
            all.mainPhaseDuration(),
            false);
    // One in five seconds, and a companion for every third.
    assertThat(draw(1, crowded).plan().steps()).hasSizeBetween(110, 170);
  }
}
