package dev.faultline.harness.run.setup;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.harness.system.model.SystemDescription;

/** Thrown if the user named a program or an image, but the cluster would run some other build. */
public final class UnusedBuildError extends UserError {

  private static final String PROGRAM_IN_CONTAINER =
      "containers cannot run --program; name the build with --image";

  private UnusedBuildError(String key, String message) {
    super(key, message);
  }

  /**
   * Rejects options that name a build only in a form that {@code platform} cannot run. Naming both
   * a program and an image is allowed, so that one campaign can use processes and containers.
   */
  static void throwIfUnused(Platform platform, SystemDescription system, SystemOptions options) {
    boolean hasProgram = options.program().isPresent();
    boolean hasImage = options.image().isPresent();
    if (!hasProgram && !hasImage) {
      return;
    }
    String problem =
        switch (platform) {
          case DOCKER -> hasImage ? "" : PROGRAM_IN_CONTAINER;
          case PROCESS, SSH ->
              hasProgram
                  ? ""
                  : "--image requires --cluster docker or simulated; name the build with --program";
          case JAVA_SIMULATOR, LINUX_SIMULATOR -> simulatorProblem(system, options);
          case IN_PROCESS_SIMULATOR ->
              "the in-process simulator cannot run another build; use --cluster "
                  + (hasProgram ? "process" : "docker" + ProgramCounterpart.suggestionFor(system));
          case EXISTING -> "an existing cluster is already running, so its build cannot be chosen";
        };
    if (!problem.isEmpty()) {
      throw new UnusedBuildError(hasProgram ? "program" : "image", problem);
    }
  }

  private static String simulatorProblem(SystemDescription system, SystemOptions options) {
    String node = system.exampleLayout().clientNodes().getFirst();
    if (system.simulatedImageOf(node, options).isPresent()) {
      return options.image().isPresent() ? "" : PROGRAM_IN_CONTAINER;
    }
    return options.program().isPresent()
        ? ""
        : system.name()
            + " has no 'image' that --image could replace; add one to its system file, or name the build with --program";
  }
}
