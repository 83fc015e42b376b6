package dev.faultline.harness.linux.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedPageIT {

  @TempDir private Path folder;

  @Test
  void machineCodeMatchesTheAssemblySource() throws IOException, InterruptedException {
    Path source = folder.resolve("page.s");
    Path object = folder.resolve("page.o");
    Path code = folder.resolve("page.bin");
    try (InputStream resource = Objects.requireNonNull(getClass().getResourceAsStream("page.s"))) {
      Files.copy(resource, source);
    }
    run("as", "-o", object.toString(), source.toString());
    run("objcopy", "-O", "binary", object.toString(), code.toString());

    assertThat(SharedPage.machineCode()).isEqualTo(Files.readAllBytes(code));

    Map<String, Integer> places = new LinkedHashMap<>();
    for (String line : run("nm", object.toString()).lines().toList()) {
      String[] words = line.split(" ", -1);
      places.put(words[2], Integer.parseInt(words[0], 16));
    }
    assertThat(places)
        .containsEntry("DATA", (int) SharedPage.DATA_ADDRESS)
        .containsEntry("clock_gettime", SharedPage.CLOCK_GETTIME)
        .containsEntry("gettimeofday", SharedPage.GETTIMEOFDAY)
        .containsEntry("time", SharedPage.TIME)
        .containsEntry("go_epoll", SharedPage.GO_EPOLL)
        .containsEntry("go_futex", SharedPage.GO_FUTEX)
        .containsEntry("go_call", SharedPage.GO_CALL);
  }

  private static String run(String... command) throws IOException, InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      assertThat(process.waitFor()).isZero();
      return output;
    } catch (IOException e) {
      assumeTrue(false, "there is no assembler here: " + e.getMessage());
      throw e;
    }
  }
}
