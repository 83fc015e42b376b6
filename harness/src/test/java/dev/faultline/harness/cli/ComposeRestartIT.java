package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.docker.NeedsDocker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsDocker
@Tag("scheduled")
class ComposeRestartIT {
  private static final String SERVICES =
      """
      services:
        db:
          image: faultline/net:latest
          command: sh -c 'sleep 6; exec httpd -f -p 80 -h /etc'
          healthcheck: {test: wget -q -O - http://127.0.0.1/hosts, interval: 200ms}
        app:
          image: faultline/net:latest
          command: sh -c 'wget -q -O - http://db/hosts || exit 1; exec httpd -f -p 80 -h /etc'
          healthcheck: {test: wget -q -O - http://127.0.0.1/hosts, interval: 200ms}
          depends_on: {db: {condition: service_healthy}}
          volumes: ["./commands:/opt/antithesis/test/v1/shop:ro"]
      """;

  @Test
  void aServiceThatExitsBeforeItsDependencyIsUpIsStartedAgain(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), SERVICES);
    Path command =
        Files.createDirectory(directory.resolve("commands")).resolve("parallel_driver_wait");
    Files.writeString(command, "#!/bin/sh\nsleep 0.1\n");
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path runs = directory.resolve("runs");

    Ran ran =
        run(
            "run",
            "--system=" + file,
            "--services=db,app",
            "--faults=kill:all",
            "--duration=6s",
            "--seed=1",
            "--progress=plain",
            "--out=" + runs);

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    assertThat(ran.err()).contains("app exited while it was starting");
    assertThat(runs.resolve("latest/checksums.txt"))
        .content()
        .containsPattern("# \\p{XDigit}{64}  image faultline/net:latest");
  }
}
