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
 * The operations that clients invoke in a run, and the checker that judges the record of them.
 * Immutable.
 *
 * <p>A workload knows the vocabulary of {@link Operation}, never a system. How fast and for how
 * long it runs is not its business: the harness wraps {@link #mainPhase} into a rate and a time
 * limit.
 */
public interface Workload {

  /** Returns the name by which users choose this workload, such as {@code register}. */
  String name();

  /** Returns the options in use. Nothing asks for them: a run's {@code scenario.yaml} has them. */
  default Json.Obj options() {
    return new Json.Obj(Map.of());
  }

  /** Returns the operations without which this workload cannot run. */
  Set<Class<? extends Operation>> needs();

  /** Returns what its operations are called in a history. */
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
   * Returns the name of what its histories are judged by, as {@link #checker} finds it: a model of
   * linearizable objects, such as cas-register; a kind of transactions; or a checker.
   */
  String model();

  /** Returns the checker of what it expects from a system: that which {@link #model} names. */
  default Checker checker() {
    String model = model();
    return switch (model) {
      case RevisionChecker.NAME -> RevisionChecker.whereDeletionsFind();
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
   * Returns an operation that any node answers which serves, if the system may know neither reads
   * nor writes of one key.
   */
  default Optional<Operation> probe() {
    return Optional.empty();
  }

  /**
   * Tells whether a system can keep its promise only where its nodes' clocks go about as fast as
   * others, as is so of everything that a lease holds. It is not run then where faults make them go
   * at another rate, and clocks of simulated worlds do not leap.
   */
  default boolean trustsClocks() {
    return false;
  }

  /**
   * Returns what clients do while the system is being broken; endless.
   *
   * @param nodes the nodes' names; thread {@code t} speaks to node {@code t % nodes.size()}
   * @param concurrency how many threads there are
   * @throws IllegalArgumentException if the options do not fit these numbers; says what to change
   */
  Generator mainPhase(List<String> nodes, int concurrency);

  /**
   * Returns what clients do once everything is healed and has recovered. It ends by itself: within
   * bounded tries and time.
   *
   * @param nodes the nodes' names; thread {@code t} speaks to node {@code t % nodes.size()}
   * @param keys every key that the main phase used
   */
  Generator finalPhase(List<String> nodes, Collection<String> keys);
}
