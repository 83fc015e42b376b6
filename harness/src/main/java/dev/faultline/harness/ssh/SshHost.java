package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The connection to a machine, and what answers at its other end; see {@code host.sh}. Safe for use
 * by several threads.
 */
final class SshHost implements Closeable {

  /** Told of what happens by itself; called on a thread of the connection's own. */
  interface Listener {

    /** Tells whether a lost connection may mean that the machine is being restarted on purpose. */
    boolean mayRestart();

    /** Tells that the machine was restarted, and that everything on it has ended by that. */
    void restarted();

    /** Tells that the connection is lost for good. The machine takes away what ran there. */
    void lost(String why);
  }

  private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(30);
  private static final long ENDED_WITHIN_SECONDS = 20;

  /** A machine may take this long to restart. */
  private static final Duration BACK_WITHIN = Duration.ofMinutes(3);

  private static final long TRY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What ssh ends with if it could not reach the host, or has lost it. */
  private static final int UNREACHED = 255;

  private final SshCommand ssh;
  private final String directory;
  private final String table;
  private final Listener listener;
  private final AtomicInteger requests = new AtomicInteger();
  private final Map<String, CompletableFuture<String>> asked = new ConcurrentHashMap<>();
  private volatile Process master;
  private volatile boolean closing;
  private volatile CompletableFuture<?> connected = CompletableFuture.completedFuture(null);

  /**
   * Connects.
   *
   * @param run what tells the run apart from all others
   * @throws IOException if that fails, in words for people; nothing is left there then
   */
  SshHost(SshCommand ssh, String run, Listener listener) throws IOException {
    this.ssh = ssh;
    this.directory = "/var/tmp/faultline-" + run;
    this.table = "faultline_" + Integer.toHexString(run.hashCode());
    this.listener = listener;
    this.master =
        connect(
            ("umask 077; if mkdir %1$s; then printf %%s %2$s >%1$s/host.sh && %3$s || rm -rf %1$s;"
                    + " elif [ -e %1$s ]; then"
                    + " echo 'it is the same machine as another of the hosts' >&2; fi")
                .formatted(directory, SshCommand.quoted(script()), serve()));
    listen(master);
  }

  private static String script() throws IOException {
    try (InputStream in = SshHost.class.getResourceAsStream("host.sh")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String serve() {
    return "sh " + directory + "/host.sh serve " + table;
  }

  private Process connect(String command) throws IOException {
    Process process = ssh.master(command).start();
    String said = process.inputReader().readLine();
    if (!"ready".equals(said)) {
      throw new IOException(said == null ? ssh.complaint() : said);
    }
    return process;
  }

  /** Returns how the user names the host, with the name of its node. */
  String name() {
    return ssh.host().equals(ssh.node()) ? ssh.node() : ssh.node() + " (" + ssh.host() + ")";
  }

  /** Returns how the user names the host. */
  String address() {
    return ssh.host();
  }

  /** Returns the directory that is the run's own there. */
  String directory() {
    return directory;
  }

  /** Returns the name of the run's own packet filter there. */
  String table() {
    return table;
  }

  private void listen(Process process) {
    Thread.ofPlatform().daemon().name("ssh-" + ssh.node()).start(() -> answers(process));
  }

  private void answers(Process process) {
    try (BufferedReader in = process.inputReader()) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] parts = line.split(" ", 3);
        CompletableFuture<String> answer = asked.remove(parts[0]);
        if (answer != null && parts.length > 2) {
          if (parts[1].equals("0")) {
            answer.complete(parts[2].strip());
          } else {
            answer.completeExceptionally(new IOException(name() + ": " + parts[2].strip()));
          }
        }
      }
    } catch (IOException unused) {
      // The connection is over in this way, too.
    }
    asked.values().forEach(answer -> answer.completeExceptionally(unreachable(null)));
    asked.clear();
    if (!closing) {
      reconnect();
    }
  }

  private IOException unreachable(@Nullable Exception cause) {
    return new IOException("there is no connection to " + name(), cause);
  }

  /**
   * Tries until the machine is back. If the run's directory is still there without a guard, the
   * machine was restarted; else the guard has done its work.
   */
  private void reconnect() {
    CompletableFuture<?> back = new CompletableFuture<>();
    connected = back;
    long giveUp = System.nanoTime() + (listener.mayRestart() ? BACK_WITHIN.toNanos() : 0);
    String why = ssh.complaint();
    while (!closing && System.nanoTime() - giveUp < 0) {
      try {
        Process next = ssh.master("exec " + serve()).start();
        if ("ready".equals(next.inputReader().readLine())) {
          master = next;
          listen(next);
          listener.restarted();
          back.complete(null);
          return;
        }
        if (next.waitFor() != UNREACHED) {
          break;
        }
      } catch (IOException e) {
        why = e.getMessage();
        break;
      } catch (InterruptedException unused) {
        return;
      }
      LockSupport.parkNanos(TRY_AGAIN_NANOS);
    }
    back.completeExceptionally(unreachable(null));
    if (!closing) {
      listener.lost(
          "the connection to %s was lost, and what ran there was ended: %s".formatted(name(), why));
    }
  }

  /** Tells whether the machine can be asked just now. */
  boolean isConnected() {
    return connected.isDone() && !connected.isCompletedExceptionally();
  }

  /** Waits for a machine that is being restarted. */
  void awaitConnection() throws IOException {
    try {
      connected.get(BACK_WITHIN.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw unreachable(e);
    }
  }

  /** Asks for something to be done there; completes with what was printed. */
  CompletableFuture<String> request(String... words) {
    String id = Integer.toString(requests.incrementAndGet());
    CompletableFuture<String> answer = new CompletableFuture<>();
    asked.put(id, answer);
    String line =
        Arrays.stream(words)
            .map(word -> SshCommand.quoted(word).replace("\n", "'\"$nl\"'"))
            .collect(Collectors.joining(" ", id + " ", "\n"));
    try {
      var out = master.getOutputStream();
      synchronized (this) {
        out.write(line.getBytes(StandardCharsets.UTF_8));
        out.flush();
      }
    } catch (IOException e) {
      asked.remove(id);
      return CompletableFuture.failedFuture(unreachable(e));
    }
    return answer.orTimeout(ANSWERED_WITHIN.toSeconds(), TimeUnit.SECONDS);
  }

  /** Asks, and waits for the answer. */
  String ask(String... words) throws IOException {
    try {
      return request(words).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException failure
          ? new IOException(failure.getMessage(), failure)
          : new IOException(name() + " does not answer to '" + words[0] + "'", e);
    }
  }

  /** Returns what the host tells of itself. */
  Map<String, String> facts() throws IOException {
    return Splitter.on(' ').withKeyValueSeparator('=').split(ask("facts"));
  }

  /** Returns the files that are the run's own there. */
  HostFiles files() {
    return new HostFiles(ssh, directory, name());
  }

  /** Takes away all of the run that is there, and waits for it as long as there is a connection. */
  @Override
  public void close() throws IOException {
    closing = true;
    Process last = master;
    @Nullable IOException failure = null;
    if (last.isAlive()) {
      try {
        ask("leave");
      } catch (IOException e) {
        failure = e;
      }
    }
    try {
      last.getOutputStream().close();
      if (!last.waitFor(ENDED_WITHIN_SECONDS, TimeUnit.SECONDS)) {
        last.destroyForcibly();
      }
    } catch (IOException | InterruptedException unused) {
      last.destroyForcibly();
    }
    if (failure != null) {
      throw failure;
    }
  }
}
