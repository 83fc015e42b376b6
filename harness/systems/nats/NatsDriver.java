import dev.faultline.harness.system.*;
import dev.faultline.harness.system.Replica;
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

  /** With three replicas, this many random choices all miss a server once in 190,000 times. */
  private static final int MAX_CONSUMERS = 30;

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
            .maxMessagesPerSubject(Long.parseLong(options.get("history")))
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
   * Reads all messages through a consumer on {@code node}, because a consumer reads its own server's copy of the
   * stream. The position is the timestamp of the last message. Its sequence number would not do: a server that has
   * stored a message twice would only seem to be ahead.
   */
  @Override
  public Replica readReplica(InetSocketAddress node) throws Exception {
    try (Connection server = open(node, QUESTION)) {
      ConsumerInfo consumer = localConsumer(server);
      Subscription messages = server.subscribe(consumer.getConsumerConfiguration().getDeliverSubject());
      Map<String, String> contents = new TreeMap<>();
      String position = "empty";
      for (long left = consumer.getNumPending(); left > 0; ) {
        Message message = Objects.requireNonNull(messages.nextMessage(QUESTION), "the consumer stopped delivering");
        position = message.metaData().timestamp().toInstant().toString();
        contents.put(
            "message %06d".formatted(message.metaData().streamSequence()),
            "%s, %s bytes, published at %s"
                .formatted(message.getSubject(), message.getHeaders().getFirst("Nats-Msg-Size"), position));
        left = message.metaData().pendingCount();
      }
      return new Replica(position, contents);
    }
  }

  /** NATS places each consumer on a random replica, so this creates consumers until one is on {@code server}. */
  private static ConsumerInfo localConsumer(Connection server) throws Exception {
    JetStreamManagement streams = server.jetStreamManagement();
    String name = server.getServerInfo().getServerName();
    ClusterInfo group = streams.getStreamInfo(STREAM).getClusterInfo();
    boolean hasReplica = name.equals(group.getLeader())
        || group.getReplicas().stream().anyMatch(replica -> replica.getName().equals(name));
    for (int attempt = 0; hasReplica && attempt < MAX_CONSUMERS; attempt++) {
      ConsumerInfo consumer = streams.addOrUpdateConsumer(STREAM, ConsumerConfiguration.builder()
          .deliverSubject(server.createInbox()).ackPolicy(AckPolicy.None).headersOnly(true)
          .numReplicas(1).memStorage(true).build());
      if (name.equals(consumer.getClusterInfo().getLeader())) {
        return consumer;
      }
    }
    throw new IOException("no consumer was placed on " + name);
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new Administration("step-down", "Make the stream elect another leader",
            server -> request(server, "LEADER.STEPDOWN", "")),
        new Administration("purge", "Remove all but the last message of some keys", NatsDriver::purge),
        new Administration("backup", "Download a snapshot of the stream", NatsDriver::backUp));
  }

  private interface Action {
    void perform(Connection server) throws Exception;
  }

  private record Administration(String name, String description, Action action) implements Maintenance {

    @Override
    public void begin(FaultedNode node) throws Exception {
      Connection server;
      try {
        server = open(node.addresses().client(), QUESTION);
      } catch (IOException e) {
        throw new RejectedException(e.getMessage());
      }
      try (server) {
        action.perform(server);
      }
    }
  }

  /** Sends a request to the JetStream API of the stream. */
  private static void request(Connection server, String api, String body) throws Exception {
    Message reply = server.request("$JS.API.STREAM." + api + "." + STREAM, body.getBytes(), QUESTION);
    if (reply == null) {
      throw new IOException("no reply to " + api);
    }
    String text = new String(reply.getData());
    if (text.contains("\"error\"")) {
      throw new Maintenance.RejectedException(text);
    }
  }

  private static void purge(Connection server) throws Exception {
    List<Subject> subjects =
        server.jetStreamManagement().getStreamInfo(STREAM, StreamInfoOptions.allSubjects()).getStreamState().getSubjects();
    Comparator<Subject> longestFirst = Comparator.comparing(Subject::getCount).reversed().thenComparing(Subject::getName);
    for (Subject subject : subjects.stream().sorted(longestFirst).limit(4).toList()) {
      request(server, "PURGE", "{\"filter\": \"%s\", \"keep\": 1}".formatted(subject.getName()));
    }
  }

  /** The server sends the snapshot in chunks, and ends it with an empty one. Most chunks must be acknowledged. */
  private static void backUp(Connection server) throws Exception {
    Subscription chunks = server.subscribe(server.createInbox());
    request(server, "SNAPSHOT", "{\"deliver_subject\": \"%s\", \"jsck\": true}".formatted(chunks.getSubject()));
    Message chunk;
    while ((chunk = chunks.nextMessage(QUESTION)) != null && chunk.getData() != null && chunk.getData().length > 0) {
      if (chunk.getReplyTo() != null && !chunk.getReplyTo().isEmpty()) {
        server.publish(chunk.getReplyTo(), null);
      }
    }
    if (chunk == null) {
      throw new IOException("the snapshot is incomplete");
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
