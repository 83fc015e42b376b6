package dev.faultline.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.StoreDriver;
import dev.faultline.workloads.client.ClientFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;

/** A server that lies beside its tests runs simulated, with the client that belongs to it. */
@EnabledOnJre(value = JRE.JAVA_25, disabledReason = "the simulator requires Java 25")
@Tag("nightly")
class SimulatedServerIT {

  /** Keeps texts in files, or in memory only. */
  public static class Store extends JavaSystem {

    private static final Map<String, String> TEXTS = new ConcurrentHashMap<>();

    /** For the name in {@code @ChaosTest}. */
    public Store() {
      super(Store.class);
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return List.of(Integer.toString(node.client().getPort()), node.dataDirectory());
    }

    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      StoreDriver driver = Connection::new;
      return driver.clients(endpoints, timeout);
    }

    /** Takes a port, and a directory unless the node is to forget. */
    public static void main(String[] args) throws IOException {
      int port = Integer.parseInt(args[0]);
      try (var listener = new ServerSocket(port, 100, InetAddress.getLoopbackAddress())) {
        while (true) {
          Socket client = listener.accept();
          new Thread(() -> serve(client, args.length == 1 ? null : Path.of(args[1]))).start();
        }
      }
    }

    private static void serve(Socket client, @Nullable Path directory) {
      try (client;
          var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
          var out = new PrintStream(client.getOutputStream())) {
        for (String line; (line = in.readLine()) != null; ) {
          out.println(answer(line.split(" "), directory));
        }
      } catch (IOException e) {
        System.out.println("a client has gone: " + e);
      }
    }

    /** Takes KEY, or KEY OLD NEW, where a dash stands for nothing; answers with what was there. */
    private static synchronized String answer(String[] words, @Nullable Path directory)
        throws IOException {
      Path file = directory == null ? null : directory.resolve(words[0]);
      String text =
          file != null && Files.exists(file)
              ? Files.readString(file)
              : TEXTS.getOrDefault(words[0], "-");
      if (words.length == 3 && (words[1].equals(text) || words[1].equals("*"))) {
        TEXTS.put(words[0], words[2]);
        if (file != null) {
          Files.writeString(file, words[2]);
        }
      }
      return text;
    }
  }

  /** Forgets everything when it is killed. */
  public static final class Forgetful extends Store {

    /** For its name. */
    public Forgetful() {}

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return super.arguments(node).subList(0, 1);
    }
  }

  private static final class Connection implements StoreDriver.Store {

    private final Socket socket = new Socket();
    private final BufferedReader in;
    private final PrintStream out;

    Connection(InetSocketAddress node, Duration timeout) throws IOException {
      socket.connect(node, (int) timeout.toMillis());
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      out = new PrintStream(socket.getOutputStream());
    }

    private String ask(String request) throws IOException {
      out.println(request);
      String answer = in.readLine();
      if (answer == null) {
        throw new IOException("the node has gone");
      }
      return answer;
    }

    @Override
    public void write(String key, String text) throws IOException {
      ask(key + " * " + text);
    }

    @Override
    public boolean update(List<String> keys, UnaryOperator<Map<String, String>> change)
        throws IOException {
      String key = keys.getFirst();
      String old = ask(key);
      String changed = change.apply(old.equals("-") ? Map.of() : Map.of(key, old)).get(key);
      return changed == null || ask(key + " " + old + " " + changed).equals(old);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @ChaosTest(
      systemClass = Store.class,
      cluster = "simulated",
      faults = "kill",
      duration = "5s",
      options = {"nodes=1", "every=2s", "fault-duration=500ms", "without=power-loss"},
      seeds = "1")
  void keepsWhatItAcknowledged(Report report) {
    assertThat(report.history().size()).isPositive();
  }

  @Test
  void dataLostByAKilledNodeIsFound() {
    Report report =
        Faultline.run(scenario ->
            scenario
                .system(Forgetful.class)
                .cluster("simulated")
                .faults("kill")
                .duration(Duration.ofSeconds(5))
                .option("nodes", "1")
                .option("every", "2s")
                .option("fault-duration", "500ms")
                .seed("1"));
    assertThat(report.verdict()).isEqualTo(Verdict.invalid());
  }
}
