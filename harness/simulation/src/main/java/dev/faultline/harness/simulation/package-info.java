/**
 * Deterministic simulation of a cluster: the nodes run their real code on simulated machines.
 *
 * <h2>Motivation</h2>
 *
 * A run on real processes is slow, shows one interleaving of events, and cannot be reproduced. Here
 * the same server, clients, workloads, faults and checkers run on one thread, and virtual time
 * jumps from one event to the next. A run of half a minute takes milliseconds, and the same seed
 * reproduces it exactly.
 *
 * <h2>Design</h2>
 *
 * A {@link dev.faultline.harness.loop.VirtualScheduler} runs tasks one at a time. {@link
 * dev.faultline.harness.simulation.SimulatedCluster} takes the place of a cluster of processes.
 * Each of its {@linkplain dev.faultline.harness.simulation.SimulatedHost hosts} gives a node a
 * clock, a random number generator and a {@linkplain dev.faultline.raft.log.MemoryDirectory disk}
 * that loses unsynced writes in a crash. The {@linkplain
 * dev.faultline.harness.simulation.SimulatedNetwork network} delays, drops, duplicates and reorders
 * messages. Background fault rates vary from seed to seed ({@link
 * dev.faultline.harness.simulation.SimulatorFaultRates}), so a bug that needs slow disks and a
 * perfect network is found in a different run than one that needs the opposite.
 *
 * <p>The network counts the messages that each planned fault affects. If no probe confirmed the
 * fault, that count decides whether it was effective.
 *
 * <h2>Determinism</h2>
 *
 * Neither this package nor any node may use real time, unseeded randomness or threads, or depend on
 * the iteration order of a hash table.
 *
 * <p>{@code SimulatedClusterTest} and {@code SimulationArchitectureTest} enforce this.
 */
@NullMarked
package dev.faultline.harness.simulation;

import org.jspecify.annotations.NullMarked;
