import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Replica;
import dev.faultline.harness.system.StoreDriver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.ratis.client.*;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.*;
import org.apache.ratis.retry.*;
import org.apache.ratis.util.TimeDuration;

/** Speaks to the store with the client of Ratis, which finds the leader and sends again by itself. */
public class RatisDriver implements StoreDriver {

  private static final RaftPeerId ANY = RaftPeerId.valueOf("any");

  private final Map<InetSocketAddress, RaftClient> asking = new ConcurrentHashMap<>();

  @Override
  public boolean leads(InetSocketAddress node) throws Exception {
    return ask(node).getRoleInfoProto().getRole() == RaftPeerRole.LEADER;
  }

  /** Asks a node for what it knows of its group. */
  private GroupInfoReply ask(InetSocketAddress node) throws Exception {
    RaftClient client = asking.computeIfAbsent(node, one -> {
      RaftPeer peer = RaftPeer.newBuilder().setId(ANY).setAddress(NodeAddresses.text(one)).build();
      RaftGroup alone = RaftGroup.valueOf(RatisServer.GROUP, peer);
      return client(alone, ANY, Duration.ofSeconds(1), new AtomicBoolean());
    });
    try {
      return client.getGroupManagementApi(ANY).info(RatisServer.GROUP);
    } catch (Exception e) { // It would wait longer and longer until it connects again.
      asking.remove(node, client);
      client.close();
      throw e;
    }
  }

  /** Makes a client that notes in {@code repeats} when it sends a request again. */
  private static RaftClient client(
      RaftGroup group, RaftPeerId first, Duration timeout, AtomicBoolean repeats) {
    RetryPolicy forever = RetryPolicies.retryForeverWithSleep(millis(50));
    RaftProperties settings = new RaftProperties();
    RaftClientConfigKeys.Rpc.setRequestTimeout(settings, millis(timeout.toMillis() / 2));
    return RaftClient.newBuilder()
        .setProperties(settings)
        .setRaftGroup(group)
        .setLeaderId(first)
        .setRetryPolicy(failure -> {
          repeats.set(true);
          return forever.handleAttemptFailure(failure);
        })
        .build();
  }

  private static TimeDuration millis(long number) {
    return TimeDuration.valueOf(number, TimeUnit.MILLISECONDS);
  }

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws Exception {
    RaftGroup group = ask(node).getGroup();
    RaftPeer first = group.getPeers().stream()
        .filter(peer -> peer.getAddress().equals(NodeAddresses.text(node)))
        .findFirst().get();
    AtomicBoolean repeats = new AtomicBoolean();
    return new Group(client(group, first.getId(), timeout, repeats), repeats);
  }

  /** A stale read is answered by the server that it names, from its own state machine. */
  @Override
  public Replica readReplica(InetSocketAddress node) throws Exception {
    try (Group group = (Group) connect(node, Duration.ofSeconds(10))) {
      Map.Entry<Long, Map<String, String>> state =
          Group.content(group.client.io().sendStaleRead(Message.EMPTY, 0, group.client.getLeaderId()));
      return new Replica(state.getKey().toString(), state.getValue());
    }
  }

  @Override
  public List<Maintenance> faults() {
    return List.of(
        new Administration("transfer-leadership", "Make one server the leader"),
        new Administration("snapshot", "Make one server take a snapshot and purge its log"));
  }

  private record Administration(String name, String description) implements Maintenance {

    private static final long TIMEOUT_MILLIS = 2_000;

    @Override
    public void begin(FaultedNode node) throws IOException {
      List<RaftPeer> peers = new ArrayList<>();
      node.addresses().clients().forEach((id, address) ->
          peers.add(RaftPeer.newBuilder().setId(id).setAddress(NodeAddresses.text(address)).build()));
      RaftPeerId target = RaftPeerId.valueOf(node.name());
      try (RaftClient client = RaftClient.newBuilder()
          .setProperties(new RaftProperties())
          .setRaftGroup(RaftGroup.valueOf(RatisServer.GROUP, peers))
          .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(5, millis(50)))
          .build()) {
        RaftClientReply reply = name.equals("snapshot")
            ? client.getSnapshotManagementApi(target).create(TIMEOUT_MILLIS)
            : client.admin().transferLeadership(target, TIMEOUT_MILLIS);
        if (!reply.isSuccess()) {
          throw new RejectedException(String.valueOf(reply.getException()));
        }
      }
    }
  }

  private record Group(RaftClient client, AtomicBoolean repeats) implements Store {

    @Override
    public void write(String key, String text) throws Exception {
      change(new TreeMap<>(), new TreeMap<>(Map.of(key, text)));
    }

    /**
     * Servers forget in a snapshot which requests they have done. One that was sent again may be
     * refused because it was done before.
     */
    private boolean change(TreeMap<String, String> seen, TreeMap<String, String> changed)
        throws IOException {
      repeats.set(false);
      boolean done = content(client.io().send(
          RatisServer.message(new RatisServer.Change(seen, changed))));
      if (!done && repeats.get()) {
        throw new IOException("refused when it was sent again");
      }
      return done;
    }

    private static <T> T content(RaftClientReply reply) throws IOException {
      if (reply.getException() != null) {
        throw reply.getException();
      }
      return RatisServer.read(reply.getMessage().getContent());
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
        throws Exception {
      TreeMap<String, String> seen =
          content(client.io().sendReadOnly(RatisServer.message(new ArrayList<>(keys))));
      Map<String, String> changed = change.apply(new TreeMap<>(seen));
      keys.forEach(key -> seen.putIfAbsent(key, ""));
      return changed.isEmpty() || change(seen, new TreeMap<>(changed));
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }
}
