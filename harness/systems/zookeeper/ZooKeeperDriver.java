import dev.faultline.harness.system.*;
import java.net.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.zookeeper.*;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.*;

/** Speaks to ZooKeeper with its own client: a znode for each key, and one for a lock that is taken. */
public class ZooKeeperDriver implements LockDriver {

  private boolean syncs = true;

  @Override
  public ZooKeeperDriver with(Map<String, String> options) {
    ZooKeeperDriver chosen = new ZooKeeperDriver();
    chosen.syncs = !options.get("sync").equals("no");
    return chosen;
  }

  @Override
  public boolean leads(InetSocketAddress node) throws Exception {
    try (Socket socket = new Socket(node.getAddress(), node.getPort())) {
      socket.getOutputStream().write("srvr".getBytes());
      String answer = new String(socket.getInputStream().readAllBytes());
      if (answer.contains("Mode: ")) {
        return !answer.contains("Mode: follower");
      }
      throw new ConnectException("it has no quorum");
    }
  }

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper server = new ZooKeeper(NodeAddresses.text(node), 2_000, event -> {
      if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
        connected.countDown();
      }
    });
    if (!connected.await(timeout.toMillis() / 2, TimeUnit.MILLISECONDS)) {
      server.close();
      throw new ConnectException("no session with " + NodeAddresses.text(node));
    }
    return new Znodes(server, syncs);
  }

  @Override
  public void remove(String prefix, InetSocketAddress node) throws Exception {
    try (Znodes znodes = (Znodes) connect(node, Duration.ofSeconds(10))) {
      for (String name : znodes.server.getChildren("/", false)) {
        if (("/" + name).startsWith(Znodes.path(prefix))) {
          try {
            znodes.server.delete("/" + name, -1);
          } catch (KeeperException.NoNodeException e) {
            // An ephemeral lock znode disappears when its session expires.
          }
        }
      }
    }
  }

  /** The position is the zxid of the last change of data. The server's own zxid also counts sessions. */
  @Override
  public Replica readReplica(InetSocketAddress node) throws Exception {
    try (Znodes znodes = (Znodes) connect(node, Duration.ofSeconds(10))) {
      Stat stat = new Stat();
      List<String> names = znodes.server.getChildren("/", false, stat);
      long position = stat.getPzxid();
      Map<String, String> contents = new TreeMap<>();
      for (String name : names) {
        byte[] data = znodes.server.getData("/" + name, false, stat);
        position = Math.max(position, stat.getMzxid());
        contents.put(name, "version " + stat.getVersion() + ", value '" + (data == null ? "" : new String(data)) + "'");
      }
      return new Replica("0x" + Long.toHexString(position), contents);
    }
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new Administration("acl-change", "Give the newest znodes a new ACL", ZooKeeperDriver::changeAcl),
        new Administration("quota-change", "Set or remove a quota on the newest znodes", ZooKeeperDriver::changeQuota));
  }

  private interface Change {
    void apply(ZooKeeper server, String path) throws Exception;
  }

  /** Changes the metadata of a few znodes, which snapshots must keep consistent with their data. */
  private record Administration(String name, String description, Change change) implements Maintenance {

    private static final int MAX_ZNODES = 4;

    @Override
    public void begin(FaultedNode node) throws Exception {
      Znodes znodes;
      try {
        znodes = (Znodes) new ZooKeeperDriver().connect(node.addresses().client(), Duration.ofSeconds(2));
      } catch (ConnectException e) {
        throw new RejectedException(e.getMessage());
      }
      try (znodes) {
        List<String> names = new ArrayList<>(znodes.server.getChildren("/", false));
        names.remove("zookeeper");
        names.sort(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()).reversed());
        for (String name : names.subList(0, Math.min(MAX_ZNODES, names.size()))) {
          change.apply(znodes.server, "/" + name);
        }
      }
    }
  }

  /** Everyone keeps all permissions. The additional entry only makes the ACL differ from earlier ones. */
  private static void changeAcl(ZooKeeper server, String path) throws Exception {
    List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    acl.add(new ACL(ZooDefs.Perms.READ, new Id("digest", "reader:" + server.getSessionId())));
    server.setACL(path, acl, -1);
  }

  /** A server counts the bytes of a znode that has a quota, but only warns when they exceed it. */
  private static void changeQuota(ZooKeeper server, String path) throws Exception {
    String quota = Quotas.quotaZookeeper + path;
    String limits = quota + "/" + Quotas.limitNode;
    String usage = quota + "/" + Quotas.statNode;
    server.multi(server.exists(quota, false) == null
        ? List.of(create(quota, ""), create(limits, "count=-1,bytes=1000000"), create(usage, "count=0,bytes=0"))
        : List.of(Op.delete(limits, -1), Op.delete(usage, -1), Op.delete(quota, -1)));
  }

  private static Op create(String path, String text) {
    return Op.create(path, text.getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  private record Znodes(ZooKeeper server, boolean syncs) implements VersionedStore {
    /** A slash in a key makes no other znode its parent, which would have to be there first. */
    private static String path(String key) {
      return "/" + key.replace('/', '.');
    }

    @Override
    public Version read(String key) throws Exception {
      if (syncs) { // Waits until the server knows all that was committed before.
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        server.sync("/", (code, path, context) -> answer.complete(code), null);
        if (answer.get() != 0) {
          throw KeeperException.create(KeeperException.Code.get(answer.get()));
        }
      }
      try {
        Stat stat = new Stat();
        return new Version(new String(server.getData(path(key), false, stat)), stat.getVersion());
      } catch (KeeperException.NoNodeException e) {
        server.create(path(key), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
            (code, path, context, name) -> {}, null); // Another client may be faster.
        return new Version("", 0);
      }
    }

    @Override
    public boolean write(Map<String, String> texts, Map<String, Long> versions) throws Exception {
      List<Op> steps = new ArrayList<>();
      versions.forEach((key, version) -> steps.add(texts.containsKey(key)
          ? Op.setData(path(key), texts.get(key).getBytes(), version.intValue())
          : Op.check(path(key), version.intValue())));
      try {
        server.multi(steps);
        return true;
      } catch (KeeperException.BadVersionException e) {
        return false;
      }
    }

    @Override
    public void close() throws Exception {
      server.close();
    }
  }

  @Override
  public boolean changesMembers() {
    return true;
  }

  @Override
  public Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    return new Members(endpoints, nodes, ConcurrentHashMap.newKeySet());
  }

  /**
   * Replaces servers by reconfig. A server that is started joins by itself, without a vote.
   *
   * @param joining those that may join and have no vote yet
   */
  private record Members(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes, Set<String> joining)
      implements Membership {

    private interface Request<T> {
      T ask(ZooKeeperAdmin server, String config) throws Exception;
    }

    private <T> CompletionStage<T> ask(String through, Request<T> request) {
      return BlockingProbe.ask(() -> {
        String address = NodeAddresses.text(endpoints.get(through));
        try (ZooKeeperAdmin server = new ZooKeeperAdmin(address, 2_000, event -> {})) {
          return request.ask(server, new String(server.getConfig(false, null)));
        }
      });
    }

    /** Names the version that is changed: a request whose answer was lost cannot undo later ones. */
    private CompletionStage<Void> change(String through, String joins, String leaves) {
      return ask(through, (server, config) -> {
        long version = Long.parseLong(config.substring(config.indexOf("version=") + 8).strip(), 16);
        server.reconfigure(joins, leaves, null, version, null);
        return null;
      });
    }

    private String id(String node) {
      return String.valueOf(List.copyOf(nodes.keySet()).indexOf(node) + 1);
    }

    @Override
    public CompletionStage<Map<String, Boolean>> members(String through) {
      return ask(through, (server, config) -> {
        Map<String, Boolean> members = new LinkedHashMap<>();
        for (String node : nodes.keySet()) {
          boolean votes = config.contains("server." + id(node) + "=");
          if (votes || joining.contains(node)) {
            members.put(node, votes);
          }
        }
        return members;
      });
    }

    @Override
    public CompletionStage<Void> remove(String through, String node) {
      return change(through, null, id(node));
    }

    @Override
    public CompletionStage<Void> add(String through, String node) {
      joining.add(node);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> promote(String through, String node) {
      NodeAddresses its = nodes.get(node);
      String server = "server.%s=%s:%d:%d;%s".formatted(id(node), its.peer().getHostString(),
          its.morePorts().get("quorum").get(node), its.peer().getPort(), NodeAddresses.text(its.client()));
      return change(through, server, null).thenRun(() -> joining.remove(node));
    }

    @Override
    public void close() {}
  }

  @Override
  public boolean tokensGrow() {
    return true;
  }

  @Override
  public Lease lease(InetSocketAddress node, Duration lasting, Duration timeout) throws Exception {
    Session fresh = new Session(NodeAddresses.text(node), (int) lasting.toMillis(), 0, new byte[16]);
    try (ZooKeeper server = fresh.visit()) {
      server.exists("/", false);
      return new Session(fresh.address, fresh.millis, server.getSessionId(), server.getSessionPasswd());
    }
  }

  /** A session that is connected only while it is used: the library would renew it for a client that sleeps. */
  private record Session(String address, int millis, long id, byte[] password) implements Lease {
    private ZooKeeper visit() throws Exception {
      return new ZooKeeper(address, millis, event -> {}, id, password) {
        @Override
        public void close() {
          cnxn.disconnect(); // The session goes on.
        }
      };
    }

    @Override
    public boolean renew() throws Exception {
      try (ZooKeeper server = visit()) {
        server.exists("/", false);
        return true;
      } catch (KeeperException.SessionExpiredException e) {
        return false;
      }
    }

    /** Makes the lock's znode, which goes when the session ends; the number of that change grows. */
    @Override
    public OptionalLong acquire(String lock) throws Exception {
      try (ZooKeeper server = visit()) {
        Stat stat = new Stat();
        server.create(Znodes.path(lock), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, stat);
        return OptionalLong.of(stat.getCzxid());
      } catch (KeeperException.NodeExistsException e) {
        return OptionalLong.empty();
      }
    }

    @Override
    public void release(String lock) throws Exception {
      try (ZooKeeper server = visit()) {
        Stat stat = server.exists(Znodes.path(lock), false);
        if (stat != null && stat.getEphemeralOwner() == id) {
          server.delete(Znodes.path(lock), -1);
        }
      } catch (KeeperException.SessionExpiredException itHadEnded) {}
    }
  }
}
