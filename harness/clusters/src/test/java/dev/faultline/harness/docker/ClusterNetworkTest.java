package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.Service;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterNetworkTest {

  @TempDir Path directory;

  @Test
  void otherServicesAvoidStaticAddressesAndTheGateway() throws Exception {
    Map<String, String> addresses = assign(4);
    assertThat(addresses).containsEntry("db", "10.5.0.3");
    assertThat(addresses.values())
        .containsExactlyInAnyOrder("10.5.0.1", "10.5.0.2", "10.5.0.3", "10.5.0.4", "10.5.0.5");
  }

  @Test
  void aSubnetThatIsTooSmallIsRefused() {
    assertThatThrownBy(() -> assign(5)).hasMessageContaining("too small for 6 containers");
  }

  private Map<String, String> assign(int replicas) throws Exception {
    String text =
        """
        services:
          web: {image: a, scale: %d}
          db: {image: a, networks: {default: {ipv4_address: 10.5.0.3}}}
        networks: {default: {ipam: {config: [{subnet: 10.5.0.0/29, gateway: 10.5.0.6}]}}}
        """
            .formatted(replicas);
    Path file = Files.writeString(directory.resolve("compose.yaml"), text);
    Collection<Service> services = ComposeFile.read(file, List.of()).services().values();
    Service db = List.copyOf(services).getLast();
    return new ClusterNetwork("id", db.network().address().orElseThrow().subnet())
        .subnet()
        .assignAddresses(services);
  }
}
