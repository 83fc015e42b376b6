package dev.faultline.harness.simulation.programs;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A command that has been {@linkplain NodeMachine#execute started inside a container}. */
public interface ContainerCommand {
  /**
   * How a command ended.
   *
   * @param exitCode as a shell reports it: 126 or 127 if the command could not be executed, and 137
   *     if it was cancelled or its container stopped
   * @param output its standard output and standard error
   * @param unsupportedFeature a feature that the simulator refused it and that may explain a
   *     failure, or null
   */
  record Result(int exitCode, String output, @Nullable String unsupportedFeature) {}

  /** Completes in a later task of the event loop, and never exceptionally. */
  CompletionStage<Result> onExit();

  /** Kills the command and its descendants, unless it has exited. */
  void cancel();
}
