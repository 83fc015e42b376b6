package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.nemeses.NodeCondition;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Turns the random faults of a {@link ProgramCluster}'s machines and network on and off. */
final class BackgroundFaults {

  /**
   * The probability that each other node loses power together with the first one. One value is
   * chosen at random per power failure.
   */
  private static final double[] SPREAD_PROBABILITIES = {0, 0, 0.5, 1};

  private final SimulatorFaultRates configuredRates;
  private final ClientHost clientHost;
  private final Map<String, ProgramNode> nodes;
  private final RandomGenerator random;
  private SimulatorFaultRates rates;
  private boolean isStopped;

  BackgroundFaults(
      SimulationContext simulation, ClientHost clientHost, Map<String, ProgramNode> nodes) {
    this.configuredRates = simulation.faultRates();
    this.clientHost = clientHost;
    this.nodes = nodes;
    this.random = simulation.randomStream("power");
    this.rates = configuredRates.withDriftOnly();
  }

  SimulatorFaultRates rates() {
    return rates;
  }

  void start() {
    setRates(configuredRates);
  }

  void stop() {
    if (!isStopped) {
      isStopped = true;
      beginRecovery(rates.withDriftOnly());
    }
  }

  void stopMachineFaults() {
    beginRecovery(
        (isStopped ? rates : configuredRates)
            .without(
                EnumSet.of(
                    SimulatorFault.POWER_LOSS,
                    SimulatorFault.UNSYNCED_STARTUP,
                    SimulatorFault.THREAD_STALLS,
                    SimulatorFault.LOCK_STALLS,
                    SimulatorFault.ACCESS_STALLS,
                    SimulatorFault.STATIC_FIELD_RACES,
                    SimulatorFault.CRASH_AFTER_WRITE)));
  }

  private void beginRecovery(SimulatorFaultRates remaining) {
    nodes.values().forEach(node -> node.machine().beginRecovery());
    clientHost.network().halfOpenConnections().beginRecovery();
    setRates(remaining);
  }

  private void setRates(SimulatorFaultRates next) {
    rates = next;
    clientHost.links().setFaultRates(next);
    clientHost.setFaultRates(next);
    nodes.values().forEach(node -> node.machine().setFaultRates(next));
  }

  /** Returns {@code first} and, if a power failure may spread, some of the other running nodes. */
  List<String> nodesLosingPowerWith(String first) {
    double probability =
        Objects.requireNonNull(nodes.get(first)).sharesPowerFailures(rates)
            ? SPREAD_PROBABILITIES[random.nextInt(SPREAD_PROBABILITIES.length)]
            : 0;
    return nodes.entrySet().stream()
        .filter(node -> node.getKey().equals(first) || random.nextDouble() < probability)
        .filter(node -> node.getValue().condition() == NodeCondition.RUNNING)
        .map(Map.Entry::getKey)
        .toList();
  }
}
