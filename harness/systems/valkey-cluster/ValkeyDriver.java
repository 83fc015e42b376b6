import dev.faultline.harness.system.*;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import redis.clients.jedis.*;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.*;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * A driver for a Valkey cluster. All keys have the same hash tag, so that a transaction can use any of them. The
 * primary that serves their slot counts as the leader.
 *
 * <p>It does not use JedisCluster, which sends a command again after a connection error and can thus apply it twice.
 */
public class ValkeyDriver implements StoreDriver {

  private static final String TAG = "{faultline}";
  private static final int MAX_REDIRECTS = 5;
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  /** The errors with which a server rejects a command, or a whole transaction, instead of executing it. */
  private static final List<String> REJECTIONS =
      List.of("MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "READONLY", "MASTERDOWN", "NOREPLICAS", "EXECABORT");

  /** Connects to the primary of the slot. After a later redirection the operation fails, and the next one reconnects. */
  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws IOException {
    return new Shard(primary(node, timeout));
  }

  private static Jedis open(InetSocketAddress node, Duration timeout) {
    JedisClientConfig config = DefaultJedisClientConfig.builder().timeoutMillis((int) timeout.toMillis())
        .clientSetInfoConfig(ClientSetInfoConfig.DISABLED).build();
    JedisSocketFactory sockets =
        new DefaultJedisSocketFactory(new HostAndPort(node.getAddress().getHostAddress(), node.getPort()), config);
    // Jedis would reopen a connection that a timeout has closed, and continue a transaction without its WATCH.
    AtomicBoolean hasConnected = new AtomicBoolean();
    return new Jedis(() -> {
      if (hasConnected.getAndSet(true)) {
        throw new JedisConnectionException("the connection was closed");
      }
      return sockets.createSocket();
    }, config);
  }

  private static Jedis primary(InetSocketAddress node, Duration timeout) throws ConnectException {
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      Jedis server = open(node, timeout);
      try {
        server.exists(TAG);
        return server;
      } catch (JedisException e) {
        server.close();
        if (!(e instanceof JedisMovedDataException moved)) {
          throw e;
        }
        node = new InetSocketAddress(moved.getTargetNode().getHost(), moved.getTargetNode().getPort());
      }
    }
    throw new ConnectException("the nodes disagree about who serves the slot");
  }

  @Override
  public boolean changedNothing(Exception error) {
    return error instanceof JedisDataException && REJECTIONS.contains(String.valueOf(error.getMessage()).split(" ")[0]);
  }

  /** Throws while the cluster is down or the node has no link to its primary, since it has not recovered then. */
  @Override
  public boolean leads(InetSocketAddress node) throws IOException {
    try (Jedis server = open(node, STATUS_TIMEOUT)) {
      if (field(server.info("replication"), "master_link_status").equals("down")) {
        throw new IOException("the replica is not connected to its primary");
      }
      server.exists(TAG);
      return true;
    } catch (JedisMovedDataException e) {
      return false;
    }
  }

  /** Returns a field of the reply to INFO, or an empty string if it is absent. */
  private static String field(String info, String name) {
    return info.lines().filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1)).findFirst().orElse("");
  }

  @Override
  public Optional<String> version(Map<String, InetSocketAddress> nodes) {
    try (Jedis server = open(nodes.values().iterator().next(), STATUS_TIMEOUT)) {
      return Optional.of(field(server.info("server"), "valkey_version")).filter(version -> !version.isEmpty());
    }
  }

  private record Shard(Jedis server) implements Store {

    @Override
    public void write(String key, String text) {
      server.set(TAG + key, text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change) throws IOException {
      String[] names = keys.stream().map(key -> TAG + key).toArray(String[]::new);
      // While a primary hands over its slot, it blocks writes but still serves reads, which can be stale by then.
      // GETEX changes nothing, but counts as a write, and so waits for the end of the handover.
      server.sendCommand(Command.GETEX, TAG);
      server.watch(names);
      List<String> found = server.mget(names);
      Map<String, String> texts = new LinkedHashMap<>();
      for (int i = 0; i < names.length; i++) {
        texts.put(keys.get(i), found.get(i));
      }
      List<String> pairs = new ArrayList<>();
      change.apply(texts).forEach((key, text) -> Collections.addAll(pairs, TAG + key, text));
      if (pairs.isEmpty()) {
        server.unwatch();
        return true;
      }
      server.sendCommand(Command.MULTI);
      server.sendCommand(Command.MSET, pairs.toArray(String[]::new));
      List<?> replies = (List<?>) server.sendCommand(Command.EXEC);
      if (replies != null && replies.getFirst() instanceof Exception error) {
        throw new IOException("MSET failed within EXEC: " + error.getMessage(), error);
      }
      return replies != null;
    }

    @Override
    public void close() {
      server.close();
    }
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new AdminAction("failover", "Promote a replica of the leader with CLUSTER FAILOVER", ValkeyDriver::failOver),
        new AdminAction("migrate-slot", "Move the keys to another shard; needs Valkey 9", ValkeyDriver::migrateSlot),
        new AdminAction("rewrite-aof", "Rewrite one server's append-only file", ValkeyDriver::rewriteAof));
  }

  private static void failOver(InetSocketAddress node) throws IOException {
    try (Jedis primary = primary(node, STATUS_TIMEOUT)) {
      String[] replica = field(primary.info("replication"), "slave0").split("[=,]"); // ip=HOST,port=PORT,...
      if (replica.length < 4) {
        throw new Maintenance.RejectedException("the leader has no replica");
      }
      try (Jedis server = open(new InetSocketAddress(replica[1], Integer.parseInt(replica[3])), STATUS_TIMEOUT)) {
        server.clusterFailover();
      }
    }
  }

  private static void migrateSlot(InetSocketAddress node) throws IOException {
    try (Jedis primary = primary(node, STATUS_TIMEOUT)) {
      String target = primary.clusterNodes().lines()
          .map(line -> line.split(" ")) // ID ADDRESS FLAGS ...
          .filter(columns -> columns[2].equals("master"))
          .map(columns -> columns[0])
          .findFirst()
          .orElseThrow(() -> new Maintenance.RejectedException("there is no other healthy primary"));
      String slot = "" + JedisClusterCRC16.getSlot(TAG);
      primary.sendCommand(Command.CLUSTER, "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target);
    }
  }

  private static void rewriteAof(InetSocketAddress node) {
    try (Jedis server = open(node, STATUS_TIMEOUT)) {
      server.bgrewriteaof();
    }
  }

  private interface NodeAction {
    void run(InetSocketAddress node) throws IOException;
  }

  private record AdminAction(String name, String description, NodeAction action) implements Maintenance {
    @Override
    public void begin(FaultedNode node) throws IOException {
      try {
        action.run(node.addresses().client());
      } catch (JedisDataException | ConnectException e) {
        throw new RejectedException(e.getMessage());
      }
    }
  }
}
