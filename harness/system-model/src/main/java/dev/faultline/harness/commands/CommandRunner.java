package dev.faultline.harness.commands;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A location that contains and runs test commands, such as a local directory or a container.
 * Thread-safe and non-blocking.
 *
 * <p>It passes location-specific settings to its commands as environment variables: the nodes'
 * addresses, and the {@linkplain dev.faultline.harness.system.ProgramOutput files} that Faultline
 * reads.
 */
public interface CommandRunner {

  /** Returns a name that is unique within the run, such as the container's name. */
  String name();

  /** Lists the commands, in the same order in every run. May complete on any thread. */
  CompletionStage<List<TestCommand>> list();

  /**
   * Starts {@code command}, which must be one of this location's commands.
   *
   * @param environment additional environment variables for this command
   */
  RunningCommand start(TestCommand command, Map<String, String> environment);
}
