package dev.faultline.harness.process;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes the operating system signal a child process when the harness dies, without cooperation from
 * the child's program.
 *
 * <p>On Linux, {@code setpriv} (util-linux) sets the parent-death signal and then executes the
 * program, so the process id stays the same. Where {@code setpriv} is unavailable, the next run's
 * sweeper kills the nodes that a killed harness left behind.
 */
public final class ParentDeathSignal {

  private static final Program SETPRIV =
      new Program("setpriv", "part of util-linux, on every Linux distribution");

  /**
   * Environment variable that tells the bundled server that its parent-death signal is already set.
   */
  private static final String SIGNAL_VARIABLE = "FAULTLINE_PARENT_DEATH_SIGNAL";

  private static final Duration HELP_TIMEOUT = Duration.ofSeconds(30);

  private static @Nullable String setprivHelp;

  private ParentDeathSignal() {}

  /**
   * Returns {@code launch} wrapped so that it receives SIGKILL when its parent dies, or unchanged
   * if that is not supported.
   */
  static Launch killWithParent(Launch launch) {
    List<String> argv = withParentDeathSignal("KILL", launch.words());
    if (argv.equals(launch.words())) {
      return launch;
    }
    Map<String, String> environment = new HashMap<>(launch.environment());
    environment.put(SIGNAL_VARIABLE, "KILL");
    return new Launch(argv, environment);
  }

  /**
   * Returns {@code command} wrapped so that it receives SIGTERM when its parent dies, or unchanged
   * if that is not supported.
   */
  public static List<String> withSigterm(List<String> command) {
    return withParentDeathSignal("TERM", command);
  }

  /**
   * Returns {@code command} wrapped so that it receives SIGKILL when its parent dies, or unchanged
   * if that is not supported.
   */
  static List<String> withSigkill(List<String> command) {
    return withParentDeathSignal("KILL", command);
  }

  private static List<String> withParentDeathSignal(String signal, List<String> command) {
    Optional<Path> setpriv = SETPRIV.onPath();
    if (setpriv.isEmpty() || !supportsSignal(setpriv.get())) {
      return command;
    }
    List<String> argv =
        new ArrayList<>(List.of(setpriv.get().toString(), "--pdeathsig", signal, "--"));
    argv.addAll(command);
    return argv;
  }

  /** BusyBox has a program of the same name without this option. */
  private static synchronized boolean supportsSignal(Path setpriv) {
    try {
      if (setprivHelp == null) {
        setprivHelp =
            new ExternalCommand(List.of(setpriv.toString(), "--help"), HELP_TIMEOUT).run().output();
      }
      return setprivHelp.contains("--pdeathsig");
    } catch (IOException _) {
      return false;
    }
  }
}
