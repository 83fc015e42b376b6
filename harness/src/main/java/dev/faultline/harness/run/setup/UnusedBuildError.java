package dev.faultline.harness.run.setup;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.system.SystemOptions;

/** Thrown if the user named a program or an image, but the cluster would run some other build. */
public final class UnusedBuildError extends UserError {

  private static final long serialVersionUID = 1L;

  private UnusedBuildError(String key, String message) {
    super(key, message);
  }

  /**
   * Rejects options that name a build only in a form that {@code platform} cannot run. Naming both
   * a program and an image is allowed, so that one campaign can use processes and containers.
   */
  static void throwIfUnused(Platform platform, SystemOptions options) {
    boolean hasProgram = options.program().isPresent();
    boolean hasImage = options.image().isPresent();
    if (!hasProgram && !hasImage) {
      return;
    }
    String problem =
        switch (platform) {
          case DOCKER ->
              hasImage ? "" : "containers cannot run --program; name the build with --image";
          case PROCESS, SSH, JAVA_SIMULATOR, LINUX_SIMULATOR ->
              hasProgram
                  ? ""
                  : "only --cluster docker can run --image; name the build with --program";
          case IN_PROCESS_SIMULATOR ->
              "the in-process simulator cannot run another build; use --cluster "
                  + (hasProgram ? "process" : "docker");
          case EXISTING -> "an existing cluster is already running, so its build cannot be chosen";
        };
    if (!problem.isEmpty()) {
      throw new UnusedBuildError(hasProgram ? "program" : "image", problem);
    }
  }
}
