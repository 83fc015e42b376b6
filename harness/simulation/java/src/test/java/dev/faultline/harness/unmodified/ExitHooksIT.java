package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated process runs its shutdown hooks when it ends by itself, as any JVM. */
@Tag("nightly")
class ExitHooksIT {

  @TempDir Path directory;

  private static Thread printing(String text) {
    return new Thread(() -> System.out.println(text));
  }

  /** Ends in the way that its argument names, with one hook that waits for a while. */
  static final class Ender {

    public static void main(String[] arguments) {
      Runtime jvm = Runtime.getRuntime();
      Thread removed = printing("removed");
      jvm.addShutdownHook(removed);
      System.out.println(jvm.removeShutdownHook(removed) + " " + jvm.removeShutdownHook(removed));
      jvm.addShutdownHook(
          new Thread(() -> {
            ProcessIT.Thrower.sleep();
            System.out.println("hook");
            try {
              jvm.addShutdownHook(printing("too late"));
            } catch (IllegalStateException e) {
              System.out.println(e.getMessage());
            }
          }));
      switch (arguments[1]) {
        case "exit" -> System.exit(3);
        case "halt" -> jvm.halt(4);
        default -> System.out.println("last thread");
      }
    }
  }

  @Test
  void hooksRunWhenAProcessExits() throws Exception {
    assertThat(SimulatedProgram.run(Ender.class, 1, directory, "exit"))
        .containsExactly("true false", "hook", "Shutdown in progress", "[exit code 3]");
  }

  @Test
  void hooksRunAfterTheLastThread() throws Exception {
    assertThat(SimulatedProgram.run(Ender.class, 1, directory, "return"))
        .containsExactly(
            "true false", "last thread", "hook", "Shutdown in progress", "[exit code 0]");
  }

  @Test
  void noHookRunsWhenAProcessHalts() throws Exception {
    assertThat(SimulatedProgram.run(Ender.class, 1, directory, "halt"))
        .containsExactly("true false", "[exit code 4]");
  }
}
