import dev.faultline.harness.system.*;
import io.nats.client.*;
import io.nats.client.api.*;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;

/** A driver for NATS JetStream. Each key is a subject in one stream, and its value is the subject's last message. */
public record NatsDriver(Map<String, String> options) implements StoreDriver {

  private static final String STREAM = "store";
  private static final Duration QUESTION = Duration.ofSeconds(1);

  /** JetStream API error codes, from the server's errors.json. */
  private static final int NO_MESSAGE = 10037;
  private static final List<Integer> WRONG_LAST_SEQUENCE = List.of(10071, 10164);

  /** Only {@link Stream#write} throws this exception, and it does so before sending anything. */
  @Override
  public boolean changedNothing(Exception error) {
    return error instanceof UnsupportedOperationException;
  }

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
    Connection server = open(node, timeout);
    try {
      stream(server);
      return new Stream(
          server.jetStream(), server.jetStreamManagement(), server,
          options.get("expect").equals("subject"), options.get("ids").equals("yes"));
    } catch (Exception e) {
      server.close();
      throw e;
    }
  }

  private static Connection open(InetSocketAddress node, Duration timeout) throws Exception {
    return Nats.connect(
        new Options.Builder()
            .server("nats://" + NodeAddresses.text(node))
            .connectionTimeout(timeout)
            .ignoreDiscoveredServers()
            .noReconnect()
            .errorListener(new ErrorListener() {}) // Do not log errors; they also surface as exceptions.
            .build());
  }

  /** Returns the stream's info, first creating the stream if it does not exist, as applications do at startup. */
  private StreamInfo stream(Connection server) throws IOException, JetStreamApiException {
    return server.jetStreamManagement().addStream(
        StreamConfiguration.builder().name(STREAM).subjects("key.>")
            .replicas(Integer.parseInt(options.get("replicas"))).build());
  }

  @Override
  public boolean leads(InetSocketAddress node) throws Exception {
    try (Connection server = open(node, QUESTION)) {
      return server.getServerInfo().getServerName().equals(stream(server).getClusterInfo().getLeader());
    }
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> nodes) throws Exception {
    try (Connection server = open(nodes.values().iterator().next(), QUESTION)) {
      return Optional.of(server.getServerInfo().getVersion());
    }
  }

  /**
   * A versioned key-value store on top of the stream. Versions are message sequence numbers.
   *
   * @param bySubject whether a conditional write checks the last sequence number of the key's subject, rather than that
   *     of the whole stream
   * @param ids whether each message carries a unique ID, which lets the server discard duplicates
   */
  private record Stream(
      JetStream publisher, JetStreamManagement reader, Connection server, boolean bySubject, boolean ids)
      implements VersionedStore {

    private static String subject(String key) {
      return "key." + key;
    }

    private PublishOptions.Builder message() {
      PublishOptions.Builder message = PublishOptions.builder();
      return ids ? message.messageId(UUID.randomUUID().toString()) : message;
    }

    @Override
    public Version read(String key) throws Exception {
      long all = bySubject ? 0 : reader.getStreamInfo(STREAM).getStreamState().getLastSequence();
      try {
        MessageInfo last = reader.getLastMessage(STREAM, subject(key));
        byte[] text = last.getData(); // Null for an empty message, such as the value of an empty queue.
        return new Version(text == null ? "" : new String(text), bySubject ? last.getSeq() : all);
      } catch (JetStreamApiException e) {
        if (e.getApiErrorCode() == NO_MESSAGE) {
          return new Version("", all);
        }
        throw e;
      }
    }

    @Override
    public void write(String key, String text) throws Exception {
      publisher.publish(subject(key), text.getBytes(), message().build());
    }

    @Override
    public boolean write(Map<String, String> texts, Map<String, Long> versions) throws Exception {
      if (versions.size() > 1) {
        throw new UnsupportedOperationException("JetStream changes one subject at a time");
      }
      String key = texts.keySet().iterator().next();
      PublishOptions.Builder expected = message();
      if (bySubject) {
        expected.expectedLastSubjectSequence(versions.get(key));
      } else {
        expected.expectedLastSequence(versions.get(key));
      }
      try {
        publisher.publish(subject(key), texts.get(key).getBytes(), expected.build());
        return true;
      } catch (JetStreamApiException e) {
        if (WRONG_LAST_SEQUENCE.contains(e.getApiErrorCode())) {
          return false;
        }
        throw e;
      }
    }

    @Override
    public void close() throws Exception {
      server.close();
    }
  }
}
