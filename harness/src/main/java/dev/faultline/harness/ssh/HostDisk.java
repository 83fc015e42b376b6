package dev.faultline.harness.ssh;

import dev.faultline.harness.disk.DiskAgent;
import dev.faultline.harness.disk.DiskAgent.Request;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The disk of the node on a host, which can be made to fail: a {@link DiskAgent} runs there, and is
 * asked over the host's connection. Safe for use by several threads.
 */
final class HostDisk {

  private final SshHost host;
  private final List<String> command;
  private Process agent;
  private DiskState state = DiskState.GOOD;

  /**
   * Has the disk mounted.
   *
   * @param command starts the agent there
   * @throws IOException if it cannot be, in words for people
   */
  HostDisk(SshHost host, List<String> command) throws IOException {
    this.host = host;
    this.command = command;
    this.agent = begin();
  }

  private Process begin() throws IOException {
    Process begun = host.files().help(command);
    var unused = answerOf(begun);
    return begun;
  }

  /** The node begins a new life. Returns what tells whether the disk is to blame for its end. */
  synchronized BooleanSupplier nodeBegins() throws IOException {
    String life = ask(Request.BEGINS, "");
    Process knowing = agent;
    return () -> isToBlame(knowing, life);
  }

  /** A disk that is gone has refused all that was asked of it since. */
  private synchronized boolean isToBlame(Process knowing, String life) {
    try {
      return Boolean.parseBoolean(ask(knowing, Request.IS_TO_BLAME, life));
    } catch (IOException unused) {
      return true;
    }
  }

  /** The node is down: a forgetful disk loses what was not synced. */
  synchronized void nodeIsGone() throws IOException {
    ask(Request.IS_GONE, "");
  }

  synchronized void become(DiskState next) throws IOException {
    state = next;
    ask(Request.BECOME, DiskAgent.words(next));
  }

  synchronized DiskState tryOut() throws IOException {
    return DiskAgent.state(ask(Request.TRY_OUT, ""));
  }

  /** A machine that was restarted gets its disk back as it was. */
  private String ask(Request request, String argument) throws IOException {
    if (!agent.isAlive()) {
      host.awaitConnection();
      host.ask("unmount");
      agent = begin();
      ask(agent, Request.BECOME, DiskAgent.words(state));
    }
    return ask(agent, request, argument);
  }

  private String ask(Process of, Request request, String argument) throws IOException {
    of.getOutputStream().write((request + " " + argument + "\n").getBytes(StandardCharsets.UTF_8));
    of.getOutputStream().flush();
    return answerOf(of);
  }

  private String answerOf(Process of) throws IOException {
    String why = "its program has ended without a word";
    for (String line; (line = of.inputReader().readLine()) != null; ) {
      if (line.startsWith(DiskAgent.DONE)) {
        return line.substring(DiskAgent.DONE.length());
      }
      if (line.startsWith(DiskAgent.FAILED)) {
        why = line.substring(DiskAgent.FAILED.length());
        break;
      }
      why = line.startsWith("\t") ? why : line; // Not a place in a stack trace.
    }
    throw new IOException("the disk of %s cannot be made to fail: %s".formatted(host.name(), why));
  }
}
