package dev.faultline.workloads;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Defines the operations that clients invoke in a run, and the checker for the resulting history.
 * Immutable.
 *
 * <p>A workload is written in terms of {@link Operation} and never depends on a particular system.
 * It does not control its own rate or duration: the harness applies a rate limit and a time limit
 * to {@link #mainPhase}.
 */
public interface Workload {

  /** Returns the name by which users choose this workload, such as {@code register}. */
  String name();

  /**
   * Returns the options in use. Faultline does not call this method; a run's options are stored in
   * its {@code scenario.yaml}.
   */
  default Json.Obj options() {
    return new Json.Obj(Map.of());
  }

  /** Returns the operation types that a system must support to run this workload. */
  Set<Class<? extends Operation>> needs();

  /**
   * Returns the function names (Jepsen's {@code f}) under which this workload's operations appear
   * in a history.
   */
  default List<String> functions() {
    String key = "k";
    return Stream.of(
            new Operation.Read(key),
            new Operation.Write(key, 0),
            new Operation.CompareAndSet(key, 0, 0),
            new Operation.Transaction(List.of(new MicroOperation.Read(key)), false))
        .filter(operation -> needs().contains(operation.getClass()))
        .map(Operation::f)
        .toList();
  }

  /**
   * Returns the name from which {@link #checker} selects the checker: a linearizability model such
   * as {@code cas-register}, a kind of transactional workload, or the name of a checker.
   */
  String model();

  /**
   * Returns the checker for this workload's histories. By default it is the one that {@link #model}
   * names.
   */
  default Checker checker() {
    String model = model();
    return switch (model) {
      case RevisionChecker.NAME -> RevisionChecker.assumingDeletedKeysExist();
      case LockChecker.NAME -> new LockChecker();
      case FencingChecker.NAME -> new FencingChecker();
      case ElectionChecker.NAME -> new ElectionChecker();
      case RulesChecker.NAME -> new RulesChecker();
      case CommandsChecker.NAME -> new CommandsChecker();
      default ->
          dev.faultline.checkers.transactions.Workload.named(model)
              .<Checker>map(kind -> new TransactionChecker(kind, TransactionOptions.standard()))
              .or(() -> Models.named(model).map(LinearizabilityChecker::new))
              .or(() -> SpecialModels.named(model))
              .orElseThrow(() ->
                  new IllegalStateException(
                      "workload " + name() + " uses the unknown model " + model));
    };
  }

  /**
   * Returns an operation that any serving node can answer, for probing systems that may support
   * neither single-key reads nor writes. Empty by default.
   */
  default Optional<Operation> probe() {
    return Optional.empty();
  }

  /**
   * Reports whether the checked guarantee holds only if the nodes' clocks advance at about the same
   * rate, as is true of anything based on leases. Such a workload is not run with faults that
   * change a clock's rate, and simulated clocks do not jump during it.
   */
  default boolean trustsClocks() {
    return false;
  }

  /**
   * Returns the generator for the main phase, during which faults are injected. It never finishes.
   *
   * @param nodes the node names; thread {@code t} is connected to node {@code t % nodes.size()}
   * @param concurrency the number of client threads
   * @throws IllegalArgumentException if the options are incompatible with these numbers; the
   *     message says what to change
   */
  Generator mainPhase(List<String> nodes, int concurrency);

  /**
   * Returns the generator for the final phase, which runs after all faults are healed and the
   * cluster has recovered. It must finish within a bounded number of attempts and a bounded time.
   *
   * @param nodes the node names; thread {@code t} is connected to node {@code t % nodes.size()}
   * @param keys every key that the main phase used
   */
  Generator finalPhase(List<String> nodes, Collection<String> keys);
}
