package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Loopback;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Plugins that override a method by its former name must keep working. */
@SuppressWarnings("deprecation")
class DeprecatedMethodsTest {

  @Test
  void aDriverOverridesTheDefaultsOfStoreDriver() {
    StoreDriver driver =
        new StoreDriver() {
          @Override
          public Store connect(InetSocketAddress node, Duration timeout) {
            throw new UnsupportedOperationException();
          }

          @Override
          public boolean tellsStatus() {
            return true;
          }

          @Override
          public Optional<Keyspace> below(String prefix) {
            throw new IllegalStateException("below " + prefix);
          }
        };
    assertThat(driver.reportsStatus()).isTrue();
    assertThatThrownBy(() -> driver.withKeyPrefix("run/")).hasMessage("below run/");
  }

  @Test
  void aSystemOverridesTheDefaultsOfJavaSystem() {
    SystemUnderTest system =
        new JavaSystem(DeprecatedMethodsTest.class) {
          @Override
          protected List<String> arguments(NodeAddresses node) {
            return List.of();
          }

          @Override
          public boolean tellsStatus() {
            return true;
          }

          @Override
          public boolean blamesTheMachine(int exitCode) {
            return exitCode == 75;
          }
        };
    assertThat(system.reportsStatus()).isTrue();
    assertThat(system.isEnvironmentFailure(75)).isTrue();
  }

  @Test
  void aFaultOverridesTheDefaultsOfFaultProvider() {
    FaultProvider fault =
        new FaultProvider() {
          @Override
          public String description() {
            return "a fault";
          }

          @Override
          public void begin(FaultedNode node) {}

          @Override
          public void end(FaultedNode node) {}

          @Override
          public void mend(FaultedNode node) {
            throw new IllegalStateException("mend " + node.name());
          }

          @Override
          public boolean endsNodes() {
            return true;
          }
        };
    InetSocketAddress any = Loopback.at(1);
    var addresses = new NodeAddresses("n1", any, any, any, any, Map.of(), Optional.empty(), "data");
    FaultedNode node = new FaultedNode(addresses, Map.of(), true, Optional.empty());
    assertThatThrownBy(() -> fault.forceEnd(node)).hasMessage("mend n1");
    assertThat(fault.mayCrashNodes()).isTrue();
  }
}
