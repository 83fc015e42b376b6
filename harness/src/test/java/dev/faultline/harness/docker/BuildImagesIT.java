package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs docker/build-images in a small checkout, with a docker command that only logs its calls. */
class BuildImagesIT {

  private static final String DOCKER =
      """
      #!/bin/sh
      echo "$*" >>"$CALLS"
      case $* in
        *.Id*) echo sha256:previous ;;
        *.Size*) echo 1 ;;
      esac
      """;

  @TempDir Path directory;
  private Path checkout;

  @BeforeEach
  void createCheckout() throws Exception {
    checkout = directory.resolve("my $(touch x) 'store'");
    Files.createDirectories(checkout.resolve("docker/net"));
    for (String script : List.of("docker/build-images", "docker/attended.sh")) {
      Files.copy(
          Path.of("..", script), checkout.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.writeString(checkout.resolve("pom.xml"), "  <version>1</version>\n");
    Files.writeString(checkout.resolve("docker/net/agent"), "one");
    Path docker = Files.createDirectory(directory.resolve("bin")).resolve("docker");
    Files.writeString(docker, DOCKER);
    Files.setPosixFilePermissions(docker, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void theChecksumFollowsContentsAndNotModificationTimes() throws Exception {
    Path source = checkout.resolve("docker/net/agent");
    String before = run("--checksum", "net");
    Files.setLastModifiedTime(source, FileTime.fromMillis(0));
    assertThat(run("--checksum", "net")).isNotEmpty().isEqualTo(before);
    Files.writeString(source, "two");
    assertThat(run("--checksum", "net")).isNotEqualTo(before);
    assertThat(directory.resolve("calls")).doesNotExist();
  }

  @Test
  void aBuildRecordsTheChecksumAndRemovesOnlyTheImageThatItReplaced() throws Exception {
    run("--from", "registry", "net");
    List<String> calls = Files.readAllLines(directory.resolve("calls"));
    String label = "--label dev.faultline.sources=" + run("--checksum", "net") + " ";
    assertThat(calls).anyMatch(call -> call.startsWith("build ") && call.contains(label));
    assertThat(calls)
        .filteredOn(call -> call.matches("image (rm|prune) .*"))
        .containsExactly("image rm previous");
    assertThat(checkout.resolve("x")).doesNotExist();
  }

  private String run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(checkout + "/docker/build-images"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
    builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().put("CALLS", directory.resolve("calls").toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }
}
