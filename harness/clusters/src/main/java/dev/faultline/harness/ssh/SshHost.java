package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import dev.faultline.results.text.ResourceText;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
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
 * The connection to one host, and the client of {@code host.sh} there. Safe for use by several
 * threads.
 */
final class SshHost implements Closeable {

  /** Receives connection events on the connection's own thread. */
  interface Listener {

    /** Returns whether a fault may be rebooting the host, so that reconnecting is worthwhile. */
    boolean mayBeRebooting();

    /** Called when the host is back after a reboot. */
    void onRebooted();

    /** Called when the connection is lost for good. The host's watchdog then cleans up. */
    void onConnectionLost(String reason);
  }

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final long EXIT_TIMEOUT_SECONDS = 20;

  /** How long a host may take to reboot. */
  private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(3);

  private static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SshCommand ssh;
  private final String directory;
  private final String nftTableName;
  private final Listener listener;
  private final AtomicInteger lastRequestId = new AtomicInteger();
  private final Map<String, CompletableFuture<String>> pendingRequests = new ConcurrentHashMap<>();
  private volatile Process controlMaster;
  private volatile boolean closing;
  private volatile CompletableFuture<?> connectionReady = CompletableFuture.completedFuture(null);

  /**
   * Connects, creates the run directory and starts {@code host.sh} in it.
   *
   * @param runId the run's unique id
   * @throws IOException with a message for the user; nothing is left on the host in that case
   */
  SshHost(SshCommand ssh, String runId, Listener listener) throws IOException {
    this.ssh = ssh;
    this.directory = directoryOf(runId);
    this.nftTableName = "faultline_" + Integer.toHexString(runId.hashCode());
    this.listener = listener;
    // The file "guard" is written first, so that no other run takes the directory for abandoned.
    this.controlMaster =
        startControlMaster(
            """
            exec 2>&1; echo; umask 077
            mkdir %1$s || { [ ! -e %1$s ] || echo %3$s; exit 1; }
            echo $$ >%1$s/guard && printf %%s %2$s >%1$s/host.sh || { rm -rf %1$s; exit 1; }
            %4$s\
            """
                .formatted(
                    SshCommand.quoted(directory),
                    SshCommand.quoted(ResourceText.read(SshHost.class, "remote/host.sh")),
                    SshCommand.quoted(
                        directory
                            + " already exists, probably because two host names refer to the same"
                            + " machine"),
                    serveCommand()));
    startResponseReader(controlMaster);
  }

  /** Returns the run directory on each host. */
  static String directoryOf(String runId) {
    return "/var/tmp/faultline-" + runId;
  }

  /** Returns the shell command that starts the request loop of {@code host.sh}. */
  private String serveCommand() {
    return "exec sh " + SshCommand.quoted(directory + "/host.sh") + " serve " + nftTableName;
  }

  private Process startControlMaster(String remoteCommand) throws IOException {
    Process process = ssh.master(remoteCommand).start();
    Optional<String> output = SshCommand.skipToReady(process.getInputStream());
    if (output.isPresent()) {
      boolean sshFailed = SshCommand.exitCode(process) == SshCommand.CONNECTION_FAILED;
      throw new IOException(
          sshFailed || output.get().isBlank()
              ? ssh.lastError()
              : SshCommand.lastLine(output.get()));
    }
    return process;
  }

  /** Returns the node and host names, for messages. */
  String name() {
    return ssh.host().equals(ssh.node()) ? ssh.node() : ssh.node() + " (" + ssh.host() + ")";
  }

  /** Returns the host's name as the user gave it. */
  String address() {
    return ssh.host();
  }

  /** Returns the run directory on the host. */
  String directory() {
    return directory;
  }

  /** Returns the name of the run's nftables table. */
  String nftTableName() {
    return nftTableName;
  }

  private void startResponseReader(Process process) {
    Thread.ofPlatform().daemon().name("ssh-" + ssh.node()).start(() -> readResponses(process));
  }

  private void readResponses(Process process) {
    try (BufferedReader in = process.inputReader()) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] parts = line.split(" ", 3);
        CompletableFuture<String> response = pendingRequests.remove(parts[0]);
        if (response != null && parts.length > 2) {
          if (parts[1].equals("0")) {
            response.complete(parts[2].strip());
          } else {
            response.completeExceptionally(new IOException(name() + ": " + parts[2].strip()));
          }
        }
      }
    } catch (IOException _) {
      // Handled like the end of the stream.
    }
    pendingRequests
        .values()
        .forEach(response -> response.completeExceptionally(notConnectedError(null)));
    pendingRequests.clear();
    if (!closing) {
      reconnect();
    }
  }

  private IOException notConnectedError(@Nullable Exception cause) {
    return new IOException("not connected to " + name(), cause);
  }

  /**
   * Waits for a host that a fault may be rebooting. The run continues only if its directory still
   * exists and has no watchdog, which is the case after a reboot.
   */
  private void reconnect() {
    CompletableFuture<?> reconnected = new CompletableFuture<>();
    connectionReady = reconnected;
    long deadlineNanos =
        System.nanoTime() + (listener.mayBeRebooting() ? REBOOT_TIMEOUT.toNanos() : 0);
    String reason = ssh.lastError();
    while (!closing && System.nanoTime() - deadlineNanos < 0) {
      try {
        Process next =
            ssh.master(
                    "umask 077; "
                        + HostFiles.ownershipCheckCommand(directory)
                        + "; "
                        + serveCommand())
                .start();
        if (SshCommand.skipToReady(next.getInputStream()).isEmpty()) {
          controlMaster = next;
          startResponseReader(next);
          listener.onRebooted();
          reconnected.complete(null);
          return;
        }
        if (next.waitFor() != SshCommand.CONNECTION_FAILED) {
          break;
        }
      } catch (IOException e) {
        reason = e.getMessage();
        break;
      } catch (InterruptedException _) {
        return;
      }
      LockSupport.parkNanos(RETRY_INTERVAL_NANOS);
    }
    reconnected.completeExceptionally(notConnectedError(null));
    if (!closing) {
      listener.onConnectionLost(
          "the connection to %s was lost, which stops its node: %s".formatted(name(), reason));
    }
  }

  /** Returns whether the host can take requests now. */
  boolean isConnected() {
    return connectionReady.isDone() && !connectionReady.isCompletedExceptionally();
  }

  /** Waits until a rebooting host is connected again. */
  void awaitConnection() throws IOException {
    try {
      connectionReady.get(REBOOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw notConnectedError(e);
    }
  }

  /** Calls a function of {@code host.sh}. Completes with its output. */
  CompletableFuture<String> request(String... argv) {
    String id = Integer.toString(lastRequestId.incrementAndGet());
    CompletableFuture<String> response = new CompletableFuture<>();
    pendingRequests.put(id, response);
    String line =
        Arrays.stream(argv)
            .map(argument -> SshCommand.quoted(argument).replace("\n", "'\"$nl\"'"))
            .collect(Collectors.joining(" ", id + " ", "\n"));
    try {
      var out = controlMaster.getOutputStream();
      synchronized (this) {
        out.write(line.getBytes(StandardCharsets.UTF_8));
        out.flush();
      }
    } catch (IOException e) {
      pendingRequests.remove(id);
      return CompletableFuture.failedFuture(notConnectedError(e));
    }
    return response.orTimeout(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Like {@link #request}, but waits for the output. */
  String call(String... argv) throws IOException {
    try {
      return request(argv).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException failure
          ? new IOException(failure.getMessage(), failure)
          : new IOException(name() + " timed out on the request '" + argv[0] + "'", e);
    }
  }

  /** Returns the facts that the host reports about itself. */
  Map<String, String> facts() throws IOException {
    return Splitter.on(' ').withKeyValueSeparator('=').split(call("facts"));
  }

  /** Returns access to the run directory on the host. */
  HostFiles files() {
    return new HostFiles(ssh, directory, name());
  }

  /** Cleans up the host, if it is still connected, and disconnects. */
  @Override
  public void close() throws IOException {
    closing = true;
    Process last = controlMaster;
    @Nullable IOException failure = null;
    if (last.isAlive()) {
      try {
        call("leave");
      } catch (IOException e) {
        failure = e;
      }
    }
    try {
      last.getOutputStream().close();
      if (!last.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        last.destroyForcibly();
      }
    } catch (IOException | InterruptedException _) {
      last.destroyForcibly();
    }
    if (failure != null) {
      throw failure;
    }
  }
}
