package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.Loopback;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invalid options are refused before the first request to Docker, which could pull an image. */
class ValidationBeforeDockerIT {

  private static final List<String> INVALID =
      List.of(
          "run --system compose.yaml --cluster process",
          "run --system compose.yaml --cluster simulated --services nobody",
          "run --system compose.yaml --duration soon",
          "run --system compose.yaml --faults member",
          "run --system compose.yaml --faults kill:c",
          "run --system compose.yaml --workload nonsense",
          "run --system compose.yaml --plan missing.json",
          "run --system compose.yaml --events events.txt",
          "hunt --system compose.yaml --cluster docker",
          "compare --systems compose.yaml,nonsense",
          "campaign second-part-is-invalid.yaml",
          "campaign valid.yaml --time-limit soon",
          "campaign valid.yaml --against missing");

  /** Enough for the client to accept the mock, instead of falling back to a real engine. */
  private static final String ENGINE_INFO =
      """
      {"OSType": "linux", "Version": "25.0.0", "ApiVersion": "1.44", "MemTotal": 1073741824}
      """;

  @TempDir Path directory;

  @Tag("nightly")
  @Test
  void invalidOptionsAreRefusedWithoutContactingDocker() throws Exception {
    Files.writeString(
        directory.resolve("compose.yaml"),
        """
        services:
          a: {image: faultline/etcd}
          b: {image: faultline/etcd}
        """);
    Files.writeString(directory.resolve("valid.yaml"), "system: compose.yaml\n");
    Files.writeString(
        directory.resolve("second-part-is-invalid.yaml"),
        """
        matrix:
          - {name: first, system: compose.yaml}
          - {name: second, workload: nonsense}
        """);
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer docker = HttpServer.create(Loopback.at(0), 0);
    docker.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestURI().toString());
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(ENGINE_INFO.getBytes(UTF_8));
          exchange.close();
        });
    docker.start();
    try {
      String output = runAll("tcp://127.0.0.1:" + docker.getAddress().getPort());

      assertThat(requests).as(output).isEmpty();
      assertThat(output.lines().filter(line -> line.startsWith("exit ")))
          .as(output)
          .containsExactlyElementsOf(INVALID.stream().map(line -> "exit 254: " + line).toList());
    } finally {
      docker.stop(0);
    }
  }

  /** The Docker client reads its address from the environment, so this needs another JVM. */
  private String runAll(String dockerHost) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(HarnessProcess.JVM.subList(0, 6));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Commands.class.getName()));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("DOCKER_HOST", dockerHost);
    builder.environment().put("FAULTLINE_STATE", directory.resolve("state").toString());
    builder.environment().put("TESTCONTAINERS_RYUK_DISABLED", "true");
    builder.environment().put("TESTCONTAINERS_HOST_OVERRIDE", "localhost");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Runs every invalid command line, and prints its output and exit code. */
  static final class Commands {

    private Commands() {}

    public static void main(String[] args) {
      for (String line : INVALID) {
        StringWriter output = new StringWriter();
        int status =
            Main.execute(new PrintWriter(output), new PrintWriter(output), line.split(" "));
        System.out.println(output + "exit " + status + ": " + line);
      }
      System.exit(0);
    }
  }
}
