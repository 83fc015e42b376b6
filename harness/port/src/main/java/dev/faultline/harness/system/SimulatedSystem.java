package dev.faultline.harness.system;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A system whose nodes and clients can be made inside this JVM, in one thread and in a time that is
 * made up, so that a run takes little time and is repeated to the byte.
 *
 * <p>A system that is {@linkplain #isOnlySimulated only simulated} implements the first two methods
 * beside its name and description; those that start and ask real nodes are never called.
 */
public interface SimulatedSystem extends SystemUnderTest {

  /** Names of nodes that may be added to a cluster, and never start. */
  List<String> STRANGERS = List.of("stranger1", "stranger2");

  /**
   * Begins a life of the node on {@code machine}, with what earlier lives left on its disk.
   *
   * @throws IOException if the node refuses to start with that
   */
  SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) throws IOException;

  /** Returns clients of the nodes that {@code connections} lead to; they give up after a time. */
  ClientFactory simulatedClients(Map<String, SimulatedConnection> connections, Duration timeout);

  /**
   * Does what {@link #membership} does, for a cluster of nodes that {@code connections} lead to.
   */
  default Optional<Membership> simulatedMembership(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return Optional.empty();
  }

  /**
   * Does what {@link #simulatedMembership} does, for one of several people who change members at
   * once. What it lists is what the cluster had agreed on when it was asked, and {@link #STRANGERS}
   * can be added, too.
   *
   * @param learners whether those whom this one adds have no vote until they are promoted; else
   *     they get it as soon as they have caught up
   */
  default Optional<Membership> simulatedOperator(
      Map<String, SimulatedConnection> connections, boolean learners, Duration timeout) {
    return Optional.empty();
  }

  /** Returns the moments worth reaching that a node tells of, in a few words each. */
  default List<String> moments() {
    return List.of();
  }

  /**
   * Returns arguments for the program of every node, as a scenario has them, that make the system
   * behave in different ways: a hunt draws one of them for each run. Empty text stands for none.
   */
  default List<String> variants() {
    return List.of("");
  }

  /** Tells whether this system has no nodes that run as processes or in containers. */
  default boolean isOnlySimulated() {
    return true;
  }

  @Override
  default PeerRouting peerRouting() {
    return PeerRouting.DIRECT;
  }

  @Override
  default Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    throw onlySimulated();
  }

  @Override
  default Optional<ContainerImage> image(SystemOptions options) {
    return Optional.empty();
  }

  @Override
  default Launch container(NodeAddresses node, SystemOptions options) {
    throw onlySimulated();
  }

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw onlySimulated();
  }

  @Override
  default StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw onlySimulated();
  }

  @Override
  default CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    throw onlySimulated();
  }

  private UnsupportedOperationException onlySimulated() {
    return new UnsupportedOperationException(name() + " can only be simulated");
  }

  @Override
  default ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    Map<String, SimulatedConnection> simulated = new LinkedHashMap<>();
    endpoints.forEach((node, endpoint) -> {
      if (endpoint instanceof SimulatedConnection connection) {
        simulated.put(node, connection);
      }
    });
    return simulated.isEmpty()
        ? SystemUnderTest.super.clientsOf(endpoints, timeout)
        : simulatedClients(simulated, timeout);
  }
}
