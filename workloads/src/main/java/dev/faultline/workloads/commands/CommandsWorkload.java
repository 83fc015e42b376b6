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
      new WorkloadFactory(
          NAME,
          "Run your test commands (--commands) instead of clients. Checks their exit codes.",
          List.of(),
          unused ->
              new StandardWorkload(
                  NAME,
                  Set.of(),
                  List.of(),
                  CommandsChecker.NAME,
                  false,
                  (nodes, concurrency) -> Generators.nothing(),
                  (nodes, keys) -> Generators.nothing()));

  private CommandsWorkload() {}
}
