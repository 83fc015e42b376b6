package dev.faultline.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Classifies the exits of real runtimes. Each program crashes or refuses to run as its argument
 * says, and all append to one log, as the incarnations of a node do.
 */
@Tag("nightly")
class AllowedExitIT {

  private static final List<String> CRASHES = List.of("null", "index", "divide");
  private static final List<String> REFUSALS = List.of("throw", "assert", "print");

  @TempDir private Path directory;

  @Test
  void python() throws Exception {
    assertClassified(
        "python3",
        write(
            "server.py",
            """
            import sys
            def fail(how):
                if how == "null": None.size
                if how == "index": [][1]
                if how == "divide": 1 / 0
                if how == "throw": raise RuntimeError("the data is too new")
                assert how != "assert", "the data is too new"
                sys.exit("the data is too new")
            fail(sys.argv[1])
            """));
  }

  @Test
  void go() throws Exception {
    String source =
        write(
            "server.go",
            """
            package main
            import ("log"; "os"; "runtime/debug")
            func fail(how string, none *int, empty []int) {
              switch how {
              case "null": *none = 1
              case "index": empty[1] = 1
              case "divide": println(1 / len(empty))
              case "throw": panic("the data is too new")
              case "assert": log.Panic("the data is too new")
              }
              log.Fatal("the data is too new")
            }
            func main() {
              debug.SetTraceback("all")
              go fail(os.Args[1], nil, nil)
              select {}
            }
            """);
    String program = directory.resolve("server").toString();
    assertThat(execute(List.of("go", "build", "-o", program, source))).isZero();
    assertClassified(program);
  }

  @Test
  void java() throws Exception {
    String source =
        write(
            "Server.java",
            """
            class Server {
              public static void main(String[] how) throws Exception {
                java.util.concurrent.CompletableFuture.runAsync(() -> fail(how[0], null)).get();
              }
              static void fail(String how, String none) {
                switch (how) {
                  case "null" -> none.length();
                  case "index" -> how.charAt(99);
                  case "divide" -> System.out.println(1 / (how.length() - 6));
                  case "throw" -> throw new IllegalStateException("the data is too new");
                  case "assert" -> throw new AssertionError("the data is too new");
                  default -> System.out.println("the data is too new");
                }
                System.exit(3);
              }
            }
            """);
    Path bin = Path.of(System.getProperty("java.home"), "bin");
    assertThat(execute(List.of(bin.resolve("javac").toString(), source))).isZero();
    assertClassified(bin.resolve("java").toString(), "-cp", directory.toString(), "Server");
  }

  /** Each refusal directly follows each crash, whose report must not count against it. */
  private void assertClassified(String... program) throws Exception {
    for (String crash : CRASHES) {
      for (String refusal : REFUSALS) {
        assertThat(isOrderly(program, crash)).as(crash).isFalse();
        assertThat(AllowedExit.ORDERLY.includes(0, log())).isTrue();
        assertThat(AllowedExit.ORDERLY.includes(143, log())).as("SIGTERM").isTrue();
        assertThat(isOrderly(program, refusal)).as("%s after %s", refusal, crash).isTrue();
      }
    }
  }

  private boolean isOrderly(String[] program, String argument) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of(program));
    command.add(argument);
    int exitCode = execute(command);
    assertThat(exitCode).isBetween(1, 127);
    return AllowedExit.ORDERLY.includes(exitCode, log());
  }

  private int execute(List<String> command) throws InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    builder.environment().put("GOTOOLCHAIN", "local");
    try {
      return builder.start().waitFor();
    } catch (IOException e) {
      return abort(command.getFirst() + " is not installed: " + e.getMessage());
    }
  }

  private Path log() {
    return directory.resolve("node.log");
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }
}
