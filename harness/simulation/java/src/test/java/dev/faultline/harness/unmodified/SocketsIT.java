package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulated sockets do what those of a JVM on Linux do: the expected lines are what it prints. */
@Tag("nightly")
class SocketsIT {

  @TempDir Path directory;

  /** Returns what {@code call} returns or throws. */
  private static String result(Callable<Object> call) {
    try {
      return String.valueOf(call.call());
    } catch (Exception e) {
      return e.toString();
    }
  }

  private static void print(String what, Callable<Object> call) {
    System.out.println(what + ": " + result(call));
  }

  private interface Action {
    void run() throws Exception;
  }

  /**
   * Returns what becomes of {@code call}, on a thread that waits in it, after {@code meanwhile}.
   */
  private static String disturbed(Thread.Builder kind, Callable<Object> call, Action meanwhile)
      throws Exception {
    String[] result = {"waits"};
    Thread thread =
        kind.start(() -> {
          String told = result(call);
          result[0] = told + (Thread.currentThread().isInterrupted() ? ", interrupted" : "");
        });
    Thread.sleep(100);
    if (meanwhile == INTERRUPT) {
      thread.interrupt();
    } else {
      meanwhile.run();
    }
    thread.join(1000);
    return result[0];
  }

  private static final Action INTERRUPT = () -> {};

  private static Thread.Builder platform() {
    return Thread.ofPlatform().daemon();
  }

  private record Pair(Socket client, Socket server) {

    static Pair make() throws IOException {
      try (ServerSocket listener = listener()) {
        Socket client = new Socket(listener.getInetAddress(), listener.getLocalPort());
        return new Pair(client, listener.accept());
      }
    }
  }

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  private static ServerSocketChannel channel() throws IOException {
    return ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /** Sockets that connect, end, are interrupted, or have no room. */
  static final class Streams {

    public static void main(String[] unused) throws Exception {
      Pair pieces = Pair.make();
      pieces.client.getOutputStream().write(new byte[4]);
      pieces.client.getOutputStream().write(new byte[3]);
      Thread.sleep(100);
      print("available", () -> pieces.server.getInputStream().available());
      print("read", () -> pieces.server.getInputStream().read(new byte[10]));

      print(
          "a writer whose peer closes",
          () -> {
            Pair full = Pair.make();
            return disturbed(
                platform(),
                () -> {
                  while (true) {
                    full.client.getOutputStream().write(new byte[100_000]);
                  }
                },
                full.server::close);
          });
      print(
          "a reader that is interrupted",
          () -> {
            Pair idle = Pair.make();
            String[] then = new String[1];
            String first =
                disturbed(
                    platform(),
                    () -> then[0] = "" + idle.client.getInputStream().read(),
                    INTERRUPT);
            idle.server.getOutputStream().write(7);
            Thread.sleep(100);
            return first + ", then gets " + then[0];
          });
      print(
          "a virtual reader that is interrupted",
          () -> {
            Pair idle = Pair.make();
            return disturbed(Thread.ofVirtual(), idle.client.getInputStream()::read, INTERRUPT);
          });

      print(
          "closed with unread data",
          () -> {
            Pair closed = Pair.make();
            closed.client.getOutputStream().write(5);
            Thread.sleep(100);
            closed.server.getOutputStream().write(new byte[3]);
            closed.server.close();
            Thread.sleep(100);
            InputStream in = closed.client.getInputStream();
            return in.read(new byte[9]) + " then " + in.read();
          });
      print(
          "closed without lingering",
          () -> {
            Pair closed = Pair.make();
            closed.server.setSoLinger(true, 0);
            closed.server.close();
            return result(closed.client.getInputStream()::read);
          });
      print(
          "written to a closed peer",
          () -> {
            Pair closed = Pair.make();
            closed.server.close();
            closed.client.getOutputStream().write(1);
            Thread.sleep(100);
            closed.client.getOutputStream().write(1);
            return "written";
          });

      print(
          "room for one",
          () -> {
            ServerSocket small = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            int connected = 0;
            for (int i = 0; i < 5; i++) {
              if (result(() -> connect(small.getLocalSocketAddress())).equals("true")) {
                connected++;
              }
            }
            return connected;
          });
      print(
          "accept in time",
          () -> {
            ServerSocket idle = listener();
            idle.setSoTimeout(100);
            return idle.accept();
          });
      print(
          "a bound client's port",
          () -> {
            Socket bound = new Socket();
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = bound.getLocalPort();
            bound.connect(listener().getLocalSocketAddress());
            return port > 0 && port == bound.getLocalPort();
          });
      print("elsewhere", () -> new ServerSocket(0, 1, InetAddress.getByName("192.0.2.1")));
      System.exit(0);
    }

    private static boolean connect(SocketAddress to) throws IOException {
      Socket socket = new Socket();
      socket.connect(to, 300);
      return socket.isConnected();
    }
  }

  @Test
  void streamsEndAsLinuxEndsThem() throws Exception {
    assertThat(SimulatedProgram.run(Streams.class, 1, directory))
        .containsExactly(
            "available: 7",
            "read: 7",
            "a writer whose peer closes: java.net.SocketException: Broken pipe",
            "a reader that is interrupted: waits, then gets 7",
            "a virtual reader that is interrupted:"
                + " java.net.SocketException: Closed by interrupt, interrupted",
            "closed with unread data: 3 then -1",
            "closed without lingering: java.net.SocketException: Connection reset",
            "written to a closed peer: java.net.SocketException: Broken pipe",
            "room for one: 2",
            "accept in time: java.net.SocketTimeoutException: Accept timed out",
            "a bound client's port: true",
            "elsewhere: java.net.BindException: Cannot assign requested address",
            "[exit code 0]");
  }

  /** Channels of all kinds, and the sockets that some have. */
  static final class Channels {

    public static void main(String[] arguments) throws Exception {
      ServerSocketChannel server = channel();
      SocketChannel client = SocketChannel.open();
      client.socket().connect(server.getLocalAddress(), 1000);
      Socket accepted = server.socket().accept();
      print("connected by its socket", client::isConnected);
      print(
          "one with its socket",
          () ->
              client.equals(client.socket().getChannel())
                  && server.equals(server.socket().getChannel())
                  && accepted.equals(accepted.getChannel().socket()));
      client.write(ByteBuffer.wrap(new byte[5]));
      print("read by a socket", () -> accepted.getInputStream().read(new byte[9]));
      accepted.getOutputStream().write(new byte[2]);
      client.socket().setSoTimeout(100);
      print("read back", () -> client.socket().getInputStream().read(new byte[9]));
      print("in time", () -> client.socket().getInputStream().read());

      print("interrupted", () -> read(client, INTERRUPT) + ", open " + client.isOpen());
      SocketChannel other = SocketChannel.open(server.getLocalAddress());
      print("closed while it reads", () -> read(other, other::close));
      print("closed while it accepts", () -> accept(server));

      print("a key that stays selected", Channels::selectedTwice);
      print("options", Channels::options);

      Pipe pipe = Pipe.open();
      pipe.sink().write(ByteBuffer.wrap(new byte[3]));
      pipe.sink().close();
      ByteBuffer from = ByteBuffer.allocate(9);
      print("pipe", () -> pipe.source().read(from) + " then " + pipe.source().read(from));
      print("without waiting", Channels::asynchronous);
      print("by a path", () -> byPath(Path.of(arguments[0]).resolve("socket")));
      System.exit(0);
    }

    private static String read(SocketChannel from, Action meanwhile) throws Exception {
      return disturbed(platform(), () -> from.read(ByteBuffer.allocate(1)), meanwhile);
    }

    private static String accept(ServerSocketChannel server) throws Exception {
      server.accept(); // The connection that is there already.
      return disturbed(platform(), server::accept, server::close);
    }

    private static String selectedTwice() throws IOException {
      SocketChannel ready = SocketChannel.open(channel().getLocalAddress());
      ready.configureBlocking(false);
      Selector selector = Selector.open();
      ready.register(selector, SelectionKey.OP_WRITE);
      int first = selector.select();
      return first + " then " + selector.select();
    }

    private static String options() throws IOException {
      SocketChannel channel = SocketChannel.open();
      channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      channel.setOption(StandardSocketOptions.IP_TOS, 8);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 30);
      channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
      return channel.getOption(StandardSocketOptions.SO_REUSEPORT)
          + " "
          + channel.getOption(StandardSocketOptions.IP_TOS)
          + " "
          + channel.getOption(ExtendedSocketOptions.TCP_KEEPIDLE)
          + " "
          + channel.getOption(ExtendedSocketOptions.TCP_QUICKACK);
    }

    private static int asynchronous() throws Exception {
      var server =
          AsynchronousServerSocketChannel.open()
              .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      var accepted = server.accept();
      var client = AsynchronousSocketChannel.open();
      client.connect(server.getLocalAddress()).get();
      client.write(ByteBuffer.wrap(new byte[5])).get();
      return accepted.get().read(ByteBuffer.allocate(9)).get();
    }

    private static String byPath(Path path) throws IOException {
      var address = UnixDomainSocketAddress.of(path);
      ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      server.bind(address);
      SocketChannel client = SocketChannel.open(address);
      client.write(ByteBuffer.wrap(new byte[5]));
      int read = server.accept().read(ByteBuffer.allocate(9));
      server.close();
      return read + ", closed " + result(() -> SocketChannel.open(address));
    }
  }

  @Test
  void channelsAreTheJdksOwn() throws Exception {
    // On two nodes: what serves asynchronous channels is there once for each.
    assertThat(SimulatedProgram.run(Channels.class, 1, Map.of(), 2, directory))
        .containsExactly(
            "connected by its socket: true",
            "one with its socket: true",
            "read by a socket: 5",
            "read back: 2",
            "in time: java.net.SocketTimeoutException: Read timed out",
            "interrupted: java.nio.channels.ClosedByInterruptException, interrupted, open false",
            "closed while it reads: java.nio.channels.AsynchronousCloseException",
            "closed while it accepts: java.nio.channels.AsynchronousCloseException",
            "a key that stays selected: 1 then 0",
            "options: true 8 30 false",
            "pipe: 3 then -1",
            "without waiting: 5",
            "by a path: 5, closed java.net.ConnectException: Connection refused",
            "[exit code 0]");
  }

  /** The first of two nodes ends; the other one tells how its connections do. */
  static final class Mourner {

    private static final int PORT = 30_000;

    public static void main(String[] arguments) throws Exception {
      InetAddress here = InetAddress.getLoopbackAddress();
      if (arguments[0].endsWith("n1")) {
        ServerSocket server = new ServerSocket(PORT, 50, here);
        Socket read = server.accept();
        Socket unread = server.accept();
        read.getInputStream().read();
        while (unread.getInputStream().available() == 0) {
          Thread.sleep(1);
        }
        System.exit(0);
      }
      Socket read = dial(here);
      Socket unread = dial(here);
      unread.getOutputStream().write(1);
      read.getOutputStream().write(1);
      print("all was read", read.getInputStream()::read);
      print("not all was read", unread.getInputStream()::read);
    }

    private static Socket dial(InetAddress to) throws InterruptedException {
      while (true) {
        try {
          return new Socket(to, PORT);
        } catch (IOException _) {
          Thread.sleep(100); // The other node has not begun.
        }
      }
    }
  }

  @Test
  void aProcessThatEndsResetsOnlyWhatItHasNotRead() throws Exception {
    List<String> printed = SimulatedProgram.run(Mourner.class, 1, Map.of(), 2, directory);

    assertThat(printed)
        .containsExactly(
            "all was read: -1",
            "not all was read: java.net.SocketException: Connection reset",
            "[exit code 0]");
  }
}
