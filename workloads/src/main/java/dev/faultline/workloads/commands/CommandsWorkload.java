package dev.faultline.workloads.commands;

import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.generator.Generators;
import java.util.List;
import java.util.Set;

/**
 * A workload without operations, for runs in which the user's test commands exercise the system.
 */
public final class CommandsWorkload {

  public static final String NAME = CommandsChecker.NAME;

  public static final WorkloadFactory FACTORY =
      factory(
          NAME, "Run your test commands (--commands) instead of clients. Checks their exit codes.");

  /** The workload whose only command is the built-in health check. */
  public static final WorkloadFactory NONE =
      factory("none", "Send only health checks. Tests only crashes, assertions and recovery.");

  private CommandsWorkload() {}

  /** Returns whether the workload called {@code name} runs commands instead of clients. */
  public static boolean runsCommands(String name) {
    return name.equals(NAME) || name.equals(NONE.name());
  }

  private static WorkloadFactory factory(String name, String description) {
    return new WorkloadFactory(
        name,
        description,
        List.of(),
        _ ->
            new StandardWorkload(
                name,
                Set.of(),
                List.of(),
                CommandsChecker.NAME,
                false,
                (nodes, concurrency) -> Generators.nothing(),
                (nodes, keys) -> Generators.nothing()));
  }
}
