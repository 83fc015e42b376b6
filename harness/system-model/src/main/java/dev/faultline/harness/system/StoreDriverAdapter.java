package dev.faultline.harness.system;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.coordination.LockOperation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Executes each operation through a {@link StoreDriver}, as a single write, a single atomic update,
 * or a lock operation.
 */
final class StoreDriverAdapter implements BlockingClients.Adapter<StoreDriverAdapter.Connection> {

  /** A node's address and a store connection, which is opened when an operation first needs it. */
  static final class Connection {
    private final InetSocketAddress node;
    private volatile StoreDriver.@Nullable Store store;

    Connection(InetSocketAddress node) {
      this.node = node;
    }
  }

  private static final Outcome CONFLICT =
      new Outcome.Fail(new OperationError("conflict", "another client was faster", true));

  private final StoreDriver driver;
  private final Duration timeout;
  private final String keyPrefix;
  private final @Nullable StoreLocks locks;

  /**
   * Creates an adapter.
   *
   * @param keyPrefix the prefix added to the keys of all operations; may be empty
   */
  StoreDriverAdapter(StoreDriver driver, Duration timeout, String keyPrefix) {
    this.driver = driver;
    this.timeout = timeout;
    this.keyPrefix = keyPrefix;
    this.locks =
        driver instanceof LockDriver lockDriver
            ? new StoreLocks(lockDriver, timeout, keyPrefix)
            : null;
  }

  /** Returns the operation types that clients of {@code driver} support. */
  static Set<Class<? extends Operation>> operations(StoreDriver driver) {
    Set<Class<? extends Operation>> all = new LinkedHashSet<>(StringStoreExecutor.OPERATIONS);
    if (driver instanceof LockDriver locks) {
      all.add(locks.tokensGrow() ? LockOperation.class : LockOperation.Acquire.class);
    }
    if (Leaders.overridesMethod(
        driver, StoreDriver.class, "readReplica", InetSocketAddress.class)) {
      all.add(ReadReplica.class);
    }
    return all;
  }

  @Override
  public Connection connect(InetSocketAddress node) {
    return new Connection(node);
  }

  @Override
  public Outcome perform(Connection connection, Operation operation, BlockingClients.Gate gate)
      throws Exception {
    if (operation instanceof LockOperation lock && locks != null) {
      return locks.perform(connection.node, lock, it -> perform(connection, it, gate), gate);
    }
    if (operation instanceof ReadReplica) {
      Replica replica = driver.readReplica(connection.node);
      return ReadReplica.atPosition(replica.position(), replica.contents());
    }
    StoreDriver.Store store = connection.store;
    if (store == null) {
      store = driver.connect(connection.node, timeout);
      if (!keyPrefix.isEmpty()) {
        store = new StoreKeyspace.PrefixedStore(store, keyPrefix);
      }
      connection.store = store;
      gate.connected();
    }
    if (operation instanceof Operation.Write(String key, long value)) {
      gate.pass();
      store.write(key, "" + value);
      return new Outcome.Ok(operation.value(), null);
    }
    if (operation instanceof StoredOperation stored && stored.readsKeysIndependently()) {
      return readEach(store, stored);
    }
    AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
    boolean done =
        store.update(
            StringStoreExecutor.keysOf(operation),
            texts -> {
              Snapshot snapshot = new Snapshot(texts);
              outcome.set(snapshot.perform(operation));
              if (!snapshot.bufferedWrites.isEmpty()) {
                gate.pass();
              }
              return snapshot.bufferedWrites;
            });
    return done
        ? Objects.requireNonNull(outcome.get(), "the store did not ask what to change")
        : CONFLICT;
  }

  /** Performs a read-only operation with one request per key. */
  private static Outcome readEach(StoreDriver.Store store, StoredOperation operation)
      throws Exception {
    Map<String, String> texts = new LinkedHashMap<>();
    for (String key : operation.storedIn()) {
      boolean done =
          store.update(
              List.of(key),
              found -> {
                texts.compute(key, (_, earlier) -> found.get(key));
                return Collections.emptyMap();
              });
      if (!done) {
        return CONFLICT;
      }
    }
    return new Snapshot(texts).perform(operation);
  }

  /** A snapshot of some keys' values, plus a buffer of an operation's writes. */
  private static final class Snapshot extends StringStoreExecutor<RuntimeException> {
    private final Map<String, String> valuesByKey;
    private final Map<String, String> bufferedWrites = new LinkedHashMap<>();

    Snapshot(Map<String, String> valuesByKey) {
      this.valuesByKey = valuesByKey;
    }

    @Override
    protected @Nullable String read(String key) {
      String written = bufferedWrites.get(key);
      return written == null ? valuesByKey.get(key) : written;
    }

    @Override
    protected void write(String key, String text) {
      bufferedWrites.put(key, text);
    }
  }

  @Override
  public OperationError error(Exception error, boolean gatePassed) {
    return BlockingClients.Adapter.super.error(error, gatePassed && !driver.changedNothing(error));
  }

  @Override
  public void disconnect(Connection connection) {
    StoreDriver.Store store = connection.store;
    if (store != null) {
      BlockingClients.Adapter.close(store);
    }
  }
}
