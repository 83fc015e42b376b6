package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.CapabilityTable.Requirement;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.nemeses.Capability;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The manual's reference page pins the table's contents; see {@code ReferencePagesTest}. */
class CapabilityTableTest {

  @Test
  void everyCapabilityIsAvailableOnSomePlatform() {
    assertThat(CapabilityTable.ROWS.stream().flatMap(row -> row.capabilities().stream()))
        .contains(Capability.values());
  }

  /** Otherwise {@link CapabilityTable#unmet} could name a requirement that is not needed. */
  @Test
  void rowsForOnePlatformAndCapabilityDifferOnlyInTheirLinks() {
    for (Platform platform : Platform.values()) {
      for (Capability capability : Capability.values()) {
        List<List<Requirement>> alternatives =
            CapabilityTable.ROWS.stream()
                .filter(row -> row.platforms().contains(platform))
                .filter(row -> row.capabilities().contains(capability))
                .map(CapabilityTable.Row::requirements)
                .toList();
        if (alternatives.size() > 1) {
          assertThat(alternatives)
              .as("%s on %s", capability, platform)
              .containsExactly(List.of(Requirement.PROXIES), List.of(Requirement.PACKET_FILTER));
        }
      }
    }
  }

  @Test
  void theClocksOfHostsAreSetOnlyWithConsent() {
    var without =
        new CapabilityTable(
            Platform.SSH, LinkBackend.DIRECT, SystemAdapter.describe(new EtcdSystem()), false);
    var with =
        new CapabilityTable(
            Platform.SSH, LinkBackend.DIRECT, SystemAdapter.describe(new EtcdSystem()), true);

    assertThat(without.capabilities()).doesNotContain(Capability.CLOCK_SET);
    assertThat(without.unmet(Capability.CLOCK_SET)).containsExactly(Requirement.SET_CLOCKS);
    assertThat(with.capabilities()).contains(Capability.CLOCK_SET);
  }
}
