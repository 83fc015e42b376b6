import dev.faultline.harness.system.*;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import org.bson.Document;

/** A driver for a MongoDB replica set. Each client asks its node for the primary, and connects to that. */
public record MongoDriver(Map<String, String> options) implements StoreDriver {

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(8);
  private static final int NAMESPACE_EXISTS = 48;

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws IOException {
    MongoConnection server = new MongoConnection(primary(node, timeout), timeout);
    try {
      createCollection(server);
      return new MongoStore(server, options.get("read-concern"), options.get("write-concern"));
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private static Document hello(InetSocketAddress node, Duration timeout) throws IOException {
    try (MongoConnection server = new MongoConnection(node, timeout)) {
      return server.run("admin", new Document("hello", 1));
    }
  }

  private static InetSocketAddress primary(InetSocketAddress node, Duration timeout) throws IOException {
    String primary = hello(node, timeout).getString("primary");
    if (primary == null) {
      throw new ConnectException("the node knows no primary");
    }
    int colon = primary.lastIndexOf(':');
    return new InetSocketAddress(primary.substring(0, colon), Integer.parseInt(primary.substring(colon + 1)));
  }

  /** Creates the collection, which a snapshot transaction cannot do. Fails if the server is not the primary. */
  private static void createCollection(MongoConnection server) throws IOException {
    try {
      server.run(MongoStore.DATABASE,
          new Document("create", MongoStore.COLLECTION).append("writeConcern", new Document("w", 1)));
    } catch (MongoConnection.CommandException e) {
      if (e.code != NAMESPACE_EXISTS) {
        throw e;
      }
    }
  }

  @Override
  public boolean changedNothing(Exception error) {
    return error instanceof MongoStore.NotCommittedException;
  }

  /** Throws for a node that is neither primary nor secondary, so that a node in rollback has not recovered yet. */
  @Override
  public boolean leads(InetSocketAddress node) throws IOException {
    Document hello = hello(node, STATUS_TIMEOUT);
    boolean isPrimary = hello.getBoolean("isWritablePrimary", false);
    if (!isPrimary && !(hello.getBoolean("secondary", false) && hello.containsKey("primary"))) {
      throw new IOException("the node is neither the primary nor a secondary that knows one");
    }
    return isPrimary;
  }

  /**
   * Also initiates the replica set, when the first node has no configuration. A setup step would need mongosh, which is
   * not part of the server's package. The server rejects the command if any member is down or already configured.
   */
  @Override
  public SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> nodes) {
    InetSocketAddress first = nodes.values().iterator().next();
    return new Leaders(this, nodes, node -> {
      try {
        return leads(node);
      } catch (IOException e) {
        if (node.equals(first) && !hello(node, STATUS_TIMEOUT).containsKey("setName")) {
          initiate(List.copyOf(nodes.values()));
        }
        throw e;
      }
    });
  }

  private void initiate(List<InetSocketAddress> nodes) throws IOException {
    List<Document> members = new ArrayList<>();
    for (InetSocketAddress node : nodes) {
      int votes = members.size() < 7 ? 1 : 0; // A replica set has at most seven voting members.
      members.add(new Document("_id", members.size()).append("host", NodeAddresses.text(node))
          .append("votes", votes).append("priority", votes));
    }
    Document settings = new Document("heartbeatIntervalMillis", 500)
        .append("electionTimeoutMillis", Integer.parseInt(options.get("election-timeout")))
        .append("chainingAllowed", Boolean.parseBoolean(options.get("chaining")));
    try (MongoConnection server = new MongoConnection(nodes.getFirst(), ADMIN_TIMEOUT)) {
      server.run("admin", new Document("replSetInitiate",
          new Document("_id", "faultline").append("members", members).append("settings", settings)));
    }
  }

  @Override
  public Replica readReplica(InetSocketAddress node) throws IOException {
    Object applied = hello(node, STATUS_TIMEOUT).getEmbedded(List.of("lastWrite", "opTime"), Object.class);
    if (applied == null) {
      throw new IOException("the node is not a member of the replica set");
    }
    try (MongoConnection server = new MongoConnection(node, ADMIN_TIMEOUT)) {
      Document all = new Document("find", MongoStore.COLLECTION).append("batchSize", Integer.MAX_VALUE)
          .append("$readPreference", new Document("mode", "nearest"));
      return new Replica(((Document) applied).toJson(), MongoStore.values(server.run(MongoStore.DATABASE, all)));
    }
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> nodes) throws IOException {
    try (MongoConnection server = new MongoConnection(nodes.values().iterator().next(), STATUS_TIMEOUT)) {
      return Optional.of(server.run("admin", new Document("buildInfo", 1)).getString("version"));
    }
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new AdminCommand("step-up", "Make one server call an election", "admin", "{replSetStepUp: 1}"),
        new AdminCommand("checkpoint", "Write a checkpoint on one server", "admin", "{fsync: 1}"),
        new AdminCommand("defragment", "Run compact on one server", MongoStore.DATABASE,
            "{compact: '" + MongoStore.COLLECTION + "', force: true}"));
  }

  private record AdminCommand(String name, String description, String database, String json) implements Maintenance {
    @Override
    public void begin(FaultedNode node) throws IOException {
      try (MongoConnection server = new MongoConnection(node.addresses().client(), ADMIN_TIMEOUT)) {
        server.run(database, Document.parse(json));
      } catch (ConnectException | MongoConnection.CommandException e) {
        throw new RejectedException(e.getMessage());
      }
    }
  }
}
