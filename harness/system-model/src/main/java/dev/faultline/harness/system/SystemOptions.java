package dev.faultline.harness.system;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options of a scenario that concern the system under test.
 *
 * @param deviation the injected bug to enable, if any
 * @param heartbeat the leader's heartbeat interval
 * @param electionTimeout the minimum time that a follower waits for a leader
 * @param program the executable to run as a process, overriding the system's default
 * @param image the container image, overriding the system's default
 * @param arguments additional program arguments, appended after the system's own
 * @param simulatedAs the simulator to use for the program, overriding automatic detection
 * @param elsewhere whether the processes run on remote hosts, where the executable is located later
 */
public record SystemOptions(
    Optional<String> deviation,
    Duration heartbeat,
    Duration electionTimeout,
    Optional<String> program,
    Optional<String> image,
    List<String> arguments,
    Optional<ProgramKind> simulatedAs,
    boolean elsewhere) {

  /** The default options. */
  public static final SystemOptions STANDARD =
      new SystemOptions(
          Optional.empty(),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Optional.empty(),
          Optional.empty());

  public SystemOptions {
    arguments = List.copyOf(arguments);
  }

  /** Creates options for nodes that run on this machine. */
  public SystemOptions(
      Optional<String> deviation,
      Duration heartbeat,
      Duration electionTimeout,
      Optional<String> program,
      Optional<String> image,
      List<String> arguments,
      Optional<ProgramKind> simulatedAs) {
    this(deviation, heartbeat, electionTimeout, program, image, arguments, simulatedAs, false);
  }

  /** Creates options that leave the choice of simulator to automatic detection. */
  public SystemOptions(
      Optional<String> deviation,
      Duration heartbeat,
      Duration electionTimeout,
      Optional<String> program,
      Optional<String> image,
      List<String> arguments) {
    this(deviation, heartbeat, electionTimeout, program, image, arguments, Optional.empty());
  }

  /** Creates options without additional program arguments. */
  public SystemOptions(
      Optional<String> deviation,
      Duration heartbeat,
      Duration electionTimeout,
      Optional<String> program,
      Optional<String> image) {
    this(deviation, heartbeat, electionTimeout, program, image, List.of());
  }
}
