package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disk faults tell a Java server that omits the fsync of a directory from one that does not. */
@Tag("nightly")
class DirectorySyncIT {

  private static final int VALID = 0;
  private static final int INVALID = 1;

  @TempDir Path directory;

  /** Keeps each value in a file, which it replaces with a rename. It stops at any disk error. */
  public static final class Server {

    /**
     * Takes the port, the data directory, and whether to sync that directory. With a fourth
     * argument, it discards its data unless it finds a file that its first start has not synced.
     */
    public static void main(String[] arguments) throws IOException {
      Path data = Path.of(arguments[1]);
      boolean syncsDirectory = Boolean.parseBoolean(arguments[2]);
      Path format = data.resolve("format");
      if (arguments.length > 3
          && (!Files.exists(format) || !Files.readString(format).equals("1"))) {
        for (File file : Objects.requireNonNull(data.toFile().listFiles())) {
          Files.delete(file.toPath());
        }
        Files.writeString(format, "1");
      }
      sync(data); // The previous process may have died between a rename and its sync.
      HttpServer server =
          HttpServer.create(
              new InetSocketAddress(
                  InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
              0);
      server.createContext("/", exchange -> answer(exchange, data, syncsDirectory));
      server.start();
    }

    private static void answer(HttpExchange exchange, Path data, boolean syncsDirectory)
        throws IOException {
      Path file = data.resolve("key-" + exchange.getRequestURI().getPath().substring(1));
      if (exchange.getRequestMethod().equals("PUT")) {
        Path temporary = data.resolve("tmp");
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
          out.write(exchange.getRequestURI().getQuery().getBytes(UTF_8));
          out.getFD().sync();
          Files.move(temporary, file, ATOMIC_MOVE);
          if (syncsDirectory) {
            sync(data);
          }
        } catch (IOException e) {
          System.out.println("stopping: " + e);
          Runtime.getRuntime().halt(1);
        }
      }
      try (exchange) {
        if (Files.exists(file)) {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(Files.readAllBytes(file));
        } else {
          exchange.sendResponseHeaders(404, -1);
        }
      }
    }

    private static void sync(Path directory) throws IOException {
      try (FileChannel names = FileChannel.open(directory)) {
        names.force(true);
      }
    }
  }

  private HarnessProcess.Ended run(boolean syncsDirectory, String... options) throws Exception {
    Path classes =
        Path.of(Server.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path system = directory.resolve("renames.yaml");
    Files.writeString(
        system,
        """
        name: renames
        program: "{java}"
        arguments: [-XX:TieredStopAtLevel=1, -cp, "%s", "%s", "{client.port}", "{data}", "%s"]
        peers: direct
        http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
        run: {nodes: 1, cas: 0, concurrency: 5, readers: 80, keys: 1, ops-per-key: 1000, rate: 30}
        """
            .formatted(classes, Server.class.getName(), syncsDirectory));
    List<String> words = new ArrayList<>(List.of("run", "--system=" + system, "--seed=1"));
    words.addAll(List.of("--fault-duration=500ms", "--out=" + directory.resolve("runs")));
    words.addAll(List.of(options));
    if (words.contains("--cluster=simulated")) {
      return HarnessProcess.toItsEnd(words); // The patched JVM writes to the real standard output.
    }
    CommandLineFixture.Ran ran = CommandLineFixture.run(words.toArray(String[]::new));
    return new HarnessProcess.Ended(ran.status(), ran.out() + ran.err());
  }

  @Tag("deterministic")
  @Test
  void theJavaSimulatorFindsTheMissingSync() throws Exception {
    var ended =
        run(
            false,
            "--cluster=simulated",
            "--without=power-loss",
            "--faults=disk:lost-writes",
            "--every=2s",
            "--duration=10s");

    assertThat(ended.status()).as(ended.screen()).isEqualTo(INVALID);
    assertThat(ended.screen()).containsIgnoringWhitespaces("with the power: the rename to key");
  }

  @Tag("deterministic")
  @Test
  void theJavaSimulatorLosesWhatTheFirstStartDidNotSync() throws Exception {
    var ended =
        run(
            true,
            "--cluster=simulated",
            "--arguments=format",
            "--faults=none",
            "--failpoint=power-loss after rename leaving old-data call 5 for 500ms",
            "--duration=4s");

    assertThat(ended.status()).as(ended.screen()).isEqualTo(INVALID);
    assertThat(ended.screen()).containsIgnoringWhitespaces("to format");
  }

  @Tag("deterministic")
  @Test
  @Tag("scheduled")
  void theCorrectServerSeesAndSurvivesEveryDiskFault() throws Exception {
    var ended = run(true, "--cluster=simulated", "--faults=disk", "--every=1s", "--duration=40s");

    assertThat(ended.status()).as(ended.screen()).isEqualTo(VALID);
    assertThat(directory.resolve("runs/latest/logs/n1/node.log"))
        .content()
        .contains("No space left on device", "SyncFailedException: Input/output error");
    assertThat(ended.screen()).contains("injected: disk:lost-writes", "injected: disk:slow");
  }

  @ParameterizedTest
  @CsvSource({"false, " + INVALID, "true, " + VALID})
  void throughFuse(boolean syncsDirectory, int verdict) throws Exception {
    assumeTrue(
        DiskFaultSupport.missingPrerequisite(ClusterKind.PROCESS).isEmpty(), "the test needs FUSE");

    var ended =
        run(
            syncsDirectory,
            "--cluster=process",
            "--faults=disk:lost-writes",
            "--every=3s",
            syncsDirectory ? "--duration=10s" : "--duration=21s");

    assertThat(ended.status()).as(ended.screen()).isEqualTo(verdict);
    assertThat(ended.screen())
        .containsIgnoringWhitespaces(syncsDirectory ? "is linearizable" : "was acknowledged");
    assertThat(ended.screen().contains("Lost with the power:")).isNotEqualTo(syncsDirectory);
  }
}
