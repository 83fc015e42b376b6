package dev.faultline.harness.ssh;

import dev.faultline.checkers.faults.DiskLoss;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.disk.DiskAgent;
import dev.faultline.harness.disk.DiskAgent.Request;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Injects disk faults on a host through a {@link DiskAgent} that runs there. Safe for use by
 * several threads.
 */
final class HostDisk {

  private final SshHost host;
  private final List<String> agentCommand;
  private final String node;
  private final ClusterEvents events;
  private Process agent;
  private DiskState state = DiskState.HEALTHY;

  /**
   * Mounts the disk.
   *
   * @param agentCommand starts the agent on the host
   * @throws IOException with a message for the user if the disk cannot be mounted
   */
  HostDisk(SshHost host, List<String> agentCommand, String node, ClusterEvents events)
      throws IOException {
    this.node = node;
    this.events = events;
    this.host = host;
    this.agentCommand = agentCommand;
    this.agent = startAgent();
  }

  private Process startAgent() throws IOException {
    Process process = host.files().startHelper(agentCommand);
    var _ = readResponse(process);
    return process;
  }

  /** Registers a start of the node. The result tells whether a disk fault caused its exit. */
  synchronized BooleanSupplier onNodeStart() throws IOException {
    String incarnation = callAgent(Request.BEGIN_INCARNATION, "");
    Process agentAtStart = agent;
    return () -> causedExit(agentAtStart, incarnation);
  }

  /**
   * Asks the agent whether the node's incarnation {@code incarnation} received an injected error.
   * If the agent has died, all I/O has failed since, so the result is true.
   */
  private synchronized boolean causedExit(Process agentAtStart, String incarnation) {
    try {
      return Boolean.parseBoolean(callAgent(agentAtStart, Request.HAD_INJECTED_ERROR, incarnation));
    } catch (IOException _) {
      return true;
    }
  }

  /** Reports that the node is down, so that unsynced writes can be discarded. */
  synchronized void onNodeExit() throws IOException {
    callAgent(Request.NODE_KILLED, "");
  }

  /** Deletes the node's files so that no power loss brings them back. The node must be down. */
  synchronized void erase() throws IOException {
    callAgent(Request.ERASE, "");
  }

  synchronized void setState(DiskState next) throws IOException {
    state = next;
    callAgent(Request.SET_STATE, DiskAgent.encode(next));
  }

  synchronized DiskState probe() throws IOException {
    return DiskAgent.decode(callAgent(Request.PROBE, ""));
  }

  /**
   * Sends a request to the agent. If the agent has exited, as after a reboot of the host, this
   * first remounts the disk in its previous state.
   */
  private String callAgent(Request request, String argument) throws IOException {
    if (!agent.isAlive()) {
      host.awaitConnection();
      host.call("unmount_disk");
      agent = startAgent();
      callAgent(agent, Request.SET_STATE, DiskAgent.encode(state));
    }
    return callAgent(agent, request, argument);
  }

  private String callAgent(Process process, Request request, String argument) throws IOException {
    process
        .getOutputStream()
        .write((request + " " + argument + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
    return readResponse(process);
  }

  private String readResponse(Process process) throws IOException {
    String reason = "the disk agent exited without an error message";
    List<DiskLoss> losses = new ArrayList<>();
    for (String line; (line = process.inputReader().readLine()) != null; ) {
      if (line.startsWith(DiskAgent.LOSS_PREFIX)) {
        losses.add(DiskAgent.decodeLoss(line));
        continue;
      }
      if (line.startsWith(DiskAgent.KEPT_PREFIX)) {
        events.writesKept(node, line.substring(DiskAgent.KEPT_PREFIX.length()));
        continue;
      }
      if (line.startsWith(DiskAgent.SUCCESS_PREFIX)) {
        if (!losses.isEmpty()) {
          events.diskLost(node, losses);
        }
        return line.substring(DiskAgent.SUCCESS_PREFIX.length());
      }
      if (line.startsWith(DiskAgent.ERROR_PREFIX)) {
        reason = line.substring(DiskAgent.ERROR_PREFIX.length());
        break;
      }
      reason = line.startsWith("\t") ? reason : line; // Skip stack frames.
    }
    throw new IOException("cannot inject disk faults on %s: %s".formatted(host.name(), reason));
  }
}
