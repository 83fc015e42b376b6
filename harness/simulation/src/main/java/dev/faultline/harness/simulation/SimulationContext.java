package dev.faultline.harness.simulation;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.machine.RunCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The environment of one simulated run.
 *
 * @param scheduler the run's event loop, on which everything executes
 * @param seed the seed from which all randomness is derived
 * @param branches the points at which the run diverges from its seed
 * @param faultRates the latencies and background fault rates
 * @param events notified of nodes that exit unexpectedly
 * @param watch receives the nodes' trace events
 * @param logDirectory the directory in which each program gets a log directory
 * @param inputDirectories the directories of the system file and of test commands, which programs
 *     must be able to read wherever they are located
 * @param certificates the certificates of the nodes and clients, if they use TLS
 */
public record SimulationContext(
    VirtualScheduler scheduler,
    Seed seed,
    List<Branch> branches,
    SimulatorFaultRates faultRates,
    ClusterEvents events,
    NodeWatch watch,
    Path logDirectory,
    List<Path> inputDirectories,
    DiskSettings disks,
    Optional<RunCertificates> certificates) {

  /**
   * Returns an independent random number generator for the component {@code name}, which follows
   * the run's branches.
   */
  public RandomGenerator randomStream(String name) {
    List<Branch> forked =
        branches.stream().map(branch -> new Branch(branch.at(), branch.seed().fork(name))).toList();
    return Branch.reseedingRandom(scheduler, seed.fork(name).random(), forked);
  }
}
