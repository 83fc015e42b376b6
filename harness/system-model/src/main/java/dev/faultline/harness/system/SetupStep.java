package dev.faultline.harness.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A step that prepares running nodes, for example by creating tables.
 *
 * @param where the file and line that define it
 * @param nodes the nodes for which it runs, one after the other
 * @param runsAfterRestart whether it runs again whenever one of these nodes is restarted
 * @param timeout the time limit of one attempt
 * @param attempts how often it may fail before that is an error
 */
public record SetupStep(
    String where,
    Action action,
    List<String> nodes,
    boolean runsAfterRestart,
    Duration timeout,
    int attempts) {

  public SetupStep {
    nodes = List.copyOf(nodes);
  }

  /** The command or request that a step executes. */
  public sealed interface Action {}

  /** Runs a program on the machine of the clients, which may be simulated. */
  public non-sealed interface Command extends Action {

    /** Returns the program and its arguments for {@code node}. */
    List<String> words(FaultedNode node) throws IOException;

    /** Returns the working directory. */
    Path directory();

    /** Returns why it cannot run with the given value of {@code --cluster}, or empty if it can. */
    Optional<String> refusal(String cluster);
  }

  /** Sends a request from Faultline itself. */
  @FunctionalInterface
  public non-sealed interface Request extends Action {

    /** Sends the request to {@code node}, and blocks until it has succeeded. */
    void send(FaultedNode node, Duration timeout) throws Exception;
  }
}
