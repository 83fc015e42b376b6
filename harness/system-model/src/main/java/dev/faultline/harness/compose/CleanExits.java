package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterEvents;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what it means when a container exits on its own with code 0. A Compose file need not say
 * which services are jobs, so a job may have been taken for a node. Thread-safe.
 */
public final class CleanExits {

  private final List<String> nodes;
  private final ClusterEvents events;
  private final Set<String> finishedJobs = new HashSet<>();
  private boolean isFaultInjected;

  public CleanExits(List<String> nodes, ClusterEvents events) {
    this.nodes = nodes;
    this.events = events;
  }

  /** Records that a fault is being injected, which may be the cause of any later exit. */
  public synchronized void faultInjected() {
    isFaultInjected = true;
  }

  public synchronized boolean isFaultInjected() {
    return isFaultInjected;
  }

  /** Returns false if the exit of {@code service} is to be reported as unexpected. */
  public synchronized boolean handleCleanExit(Service service) {
    String name = service.name();
    if (!nodes.contains(name)) {
      return true;
    }
    if (service.role() == Service.Role.SERVER || finishedJobs.size() + 1 == nodes.size()) {
      return false;
    }
    if (!isFaultInjected) {
      finishedJobs.add(name);
      events.progress(
          name
              + " exited with code 0 before any fault, so it is treated as a job; leave it out of --services");
      return true;
    }
    if (service.startsAfter().isEmpty()) {
      return false; // A job that runs for this long waits for a server.
    }
    events.lost(
        name
            + " exited with code 0, and may be a job or a server. Leave a job out of --services;"
            + " give a server 'expose' or a 'healthcheck'");
    return true;
  }

  /** Returns whether {@code node} has turned out to be a job, which must not be started again. */
  public synchronized boolean isFinishedJob(String node) {
    return finishedJobs.contains(node);
  }
}
