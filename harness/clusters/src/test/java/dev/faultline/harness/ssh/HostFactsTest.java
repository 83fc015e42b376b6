package dev.faultline.harness.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostFactsTest {

  private static final Map<String, String> NAMES = Map.of("n1", "n1 (db1)", "n2", "n2 (db2)");

  private static Map<String, String> host(String address) {
    return new LinkedHashMap<>(
        Map.of(
            "user",
            "0",
            "from",
            "10.0.0.9",
            "address",
            address,
            "boot",
            "boot-of-" + address,
            "container",
            "false",
            "taken",
            "0016,2710",
            "machine",
            "aarch64",
            "lacks",
            "ping,"));
  }

  private static HostFacts facts(Map<String, String> first) {
    Map<String, Map<String, String>> facts = new LinkedHashMap<>();
    facts.put("n1", first);
    facts.put("n2", host("10.0.0.2"));
    return new HostFacts(facts, NAMES, new Random(1));
  }

  @Test
  void allHostsHaveTheSamePort() {
    HostFacts facts = facts(host("10.0.0.1"));
    List<InetSocketAddress> clients = List.copyOf(facts.assignAddresses().values());
    assertThat(clients)
        .extracting(place -> place.getAddress().getHostAddress())
        .containsExactly("10.0.0.1", "10.0.0.2");
    int port = clients.getFirst().getPort();
    assertThat(clients).extracting(InetSocketAddress::getPort).containsOnly(port);
    assertThat(facts.assignPort()).isNotEqualTo(port);
  }

  @Test
  void suitableHostsAllowNetworkFaults() {
    assertThatCode(() -> facts(host("10.0.0.1")).checkLinks(EnumSet.of(Capability.CUT)))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "user, 1000, require root, n1 (db1)",
    "lacks, 'nft,bash,', require nft, n1 (db1)",
    "lacks, 'tc,', require tc, n1 (db1)",
    "from, 10.0.0.2, this machine is one of the hosts, --faults"
  })
  void unsuitableHostsAreRefusedForNetworkFaults(String fact, String is, String why, String where) {
    Map<String, String> host = host("10.0.0.1");
    host.put(fact, is);
    assertThatThrownBy(() -> facts(host).checkLinks(EnumSet.of(Capability.SLOW)))
        .hasMessageContainingAll(why, where);
  }

  @Test
  void clocksOfSeparateMachinesMayBeSet() {
    assertThatCode(() -> facts(host("10.0.0.1")).checkClocks("ours")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "boot, boot-of-10.0.0.2, ours, 'n2 (db2) shares its kernel, and therefore its clock, with n1'",
    "boot, ours, ours, 'n1 (db1) shares its kernel, and therefore its clock, with this machine'",
    "boot, '', ours, the boot id of n1 (db1) is unknown",
    "boot, its-own, '', the boot id of this machine is unknown",
    "container, true, ours, n1 (db1) is a container",
    "user, 1000, ours, requires root"
  })
  void aClockThatMayBeSharedIsNotSet(String fact, String value, String local, String reason) {
    Map<String, String> host = host("10.0.0.1");
    host.put(fact, value);
    assertThatThrownBy(() -> facts(host).checkClocks(local)).hasMessageContaining(reason);
  }

  @Test
  void aProgramForAnotherArchitectureIsRefused() throws Exception {
    HostFacts facts = facts(host("10.0.0.1"));
    facts.checkArchitectures(Map.of());
    facts.checkArchitectures(Map.of("aarch64", Path.of("server"), "x86_64", Path.of("other")));
    assertThatThrownBy(() -> facts.checkArchitectures(Map.of("x86_64", Path.of("server"))))
        .hasMessageContaining("server is built for x86_64, but n1 (db1) is aarch64");
  }

  @Test
  void aHostThatCannotDelayPacketsIsRefused() {
    HostFacts facts = facts(host("10.0.0.1"));
    assertThat(facts.shapingRequest("n1")).containsExactly("check_shaping", "10.0.0.2");
    assertThatThrownBy(() -> facts.checkShaping(Map.of("n1", "", "n2", "its kernel cannot")))
        .hasMessageContaining("cannot slow down the network of n2 (db2): its kernel cannot");
  }
}
