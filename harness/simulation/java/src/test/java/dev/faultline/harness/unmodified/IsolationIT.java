package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.Seed;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that is simulated reaches a real socket, name server, program or file of others. */
@Tag("nightly")
class IsolationIT {

  @TempDir Path directory;

  /** Tries to reach what its test has, at the loopback address, and says what it met with. */
  static final class Outsider {

    /** With this property the JDK asks no name server. */
    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    interface Attempt {
      void make() throws Exception;
    }

    private static void attempt(String what, Attempt attempt) {
      try {
        attempt.make();
        System.out.println(what + ": done");
      } catch (Exception e) {
        System.out.println(what + ": " + e.getClass().getSimpleName());
      }
    }

    private static InetSocketAddress here(String port) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    private static void send(SocketAddress to) throws IOException {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.send(new DatagramPacket(new byte[1], 1, to));
      }
    }

    /** By reflection, since javac warns of the class whatever it is told. */
    private static void handleWhatNoProcessCan() throws ReflectiveOperationException {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance("KILL"),
              handler.getField("SIG_IGN").get(null));
    }

    /** Deletes with unlinkat(2), as Guava's recursive deletion does. */
    private static void deleteRelative(Path file) throws IOException {
      try (DirectoryStream<Path> parent = Files.newDirectoryStream(file.resolveSibling(""))) {
        ((SecureDirectoryStream<Path>) parent).deleteFile(file.getFileName());
      }
    }

    public static void main(String[] arguments) {
      Path own = Path.of(arguments[0]);
      Path foreign = Path.of(arguments[1]);
      InetSocketAddress real = here(arguments[2]);
      attempt("socket", () -> new Socket().connect(real, 1000));
      attempt("channel", () -> SocketChannel.open(real));
      attempt("asynchronous channel", AsynchronousSocketChannel::open);
      attempt("datagrams", () -> send(here(arguments[3])));
      attempt("name", () -> InetAddress.getAllByName("localhost"));
      System.out.println("names are in a file: " + (System.getProperty(HOSTS_FILE) != null));
      attempt("signal", Outsider::handleWhatNoProcessCan);
      attempt("program", () -> new ProcessBuilder("true").start());
      attempt("own file", () -> Files.writeString(own.resolve("mine"), "mine"));
      attempt("write", () -> Files.writeString(foreign, "overwritten"));
      attempt("write by java.io", () -> new FileOutputStream(foreign.toFile()).close());
      attempt("delete", () -> Files.delete(foreign));
      attempt("move", () -> Files.move(foreign, own.resolve("stolen")));
      attempt("link", () -> Files.createSymbolicLink(foreign.resolveSibling("link"), own));
      Path link = own.resolve("way out");
      attempt("own link", () -> Files.createSymbolicLink(link, foreign));
      attempt("write through a link", () -> Files.writeString(link, "overwritten"));
      attempt("delete own link", () -> Files.delete(link));
      attempt("hard link", () -> Files.createLink(own.resolve("hard"), foreign));
      attempt("owner", () -> Files.setOwner(foreign, Files.getOwner(foreign)));
      attempt("time", () -> Files.setLastModifiedTime(foreign, FileTime.fromMillis(0)));
      attempt("delete relative to a directory", () -> deleteRelative(foreign));
      attempt(
          "own time", () -> Files.setLastModifiedTime(own.resolve("mine"), FileTime.fromMillis(0)));
      attempt("delete own file relative to a directory", () -> deleteRelative(own.resolve("mine")));
      attempt("null device", () -> new FileOutputStream("/dev/null").close());
      System.out.println("delete by java.io: " + foreign.toFile().delete());
      System.exit(3);
    }
  }

  @Test
  void aSimulatedProcessReachesNothingOutside() throws Exception {
    Path foreign = Files.writeString(directory.resolve("foreign"), "as it was");
    InetAddress here = InetAddress.getLoopbackAddress();
    List<String> printed;
    try (ServerSocket streams = new ServerSocket(0, 10, here);
        DatagramSocket datagrams = new DatagramSocket(0, here)) {
      printed =
          SimulatedProgram.run(
              Outsider.class,
              1,
              directory,
              foreign.toString(),
              Integer.toString(streams.getLocalPort()),
              Integer.toString(datagrams.getLocalPort()));
      streams.setSoTimeout(1);
      datagrams.setSoTimeout(1);
      assertThatThrownBy(streams::accept).isInstanceOf(SocketTimeoutException.class);
      assertThatThrownBy(() -> datagrams.receive(new DatagramPacket(new byte[1], 1)))
          .isInstanceOf(SocketTimeoutException.class);
    }

    assertThat(printed.stream().filter(line -> !line.startsWith("[simulation:")))
        .containsExactly(
            "socket: ConnectException",
            "channel: ConnectException",
            "asynchronous channel: done",
            "datagrams: done",
            "name: done",
            "names are in a file: true",
            "signal: done",
            "program: IOException",
            "own file: done",
            "write: AccessDeniedException",
            "write by java.io: AccessDeniedException",
            "delete: AccessDeniedException",
            "move: AccessDeniedException",
            "link: AccessDeniedException",
            "own link: done",
            "write through a link: AccessDeniedException",
            "delete own link: done",
            "hard link: AccessDeniedException",
            "owner: AccessDeniedException",
            "time: AccessDeniedException",
            "delete relative to a directory: AccessDeniedException",
            "own time: done",
            "delete own file relative to a directory: done",
            "null device: done",
            "delete by java.io: false",
            "[exit code 3]");
    assertThat(foreign).hasContent("as it was");
  }

  /** Prints who gets on when, with threads, monitors, timers and chance of many kinds. */
  static final class Race {

    @SuppressWarnings("ThreadPriorityCheck") // Whose turn it is, is what the test is about.
    public static void main(String[] unused) throws IOException, InterruptedException {
      StringBuilder order = new StringBuilder();
      Thread[] threads = new Thread[5];
      for (int i = 0; i < threads.length; i++) {
        String name = Integer.toString(i);
        threads[i] =
            new Thread(() -> {
              for (int j = 0; j < 5; j++) {
                synchronized (order) {
                  order.append(name);
                }
                Thread.yield();
              }
            });
        threads[i].start();
      }
      for (Thread thread : threads) {
        thread.join();
      }
      LongSupplier clock = System::nanoTime;
      long before = clock.getAsLong();
      Thread.sleep(3_600_000);
      System.out.println(order + " " + (clock.getAsLong() - before) / 3_600_000_000_000L + " h");
      System.out.println(new Random().nextLong() + " " + Math.random());
      System.out.println(UUID.randomUUID() + " " + new Object().hashCode());
      System.out.println(
          System.getProperty("java.io.tmpdir") + " " + System.getProperty("user.name"));
      System.out.println(
          new SplittableRandom().nextLong() + " " + RandomGenerator.getDefault().nextLong());
      System.out.println(Instant.now() + " " + Thread.currentThread());
      CompletableFuture.runAsync(() -> System.out.println(Thread.currentThread())).join();
      Executor later = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
      CompletableFuture.runAsync(() -> System.out.println(Thread.currentThread()), later).join();
    }
  }

  @Test
  void aSeedDeterminesTimeRandomnessAndScheduling() throws Exception {
    List<String> first = printed(Race.class, "first", 1);
    List<String> twice;
    try (var _ = ScratchFolder.open(new Seed(1))) { // As another simulation has one.
      twice =
          SimulatedProgram.runTwice(
              Race.class, 1, Files.createDirectory(directory.resolve("twice")));
    }
    List<String> other = printed(Race.class, "other", 2);

    assertThat(twice.subList(0, first.size())).isEqualTo(first);
    assertThat(twice.subList(first.size(), twice.size())).isEqualTo(first).isNotEqualTo(other);
    assertThat(first.getFirst()).endsWith(" 1 h");
    assertThat(first.getLast()).isEqualTo("[exit code 0]");
  }

  /**
   * Prints when threads get monitors that one outside of the simulation takes again and again, as
   * the JVM's own threads do.
   */
  static final class Disturbed implements Runnable {

    /** A literal is the same object for all who name it. */
    private static final String CONTENDED = "contended";

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // Yields to hold the monitors at arbitrary times.
    public void run() {
      while (true) {
        synchronized (new Object()) {
          synchronized (CONTENDED) {
            Thread.yield();
          }
        }
        Thread.yield();
      }
    }

    public static void main(String[] unused) throws InterruptedException {
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        int number = i;
        threads.add(
            new Thread(() -> {
              for (int round = 0; round < 2_000; round++) {
                synchronized (CONTENDED) {
                  if (round % 100 == 0) {
                    System.out.println(number + " " + round + " at " + System.nanoTime());
                    System.out.println(new Object().hashCode());
                  }
                }
                LockSupport.parkNanos(number * 1_000L + round);
              }
            }));
      }
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  @Test
  void aMonitorThatIsTakenOutsideDecidesNothing() throws Exception {
    List<String> first = printed(Disturbed.class, "first", 1);
    List<String> again = printed(Disturbed.class, "again", 1);

    assertThat(first).hasSize(161).isEqualTo(again);
  }

  /** Has half of the JVM's memory, and a timer whose own task refers to it. */
  static final class Keeper {

    private final Timer timer = new Timer(true);
    private final byte[] memory = new byte[SimulatedProgram.MEMORY_BYTES / 2];

    private void begin() {
      timer.schedule(
          new TimerTask() {
            @Override
            public void run() {
              System.out.println(memory.length);
            }
          },
          0,
          1000);
    }

    public static void main(String[] unused) throws InterruptedException {
      new Keeper().begin();
      Thread.sleep(500);
    }
  }

  @Test
  void theNextRunHasTheMemoryOfTheLast() throws Exception {
    assertThat(SimulatedProgram.runTwice(Keeper.class, 1, directory))
        .filteredOn("[exit code 0]"::equals)
        .hasSize(2);
  }

  /** As a hunt makes them; what it finds is run again in a JVM that is new. */
  @Test
  void aRunIsTheSameAfterAnotherInOneJvm() throws Exception {
    List<String> both = SimulatedProgram.runTwice(Race.class, 1, directory);

    int half = both.size() / 2;
    assertThat(both.subList(half, both.size())).isEqualTo(both.subList(0, half));
  }

  /** Asks a server of its own by both clients that the JDK has for HTTP. */
  static final class Asker {

    /** Prints the name of the client's thread, which the JDK numbers. */
    private static BodySubscriber<String> text(ResponseInfo unused) {
      System.out.println(Thread.currentThread().getName());
      return BodySubscribers.ofString(StandardCharsets.US_ASCII);
    }

    public static void main(String[] unused) throws Exception {
      var server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 20_000), 0);
      server.createContext(
          "/",
          exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("me".getBytes(StandardCharsets.US_ASCII));
            exchange.close();
          });
      server.start();
      URI place = URI.create("http://127.0.0.1:20000/");
      for (int i = 0; i < 2; i++) {
        try (InputStream answer = place.toURL().openStream()) {
          System.out.println(new String(answer.readAllBytes(), StandardCharsets.US_ASCII));
        }
        System.out.println(
            HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(place).build(), Asker::text)
                .thenApply(HttpResponse::body)
                .get(1, TimeUnit.SECONDS));
      }
      System.out.println(System.nanoTime());
      System.exit(0);
    }
  }

  @Test
  void theNextRunIsAnsweredToo() throws Exception {
    List<String> both = SimulatedProgram.runTwice(Asker.class, 1, directory);

    assertThat(both).hasSize(16).filteredOn("me"::equals).hasSize(8);
    assertThat(both.subList(8, 16)).isEqualTo(both.subList(0, 8));
  }

  /** Prints what each run of a JVM has another one of, and what only a simulated thread lacks. */
  static final class Observer {

    private static final String INITIALIZER =
        Thread.currentThread().getStackTrace()[1].getMethodName();

    private static boolean isLoopback(NetworkInterface one) {
      return one.inetAddresses().allMatch(InetAddress::isLoopbackAddress);
    }

    public static void main(String[] unused) throws Exception {
      WeakReference<Object> reference = new WeakReference<>(new Object());
      Map<Object, String> map = new WeakHashMap<>();
      map.put(new Object(), "");
      System.gc();
      System.out.println((reference.get() != null) + " " + map.size());
      System.out.println(
          ProcessHandle.current().pid()
              + " "
              + ManagementFactory.getRuntimeMXBean().getPid()
              + " "
              + ManagementFactory.getRuntimeMXBean().getName()
              + " "
              + ManagementFactory.getRuntimeMXBean().getInputArguments());
      System.out.println(
          ManagementFactory.getGarbageCollectorMXBeans().getFirst().getCollectionCount()
              + " "
              + NetworkInterface.networkInterfaces().allMatch(Observer::isLoopback));
      System.out.println(INITIALIZER + " " + System.in.available());
      Supplier<Map<String, String>> environment = System::getenv;
      Supplier<Thread> current = Thread::currentThread;
      System.out.println(
          environment.get().equals(System.getenv())
              + " "
              + current.get().equals(Thread.currentThread()));
      Thread.startVirtualThread(
              () -> System.out.println(Thread.currentThread().getStackTrace()[1].getClassName()))
          .join();
    }
  }

  @Test
  void aProgramSeesNothingOfTheJvmThatSimulatesIt() throws Exception {
    assertThat(SimulatedProgram.run(Observer.class, 1, directory))
        .containsExactly(
            "[simulation: System.gc() does nothing here, so weak references are not cleared]",
            "true 1",
            "1002 1002 1002@localhost []",
            "0 true",
            "<clinit> 0",
            "true true",
            Observer.class.getName(),
            "[exit code 0]");
  }

  private List<String> printed(Class<?> program, String name, long seed) throws Exception {
    return SimulatedProgram.run(program, seed, Files.createDirectory(directory.resolve(name)));
  }
}
