package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A correct store, in C or in Java, that runs a loop at one of its writes. See the resources in
 * {@code looping}.
 *
 * @param loop what each iteration does
 * @param write the number of the write that starts the loop; 0 for none
 * @param iterations how often the loop runs, or {@link #ENDLESS}
 * @param isInBackground whether the store keeps serving meanwhile
 */
record LoopingStore(
    boolean isJava, String loop, int write, long iterations, boolean isInBackground) {

  static final long ENDLESS = -1;

  /** Builds both programs in {@code directory}, or skips the test if they cannot be simulated. */
  static void build(Path directory) throws IOException, InterruptedException {
    assumeTrue(
        System.getProperty("os.arch").equals("amd64")
            && Files.isExecutable(Path.of("/usr/bin/cc")));
    for (String name : List.of("store.c", "LoopingStore.java", "describe.sh", "ignore-tsc.c")) {
      Files.write(
          directory.resolve(name), Resources.toByteArray(Resources.getResource("looping/" + name)));
    }
    String script =
        "chmod +x describe.sh && cc -o ignore-tsc ignore-tsc.c && cc -w -g -pthread -o store store.c && \"$0\" -J-XX:TieredStopAtLevel=1 -d classes LoopingStore.java";
    Process compilers =
        new ProcessBuilder("sh", "-c", script, System.getProperty("java.home") + "/bin/javac")
            .directory(directory.toFile())
            .inheritIO()
            .start();
    assertThat(compilers.waitFor()).isZero();
  }

  /** Writes the store's system file next to the programs, and returns it. */
  Path writeSystemFile(Path directory) throws IOException {
    return Files.writeString(
        Files.createTempFile(directory, "system", ".yaml"),
        """
        name: looping
        program: %s
        arguments: [%s"{client.port}", %s, "%d", "%d", %s, "{data}"]
        files: {config: "data={data}\\n"}
        peers: direct
        http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
        run: {nodes: 1, cas: 0, faults: none, duration: 3s, rate: 40}
        """
            .formatted(
                isJava ? "\"{java}\"" : write == 0 ? "./describe.sh" : "./store",
                isJava ? "-cp, \"{here}/classes\", LoopingStore, " : "",
                loop,
                write,
                iterations,
                isInBackground ? "background" : "request"));
  }
}
