import com.rabbitmq.client.*;
import dev.faultline.harness.system.QueueDriver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;

/** A driver for RabbitMQ that uses the official Java client, with publisher confirms and manual acknowledgements. */
public class RabbitDriver implements QueueDriver {

  @Override
  public Queues connect(InetSocketAddress node, Duration timeout) throws Exception {
    Connection server = open(node, (int) timeout.toMillis());
    try {
      Channel channel = server.createChannel();
      channel.confirmSelect();
      Exchange exchange = new Exchange(server, channel, timeout.toMillis());
      channel.addReturnListener(exchange);
      return exchange;
    } catch (Exception e) {
      server.abort();
      throw e;
    }
  }

  private static Connection open(InetSocketAddress node, int millis) throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost(node.getAddress().getHostAddress());
    factory.setPort(node.getPort());
    factory.setAutomaticRecoveryEnabled(false);
    factory.setConnectionTimeout(millis);
    factory.setHandshakeTimeout(millis);
    factory.setChannelRpcTimeout(millis);
    return factory.newConnection();
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> nodes) throws Exception {
    try (Connection server = open(nodes.values().iterator().next(), 1_000)) {
      return Optional.of(server.getServerProperties().get("version").toString());
    }
  }

  /** Publishes through the default exchange, which routes each message to the queue named by its routing key. */
  private static class Exchange implements Queues, ReturnListener {
    private final Connection server;
    private final Channel channel;
    private final long millis;
    private volatile boolean returned;

    Exchange(Connection server, Channel channel, long millis) {
      this.server = server;
      this.channel = channel;
      this.millis = millis;
    }

    /**
     * Declares a quorum queue with a high delivery limit. By default, RabbitMQ 4 drops a message after 20 redeliveries.
     */
    @Override
    public void declare(String queue) throws IOException {
      channel.queueDeclare(queue, true, false, false,
          Map.of("x-queue-type", "quorum", "x-delivery-limit", 1_000_000));
    }

    /**
     * Publishes a message and returns whether a queue accepted it. The broker confirms unroutable messages too, but
     * returns them to the publisher first.
     */
    @Override
    public boolean put(String queue, long number) throws Exception {
      returned = false;
      boolean mandatory = true;
      byte[] body = ("" + number).getBytes();
      channel.basicPublish("", queue, mandatory, MessageProperties.PERSISTENT_BASIC, body);
      if (!channel.waitForConfirms(millis)) {
        throw new IOException("the server could not take the message over");
      }
      return !returned;
    }

    @Override
    public void handleReturn(int code, String why, String exchange, String queue,
        AMQP.BasicProperties properties, byte[] body) {
      returned = true;
    }

    @Override
    public Optional<Message> take(String queue) throws IOException {
      GetResponse found = channel.basicGet(queue, false);
      return Optional.ofNullable(found).map(one ->
          new Message(
              Long.parseLong(new String(one.getBody())), one.getEnvelope().getDeliveryTag()));
    }

    @Override
    public void confirm(Message message) throws IOException {
      channel.basicAck(message.tag(), false);
    }

    @Override
    public void close() {
      server.abort(0);
    }
  }
}
