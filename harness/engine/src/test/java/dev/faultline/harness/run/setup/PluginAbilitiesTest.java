package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.programs.EventLoopClientHost;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.VersionedSystem;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.ErrorRules;
import dev.faultline.harness.system.model.EventLoopMembership;
import dev.faultline.harness.system.model.InstalledProgram;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.results.RunResults;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A plugin gets the treatment of etcd and the bundled server by implementing the same interfaces.
 */
class PluginAbilitiesTest {

  /** A system without optional abilities. */
  public static class PlainStore implements SystemUnderTest {
    @Override
    public String name() {
      return "store";
    }

    @Override
    public String description() {
      return "a store";
    }

    @Override
    public PeerRouting peerRouting() {
      return PeerRouting.ADDRESSES;
    }

    @Override
    public boolean changesMembers() {
      return true;
    }

    @Override
    public Launch process(NodeAddresses node, SystemOptions options) {
      return Launch.of(List.of("/bin/sh"));
    }

    @Override
    public Optional<ContainerImage> image(SystemOptions options) {
      return Optional.empty();
    }

    @Override
    public Launch container(NodeAddresses node, SystemOptions options) {
      throw new UnsupportedOperationException("no node starts");
    }

    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new UnsupportedOperationException("no node starts");
    }

    @Override
    public StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
      throw new UnsupportedOperationException("no node starts");
    }

    @Override
    public CompletionStage<Long> probePeer(
        InetSocketAddress address, int payloadBytes, Duration timeout) {
      throw new UnsupportedOperationException("no node starts");
    }
  }

  /** The same system with abilities. */
  public static final class CapableStore extends PlainStore
      implements ErrorRules,
          InstalledProgram,
          EventLoopMembership,
          ProgramCounterpart,
          VersionedSystem {
    @Override
    public List<ErrorRules.Rule> errorRules() {
      return List.of(new ErrorRules.Rule("BUSY", "later", false, "busy", true, "not queued"));
    }

    @Override
    public Program program() {
      return new Program("sh", "install a shell");
    }

    @Override
    public String counterpartName() {
      return "store-server";
    }

    @Override
    public SystemUnderTest ofVersion(String version) {
      return new PlainStore() {
        @Override
        public String description() {
          return "store " + version;
        }
      };
    }

    @Override
    public ClientFactory clients(
        ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new UnsupportedOperationException("no node starts");
    }

    @Override
    public StatusProbe statusProbe(ClientLoop loop, Map<String, InetSocketAddress> endpoints) {
      throw new UnsupportedOperationException("no node starts");
    }

    @Override
    public Membership membership(
        ClientLoop loop,
        Map<String, InetSocketAddress> endpoints,
        Map<String, NodeAddresses> nodes) {
      throw new UnsupportedOperationException("no node starts");
    }
  }

  private final SystemDescription plain = SystemAdapter.describe(new PlainStore());
  private final SystemDescription capable = SystemAdapter.describe(new CapableStore());

  @Test
  void reportsHaveItsErrorRules() {
    assertThat(RunReport.errorTable(plain)).isEmpty();
    assertThat(RunReport.errorTable(capable))
        .containsExactly(
            new RunResults.ErrorRow("BUSY", "later", false, "busy", true, "not queued"));
  }

  @Test
  void itIsSimulatedWithoutThreadsAndWithMembershipChanges() {
    assertThat(EventLoopClientHost.supports(plain)).isFalse();
    assertThat(EventLoopClientHost.supports(capable)).isTrue();
    assertThat(CapabilityTable.ofSimulator(Platform.LINUX_SIMULATOR, plain))
        .contains(Capability.MEMBERS);
    assertThat(CapabilityTable.ofSimulator(Platform.LINUX_SIMULATOR, capable))
        .contains(Capability.MEMBERS);
  }

  @Test
  void errorsSuggestItsCounterpart() {
    assertThat(ProgramCounterpart.suggestionFor(plain)).isEmpty();
    assertThat(ProgramCounterpart.suggestionFor(capable)).isEqualTo(", or --system store-server");
  }

  @Test
  void usersSelectItsVersion(@TempDir Path classes) throws IOException {
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(
        services.resolve(SystemUnderTest.class.getName()), CapableStore.class.getName());
    try (URLClassLoader plugins =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      assertThat(Systems.discover(plugins).named("store:1.2").info().description())
          .isEqualTo("store 1.2");
    }
  }

  @Test
  void runsRecordTheChecksumOfItsProgram() {
    assertThat(checksums(PlainStore.class).byFile()).isEmpty();
    assertThat(checksums(CapableStore.class).byFile()).containsOnlyKeys("/bin/sh");
  }

  private static ProgramChecksums checksums(Class<? extends SystemUnderTest> system) {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.NONE
                .with(ClusterSettings.SYSTEM, system.getName())
                .with(ClusterSettings.CLUSTER, "process"));
    try (RunSetup setup = RunSetup.ofCluster(scenario, Path.of(""), List.of())) {
      return ProgramChecksums.of(setup.request());
    }
  }
}
