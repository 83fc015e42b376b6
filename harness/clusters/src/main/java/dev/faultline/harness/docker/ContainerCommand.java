package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A command to run inside a running container, as with {@code docker exec}. */
record ContainerCommand(List<String> argv) {

  private static final long TIMEOUT_SECONDS = 8;

  /**
   * Runs the command in {@code container}, blocks until it exits, and returns its combined output.
   *
   * @throws IOException if it fails or times out; the message contains its output
   */
  String run(DockerClient client, String container) throws IOException {
    CapturedOutput output = new CapturedOutput();
    try {
      String exec =
          client
              .execCreateCmd(container)
              .withCmd(argv.toArray(String[]::new))
              .withAttachStdout(true)
              .withAttachStderr(true)
              .exec()
              .getId();
      boolean completed =
          client.execStartCmd(exec).exec(output).awaitCompletion(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      Long code = client.inspectExecCmd(exec).exec().getExitCodeLong();
      if (!completed || code == null || code != 0) {
        throw new IOException(output.text().strip());
      }
      return output.text();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (RuntimeException e) { // From the Docker client or its transport.
      throw new IOException(e.getMessage(), e);
    }
  }
}
