package dev.faultline.nemeses.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.PlanException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SupportedFaultsTest {

  private static final Set<Capability> ALL = EnumSet.allOf(Capability.class);

  private static SupportedFaults without(int nodes, Capability... missing) {
    Set<Capability> some = EnumSet.allOf(Capability.class);
    some.removeAll(List.of(missing));
    return new SupportedFaults(nodes, some);
  }

  @ParameterizedTest
  @CsvSource({
    "partition:mute, 5, ONE_WAY",
    "partition:deaf, 5, ONE_WAY",
    "partition:drop-out, 5, PACKET_DROP",
    "partition:drop-in, 5, PACKET_DROP",
    "partition:majorities-ring, 3, ONE_WAY",
    "partition:majorities-ring, 5, CUT",
    "partition:isolate-one, 3, CUT",
    "partition:bridge, 3, CUT",
    "kill:all, 3, KILL",
    "pause:one, 3, PAUSE",
    "slow:all, 3, SLOW",
    "bandwidth:one, 3, BANDWIDTH",
    "slice:all, 3, SLICE",
    "disconnect:one, 3, DISCONNECT",
    "disk:lost-writes, 3, DISK"
  })
  void everyVariantNeedsOneThingAndIsRefusedWithoutIt(String name, int nodes, Capability needed) {
    FaultSpec spec = FaultSpec.parse(name);
    SupportedFaults bereft = without(nodes, needed);
    assertThatThrownBy(() -> bereft.require(spec))
        .isInstanceOf(PlanException.class)
        .hasMessage(
            name + " needs a cluster that can " + needed.description() + "; this one cannot");
    assertThatCode(() -> new SupportedFaults(nodes, Set.of(needed)).require(spec))
        .doesNotThrowAnyException();
  }

  @Test
  void aLeaderVariantNeedsTwoThingsAndBothAreNamed() {
    assertThatThrownBy(() ->
            without(5, Capability.ONE_WAY, Capability.LEADER)
                .require(FaultSpec.parse("partition:mute-leader")))
        .hasMessage(
            "partition:mute-leader needs a cluster that can drop messages in one direction"
                + " only and report which node is the leader; this one cannot");
  }

  @Test
  void theDiskThatStandsStillIsTheLeaders() {
    assertThatThrownBy(() ->
            without(3, Capability.DISK_STALL, Capability.LEADER)
                .require(FaultSpec.parse("disk:stall-leader")))
        .hasMessage(
            "disk:stall-leader needs a cluster that can block fsync and"
                + " report which node is the leader; this one cannot");
    Fault fault =
        new FaultGenerator(
                new SplittableRandom(1), List.of("n1", "n2", "n3"), new SupportedFaults(3, ALL))
            .generate(FaultSpec.parse("disk:stall-leader"));
    assertThat(fault.resolve("f1", List.of("n1", "n2", "n3"), "n2").diskFaultNodes())
        .containsExactly("n2");
    assertThat(fault.action().disk().syncDelay()).isEqualTo(DiskState.STALL_DELAY);
  }

  @Test
  void theRemedyNamesWhatThereIsInstead() {
    SupportedFaults packetsOnly =
        new SupportedFaults(
            3, EnumSet.of(Capability.PACKET_DROP, Capability.KILL, Capability.LEADER));
    assertThatThrownBy(() -> packetsOnly.require(FaultSpec.parse("partition:mute")))
        .isInstanceOfSatisfying(
            PlanException.class,
            e ->
                assertThat(e.remedy())
                    .endsWith("supports: partition:drop-out, partition:drop-in, kill."));
    assertThat(new SupportedFaults(3, Set.of()).names()).containsExactly("nothing");
  }

  @Test
  void aKindThatMeansNothingInSoSmallAClusterIsRefused() {
    SupportedFaults alone = new SupportedFaults(1, EnumSet.allOf(Capability.class));
    assertThat(alone.includes(FaultSpec.parse("partition"))).isFalse();
    assertThatThrownBy(() -> alone.require(FaultSpec.parse("partition")))
        .hasMessage("partition is not possible in a cluster of 1 node");
    assertThatCode(() -> alone.require(FaultSpec.parse("kill"))).doesNotThrowAnyException();
  }

  @Test
  void allButOneSparesANodeOnlyIfATargetRemains() {
    FaultSpec spec = FaultSpec.parse("kill:all-but-one");
    List<String> nodes = List.of("n1", "n2", "n3", "n4", "n5");
    Fault fault =
        new FaultGenerator(new SplittableRandom(1), nodes, new SupportedFaults(5, ALL))
            .generate(spec);
    assertThat(fault.resolve("f1", nodes, null).halted()).hasSize(4).isSubsetOf(nodes);
    assertThat(new SupportedFaults(2, ALL).includes(spec)).isFalse();
  }

  @Test
  void anUnrefinedKindIsDrawnAmongWhatTheClusterAllows() {
    Set<String> drawn = new HashSet<>();
    Set<Capability> packetsOnly = EnumSet.of(Capability.PACKET_DROP, Capability.CUT);
    for (long seed = 0; seed < 300; seed++) {
      FaultGenerator drawer =
          new FaultGenerator(
              new SplittableRandom(seed),
              List.of("n1", "n2", "n3"),
              new SupportedFaults(3, packetsOnly));
      drawn.add(drawer.generate(FaultSpec.parse("partition")).variant().label());
    }
    assertThat(drawn)
        .containsExactlyInAnyOrder(
            "isolate-one", "halves", "majority-minority", "bridge", "drop-out", "drop-in");
  }

  @Test
  void aKindOfWhichAnyVariantIsPossibleIsNotRefused() {
    assertThatCode(() ->
            new SupportedFaults(5, Set.of(Capability.PACKET_DROP))
                .require(FaultSpec.parse("partition")))
        .doesNotThrowAnyException();
    assertThat(new SupportedFaults(5, ALL).names()).contains("partition", "kill", "slow");
  }

  private static OfferedFault offered(String name, Reach reach, @Nullable String refusal) {
    return new OfferedFault(
        new CustomFault(name), "breaks something", reach, false, Optional.ofNullable(refusal));
  }

  private static final SupportedFaults WITH_OWN =
      new SupportedFaults(
          5,
          Set.of(Capability.KILL),
          List.of(
              offered("stop", Reach.NODE, null),
              offered("backup", Reach.CLUSTER, null),
              offered("freeze", Reach.NODES, "its nodes have no process")));

  @Test
  void aFaultOfAUsersOwnIsDrawnAmongTheNodesThatItCanHit() {
    List<String> nodes = List.of("n1", "n2", "n3", "n4", "n5");
    for (long seed = 0; seed < 20; seed++) {
      FaultGenerator drawer = new FaultGenerator(new SplittableRandom(seed), nodes, WITH_OWN);
      assertThat(drawer.generate(FaultSpec.parse("stop")).name()).isEqualTo("stop:one");
      assertThat(drawer.generate(FaultSpec.parse("backup")).name()).isEqualTo("backup:all");
    }
    assertThat(WITH_OWN.names()).containsSubsequence("stop", "backup").doesNotContain("freeze");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "stopp | unknown fault 'stopp'; did you mean 'stop'?",
        "freeze | freeze cannot be used here: its nodes have no process",
        "stop:minority | there is no stop:minority: stop is a fault of one node at a time",
        "stop:leader | stop:leader needs a cluster that can report which node is the leader; this one cannot"
      })
  void aFaultThatTheClusterDoesNotOfferIsRefusedByName(String written, String why) {
    assertThatThrownBy(() -> WITH_OWN.require(FaultSpec.parse(written))).hasMessage(why);
  }
}
