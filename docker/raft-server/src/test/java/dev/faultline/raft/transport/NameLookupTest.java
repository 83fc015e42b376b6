package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.transport.PeerLink.NameLookup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameLookupTest {

  @Test
  void theLocalHostIsNotLookedUp() {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2380);

    assertThat(address.getHostString()).isEqualTo("localhost");
    assertThat(NameLookup.isNeeded(address)).isFalse();
    assertThat(NameLookup.lookUp(address)).isSameAs(address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void literalsNeedNoLookup(String literal) {
    var unresolved = InetSocketAddress.createUnresolved(literal, 2380);

    assertThat(NameLookup.isNeeded(unresolved)).isFalse();
    assertThat(NameLookup.lookUp(unresolved).isUnresolved()).isFalse();
  }

  @Test
  void aNameIsLookedUpForEveryAttempt() {
    assertThat(NameLookup.isNeeded(InetSocketAddress.createUnresolved("n2", 2380))).isTrue();
  }
}
