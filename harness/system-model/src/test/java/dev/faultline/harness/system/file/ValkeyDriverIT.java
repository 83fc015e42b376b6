package dev.faultline.harness.system.file;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the driver of {@code valkey-cluster} classifies the replies of a scripted server. */
@Tag("nightly")
class ValkeyDriverIT {

  private static final String DISCONNECT = "disconnect";
  private static final Map<String, String> USUAL_REPLIES =
      Map.of("EXISTS", ":0", "GETEX", "$-1", "MGET", "*1\r\n$1\r\n7", "MSET", "+QUEUED");

  private static SystemDescription valkey;

  private final List<String> commands = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void compileDriver() {
    valkey = BuiltInFixture.read("valkey-cluster");
  }

  @ParameterizedTest
  @CsvSource({
    "SET, +OK, Ok",
    "SET, -MOVED 1 127.0.0.1:1, Fail",
    "SET, -ASK 1 127.0.0.1:1, Fail",
    "SET, -CLUSTERDOWN The cluster is down, Fail",
    "SET, -ERR anything else, Info",
    "SET, disconnect, Info",
    "MGET, disconnect, Fail",
    "MSET, -TRYAGAIN Multiple keys request during rehashing of slot, Fail",
    "EXEC, *1|+OK, Ok",
    "EXEC, *-1, Fail",
    "EXEC, -MOVED 1 127.0.0.1:1, Fail",
    "EXEC, -EXECABORT Transaction discarded, Fail",
    "EXEC, *1|-READONLY within the transaction, Info",
    "EXEC, disconnect, Info"
  })
  void onlyARejectionIsDefinite(String command, String reply, String expected) throws IOException {
    Operation operation =
        command.equals("SET")
            ? new Operation.Write("k", 8)
            : new Operation.CompareAndSet("k", 7, 8);
    try (var server = server(command, reply)) {
      Outcome outcome = BuiltInFixture.perform(valkey, server.address(), operation);

      assertThat(outcome.getClass().getSimpleName()).as("%s", outcome).isEqualTo(expected);
      assertThat(commands).containsOnlyOnce(command);
    }
  }

  @Test
  void aClientFollowsARedirectionWhenItConnects() throws IOException {
    try (var primary = server("SET", "+OK");
        var other = server("EXISTS", "-MOVED 1 " + NodeAddresses.text(primary.address()))) {
      assertThat(BuiltInFixture.perform(valkey, other.address(), new Operation.Write("k", 8)))
          .isInstanceOf(Outcome.Ok.class);
      assertThat(commands).containsExactly("EXISTS", "EXISTS", "SET");
    }
  }

  /** Starts a server whose keys hold 7. In {@code reply}, a bar stands for a line break. */
  private ScriptedServer server(String command, String reply) throws IOException {
    return new ScriptedServer((in, _) -> {
      String received = readCommand(in).getFirst();
      commands.add(received);
      String text = received.equals(command) ? reply : USUAL_REPLIES.getOrDefault(received, "+OK");
      if (text.equals(DISCONNECT)) {
        throw new EOFException();
      }
      return (text.replace("|", "\r\n") + "\r\n").getBytes(US_ASCII);
    });
  }

  private static List<String> readCommand(InputStream in) throws IOException {
    List<String> words = new ArrayList<>();
    for (int left = Integer.parseInt(readLine(in).substring(1)); left > 0; left--) {
      var unusedLength = readLine(in);
      words.add(readLine(in));
    }
    return words;
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }
}
