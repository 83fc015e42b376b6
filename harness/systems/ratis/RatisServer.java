import java.io.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.*;
import org.apache.ratis.statemachine.*;
import org.apache.ratis.statemachine.impl.*;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.*;

/** A store of texts that Ratis replicates. A change names the texts that it was made for. */
public class RatisServer extends BaseStateMachine {

  static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  /** What is written: {@code changed}, if all texts of {@code seen} are still the same. */
  record Change(TreeMap<String, String> seen, TreeMap<String, String> changed)
      implements Serializable {}

  private final SimpleStateMachineStorage files = new SimpleStateMachineStorage();
  private TreeMap<String, String> texts = new TreeMap<>();
  private volatile SingleFileSnapshotInfo latest;

  /** Takes the node's name, its directory, the addresses of all nodes, and settings of Ratis. */
  public static void main(String[] words) throws Exception {
    RaftProperties settings = new RaftProperties();
    for (String setting : Arrays.asList(words).subList(3, words.length)) {
      settings.set(setting.split("=")[0], setting.split("=")[1]);
    }
    List<RaftPeer> peers = new ArrayList<>();
    for (String peer : words[2].split(",")) {
      String[] parts = peer.split("=|:");
      peers.add(RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1] + ":" + parts[2]).build());
      if (parts[0].equals(words[0])) {
        settings.set("raft.grpc.server.host", parts[1]);
        settings.set("raft.grpc.server.port", parts[2]);
      }
    }
    RaftServerConfigKeys.setStorageDir(settings, List.of(new File(words[1])));
    RaftServer server = RaftServer.newBuilder()
        .setServerId(RaftPeerId.valueOf(words[0]))
        .setGroup(RaftGroup.valueOf(GROUP, peers))
        .setStateMachine(new RatisServer())
        .setProperties(settings)
        .setOption(RaftStorage.StartupOption.RECOVER)
        .build();
    try {
      server.start();
    } catch (IOException | RuntimeException e) { // Threads of Ratis would keep the JVM running.
      System.err.println("ERROR The server failed to start");
      e.printStackTrace();
      System.exit(1);
    }
    while (server.getDivision(GROUP).getInfo().isAlive()) {
      Thread.sleep(1_000);
    }
    System.exit(1);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    getLifeCycle().startAndTransition(() -> {
      files.init(storage);
      load();
    }, IOException.class);
  }

  /** Is called before another server's snapshot comes. */
  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    try {
      SimpleStateMachineStorage.class.getMethod("loadLatestSnapshot").invoke(files);
    } catch (NoSuchMethodException e) { // Before Ratis 3.1, only a new instance rereads the directory.
      SimpleStateMachineStorage reread = new SimpleStateMachineStorage();
      reread.init(getServer().join().getDivision(GROUP).getRaftStorage());
      files.updateLatestSnapshot(reread.getLatestSnapshot());
    } catch (ReflectiveOperationException e) {
      throw new IOException(e);
    }
    load();
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  private synchronized void load() throws IOException {
    latest = files.getLatestSnapshot();
    if (latest != null) {
      byte[] bytes = java.nio.file.Files.readAllBytes(latest.getFile().getPath());
      texts = read(ByteString.copyFrom(bytes));
      setLastAppliedTermIndex(latest.getTermIndex());
    }
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    TermIndex last = getLastAppliedTermIndex();
    File file = files.getSnapshotFile(last.getTerm(), last.getIndex());
    try (OutputStream out = new AtomicFileOutputStream(file)) {
      out.write(message(texts).getContent().toByteArray());
    }
    FileInfo written = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
    latest = files.updateLatestSnapshot(new SingleFileSnapshotInfo(written, last));
    return last.getIndex();
  }

  /** A leader asks all the time, and while there is none the storage lists its files each time. */
  @Override
  public SingleFileSnapshotInfo getLatestSnapshot() {
    return latest;
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return files;
  }

  /** Answers with the texts of the keys that are asked for. */
  @Override
  public synchronized CompletableFuture<Message> query(Message question) {
    TreeMap<String, String> found = new TreeMap<>(texts);
    found.keySet().retainAll(RatisServer.<List<String>>read(question.getContent()));
    return CompletableFuture.completedFuture(message(found));
  }

  /** Returns the index of the last entry that this server has applied, and all its data. */
  @Override
  public synchronized CompletableFuture<Message> queryStale(Message question, long minIndex) {
    return CompletableFuture.completedFuture(
        message(new AbstractMap.SimpleEntry<>(getLastAppliedTermIndex().getIndex(), texts)));
  }

  /** Answers whether the change was made. */
  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    Change change = read(entry.getStateMachineLogEntry().getLogData());
    boolean holds = change.seen.entrySet().stream()
        .allMatch(seen -> seen.getValue().equals(texts.getOrDefault(seen.getKey(), "")));
    if (holds) {
      texts.putAll(change.changed);
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(message(holds));
  }

  static Message message(Object content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Message.valueOf(ByteString.copyFrom(bytes.toByteArray()));
  }

  @SuppressWarnings("unchecked")
  static <T> T read(ByteString content) {
    try (ObjectInputStream in = new ObjectInputStream(content.newInput())) {
      return (T) in.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
