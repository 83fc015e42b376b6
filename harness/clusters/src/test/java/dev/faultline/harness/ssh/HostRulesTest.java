package dev.faultline.harness.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostRulesTest {

  private final HostRules rules =
      new HostRules(
          Map.of("n1", "10.0.0.1", "n2", "10.0.0.2", "n3", "fd00::3"), Set.of(12000), Map.of());
  private final Map<Link, LinkState> states = new LinkedHashMap<>();

  @Test
  void theReceiverDropsPacketsFromOrToTheNodesPorts() {
    states.put(new Link("n2", "n1"), LinkState.CUT);
    states.put(new Link("n3", "n1"), LinkState.lossy(0.25, Duration.ofSeconds(1), Duration.ZERO));
    assertThat(rules.filterRequest("t", "n1", states, Set.of()).get(1))
        .contains(
            "ip saddr 10.0.0.2 tcp dport { 12000 } drop",
            "ip saddr 10.0.0.2 udp dport != { 12000 } udp sport { 12000 } drop",
            "ip6 saddr fd00::3 tcp dport { 12000 } numgen random mod 1000 < 250 drop");
    assertThat(rules.filterRequest("t", "n2", states, Set.of()))
        .containsExactly("filter", "add table inet t; delete table inet t");
  }

  @Test
  void observedPortsAreIncludedAndRememberedWhileANodeIsDown() {
    HostRules observed =
        rules
            .withObservedPorts(
                Map.of("n1", List.of("tcp/4369", "udp/53"), "n2", List.of("tcp/25672")))
            .withObservedPorts(Map.of("n2", List.of()));
    assertThat(observed.filterRequest("t", "n1", states, Set.of("n2")))
        .endsWith("10.0.0.2", "sport:4369 sport:12000 dport:12000 dport:25672");
  }

  @Test
  void theSenderDelaysPacketsFromOrToTheNodesPorts() {
    states.put(new Link("n1", "n2"), LinkState.slow(Duration.ofMillis(100), Duration.ofMillis(20)));
    states.put(new Link("n1", "n3"), LinkState.throttled(8_000));
    String ports = "6:sport:12000 6:dport:12000 17:sport:12000 17:dport:12000";
    assertThat(rules.shapeRequest("n1", states))
        .containsExactly(
            "shape",
            "10.0.0.2",
            "limit 100000 delay 100000us 20000us rate 100gbit",
            ports,
            "fd00::3",
            "limit 100000 delay 0us 0us rate 64000bit",
            ports);
    assertThat(rules.shapeRequest("n2", states)).containsExactly("shape");
  }
}
