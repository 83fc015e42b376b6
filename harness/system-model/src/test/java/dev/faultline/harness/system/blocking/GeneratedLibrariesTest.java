package dev.faultline.harness.system.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@link BlockingClients} with client libraries whose calls pile up during an outage. */
@Timeout(120)
@Tag("nightly")
class GeneratedLibrariesTest {

  private static final int OPERATIONS = 1_500;
  private static final Duration TIMEOUT = Duration.ofMillis(20);
  private static final Map<String, InetSocketAddress> NODES =
      Map.of(
          "failing",
          InetSocketAddress.createUnresolved("failing", 1),
          "healthy",
          InetSocketAddress.createUnresolved("healthy", 1));

  private enum Call {
    CONNECT,
    PERFORM,
    DISCONNECT
  }

  private enum Locking {
    NONE,
    MONITOR,
    LOCK
  }

  /** The ways to wait, either for a pooled resource or for a response. */
  enum Wait {
    SEMAPHORE,
    QUEUE,
    HANDOFF,
    MONITOR,
    POLLED_POOL;

    /** Returns a call that waits on a new object until it is interrupted. */
    Callable<?> create() {
      Semaphore permits = new Semaphore(0);
      Object monitor = new Object();
      return switch (this) {
        case SEMAPHORE -> () -> permits.tryAcquire(1, TimeUnit.HOURS);
        case QUEUE -> new ArrayBlockingQueue<String>(1)::take;
        case HANDOFF -> new SynchronousQueue<String>(true)::take;
        case MONITOR ->
            () -> {
              synchronized (monitor) {
                while (true) {
                  monitor.wait();
                }
              }
            };
        case POLLED_POOL -> new ConnectionPool(permits)::borrow;
      };
    }
  }

  private record ConnectionPool(Semaphore permits) {
    String borrow() throws InterruptedException {
      while (!permits.tryAcquire()) {
        Thread.sleep(100);
      }
      return "connection";
    }
  }

  private record WaitingLibrary(Call waitingCall, Supplier<Callable<?>> waits)
      implements BlockingClients.Adapter<String> {
    @Override
    public String connect(InetSocketAddress node) throws Exception {
      if (waitingCall == Call.CONNECT) {
        waits.get().call();
      }
      return "connection";
    }

    @Override
    public Outcome perform(String connection, Operation operation, BlockingClients.Gate gate)
        throws Exception {
      waits.get().call();
      return new Outcome.Ok(operation.value(), null);
    }

    @Override
    public void disconnect(String connection) {}
  }

  /** How a pool waits before it throws. */
  enum Borrowing {
    AT_ONCE,
    SEMAPHORE,
    QUEUE,
    HANDOFF,
    MONITOR
  }

  enum Server {
    HEALTHY,
    DOWN,
    HUNG,
    REFUSING,
    /** Rejects the connections that the pool opens on its own thread, so the pool stays empty. */
    REJECTS_CONNECTIONS
  }

  /** Has a pool that throws, and reports all failures with the same exception and message. */
  private static final class ThrowingLibrary implements BlockingClients.Adapter<String> {
    static final int CLIENTS = 3;
    static final List<Function<String, Exception>> EXCEPTIONS =
        List.of(
            IllegalStateException::new,
            IOException::new,
            SQLException::new,
            TimeoutException::new,
            text -> new RuntimeException(new NoSuchElementException(text)),
            text -> new ExecutionException(new TimeoutException(text)));

    final Semaphore permits = new Semaphore(CLIENTS);
    final ArrayBlockingQueue<String> queue = new ArrayBlockingQueue<>(1);
    final SynchronousQueue<String> handoff = new SynchronousQueue<>(true);
    final Exception rejection = new IllegalStateException("starting up");
    final Borrowing borrowing;
    final Call borrowingCall;
    final Function<String, Exception> exception;
    final boolean leaks;
    volatile long waitMillis = 5;
    volatile Server server = Server.HEALTHY;

    ThrowingLibrary(Borrowing borrowing, int seed, boolean leaks) {
      this.borrowing = borrowing;
      this.borrowingCall = new SplittableRandom(seed).nextBoolean() ? Call.CONNECT : Call.PERFORM;
      this.exception = EXCEPTIONS.get(seed % EXCEPTIONS.size());
      this.leaks = leaks;
    }

    @Override
    public String connect(InetSocketAddress node) throws Exception {
      if (borrowingCall == Call.CONNECT) {
        borrow();
      }
      awaitResponse(1); // The handshake.
      return "connection";
    }

    @Override
    public Outcome perform(String connection, Operation operation, BlockingClients.Gate gate)
        throws Exception {
      gate.pass();
      if (borrowingCall == Call.PERFORM) {
        borrow();
      }
      if (server == Server.HEALTHY || !leaks) {
        permits.release();
      }
      if (server == Server.HEALTHY) {
        return new Outcome.Ok(operation.value(), null);
      } else if (server == Server.DOWN) {
        Exception failure = new IllegalStateException("failed");
        failure.addSuppressed(new ConnectException("Connection refused"));
        throw failure;
      }
      awaitResponse(server == Server.HUNG ? waitMillis : 1);
      throw exception.apply("failed");
    }

    private static void awaitResponse(long millis) throws InterruptedException {
      var _ = new Semaphore(0).tryAcquire(millis, TimeUnit.MILLISECONDS);
    }

    private void borrow() throws Exception {
      if (server == Server.REJECTS_CONNECTIONS) {
        awaitConnection();
        throw new SQLException("failed", rejection);
      } else if (!permits.tryAcquire()) {
        awaitConnection();
        throw exception.apply("failed");
      }
    }

    private void awaitConnection() throws InterruptedException {
      var _ =
          switch (borrowing) {
            case AT_ONCE -> false;
            case SEMAPHORE -> permits.tryAcquire(CLIENTS + 1, waitMillis, TimeUnit.MILLISECONDS);
            case QUEUE -> queue.poll(waitMillis, TimeUnit.MILLISECONDS) != null;
            case HANDOFF -> handoff.poll(waitMillis, TimeUnit.MILLISECONDS) != null;
            case MONITOR -> {
              synchronized (this) {
                TimeUnit.MILLISECONDS.timedWait(this, waitMillis);
              }
              yield false;
            }
          };
    }

    @Override
    public void disconnect(String connection) {}

    ClientFactory clients() {
      return new BlockingClients<>(
          this, this, Set.of(Operation.Write.class), NODES, Duration.ofMinutes(1));
    }

    /** Puts the server into {@code state}, and returns the outcomes of concurrent writes. */
    Stream<Outcome> outcomes(ClientFactory clients, Server state) {
      server = state;
      return Stream.generate(() -> write(clients, "failing")).limit(CLIENTS).toList().stream()
          .map(CompletableFuture::join)
          .toList()
          .stream();
    }
  }

  static Stream<Arguments> throwingPools() {
    int exceptions = ThrowingLibrary.EXCEPTIONS.size();
    return IntStream.range(0, Borrowing.values().length * exceptions)
        .mapToObj(seed -> Arguments.of(Borrowing.values()[seed / exceptions], seed));
  }

  @ParameterizedTest
  @MethodSource("throwingPools")
  void anExceptionOfAnExhaustedPoolIsAttributedToTheDriver(Borrowing borrowing, int seed) {
    ThrowingLibrary library = new ThrowingLibrary(borrowing, seed, /* leaks= */ true);
    try (ClientFactory clients = library.clients()) {
      assertThat(library.outcomes(clients, Server.DOWN)).allMatch(Outcome.Info.class::isInstance);

      library.server = Server.HEALTHY;

      // On a busy machine, a short wait can end before it is sampled.
      Optional<String> error = diagnose(clients);
      while (error.isEmpty() && library.waitMillis < 500) {
        library.waitMillis *= 4;
        error = diagnose(clients);
      }
      assertThat(error.orElse("")).contains("ThrowingLibrary");
    }
  }

  @ParameterizedTest
  @MethodSource("throwingPools")
  void aFailingServerBehindAHealthyPoolIsNotExcused(Borrowing borrowing, int seed) {
    ThrowingLibrary library = new ThrowingLibrary(borrowing, seed, /* leaks= */ false);
    try (ClientFactory clients = library.clients()) {
      for (Server state : Server.values()) {
        assertThat(library.outcomes(clients, state))
            .as("%s", state)
            .allMatch(each -> (each instanceof Outcome.Ok) == (state == Server.HEALTHY));
        assertThat(diagnose(clients)).as("%s", state).isEmpty();
      }
      assertThat(library.outcomes(clients, Server.HEALTHY)).allMatch(Outcome.Ok.class::isInstance);
    }
  }

  static IntStream seeds() {
    return IntStream.range(0, 2 * Call.values().length);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anOutageLeavesABoundedBacklogAndNoNodeUnreachable(int seed) {
    Library library = new Library(Call.values()[seed / 2], Locking.NONE);
    boolean callsEverReturn = seed % 2 == 0;
    int concurrency = new SplittableRandom(seed).nextInt(20, 60);
    try (ClientFactory clients = clientsOf(library)) {
      long mayHaveWritten = 0;
      for (int sent = 0; sent < OPERATIONS; sent += concurrency) {
        var batch = Stream.generate(() -> write(clients, "failing")).limit(concurrency).toList();
        mayHaveWritten +=
            batch.stream().filter(each -> !(each.join() instanceof Outcome.Fail)).count();
      }
      assertThat(library.blockedCalls).hasValueBetween(1, OPERATIONS / 3);
      assertThat((long) library.writes.get()).isLessThanOrEqualTo(mayHaveWritten);
      awaitSuccess(clients, "healthy");

      library.isInOutage = false;
      if (callsEverReturn) {
        library.release.complete(true);
      }
      awaitSuccess(clients, "failing");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aTimeoutBehindAGlobalLockIsAttributedToTheDriver(int seed) {
    Library library =
        new Library(Call.values()[seed / 2], seed % 2 == 0 ? Locking.MONITOR : Locking.LOCK);
    try (ClientFactory clients = clientsOf(library)) {
      while (library.blockedCalls.get() == 0) {
        write(clients, "failing").join();
      }
      assertThat(
              Stream.generate(() -> write(clients, "healthy").join())
                  .limit(100)
                  .filter(GeneratedLibrariesTest::blamesDriver)
                  .findFirst())
          .hasValueSatisfying(outcome -> assertThat(outcome.toString()).contains("Library.enter"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aTimeoutOnAnExhaustedPoolIsAttributedToTheDriver(Wait wait) {
    for (Call call : List.of(Call.CONNECT, Call.PERFORM)) {
      Callable<?> shared = wait.create();
      try (ClientFactory clients = clientsOf(new WaitingLibrary(call, () -> shared))) {
        assertThat(
                Stream.generate(() -> write(clients, "healthy").join())
                    .limit(100)
                    .anyMatch(GeneratedLibrariesTest::blamesDriver))
            .as("waiting in %s", call)
            .isTrue();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "POLLED_POOL")
  void aWaitForAResponseIsNotAttributedToTheDriver(Wait wait) {
    try (ClientFactory clients = clientsOf(new WaitingLibrary(Call.PERFORM, wait::create))) {
      // On a busy machine, a call may time out behind a class loader's lock.
      assertThat(
              Stream.generate(() -> write(clients, "failing").join())
                  .limit(10)
                  .filter(GeneratedLibrariesTest::blamesDriver))
          .hasSizeLessThan(5);
    }
  }

  private static boolean blamesDriver(Outcome outcome) {
    return outcome instanceof Outcome.Fail fail && fail.error().code().equals("driver-timeout");
  }

  private static Optional<String> diagnose(ClientFactory clients) {
    return clients.diagnose("failing", new Operation.Write("k", 1)).toCompletableFuture().join();
  }

  private static ClientFactory clientsOf(BlockingClients.Adapter<?> library) {
    return new BlockingClients<>(library, library, Set.of(Operation.Write.class), NODES, TIMEOUT);
  }

  private static void awaitSuccess(ClientFactory clients, String node) {
    assertThat(
            Stream.generate(() -> write(clients, node).join())
                .limit(1_000)
                .anyMatch(Outcome.Ok.class::isInstance))
        .as("a write through the %s node succeeds", node)
        .isTrue();
  }

  private static CompletableFuture<Outcome> write(ClientFactory clients, String node) {
    return clients
        .open(node)
        .thenCompose(client -> client.invoke(new Operation.Write("k", 1)))
        .toCompletableFuture();
  }

  private record Connection(boolean isBroken, CompletableFuture<Boolean> closed) {}

  private static final class Library implements BlockingClients.Adapter<Connection> {
    final Call blockingCall;
    final Locking locking;
    final Lock lock = new ReentrantLock();
    final CompletableFuture<Boolean> release = new CompletableFuture<>();
    final AtomicInteger blockedCalls = new AtomicInteger();
    final AtomicInteger writes = new AtomicInteger();
    volatile boolean isInOutage = true;

    Library(Call blockingCall, Locking locking) {
      this.locking = locking;
      this.blockingCall = blockingCall;
    }

    @Override
    public Connection connect(InetSocketAddress node) {
      Connection connection =
          new Connection(
              isInOutage && node.equals(NODES.get("failing")), new CompletableFuture<>());
      enter(Call.CONNECT, connection);
      return connection;
    }

    @Override
    public Outcome perform(Connection connection, Operation operation, BlockingClients.Gate gate) {
      gate.pass();
      writes.incrementAndGet();
      enter(Call.PERFORM, connection);
      if (connection.isBroken) {
        connection.closed.join();
      }
      return new Outcome.Ok(operation.value(), null);
    }

    @Override
    public void disconnect(Connection connection) {
      if (connection.closed.complete(true)) {
        enter(Call.DISCONNECT, connection);
      }
    }

    @Override
    public void close() {
      release.complete(true);
    }

    private void enter(Call call, Connection connection) {
      switch (locking) {
        case NONE -> blockIfDue(call, connection);
        case MONITOR -> {
          synchronized (this) {
            blockIfDue(call, connection);
          }
        }
        case LOCK -> {
          lock.lock();
          try {
            blockIfDue(call, connection);
          } finally {
            lock.unlock();
          }
        }
      }
    }

    private void blockIfDue(Call call, Connection connection) {
      if (call == blockingCall && connection.isBroken) {
        blockedCalls.incrementAndGet();
        release.join();
      }
    }
  }
}
