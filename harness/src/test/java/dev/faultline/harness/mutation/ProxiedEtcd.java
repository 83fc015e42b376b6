package dev.faultline.harness.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Channel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A system of one etcd node whose client port is served by a proxy in this JVM.
 *
 * <p>The node's start script connects to this object, sends its ports, and executes etcd, which
 * inherits the connection. The proxy stops when that connection closes, so it is killed and
 * restarted with the node without the cost of starting a JVM.
 */
public final class ProxiedEtcd implements AutoCloseable {

  private static final int POLL_MILLIS = 20;

  private static final String SCRIPT =
      """
      exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
      printf '%s\\n' "$2" "$3" >&3
      url=http://127.0.0.1
      exec etcd --name=n1 --listen-client-urls="$url:$3" --advertise-client-urls="$url:$2" \\
        --listen-peer-urls="$url:$4" --initial-advertise-peer-urls="$url:$4" \\
        --initial-cluster="n1=$url:$4" "${@:5}"
      """;

  private final ServerSocket control = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final List<IOException> failures = new CopyOnWriteArrayList<>();
  private final Function<String, GrpcProxy.Filter> filters;

  /** Creates a system with the mutant's answers. */
  public ProxiedEtcd(Mutant mutant) throws IOException {
    this(mutant::filter);
  }

  /** Creates a system with etcd's own answers, which delays deletions that return megabytes. */
  public static ProxiedEtcd withSlowLargeAnswers(Duration delay) throws IOException {
    return new ProxiedEtcd(method ->
        new GrpcProxy.Filter() {
          @Override
          public GrpcProxy.Reply response(byte[] response, Channel upstream) {
            if (method.endsWith("/DeleteRange") && response.length > 1_000_000) {
              Uninterruptibles.sleepUninterruptibly(delay);
            }
            return GrpcProxy.Filter.super.response(response, upstream);
          }
        });
  }

  private ProxiedEtcd(Function<String, GrpcProxy.Filter> filters) throws IOException {
    this.filters = filters;
    Thread.ofPlatform().daemon().start(this::acceptNodes);
  }

  /** Writes the system file and the start script to a directory, and returns the former. */
  public Path writeSystemFile(Path directory) throws IOException {
    Files.writeString(directory.resolve("start.sh"), SCRIPT);
    return Files.writeString(
        directory.resolve("changed.yaml"),
        """
        name: changed
        program: bash
        arguments: ["{here}/start.sh", "%s", "{client.port}", "{inner.port}", "{peer.port}",
          "--data-dir={data}", "--heartbeat-interval={heartbeat.ms}", "--election-timeout={election.ms}"]
        ports: {client: 2379, peer: 2380, inner: 2390}
        peers: direct
        api: etcd-v3
        """
            .formatted(control.getLocalPort()));
  }

  private void acceptNodes() {
    try {
      while (true) {
        Socket node = control.accept();
        Thread.ofPlatform().daemon().start(() -> serve(node));
      }
    } catch (IOException e) {
      if (!control.isClosed()) {
        failures.add(e);
      }
    }
  }

  private void serve(Socket node) {
    try (node;
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(node.getInputStream(), UTF_8))) {
      int clientPort = Integer.parseInt(lines.readLine());
      int innerPort = Integer.parseInt(lines.readLine());
      // Connecting too early would make gRPC back off, and fail calls after etcd has started.
      node.setSoTimeout(POLL_MILLIS);
      while (!isListening(innerPort)) {
        if (awaitExit(lines)) {
          return;
        }
      }
      node.setSoTimeout(0);
      GrpcProxy proxy = new GrpcProxy(clientPort, innerPort, filters);
      try (proxy) {
        awaitExit(lines);
      }
    } catch (IOException e) {
      failures.add(e);
    }
  }

  /** Returns whether the node has exited within the socket's timeout. */
  private static boolean awaitExit(BufferedReader node) throws IOException {
    try {
      return node.read() < 0;
    } catch (SocketTimeoutException stillRunning) {
      return false;
    }
  }

  private static boolean isListening(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (ConnectException refused) {
      return false;
    }
  }

  /** Throws if a proxy has failed, so that its failure is not taken for a changed answer. */
  @Override
  public void close() throws IOException {
    control.close();
    if (!failures.isEmpty()) {
      throw new IOException("the proxy failed", failures.getFirst());
    }
  }
}
