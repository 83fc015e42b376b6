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
 * A system whose nodes and clients can run inside this JVM, on a single thread and in virtual time,
 * so that runs are fast and deterministic.
 *
 * <p>A system that is {@linkplain #isOnlySimulated only simulated} implements just {@code simulate}
 * and {@code simulatedClients}, besides its name and description. The methods that start and probe
 * real nodes are never called.
 */
public interface SimulatedSystem extends SystemUnderTest {

  /** The names of phantom members, which may be added to a cluster but never start. */
  List<String> PHANTOM_MEMBERS = List.of("stranger1", "stranger2");

  /**
   * Starts or restarts the node on {@code machine}, with the data that earlier incarnations left on
   * its disk.
   *
   * @throws IOException if the node refuses to start with that data
   */
  SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) throws IOException;

  /**
   * Returns clients that reach the nodes through {@code connections}. Their calls time out after
   * {@code timeout}.
   */
  ClientFactory simulatedClients(Map<String, SimulatedConnection> connections, Duration timeout);

  /** Like {@link #membership}, for simulated nodes reached through {@code connections}. */
  default Optional<Membership> simulatedMembership(
      Map<String, SimulatedConnection> connections, Duration timeout) {
    return Optional.empty();
  }

  /**
   * Like {@link #simulatedMembership}, for one of several operators who reconfigure the cluster
   * concurrently. Listing the members returns the configuration that the cluster had agreed on at
   * the time of the request, and {@link #PHANTOM_MEMBERS} can be added too.
   *
   * @param learners whether members that this operator adds stay learners until they are promoted;
   *     otherwise they become voters as soon as they have caught up
   */
  default Optional<Membership> simulatedOperator(
      Map<String, SimulatedConnection> connections, boolean learners, Duration timeout) {
    return Optional.empty();
  }

  /**
   * Returns a narrator for one run. Without one, stories show only the nodes' restarts, crashes and
   * background faults.
   */
  default Optional<Narrator> newNarrator() {
    return Optional.empty();
  }

  /** Returns the coverage points that nodes can report, each as a short description. */
  default List<String> coveragePoints() {
    return List.of();
  }

  /**
   * Returns alternative node arguments, in the syntax of a scenario, that make the system behave
   * differently. A hunt (a series of randomized simulated runs) picks one for each run. An empty
   * string means no arguments.
   */
  default List<String> variants() {
    return List.of("");
  }

  /**
   * Returns whether this system can only be simulated, and cannot run as processes or containers.
   */
  default boolean isOnlySimulated() {
    return true;
  }

  @Override
  default PeerRouting peerRouting() {
    return PeerRouting.DIRECT;
  }

  @Override
  default Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
    throw simulationOnlyException();
  }

  @Override
  default Optional<ContainerImage> image(SystemOptions options) {
    return Optional.empty();
  }

  @Override
  default Launch container(NodeAddresses node, SystemOptions options) {
    throw simulationOnlyException();
  }

  @Override
  default ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw simulationOnlyException();
  }

  @Override
  default StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw simulationOnlyException();
  }

  @Override
  default CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    throw simulationOnlyException();
  }

  private UnsupportedOperationException simulationOnlyException() {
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
