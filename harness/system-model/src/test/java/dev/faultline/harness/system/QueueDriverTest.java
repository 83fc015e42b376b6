package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.objects.QueueOperation.Dequeue;
import dev.faultline.workloads.objects.QueueOperation.Drain;
import dev.faultline.workloads.objects.QueueOperation.Enqueue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients make of a driver's queues. */
class QueueDriverTest {

  /** A queue in memory, whose server may take a call and answer none. */
  private static final class Memory implements QueueDriver, QueueDriver.Queues {
    private final Deque<Message> messages = new ArrayDeque<>();
    private final List<Long> confirmed = new ArrayList<>();
    private boolean refuses;
    private boolean breaksWhenEmpty;
    private String broken = "";

    private void call(String name) throws IOException {
      if (name.equals(broken)) {
        throw new IOException("no answer");
      }
    }

    @Override
    public Queues connect(InetSocketAddress node, Duration timeout) {
      return this;
    }

    @Override
    public void declare(String queue) throws IOException {
      call("declare");
    }

    @Override
    public boolean put(String queue, long number) throws IOException {
      call("put");
      return !refuses && messages.add(new Message(number, number));
    }

    @Override
    public Optional<Message> take(String queue) throws IOException {
      call("take");
      Optional<Message> next = Optional.ofNullable(messages.poll());
      if (breaksWhenEmpty && messages.isEmpty()) {
        broken = "take";
      }
      return next;
    }

    @Override
    public void confirm(Message message) throws IOException {
      call("confirm");
      confirmed.add(message.tag());
    }

    @Override
    public void close() {}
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

  private Outcome perform(QueueOperation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private static Outcome ok(Json value) {
    return new Outcome.Ok(value, null);
  }

  @Test
  void messagesAreConfirmedOnceTheyAreTakenOut() {
    for (long number = 1; number <= 3; number++) {
      assertThat(perform(new Enqueue("q", number))).isEqualTo(ok(Json.of(number)));
    }
    assertThat(perform(new Dequeue("q"))).isEqualTo(ok(Json.of(1)));
    assertThat(perform(new Drain("q"))).isEqualTo(ok(Json.array(Json.of(2), Json.of(3))));
    assertThat(perform(new Dequeue("q"))).isEqualTo(ok(Json.NULL));
    assertThat(memory.confirmed).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aClientHasAMessageWhoseConfirmationIsLost() {
    perform(new Enqueue("q", 7));
    memory.broken = "confirm";
    assertThat(perform(new Dequeue("q"))).isEqualTo(ok(Json.of(7)));
  }

  @Test
  void onlyAPutWithoutAnAnswerIsIndeterminate() {
    memory.broken = "put";
    assertThat(perform(new Enqueue("q", 7))).isInstanceOf(Outcome.Info.class);
    memory.broken = "take";
    assertThat(perform(new Dequeue("q"))).isInstanceOf(Outcome.Fail.class);
    memory.broken = "declare";
    assertThat(perform(new Enqueue("q", 7))).isInstanceOf(Outcome.Fail.class);
    memory.broken = "";
    memory.refuses = true;
    assertThat(perform(new Enqueue("q", 7))).isInstanceOf(Outcome.Fail.class);
  }

  @Test
  void aDrainThatFailsWithMessagesInHandLeavesOpenWhoHasThem() {
    perform(new Enqueue("q", 7));
    memory.breaksWhenEmpty = true;
    assertThat(perform(new Drain("q"))).isInstanceOf(Outcome.Info.class);
    assertThat(perform(new Drain("q"))).isInstanceOf(Outcome.Fail.class);
  }
}
