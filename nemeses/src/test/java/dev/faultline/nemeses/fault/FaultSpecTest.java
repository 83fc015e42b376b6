package dev.faultline.nemeses.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FaultSpecTest {

  private static final SupportedFaults ANY =
      new SupportedFaults(5, EnumSet.allOf(Capability.class));

  @Test
  void everyNameIsReadBackAsItself() {
    assertThat(FaultSpec.names())
        .contains("partition", "partition:isolate-leader", "kill:leader", "pause:majority", "slow")
        .allSatisfy(name -> assertThat(FaultSpec.parse(name)).hasToString(name));
  }

  @Test
  void everyNameCanBeDrawnInAClusterOfFive() {
    FaultGenerator drawer =
        new FaultGenerator(new Random(1), List.of("n1", "n2", "n3", "n4", "n5"), ANY);
    for (String name : FaultSpec.names()) {
      assertThat(drawer.generate(FaultSpec.parse(name)).name()).startsWith(name);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "partitoin, partition",
    "kil, kill",
    "pause:laeder, pause:leader",
    "partition:isolate-leder, partition:isolate-leader",
    "partition:majority-ring, partition:majorities-ring"
  })
  void aSlipOfTheFingerIsAnsweredWithTheNameThatWasMeant(String written, String meant) {
    assertThatThrownBy(() -> ANY.require(FaultSpec.parse(written)))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining("'" + written + "'")
        .hasMessageContaining("did you mean '" + meant + "'?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Stop it", "", "kill leader", "-x", "stop:"})
  void anInvalidNameIsRefusedAtOnce(String written) {
    assertThatThrownBy(() -> FaultSpec.parse(written)).isInstanceOf(PlanException.class);
  }

  @Test
  void somethingFarOffGetsNoGuess() {
    assertThatThrownBy(() -> ANY.require(FaultSpec.parse("earthquake")))
        .isInstanceOf(PlanException.class)
        .hasMessage("unknown fault 'earthquake'");
  }
}
