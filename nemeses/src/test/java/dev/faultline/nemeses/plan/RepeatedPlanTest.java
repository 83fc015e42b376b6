package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed that is written down somewhere gives the plan that it gave then, to the byte. */
class RepeatedPlanTest {

  private static final Set<Capability> PACKETS =
      EnumSet.of(
          Capability.CUT,
          Capability.LOSSY,
          Capability.PACKET_DROP,
          Capability.KILL,
          Capability.PAUSE,
          Capability.LEADER);

  private final PlanJson json = new PlanJson();

  @Test
  void aPlanOfEveryKindIsDrawnAsItWas() throws IOException {
    try (InputStream stored = RepeatedPlanTest.class.getResourceAsStream("drawn-plan.json")) {
      String before =
          new String(
              Objects.requireNonNull(stored, "drawn-plan.json").readAllBytes(),
              StandardCharsets.UTF_8);
      assertThat(
              draw(
                  42,
                  5,
                  "partition,kill,pause,slow,lossy,reset,bandwidth,slice,disconnect",
                  EnumSet.allOf(Capability.class),
                  200))
          .isEqualTo(before);
      assertThat(json.write(json.read(before, "drawn-plan.json"))).isEqualTo(before);
    }
  }

  @Tag("nightly")
  @Test
  void thousandsOfPlansAreDrawnAsTheyWere() throws NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    for (int nodes = 2; nodes <= 7; nodes++) {
      for (long seed = 0; seed < 60; seed++) {
        for (int seconds : new int[] {10, 30, 120}) {
          digest(
              digest,
              draw(seed, nodes, "partition,kill,pause", EnumSet.allOf(Capability.class), seconds),
              draw(seed, nodes, "partition,kill,lossy", PACKETS, seconds),
              draw(
                  seed,
                  nodes,
                  "slow:leader,pause:majority,bandwidth,slice,reset,disconnect",
                  EnumSet.allOf(Capability.class),
                  seconds));
        }
      }
    }
    assertThat(HexFormat.of().formatHex(digest.digest()))
        .isEqualTo("5881239b6b54527b7cfc46902c5e18b728e24078ba8fe1a62f20dd46cb371cd4");
  }

  private static void digest(MessageDigest digest, String... plans) {
    for (String plan : plans) {
      digest.update(plan.getBytes(StandardCharsets.UTF_8));
    }
  }

  private String draw(
      long seed, int nodes, String faults, Set<Capability> capabilities, int seconds) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    return json.write(
        PlanGenerator.generate(
                new SplittableRandom(seed),
                new PlanGenerator.Settings(
                    names,
                    new SupportedFaults(nodes, capabilities),
                    Stream.of(faults.split(",")).map(FaultSpec::parse).toList(),
                    Duration.ofSeconds(6),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(seconds),
                    false))
            .plan());
  }
}
