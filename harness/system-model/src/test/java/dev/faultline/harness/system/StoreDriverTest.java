package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of operations on a store in memory that fails where a test says. */
class StoreDriverTest {

  private static final Map<String, InetSocketAddress> NODES =
      Map.of("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

  private enum Moment {
    CONNECT,
    READ,
    WRITE,
    NEVER
  }

  /** A store whose connections break, or hang, at a moment. */
  private record Memory(Map<String, String> texts, Moment breaks, boolean hangs)
      implements StoreDriver {

    private void at(Moment now) throws Exception {
      if (now == breaks && hangs) {
        new CountDownLatch(1).await();
      } else if (now == breaks) {
        throw now == Moment.CONNECT
            ? new ConnectException("refused")
            : new UnsupportedOperationException("a library may say so after it has written");
      }
    }

    @Override
    public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
      at(Moment.CONNECT);
      return new Store() {
        @Override
        public void write(String key, String text) throws Exception {
          at(Moment.WRITE);
          texts.put(key, text);
        }

        @Override
        public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
            throws Exception {
          at(Moment.READ);
          Map<String, String> found = new HashMap<>();
          keys.forEach(key -> found.put(key, texts.get(key)));
          Map<String, String> changed = change.apply(found);
          if (!changed.isEmpty()) {
            at(Moment.WRITE);
          }
          texts.putAll(changed);
          return true;
        }

        @Override
        public void close() {}
      };
    }
  }

  private static Outcome perform(StoreDriver driver, Duration timeout, Operation operation) {
    try (ClientFactory clients = driver.clients(NODES, timeout)) {
      Client client = clients.open("n1").toCompletableFuture().join();
      return client.invoke(operation).toCompletableFuture().join();
    }
  }

  private static Outcome broken(Moment moment, Operation operation) {
    return perform(
        new Memory(new ConcurrentHashMap<>(), moment, false), Duration.ofSeconds(30), operation);
  }

  private static Outcome hanging(Moment moment, Operation operation) {
    // A busy machine has to come as far as to the write.
    Duration timeout = Duration.ofMillis(moment == Moment.WRITE ? 3_000 : 200);
    return perform(new Memory(new ConcurrentHashMap<>(), moment, true), timeout, operation);
  }

  @Test
  void twoMethodsAreEnoughForEveryOperation() {
    Memory store = new Memory(new ConcurrentHashMap<>(), Moment.NEVER, false);
    Duration patience = Duration.ofSeconds(30);
    assertThat(perform(store, patience, new Operation.Read("k")))
        .isEqualTo(new Outcome.Ok(Json.NULL, null));
    perform(store, patience, new Operation.Write("k", 7));
    assertThat(perform(store, patience, new Operation.CompareAndSet("k", 8, 9)))
        .isInstanceOfSatisfying(
            Outcome.Fail.class,
            fail -> assertThat(fail.error().code()).isEqualTo(OperationError.COMPARE_FAILED));
    assertThat(perform(store, patience, new Operation.CompareAndSet("k", 7, 9)))
        .isInstanceOf(Outcome.Ok.class);
    List<MicroOperation> steps =
        List.of(
            new MicroOperation.Append("list", 1),
            new MicroOperation.Append("list", 2),
            new MicroOperation.ReadList("list"));
    assertThat(perform(store, patience, new Operation.Transaction(steps, false)))
        .isEqualTo(
            new Outcome.Ok(
                Json.array(
                    steps.get(0).json(),
                    steps.get(1).json(),
                    MicroOperation.read("list", Json.array(Json.of(1), Json.of(2)))),
                null));
    assertThat(store.texts()).containsEntry("k", "9").containsEntry("list", "1 2");
  }

  @Tag("nightly")
  @Test
  void onlyAWriteThatWasSentIsIndeterminate() {
    Operation write = new Operation.Write("k", 1);
    Operation cas = new Operation.Transaction(List.of(new MicroOperation.Append("k", 1)), false);
    assertThat(broken(Moment.CONNECT, write)).isInstanceOf(Outcome.Fail.class);
    assertThat(broken(Moment.WRITE, write)).isInstanceOf(Outcome.Info.class);
    assertThat(broken(Moment.READ, cas)).isInstanceOf(Outcome.Fail.class);
    assertThat(broken(Moment.WRITE, cas)).isInstanceOf(Outcome.Info.class);
    assertThat(hanging(Moment.CONNECT, write)).isInstanceOf(Outcome.Fail.class);
    assertThat(hanging(Moment.WRITE, write)).isInstanceOf(Outcome.Info.class);
    assertThat(hanging(Moment.READ, cas)).isInstanceOf(Outcome.Fail.class);
  }

  /** A store with versions, in which another client changes the first key that is written. */
  private static final class Versions implements StoreDriver, StoreDriver.VersionedStore {
    private final Map<String, Version> texts = new HashMap<>();
    private boolean othersAreFaster = true;

    @Override
    public Store connect(InetSocketAddress node, Duration timeout) {
      return this;
    }

    @Override
    public boolean leads(InetSocketAddress node) {
      return true;
    }

    @Override
    public Version read(String key) {
      return texts.getOrDefault(key, new Version("", 0));
    }

    @Override
    public boolean write(Map<String, String> changed, Map<String, Long> versions) {
      if (othersAreFaster) {
        changed.keySet().forEach(key -> texts.put(key, new Version("5", read(key).version() + 1)));
        othersAreFaster = false;
      }
      if (!versions.entrySet().stream()
          .allMatch(seen -> read(seen.getKey()).version() == seen.getValue())) {
        return false;
      }
      changed.forEach((key, text) -> texts.put(key, new Version(text, read(key).version() + 1)));
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void versionsKeepAnUpdateFromWritingOverWhatItHasNotSeen() {
    Versions store = new Versions();
    Operation append = new Operation.Transaction(List.of(new MicroOperation.Append("k", 7)), false);
    assertThat(perform(store, Duration.ofSeconds(30), append)).isInstanceOf(Outcome.Fail.class);
    assertThat(perform(store, Duration.ofSeconds(30), append)).isInstanceOf(Outcome.Ok.class);
    assertThat(store.read("k").text()).isEqualTo("5 7");
    store.othersAreFaster = true;
    assertThat(perform(store, Duration.ofSeconds(30), new Operation.Write("k", 8)))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(store.read("k").text()).isEqualTo("8");
  }

  @Test
  void aDriverThatImplementsLeadsReportsStatus() {
    assertThat(new Versions().reportsStatus()).isTrue();
    assertThat(new Memory(Map.of(), Moment.NEVER, false).reportsStatus()).isFalse();
  }

  /** A store that can be shared with others. */
  private record Shared(Map<String, String> texts) implements StoreDriver {

    @Override
    public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
      return new Memory(texts, Moment.NEVER, false).connect(node, timeout);
    }

    @Override
    public void remove(String prefix, InetSocketAddress node) {
      texts.keySet().removeIf(key -> key.startsWith(prefix));
    }
  }

  @Test
  void clientsKeepToAPrefixIfTheDriverCanRemoveIt() throws Exception {
    Map<String, String> texts = new ConcurrentHashMap<>(Map.of("k", "1"));
    assertThat(new Memory(texts, Moment.NEVER, false).withKeyPrefix("run/")).isEmpty();
    Keyspace keys = new Shared(texts).withKeyPrefix("run/").orElseThrow();
    try (ClientFactory clients = keys.clients(NODES, Duration.ofSeconds(30))) {
      Client client = clients.open("n1").toCompletableFuture().join();
      client.invoke(new Operation.Write("k", 7)).toCompletableFuture().join();
      client.invoke(new Operation.CompareAndSet("k", 7, 8)).toCompletableFuture().join();
      assertThat(client.invoke(new Operation.Read("k")).toCompletableFuture().join())
          .isEqualTo(new Outcome.Ok(Json.of(8), null));
    }
    assertThat(texts).containsOnly(Map.entry("k", "1"), Map.entry("run/k", "8"));
    keys.remove(NODES);
    assertThat(texts).containsOnly(Map.entry("k", "1"));
  }
}
