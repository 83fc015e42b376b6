import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.blocks.ReplicatedStateMachine;

/** Serves the replicated map of jgroups-raft over HTTP. */
public class RaftStore {

  private final RAFT raft;
  private final ReplicatedStateMachine<String, String> map;

  private RaftStore(JChannel channel) {
    raft = channel.getProtocolStack().findProtocol(RAFT.class);
    // Older releases default to LevelDB, whose native code the Java simulator cannot run.
    raft.logClass("org.jgroups.protocols.raft.FileBasedLog");
    map = new ReplicatedStateMachine<String, String>(channel).timeout(2_000);
  }

  /** Takes the configuration of its channel, and where clients find it. */
  public static void main(String[] words) throws Exception {
    RaftStore store = join(words[0]);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(words[1], Integer.parseInt(words[2])), 100);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/ready", store::ready);
    server.createContext("/map/", store::serve);
    server.createContext("/replica", store::replica);
    server.createContext("/snapshot", store::snapshot);
    server.start();
  }

  private static RaftStore join(String configuration) throws Exception {
    while (true) {
      JChannel channel = new JChannel(configuration).name(System.getProperty("node"));
      RaftStore store = new RaftStore(channel);
      try {
        channel.connect("store");
        return store;
      } catch (SecurityException e) { // Until the others miss it, its last life is a member.
        channel.close();
        Thread.sleep(500);
      }
    }
  }

  private void ready(HttpExchange exchange) throws IOException {
    answer(exchange, raft.leader() == null ? 503 : 200, "");
  }

  private void replica(HttpExchange exchange) throws IOException {
    answer(exchange, 200, "{\"applied\": %d, \"hash\": %d}".formatted(raft.commitIndex(), map.hashCode()));
  }

  private void snapshot(HttpExchange exchange) throws IOException {
    try {
      raft.snapshot();
      answer(exchange, 200, "");
    } catch (Exception e) {
      answer(exchange, 500, e.toString());
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath();
    try {
      if (exchange.getRequestMethod().equals("GET")) {
        String value = map.get(key);
        answer(exchange, value == null ? 404 : 200, value == null ? "" : value);
      } else {
        map.put(key, new String(exchange.getRequestBody().readAllBytes()));
        answer(exchange, 200, "");
      }
    } catch (Exception e) { // It may still happen, also where a server no longer leads.
      answer(exchange, 500, e.toString());
    }
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    exchange.sendResponseHeaders(status, text.isEmpty() ? -1 : text.length());
    exchange.getResponseBody().write(text.getBytes());
    exchange.close();
  }
}
