package dev.faultline.harness.system;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.QueueDriver.Message;
import dev.faultline.harness.system.QueueDriver.Queues;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.QueueOperation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Executes queue operations through a {@link QueueDriver}'s connections.
 *
 * <p>A dequeue succeeds once the client has received the message, whether or not the
 * acknowledgement reaches the system. If it does not, the message is redelivered. A message that
 * the client never tries to acknowledge does not count as dequeued.
 */
record QueueDriverAdapter(QueueDriver driver, Duration timeout)
    implements BlockingClients.Adapter<QueueDriverAdapter.Connection> {

  /** A connection, and the queues already declared on it. */
  record Connection(Queues queues, Set<String> declared) {}

  /**
   * How many empty polls end a drain. A message that another client did not acknowledge reappears
   * after a short delay.
   */
  private static final int MAX_EMPTY_POLLS = 3;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  @Override
  public Connection connect(InetSocketAddress node) throws Exception {
    return new Connection(driver.connect(node, timeout), new HashSet<>());
  }

  @Override
  public Outcome perform(Connection connection, Operation operation, BlockingClients.Gate gate)
      throws Exception {
    QueueOperation queueOperation = (QueueOperation) operation;
    Queues queues = connection.queues();
    if (!connection.declared().contains(queueOperation.key())) {
      queues.declare(queueOperation.key());
      connection.declared().add(queueOperation.key());
    }
    return switch (queueOperation) {
      case QueueOperation.Enqueue(String queue, long number) -> {
        gate.pass();
        yield queues.put(queue, number)
            ? new Outcome.Ok(operation.value(), null)
            : new Outcome.Fail(new OperationError("refused", "no queue took the message", true));
      }
      case QueueOperation.Dequeue(String queue) -> {
        Optional<Message> message = queues.take(queue);
        acknowledge(message.stream().toList(), queues, gate);
        yield new Outcome.Ok(message.map(one -> Json.of(one.number())).orElse(Json.NULL), null);
      }
      case QueueOperation.Drain(String queue) -> {
        List<Message> messages = drain(queue, queues, gate);
        acknowledge(messages, queues, gate);
        yield new Outcome.Ok(
            new Json.Array(messages.stream().map(one -> Json.of(one.number())).toList()), null);
      }
    };
  }

  /**
   * Receives all available messages. While this client holds unacknowledged messages, other drains
   * can finish without seeing them. It therefore passes the gate on the first message, so that a
   * later failure is recorded as an unknown outcome.
   */
  private static List<Message> drain(String queue, Queues queues, BlockingClients.Gate gate)
      throws Exception {
    List<Message> messages = new ArrayList<>();
    for (int emptyPolls = 0; emptyPolls < MAX_EMPTY_POLLS; ) {
      Optional<Message> message = queues.take(queue);
      if (message.isPresent()) {
        gate.pass();
        messages.add(message.get());
      } else if (++emptyPolls < MAX_EMPTY_POLLS) {
        Thread.sleep(POLL_INTERVAL);
      }
    }
    return messages;
  }

  private static void acknowledge(
      List<Message> messages, Queues queues, BlockingClients.Gate gate) {
    if (messages.isEmpty()) {
      return;
    }
    gate.pass();
    try {
      for (Message message : messages) {
        queues.confirm(message);
      }
    } catch (Exception _) {
      // The message will be redelivered.
    }
  }

  @Override
  public void disconnect(Connection connection) {
    BlockingClients.Adapter.close(connection.queues());
  }
}
