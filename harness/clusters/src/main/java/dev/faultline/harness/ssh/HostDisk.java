package dev.faultline.harness.ssh;

import dev.faultline.harness.disk.DiskAgent;
import dev.faultline.harness.disk.DiskAgent.Request;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Injects disk faults on a host through a {@link DiskAgent} that runs there. Safe for use by
 * several threads.
 */
final class HostDisk {

  private final SshHost host;
  private final List<String> command;
  private Process agent;
  private DiskState state = DiskState.GOOD;

  /**
   * Mounts the disk.
   *
   * @param command starts the agent on the host
   * @throws IOException with a message for the user if the disk cannot be mounted
   */
  HostDisk(SshHost host, List<String> command) throws IOException {
    this.host = host;
    this.command = command;
    this.agent = begin();
  }

  private Process begin() throws IOException {
    Process begun = host.files().startHelper(command);
    var unused = answerOf(begun);
    return begun;
  }

  /** Registers a start of the node. The result tells whether a disk fault caused its exit. */
  synchronized BooleanSupplier onNodeStart() throws IOException {
    String life = callAgent(Request.BEGINS, "");
    Process agentAtStart = agent;
    return () -> causedExit(agentAtStart, life);
  }

  /**
   * Asks the agent whether the node's incarnation {@code life} received an injected error. If the
   * agent has died, all I/O has failed since, so the result is true.
   */
  private synchronized boolean causedExit(Process agentAtStart, String life) {
    try {
      return Boolean.parseBoolean(callAgent(agentAtStart, Request.IS_TO_BLAME, life));
    } catch (IOException unused) {
      return true;
    }
  }

  /** Reports that the node is down, so that unsynced writes can be discarded. */
  synchronized void onNodeExit() throws IOException {
    callAgent(Request.IS_GONE, "");
  }

  /** Deletes the node's files so that no power loss brings them back. The node must be down. */
  synchronized void erase() throws IOException {
    callAgent(Request.ERASE, "");
  }

  synchronized void setState(DiskState next) throws IOException {
    state = next;
    callAgent(Request.BECOME, DiskAgent.encode(next));
  }

  synchronized DiskState tryOut() throws IOException {
    return DiskAgent.state(callAgent(Request.TRY_OUT, ""));
  }

  /**
   * Sends a request to the agent. If the agent has exited, as after a reboot of the host, this
   * first remounts the disk in its previous state.
   */
  private String callAgent(Request request, String argument) throws IOException {
    if (!agent.isAlive()) {
      host.awaitConnection();
      host.call("unmount_disk");
      agent = begin();
      callAgent(agent, Request.BECOME, DiskAgent.encode(state));
    }
    return callAgent(agent, request, argument);
  }

  private String callAgent(Process of, Request request, String argument) throws IOException {
    of.getOutputStream().write((request + " " + argument + "\n").getBytes(StandardCharsets.UTF_8));
    of.getOutputStream().flush();
    return answerOf(of);
  }

  private String answerOf(Process of) throws IOException {
    String why = "the disk agent exited without an error message";
    for (String line; (line = of.inputReader().readLine()) != null; ) {
      if (line.startsWith(DiskAgent.DONE)) {
        return line.substring(DiskAgent.DONE.length());
      }
      if (line.startsWith(DiskAgent.FAILED)) {
        why = line.substring(DiskAgent.FAILED.length());
        break;
      }
      why = line.startsWith("\t") ? why : line; // Skip stack frames.
    }
    throw new IOException("cannot inject disk faults on %s: %s".formatted(host.name(), why));
  }
}
