import dev.faultline.harness.system.*;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.*;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * A driver for Redis. It asks the node's Sentinel for the current master and connects to that, as Sentinel clients do.
 * If the node is not a Sentinel, which is possible in an existing cluster, it connects to the node itself.
 */
public class RedisDriver implements LockDriver {

  private static final int QUESTION_MILLIS = 1_000;
  private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=(\\d+)");

  private final AtomicLong leases = new AtomicLong();

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
    Jedis server = master(node, (int) timeout.toMillis());
    if (!"master".equals(server.role().get(0))) {
      server.close();
      throw new ConnectException("the server that Sentinel names does not lead yet");
    }
    return new Server(server);
  }

  private static Jedis at(InetSocketAddress node, int millis) {
    return connectOnce(node.getAddress().getHostAddress(), node.getPort(), millis);
  }

  /**
   * Jedis silently reconnects a connection that was closed, as happens after a timeout. The new one watches no key, so
   * a compare-and-set that was in progress would write unconditionally.
   */
  private static Jedis connectOnce(String host, int port, int millis) {
    JedisClientConfig config = DefaultJedisClientConfig.builder().timeoutMillis(millis).build();
    JedisSocketFactory sockets = new DefaultJedisSocketFactory(new HostAndPort(host, port), config);
    AtomicBoolean hasConnected = new AtomicBoolean();
    return new Jedis(() -> {
      if (hasConnected.getAndSet(true)) {
        throw new JedisConnectionException("the connection was closed");
      }
      return sockets.createSocket();
    }, config);
  }

  private static Jedis master(InetSocketAddress node, int millis) {
    try (Jedis sentinel = at(node, millis)) {
      List<Object> role = sentinel.role();
      if (!role.get(0).equals("sentinel")) {
        return at(node, millis);
      }
      List<String> address = sentinel.sentinelGetMasterAddrByName(((List<?>) role.get(1)).get(0).toString());
      return connectOnce(address.get(0), Integer.parseInt(address.get(1)), millis);
    }
  }

  @Override
  public void remove(String prefix, InetSocketAddress node) {
    try (Jedis server = master(node, QUESTION_MILLIS)) {
      ScanParams those = new ScanParams().match(prefix + "*").count(1_000);
      String cursor = ScanParams.SCAN_POINTER_START;
      do {
        ScanResult<String> found = server.scan(cursor, those);
        found.getResult().forEach(server::del);
        cursor = found.getCursor();
      } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
    }
  }

  /**
   * A node is the leader if the master's configuration file is in the same directory as that of the node's Sentinel. A
   * node that is not a Sentinel reports its own role.
   */
  @Override
  public boolean leads(InetSocketAddress node) {
    try (Jedis sentinel = at(node, QUESTION_MILLIS);
        Jedis master = master(node, QUESTION_MILLIS)) {
      Object role = sentinel.role().get(0);
      return role.equals("sentinel")
          ? directory(sentinel).equals(directory(master))
          : role.equals("master");
    }
  }

  private static Path directory(Jedis process) {
    return Path.of(info(process, "server", "config_file")).getParent();
  }

  private static String info(Jedis process, String section, String name) {
    String line =
        process.info(section).lines().filter(one -> one.startsWith(name + ":")).findFirst().get();
    return line.substring(line.indexOf(':') + 1);
  }

  /** Asks the master for the version of a cluster. A single node answers for itself, since an upgrade changes it alone. */
  @Override
  public Optional<String> version(Map<String, InetSocketAddress> nodes) {
    InetSocketAddress first = nodes.values().iterator().next();
    try (Jedis server = nodes.size() == 1 ? at(first, QUESTION_MILLIS) : master(first, QUESTION_MILLIS)) {
      return Optional.of(info(server, "server", "redis_version"));
    }
  }

  /** Connects to the server next to the Sentinel {@code node}, which must be the master or one of its replicas. */
  private static Jedis localServer(InetSocketAddress node) throws ConnectException {
    try (Jedis sentinel = at(node, QUESTION_MILLIS);
        Jedis master = master(node, QUESTION_MILLIS)) {
      if (directory(master).equals(directory(sentinel))) {
        return master(node, QUESTION_MILLIS);
      }
      // The master knows its replicas up to ten seconds before the Sentinels do.
      for (Matcher known = REPLICA.matcher(master.info("replication")); known.find(); ) {
        Jedis server = new Jedis(known.group(1), Integer.parseInt(known.group(2)), QUESTION_MILLIS);
        if (directory(server).equals(directory(sentinel))) {
          return server;
        }
        server.close();
      }
    }
    throw new ConnectException("the node's server is not connected to the master");
  }

  /**
   * The replication offset keeps growing in an idle cluster, because Sentinels publish messages. A server that has
   * reached the master's offset therefore reports only the ID of the replication history as its position.
   */
  @Override
  public Replica readReplica(InetSocketAddress node) throws ConnectException {
    try (Jedis master = master(node, QUESTION_MILLIS);
        Jedis server = localServer(node)) {
      long newest = Long.parseLong(info(master, "replication", "master_repl_offset"));
      long applied = Long.parseLong(info(server, "replication", "master_repl_offset"));
      String history = info(server, "replication", "master_replid");
      boolean isCurrent = applied >= newest && history.equals(info(master, "replication", "master_replid"));
      Map<String, String> contents = new TreeMap<>();
      for (String key : server.keys("*")) {
        if (server.pttl(key) == -1) { // Each server hides an expired lock by its own clock.
          contents.put(key, server.get(key));
        }
      }
      return new Replica(history.substring(0, 8) + (isCurrent ? "" : "+" + applied), contents);
    }
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new Administration("aof-rewrite", "Rewrite one server's append-only file", Jedis::bgrewriteaof),
        new Administration("save", "Write a snapshot of one server's data", Jedis::bgsave));
  }

  private record Administration(String name, String description, Consumer<Jedis> command) implements Maintenance {

    @Override
    public void begin(FaultedNode node) throws RejectedException {
      try (Jedis server = localServer(node.addresses().client())) {
        command.accept(server);
      } catch (ConnectException | JedisException e) {
        throw new RejectedException(e.toString());
      }
    }
  }

  /** An error reply from the server means that it rejected the command. */
  @Override
  public boolean changedNothing(Exception error) {
    return error instanceof JedisDataException;
  }

  private record Server(Jedis server) implements Store {

    @Override
    public void write(String key, String text) {
      server.set(key, text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change) {
      String[] names = keys.toArray(String[]::new);
      server.watch(names);
      List<String> found = server.mget(names);
      Map<String, String> texts = new HashMap<>();
      for (int i = 0; i < names.length; i++) {
        texts.put(names[i], found.get(i));
      }
      Map<String, String> changed = change.apply(texts);
      if (changed.isEmpty()) {
        server.unwatch();
        return true;
      }
      Transaction steps = server.multi();
      changed.forEach(steps::set);
      return steps.exec() != null;
    }

    @Override
    public void close() {
      server.close();
    }
  }

  /** Tokens identify lock holders, but do not increase in order of acquisition, so they are not fencing tokens. */
  @Override
  public boolean tokensGrow() {
    return false;
  }

  @Override
  public Lease lease(InetSocketAddress node, Duration lasting, Duration timeout) {
    return new Kept(node, lasting.toMillis(), (int) timeout.toMillis(), leases.incrementAndGet(),
        ConcurrentHashMap.newKeySet());
  }

  /**
   * A lease whose locks are keys with a TTL. Each key holds the lease's unique ID, {@code own}, so that only the holder
   * can renew or release the lock.
   */
  private record Kept(InetSocketAddress node, long millis, int timeout, long own, Set<String> held)
      implements Lease {
    private static final String IF_MINE = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end ";

    private boolean ifMine(String key, String command) {
      try (Jedis server = master(node, timeout)) {
        return server.eval(IF_MINE + command, List.of(key), List.of("" + own, "" + millis)).equals(1L);
      }
    }

    @Override
    public boolean renew() {
      return held.stream()
          .allMatch(lock -> ifMine(lock, "return redis.call('pexpire', KEYS[1], ARGV[2])"));
    }

    @Override
    public OptionalLong acquire(String lock) {
      try (Jedis server = master(node, timeout)) {
        if (server.set(lock, "" + own, SetParams.setParams().nx().px(millis)) == null) {
          return OptionalLong.empty();
        }
        held.add(lock);
        return OptionalLong.of(own);
      }
    }

    @Override
    public void release(String lock) {
      ifMine(lock, "return redis.call('del', KEYS[1])");
      held.remove(lock);
    }
  }
}
