package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.coordination.LockOperation.Ownership;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients make of a driver's locks. */
class LockDriverTest {

  /** A store in memory, whose leases end when a test says so. */
  private static final class Memory implements LockDriver, StoreDriver.Store {
    private final Map<String, String> texts = new HashMap<>();
    private final Map<String, Lease> holders = new HashMap<>();
    private boolean leasesEnd;
    private boolean tokensGrow = true;
    private long tokens;

    @Override
    public Store connect(InetSocketAddress node, Duration timeout) {
      return this;
    }

    @Override
    public void write(String key, String text) {
      texts.put(key, text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change) {
      texts.putAll(change.apply(Map.copyOf(texts)));
      return true;
    }

    @Override
    public void close() {}

    @Override
    public boolean tokensGrow() {
      return tokensGrow;
    }

    @Override
    public Lease lease(InetSocketAddress node, Duration lasting, Duration timeout) {
      return new Lease() {
        @Override
        public boolean renew() {
          return !leasesEnd;
        }

        @Override
        public OptionalLong acquire(String lock) {
          return holders.putIfAbsent(lock, this) == null
              ? OptionalLong.of(++tokens)
              : OptionalLong.empty();
        }

        @Override
        public void release(String lock) {
          holders.remove(lock, this);
        }
      };
    }
  }

  private final Memory store = new Memory();
  private final ClientFactory clients =
      store.clients(
          Map.of("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)),
          Duration.ofSeconds(30));
  private final Client client = clients.open("n1").toCompletableFuture().join();

  @AfterEach
  void close() {
    clients.close();
  }

  private Outcome perform(Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private Json answer(Operation operation) {
    return perform(operation) instanceof Outcome.Ok ok ? ok.value() : Json.of("none");
  }

  private String refusal(Operation operation) {
    return perform(operation) instanceof Outcome.Fail(var error) ? error.code() : "none";
  }

  @Test
  void oneClientHasALockUntilItGivesItBack() {
    assertThat(perform(new LockOperation.Grant("k", 2)))
        .isEqualTo(new Outcome.Ok(Json.of(2), new Json.Obj(Map.of("lease", Json.of(1)))));
    perform(new LockOperation.Grant("k", 2));
    assertThat(answer(new LockOperation.Acquire("k", 1, true))).isEqualTo(Json.of(1));
    assertThat(refusal(new LockOperation.Acquire("k", 2, true))).isEqualTo(LockOperation.LOCK_HELD);
    assertThat(answer(new LockOperation.Renew("k", 1))).isEqualTo(Json.of(2));
    perform(new LockOperation.Release("k", new Ownership(1, "k", 1, 0)));
    assertThat(answer(new LockOperation.FencedAcquire("k", 2, true))).isEqualTo(Json.of(2));
    store.leasesEnd = true;
    assertThat(refusal(new LockOperation.Renew("k", 2))).isEqualTo(LockOperation.LEASE_ENDED);
  }

  /** So a run with fenced locks or elections is refused before it starts. */
  @Test
  void tokensWithoutOrderAreForPlainLocksOnly() {
    store.tokensGrow = false;
    try (ClientFactory unordered = store.clients(Map.of(), Duration.ofSeconds(30))) {
      assertThat(unordered.supports())
          .contains(LockOperation.Acquire.class)
          .noneMatch(known -> known.isAssignableFrom(LockOperation.FencedAcquire.class))
          .noneMatch(known -> known.isAssignableFrom(LockOperation.Campaign.class));
    }
  }

  @Test
  void aLeaderThatWasFollowedIsHeardNoMore() {
    assertThat(answer(new LockOperation.Observe("k"))).isEqualTo(Json.NULL);
    perform(new LockOperation.Grant("k", 2));
    perform(new LockOperation.Grant("k", 2));
    assertThat(answer(new LockOperation.Campaign("k", 1))).isEqualTo(Json.of(1));
    Ownership office = new Ownership(1, "k", 1, 0);
    Json said = Json.array(Json.of(1), Json.of(1));
    assertThat(answer(new LockOperation.Proclaim("k", office))).isEqualTo(said);
    assertThat(answer(new LockOperation.Observe("k"))).isEqualTo(said);
    assertThat(refusal(new LockOperation.TakeOver("k", 2))).isEqualTo("gave-up");
    store.holders.clear(); // Its lease is over, and it does not know.
    assertThat(answer(new LockOperation.TakeOver("k", 2))).isEqualTo(Json.of(2));
    assertThat(refusal(new LockOperation.Proclaim("k", office))).isEqualTo("not-elected");
    assertThat(answer(new LockOperation.Observe("k")))
        .isEqualTo(Json.array(Json.of(2), Json.of(0)));
    assertThat(answer(new LockOperation.Campaign("k", 2))).isEqualTo(Json.of(3));
  }
}
