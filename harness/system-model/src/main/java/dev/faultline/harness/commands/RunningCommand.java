package dev.faultline.harness.commands;

import java.util.concurrent.CompletionStage;

/** A handle to a started test command. Thread-safe and non-blocking. */
public interface RunningCommand {

  /**
   * Completes, on any thread, when the command has exited. Completes exceptionally if it could not
   * be run, for example because its container is gone. That is not a failure of the system under
   * test.
   */
  CompletionStage<TestCommandResult> onExit();

  /**
   * Kills the command and all processes that it started, if it is still running. {@link #onExit}
   * then completes.
   */
  void cancel();
}
