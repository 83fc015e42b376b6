package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.log.LogOperation.Poll;
import dev.faultline.workloads.log.LogOperation.Send;
import dev.faultline.workloads.log.LogOperation.Transaction;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients make of a driver's logs. */
class LogDriverTest {

  /** Logs in memory, one of which cannot be sent to. */
  private static final class Memory implements LogDriver, LogDriver.Logs {
    private final List<Message> messages = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private Map<String, Long> assigned = Map.of();
    private boolean commits = true;
    private volatile ClassLoader shown = ClassLoader.getPlatformClassLoader();

    @Override
    public Logs connect(InetSocketAddress node, Duration timeout) {
      shown = Thread.currentThread().getContextClassLoader();
      return this;
    }

    @Override
    public boolean hasTransactions() {
      return true;
    }

    @Override
    public void assign(Map<String, Long> from) {
      assigned = from;
    }

    @Override
    public List<Message> poll() {
      return messages.stream()
          .filter(one -> one.offset() >= assigned.getOrDefault(one.log(), Long.MAX_VALUE))
          .toList();
    }

    @Override
    public long send(String log, long number) throws ExecutionException {
      if (log.equals("broken")) {
        throw new ExecutionException(new IOException("broken"));
      }
      messages.add(new Message(log, messages.size(), number));
      return messages.size() - 1L;
    }

    @Override
    public void begin() {
      calls.add("begin");
    }

    @Override
    public void commit() throws IOException {
      calls.add("commit");
      if (!commits) {
        throw new IOException("no answer");
      }
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }

  private final Memory memory = new Memory();
  private final ClientFactory factory =
      memory.clients(
          Map.of("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)),
          Duration.ofMinutes(1));
  private final Client client = factory.open("n1").toCompletableFuture().join();

  @AfterEach
  void close() {
    factory.close();
  }

  private Outcome perform(LogOperation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private static Poll poll() {
    return new Poll(new TreeMap<>());
  }

  private static Outcome ok(String answer) throws Exception {
    return new Outcome.Ok(JsonReader.parse(answer), null);
  }

  @Test
  void messagesAreSentAndGivenWithTheirOffsets() throws Exception {
    assertThat(perform(new Send("a", 7))).isEqualTo(ok("[[\"send\",\"a\",[0,7]]]"));
    assertThat(perform(new Send("b", 8))).isEqualTo(ok("[[\"send\",\"b\",[1,8]]]"));
    assertThat(perform(poll())).isEqualTo(ok("[[\"poll\",{}]]"));

    perform(new LogOperation.Assign(new TreeMap<>(Map.of("a", 0L, "b", 1L))));
    assertThat(perform(poll())).isEqualTo(ok("[[\"poll\",{\"a\":[[0,7]],\"b\":[[1,8]]}]]"));
  }

  @Test
  void aDriverMayCountOnInTheMapThatItIsGiven() {
    LogOperation.Assign assign = new LogOperation.Assign(new TreeMap<>(Map.of("a", 0L)));
    perform(assign);
    memory.assigned.put("a", 1L);
    assertThat(assign.offsets()).isEqualTo(Map.of("a", 0L));
  }

  @Test
  void aSendThatBreaksLeavesOpenWhetherTheMessageIsThere() {
    assertThat(perform(new Send("broken", 7)))
        .isEqualTo(new Outcome.Info(new OperationError("IOException", "broken", false)));
  }

  @Test
  void aTransactionHasNoEffectBeforeItsCommit() throws Exception {
    assertThat(perform(new Transaction(List.of(new Send("a", 7), poll()))))
        .isEqualTo(ok("[[\"send\",\"a\",[0,7]],[\"poll\",{}]]"));
    assertThat(perform(new Transaction(List.of(new Send("broken", 8)))))
        .isInstanceOf(Outcome.Fail.class);
    assertThat(memory.calls).containsExactly("begin", "commit", "begin", "close");

    memory.commits = false;
    assertThat(perform(new Transaction(List.of(new Send("a", 9)))))
        .isInstanceOf(Outcome.Info.class);
  }

  @Test
  void aLibraryFindsItsClassesWhereItsThreadLooks() {
    Thread test = Thread.currentThread();
    ClassLoader usual = test.getContextClassLoader();
    test.setContextClassLoader(ClassLoader.getPlatformClassLoader());
    try {
      perform(new Send("a", 7));
    } finally {
      test.setContextClassLoader(usual);
    }
    assertThat(memory.shown).isEqualTo(Memory.class.getClassLoader());
  }

  @Test
  void aDriverThatImplementsLeadsReportsStatus() {
    LogDriver telling =
        new LogDriver() {
          @Override
          public Logs connect(InetSocketAddress node, Duration timeout) {
            return memory;
          }

          @Override
          public boolean leads(InetSocketAddress node) {
            return true;
          }
        };
    assertThat(telling.reportsStatus()).isTrue();
    assertThat(memory.reportsStatus()).isFalse();
  }
}
